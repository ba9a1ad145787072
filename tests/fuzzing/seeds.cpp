#include "tests/fuzzing/seeds.hpp"

namespace troupe::fuzzing {

void make_seeds(const seed_sink& keep) {
  make_value_seeds(keep);
  make_raft_seeds(keep);
  make_storage_seeds(keep);
  make_search_seeds(keep);
  make_text_seeds(keep);
#ifndef TROUPE_FUZZ_PURE_ONLY
  make_grpc_seeds(keep);
  make_http_seeds(keep);
  make_import_seeds(keep);
  make_peer_seeds(keep);
#endif
}

} // namespace troupe::fuzzing
