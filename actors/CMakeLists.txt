troupe_library(actors FOLDERS . cluster raft raft/leases raft/members raft/requests raft/resources search storage watch
  LINKS troupe::messages troupe::config troupe::storage troupe::search troupe::raft spdlog::spdlog)
target_precompile_headers(troupe_actors PRIVATE <caf/all.hpp> <spdlog/spdlog.h>)
