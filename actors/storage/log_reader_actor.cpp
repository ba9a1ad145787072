#include "actors/storage/log_reader_actor.hpp"

#include "actors/messages/raft_messages.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

log_reader_actor::behavior_type log_reader_behavior(log_reader_pointer self,
                                                    std::shared_ptr<storage::log_reader> reader,
                                                    supervisor_actor supervisor) {
  return {
      [=](const raft::load_request& r) {
        auto entries = reader->read(r.lo, r.hi, r.bytes_max);
        auto raft = caf::actor_cast<raft_actor>(self->current_sender());
        if (entries)
          self->send(raft, entries_loaded{r, true, std::move(*entries)});
        else if (entries.error().code == errc::compacted || entries.error().code == errc::not_yet)
          // The entries were compacted, or truncated after they were requested. Raft ignores the answer to an
          // outdated request.
          self->send(raft, entries_loaded{r, false, {}});
        else
          self->send(supervisor, fatal_failure{code_of_failure(entries.error()),
                                               "reading the log: " + entries.error().detail});
      },
      [=](const verify_log_part& part) {
        const auto found = reader->verify_next(part.bytes);
        if (!found && is_disk_in_doubt(found.error())) {
          self->send(supervisor,
                     fatal_failure{exit_code::storage, "verifying the log: " + found.error().detail});
        } else if (!found) {
          spdlog::warn("log: not verified: {}", found.error().detail);
        } else if (*found) {
          spdlog::error("log: DAMAGED, and will be replaced by a snapshot; check the disk: {}",
                        (*found)->why);
          self->send(caf::actor_cast<raft_actor>(self->current_sender()), log_damaged{(*found)->sequence});
        }
      },
  };
}

} // namespace troupe
