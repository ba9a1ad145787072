troupe_unit(other bootstrap* event identity_* peer_* reconfiguration storage_claims)
troupe_unit(consensus HOT *)
troupe_library(raft FOLDERS . PRECOMPILED values LINKS troupe::base)
