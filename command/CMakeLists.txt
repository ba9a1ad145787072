troupe_unit(variants HOT variants)
troupe_unit(codec HOT answer_size codec command command_pieces json_* request_limits transaction validate vectors)
troupe_library(command FOLDERS . operations PRECOMPILED values LINKS troupe::base)
