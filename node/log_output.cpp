#include "node/log_output.hpp"

#include "actors/audit.hpp"

#include <prometheus/counter.h>
#include <prometheus/registry.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

namespace {

/// Holds no lock while it waits for the writer, whose thread logs too.
class writer_sink final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
public:
  explicit writer_sink(std::shared_ptr<log_writer> writer) : writer_(std::move(writer)) {}

private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t text;
    std::unique_lock lock{formatting_};
    formatter_->format(message, text);
    lock.unlock();
    writer_->add({text.data(), text.size()}, message.logger_name == audit_logger_name);
  }
  void flush_() override { writer_->drain(); }

  std::shared_ptr<log_writer> writer_;
  std::mutex formatting_;
};

} // namespace

result<std::shared_ptr<log_writer>> open_log(const config::log_settings& settings) {
  auto writer = log_writer::start(settings.file);
  if (!writer) return error{errc::invalid_argument, "[log] file: " + writer.error().detail};
  auto logger = std::make_shared<spdlog::logger>("trouped", std::make_shared<writer_sink>(*writer));
  logger->set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %l %v", spdlog::pattern_time_type::utc);
  logger->set_level(spdlog::level::from_str(std::string(config::to_string(settings.level))));
  auto audit_logger = logger->clone(audit_logger_name);
  audit_logger->set_level(spdlog::level::info);
  spdlog::drop(audit_logger_name);
  spdlog::register_logger(std::move(audit_logger));
  spdlog::set_default_logger(std::move(logger));
  return writer;
}

std::function<void()> log_metrics(const std::shared_ptr<log_writer>& log, prometheus::Registry& registry) {
  const auto counter = [&](const char* name, const char* help) {
    return &prometheus::BuildCounter().Name(name).Help(help).Register(registry).Add({});
  };
  auto* lines =
      counter("troupe_lost_log_lines_total", "Lines that could not be logged, other than audit lines");
  auto* audit_lines = counter("troupe_lost_audit_lines_total", "Audit lines that could not be logged");
  return [=] {
    lines->Increment(static_cast<double>(log->lost_lines()) - lines->Value());
    audit_lines->Increment(static_cast<double>(log->lost_audit_lines()) - audit_lines->Value());
  };
}

} // namespace troupe
