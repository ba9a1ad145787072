troupe_unit(raft raft/* raft/requests/*)
troupe_unit(raft_parts raft/*/*)
troupe_unit(embedding search/*embed* search/model_* search/suspect_values watch/*)
troupe_unit(search search/*)
troupe_unit(storage storage/*)
troupe_library(actors FOLDERS . backup cluster raft raft/leases raft/members raft/replicas raft/requests
  raft/resources search storage watch PRECOMPILED caf
  LINKS troupe::backup troupe::messages troupe::config troupe::storage troupe::search troupe::raft troupe::values spdlog::spdlog)
