troupe_library(command FOLDERS . operations PRECOMPILED values LINKS troupe::base)
