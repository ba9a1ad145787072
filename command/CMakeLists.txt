troupe_library(command FOLDERS . operations LINKS troupe::base)
