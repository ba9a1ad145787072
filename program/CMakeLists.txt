# How all programs read their arguments, and what they know of the machine.
troupe_library(command_line FOLDERS . PRECOMPILED values LINKS troupe::backup_target troupe::values CLI11::CLI11)
