# What the server and the command line share.

# Text files as people save them.
find_package(ICU REQUIRED COMPONENTS uc)
troupe_library(files FOLDERS files LINKS troupe::base ICU::uc)

# How all programs read their arguments.
troupe_library(command_line FOLDERS . PRECOMPILED values LINKS troupe::backup_target CLI11::CLI11)
