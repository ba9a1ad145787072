#include "actors/backup/uploader_actor.hpp"

#include "actors/audit.hpp"
#include "actors/messages/raft_messages.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

namespace {

/// The text of a problem names objects, so it changes with each attempt: only its beginning is logged.
void log_problem(uploader_state& s, const std::string& problem) {
  if (problem.empty() == s.logged_problem.empty()) return;
  if (problem.empty())
    spdlog::info("backup: works again");
  else
    spdlog::error("backup: FAILING, and is tried again: {}", problem);
  s.logged_problem = problem;
}

void end_turn(uploader_pointer self, bool answers_order) {
  auto& s = self->state;
  const auto events = s.core->take_events();
  for (const auto& warning : events.warnings)
    spdlog::warn("backup: {}", warning);
  for (const auto& full : events.full_backups)
    audit("by=(member) uploaded the full backup {}: revision={} bytes={}", full.name(), full.revision.value,
          full.bytes);
  auto report = s.core->report();
  log_problem(s, report.problem);
  if (answers_order || !events.full_backups.empty() || !s.core->has_work())
    self->send(caf::actor_cast<raft_actor>(s.raft),
               upload_progress{s.term, std::move(report), answers_order});
  if (s.core->has_work() && !std::exchange(s.step_sent, true)) self->send(self, upload_step{});
}

void upload_last(backup::uploader& core, const backup::upload_order& order) {
  if (const auto done = core.finish(order))
    spdlog::info("backup: the archive reaches revision {}", order.revision.value);
  else
    spdlog::error(
        "backup: the last upload FAILED, so the writes up to revision {} are left to the next leader: {}",
        order.revision.value, done.error().detail);
}

} // namespace

uploader_actor::behavior_type uploader_behavior(uploader_pointer self,
                                                std::shared_ptr<backup::uploader> core) {
  self->state.core = std::move(core);
  return {
      [self](const backup::upload_order& order) {
        if (order.is_last) {
          if (order.last) upload_last(*self->state.core, order);
          self->state.core->stop();
          return self->quit();
        }
        self->state.raft = self->current_sender();
        self->state.term = order.term;
        self->state.core->carry_out(order);
        end_turn(self, true);
      },
      [self](stop_uploading) {
        self->state.core->stop();
        self->state.logged_problem.clear();
      },
      [self](upload_step) {
        self->state.step_sent = false;
        if (!self->state.core->has_work()) return;
        self->state.core->step();
        end_turn(self, false);
      },
  };
}

} // namespace troupe
