troupe_library(raft FOLDERS . PRECOMPILED values LINKS troupe::base)
