#include "node/log_output.hpp"

#include "actors/audit.hpp"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/basic_file_sink.h>
#include <spdlog/sinks/dist_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

namespace {

/// Throws spdlog_ex if the file cannot be opened.
spdlog::sink_ptr make_sink(const std::string& file) {
  spdlog::sink_ptr sink;
  if (file.empty())
    sink = std::make_shared<spdlog::sinks::stderr_sink_st>();
  else
    sink = std::make_shared<spdlog::sinks::basic_file_sink_st>(file);
  sink->set_formatter(std::make_unique<spdlog::pattern_formatter>("%Y-%m-%dT%H:%M:%S.%eZ %l %v",
                                                                  spdlog::pattern_time_type::utc));
  return sink;
}

} // namespace

/// Holds the one sink in use, and a lock for it.
class log_output::switchable final : public spdlog::sinks::dist_sink_mt {};

log_output::log_output(std::string file, std::shared_ptr<switchable> sinks)
    : file_(std::move(file)), sinks_(std::move(sinks)) {}

result<log_output> log_output::open(const config::log_settings& settings) {
  auto sinks = std::make_shared<switchable>();
  try {
    sinks->set_sinks({make_sink(settings.file)});
  } catch (const spdlog::spdlog_ex& e) {
    return error{errc::invalid_argument, std::string("[log] file: ") + e.what()};
  }
  auto logger = std::make_shared<spdlog::logger>("trouped", sinks);
  logger->set_level(spdlog::level::from_str(std::string(config::to_string(settings.level))));
  logger->flush_on(spdlog::level::info);
  auto audit_logger = logger->clone(audit_logger_name);
  audit_logger->set_level(spdlog::level::info);
  spdlog::drop(audit_logger_name);
  spdlog::register_logger(std::move(audit_logger));
  spdlog::set_default_logger(std::move(logger));
  return log_output{settings.file, std::move(sinks)};
}

void log_output::reopen() {
  if (file_.empty()) return spdlog::info("log: there is no file to reopen");
  try {
    sinks_->set_sinks({make_sink(file_)});
    spdlog::info("log: the file was reopened");
  } catch (const spdlog::spdlog_ex& e) {
    spdlog::error("log: the previous file stays in use: {}", e.what());
  }
}

} // namespace troupe
