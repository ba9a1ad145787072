troupe_library(actors FOLDERS . backup cluster raft raft/leases raft/members raft/replicas raft/requests
  raft/resources search storage watch PRECOMPILED caf
  LINKS troupe::backup troupe::messages troupe::config troupe::storage troupe::search troupe::raft troupe::values spdlog::spdlog)
