#include "actors/storage/log_reader_actor.hpp"

#include "actors/messages/raft_messages.hpp"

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
  };
}

} // namespace troupe
