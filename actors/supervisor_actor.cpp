#include "actors/supervisor_actor.hpp"

#include "base/process.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

namespace troupe {

namespace {

/// Tells the last child that still runs to end. on_down() calls this again when it has.
void stop_next(supervisor_pointer self) {
  auto& s = self->state;
  while (s.stopping_at > 0 && !s.children[s.stopping_at - 1].handle)
    --s.stopping_at;
  if (s.stopping_at == 0) {
    s.options.ended(s.code, s.why);
    // The start functions hold handles of actors, also of this one, which would then never be destroyed.
    s.options = {};
    self->quit();
    return;
  }
  auto position = s.stopping_at - 1;
  auto handle = s.children[position].handle;
  const auto clean_end_ms = s.options.children[position].clean_end_ms;
  const auto further_ms = s.code == exit_code::clean ? clean_end_ms : 0;
  if (const auto& ask = s.options.children[position].ask_to_end; ask && s.code == exit_code::clean)
    ask();
  else
    self->send_exit(handle,
                    further_ms < clean_end_ms ? caf::exit_reason::kill : caf::exit_reason::user_shutdown);
  self->delayed_send(self, std::chrono::milliseconds(s.options.child_end_ms + further_ms),
                     kill_child{position});
}

void stop(supervisor_pointer self, exit_code code, const std::string& why) {
  auto& s = self->state;
  if (s.stopping) {
    // The first failure is reported, also when it comes after a clean stop has begun.
    if (s.code == exit_code::clean && code != exit_code::clean) s.code = code, s.why = why;
    return;
  }
  s.stopping = true;
  s.code = code;
  s.why = why;
  s.stopping_at = s.children.size();
  stop_next(self);
}

/// False: the child did not start, and the node stops. An actor with its own thread throws when there can be
/// no further thread.
bool start_child(supervisor_pointer self, std::size_t i) {
  auto& s = self->state;
  const auto name = s.options.children[i].name;
  try {
    s.children[i].handle = s.options.children[i].start(supervisor_actor{self});
    self->monitor(s.children[i].handle);
    return true;
  } catch (const std::exception& e) {
    const auto why = name + " cannot start: " + reason_of(e);
    spdlog::error("supervisor: {}", why);
    stop(self, exit_code::internal, why);
    return false;
  }
}

std::size_t position_of(const supervisor_state& s, const caf::actor_addr& who) {
  for (std::size_t i = 0; i < s.children.size(); ++i)
    if (s.children[i].handle && s.children[i].handle.address() == who) return i;
  return s.children.size();
}

void on_down(supervisor_pointer self, const caf::down_msg& down) {
  auto& s = self->state;
  auto i = position_of(s, down.source);
  if (i == s.children.size()) return;
  auto& child = s.children[i];
  child.handle = nullptr;
  if (s.stopping) {
    if (i + 1 == s.stopping_at) stop_next(self);
    return;
  }
  auto& spec = s.options.children[i];
  auto reason = self->system().render(down.reason);
  if (child.restarts >= spec.restarts_max) {
    spdlog::error("supervisor: {} exited ({}), stopping the node", spec.name, reason);
    return stop(self, exit_code::internal, spec.name + " ended: " + reason);
  }
  ++child.restarts;
  spdlog::error("supervisor: {} exited ({}), restarting it ({} of {})", spec.name, reason, child.restarts,
                spec.restarts_max);
  if (start_child(self, i) && spec.restarted) spec.restarted();
}

} // namespace

supervisor_actor::behavior_type supervisor_behavior(supervisor_pointer self, supervisor_options options) {
  auto& s = self->state;
  s.options = std::move(options);
  s.children.resize(s.options.children.size());
  self->set_down_handler([=](caf::down_msg& down) { on_down(self, down); });
  for (std::size_t i = 0; i < s.children.size() && start_child(self, i); ++i) {
  }
  return {
      [=](const fatal_failure& f) {
        spdlog::error("stopping: {}", f.why);
        stop(self, f.code, f.why);
      },
      [=](stop_node) {
        spdlog::info("stopping: shutdown requested");
        auto& s = self->state;
        auto prepare_stop = std::exchange(s.options.prepare_stop, nullptr);
        if (s.stopping || !prepare_stop) return stop(self, exit_code::clean, "");
        prepare_stop(supervisor_actor{self});
        self->delayed_send(self, std::chrono::milliseconds(s.options.prepare_stop_ms), ready_to_stop{});
      },
      [=](ready_to_stop) { stop(self, exit_code::clean, ""); },
      [=](kill_child k) {
        auto& s = self->state;
        if (!s.stopping || k.position + 1 != s.stopping_at || !s.children[k.position].handle) return;
        spdlog::warn("supervisor: {} did not stop in time", s.options.children[k.position].name);
        self->send_exit(s.children[k.position].handle, caf::exit_reason::kill);
        // A detached actor inside a blocking call cannot be killed; the process exits without waiting for it.
        s.children[k.position].handle = nullptr;
        stop_next(self);
      },
  };
}

} // namespace troupe
