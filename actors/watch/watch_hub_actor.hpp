#pragma once

// A watch hub: pulls from the storage actor what happened to the key space, and answers watches with it. A
// node has one for plain watches and one for those with filters, each on a thread of its own, so that no
// filter delays a write or a plain watch. A hub names the watched keys, so that writes of others do not wake
// it. While nobody watches it pulls nothing.

#include "actors/answer_collector.hpp"
#include "actors/messages/storage_messages.hpp"
#include "actors/messages/supervisor_messages.hpp"
#include "actors/node_memory.hpp"
#include "actors/watch/watch_table.hpp"

#include <caf/all.hpp>

#include <map>
#include <optional>

namespace troupe {

struct watch_hub_options {
  storage::watch_kind kind = {};
  watch_limits limits;
  search::text_settings filters;        ///< how filters read texts; as those of the search
  std::size_t pull_bytes = 1024 * 1024; ///< of events in one portion
  std::shared_ptr<node_memory> memory = std::make_shared<node_memory>();
  supervisor_actor supervisor = {}; ///< is told of a value that cannot be read
};

struct watch_hub_state {
  static inline const char* name = "watch_hub";

  watch_hub_options options;
  storage_actor storage;
  std::optional<watch_table> table;
  storage::access_table access; ///< allows all watches in `table`, and is not older than any event there
  answer_collector answers;
  std::optional<revision_t> pulls_new;          ///< events after this revision were requested
  std::shared_ptr<const key_ranges> pulls_keys; ///< of these keys
  std::uint64_t last_pull = 0;                  ///< numbers those requests
  std::optional<revision_t> pulls_past;         ///< likewise, of the past
  /// Watches that need the newest revision, until this index is applied.
  std::multimap<index_t, routed_watch> starting;
  caf::actor_addr ticker; ///< the sender of the last tick, until it is asked for a prompt one
  bool catch_up_sent = false;
  std::int64_t next_keep_ms = 0;
};
using watch_hub_pointer = watch_hub_actor::stateful_pointer<watch_hub_state>;

watch_hub_actor::behavior_type watch_hub_behavior(watch_hub_pointer self, watch_hub_options options,
                                                  storage_actor storage);

} // namespace troupe
