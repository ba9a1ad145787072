#include "net/frontend/frontend.hpp"

#include "command/answer_size.hpp"
#include "formats/json/media_types.hpp"
#include "formats/json/options.hpp"

#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>
#include <spdlog/spdlog.h>

namespace troupe::net {

namespace {

constexpr std::chrono::milliseconds deadline_sweep_interval{250};
/// How long a stop waits for answers, and then until they are written. It must end within half a second.
constexpr std::chrono::milliseconds stop_answers{200};
constexpr std::chrono::milliseconds stop_writes{100};
constexpr std::chrono::milliseconds stop_poll{10};

void warn_if_any(const std::optional<std::string>& line) {
  if (line) spdlog::warn("{}", *line);
}

} // namespace

frontend::frontend(loop_services& loop, boost::asio::io_context& context, frontend_options options,
                   std::shared_ptr<prometheus::Registry> registry)
    : loop_(loop), context_(context),
      options_(std::move(options)), bounds_{limits().key_bytes, limits().value_bytes, limits().command_bytes},
      pages_{static_cast<std::uint32_t>(limits().range_items),
             static_cast<std::uint32_t>(limits().range_bytes)},
      registry_(std::move(registry)) {
  budget_->memory.max = limits().requests_in_flight_bytes;
  // A full node still serves the largest value, and pages beside it.
  budget_->memory.room = [room = options_.memory_room, least = limits().value_bytes + limits().range_bytes] {
    return std::max<std::size_t>(room(), least);
  };
  budget_->memory.can_process = options_.can_process;
  budget_->in_flight_max = limits().requests_in_flight;
  budget_->connections_max = limits().connections;
  budget_->turns.post = [&loop](std::function<void()> turn) { loop.post(std::move(turn)); };
  budget_->turns.on_turn = [times = options_.turns, record = turns_](auto began, auto ended) {
    record->add(began, ended);
  };
}

result<void> frontend::check_value(media_type type, std::string_view bytes) {
  return validate_value(type, bytes, json_options{}.json_depth_max);
}

std::string frontend::metrics_text() {
  options_.update_metrics();
  for (const auto& each : protocols_)
    each->update_metrics();
  auto families = registry_->Collect();
  for (const auto& each : protocols_)
    each->add_metrics(families);
  if (options_.add_metrics) options_.add_metrics(families);
  return prometheus::TextSerializer{}.Serialize(families);
}

void frontend::convert(conversion kind, std::string request, std::function<void()> work,
                       std::function<void()> done) {
  auto& record = options_.turns->of(kind == conversion::parsing ? "http_parser" : "http_renderer");
  auto timed = [&record, request = std::move(request), work = std::move(work)] {
    const timed_turn turn{&record};
    name_turn([&request] { return request; });
    work();
  };
  loop_.convert(kind, std::move(timed), std::move(done));
}

void frontend::log_slow(const answered_request& request) {
  keep_sweeping();
  warn_if_any(slow_.line(request));
}

result<void> frontend::add(std::unique_ptr<protocol> served) {
  auto listening = served->listen();
  if (listening) protocols_.push_back(std::move(served));
  return listening;
}

result<void> frontend::listen_again() {
  for (const auto& each : protocols_)
    if (auto listening = each->listen(); !listening) return listening;
  return {};
}

void frontend::start() {
  requests_.reopen();
  for (const auto& each : protocols_)
    each->start();
}

void frontend::answered(answer& one) {
  // One write can answer every watch, so those count even if they are small.
  const auto* seen = std::get_if<watch_result>(&one.body);
  const auto bytes = seen != nullptr ? watches_.size_of(*seen).total() : estimate_size(one.body).total();
  if ((seen == nullptr && bytes <= loop_turns::small_bytes) || budget_->turns.admits(bytes))
    return pass_on(one);
  budget_->turns.defer(bytes, [this, waiting = std::move(one)]() mutable { pass_on(waiting); });
}

void frontend::pass_on(answer& one) {
  if (watch_streams::asked(one.id))
    watches_.answered(one);
  else
    requests_.answered(one);
}

void frontend::keep_sweeping() {
  options_.report_memory(budget_->memory.used);
  if (sweep_timer_) return;
  warn_if_any(slow_.time_passed(loop_.now())); // its period may have ended meanwhile
  sweep();
}

void frontend::sweep() {
  sweep_timer_ = after(deadline_sweep_interval, [this] {
    const auto now = loop_.now();
    requests_.time_passed(now);
    watches_.time_passed(now);
    passwords_.time_passed(now);
    warn_if_any(slow_.time_passed(now));
    const auto bytes = budget_->memory.used;
    options_.report_memory(bytes);
    if (requests_.empty() && watches_.empty() && passwords_.empty() && !slow_.owes_line() &&
        bytes <= memory_budget::small_answer)
      return sweep_timer_.reset();
    sweep();
  });
}

void frontend::stop(std::function<void()> stopped) {
  if (stop_timer_) return;
  for (const auto& each : protocols_)
    each->drain();
  watches_.end_all();
  const auto all_answered = [this] { return requests_.empty() && passwords_.empty(); };
  wait_until(all_answered, loop_.now() + stop_answers, [this, stopped = std::move(stopped)] {
    give_up();
    const auto all_written = [this] { return std::ranges::all_of(protocols_, &protocol::idle); };
    if (all_written()) return stopped();
    wait_until(all_written, loop_.now() + stop_writes, stopped);
  });
}

void frontend::wait_until(std::function<bool()> condition, clock::time_point deadline,
                          std::function<void()> then) {
  stop_timer_ = after(stop_poll, [this, condition = std::move(condition), deadline, then = std::move(then)] {
    if (condition() || loop_.now() >= deadline) return then();
    wait_until(condition, deadline, then);
  });
}

void frontend::give_up() {
  requests_.close();
  passwords_.close();
  watches_.end_all();
}

void frontend::close() {
  for (const auto& each : protocols_)
    each->close();
  give_up();
  budget_->turns.clear();
  warn_if_any(slow_.end_period());
  sweep_timer_.reset();
  stop_timer_.reset();
}

} // namespace troupe::net
