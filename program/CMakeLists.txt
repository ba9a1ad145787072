# What the server and the command line share.

# Text files as people save them.
find_package(ICU REQUIRED COMPONENTS uc)
troupe_library(files FOLDERS files LINKS troupe::base ICU::uc)

# How all programs read their arguments.
troupe_library(command_line SOURCES command_line.cpp LINKS troupe::config CLI11::CLI11)
troupe_library(backup_options SOURCES backup_options.cpp LINKS troupe::backup_target troupe::command_line)
