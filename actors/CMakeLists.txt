troupe_library(actors FOLDERS . backup cluster raft raft/leases raft/members raft/replicas raft/requests
  raft/resources search storage watch
  LINKS troupe::backup troupe::messages troupe::config troupe::storage troupe::search troupe::raft spdlog::spdlog)
target_precompile_headers(troupe_actors PRIVATE <caf/all.hpp> <spdlog/spdlog.h>)
