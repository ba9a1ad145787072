# How all programs read their arguments.
troupe_library(command_line FOLDERS . PRECOMPILED values LINKS troupe::backup_target CLI11::CLI11)
