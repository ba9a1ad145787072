#pragma once

// Prepares a process before it opens a file or starts a thread, and explains what ends it.

#include "base/result.hpp"

#include <exception>
#include <filesystem>
#include <string>

namespace troupe {

/// Opens a placeholder for each of the descriptors 0, 1 and 2 that is closed. Otherwise the next file, pipe
/// or socket would get that number, and output meant for standard output or error would be written to it.
/// Reading and writing the placeholders fails with EBADF, as on a closed descriptor.
void occupy_standard_descriptors();

/// Process 1, such as the main program of a container, receives only signals that it handles. This makes
/// SIGINT and SIGTERM end it with the exit code 128 + signal number, which a shell reports for other
/// processes. Does nothing in other processes.
void let_signals_end_process_1();

/// The directory that contains this program, or in the archive its launcher. Fails where /proc is not
/// mounted.
result<std::filesystem::path> program_folder();

/// What an exception says to a person. For a thread that cannot start, whose exception only says "Resource
/// temporarily unavailable", it names the limits that are the usual reason.
std::string reason_of(const std::exception& e);

/// Prints why the process ends on standard error. If that blocks, the process ends after a second, with this
/// exit code.
void print_last_line(const std::string& text, int exit_code);

/// For std::set_terminate: prints what an exception that nothing has caught says, and ends the process with
/// this exit code. A catch in main() cannot do that: on the way there the destructor of a running thread
/// would end the process without a reason. Without an exception it aborts.
[[noreturn]] void end_by_exception(const char* program, int exit_code);

} // namespace troupe
