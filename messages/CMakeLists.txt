troupe_unit(variants variants)
troupe_library(messages FOLDERS . PRECOMPILED caf LINKS troupe::command troupe::raft CAF::core CAF::io)
