#include "program/machine_memory.hpp"

#include "config/read_file.hpp"
#include "program/control_groups.hpp"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <string>

namespace troupe {

namespace {

/// Lowers `bytes` to the limit in a control group file: a number, or "max" for no limit.
void lower_to(std::uint64_t& bytes, const result<std::string>& text) {
  std::uint64_t limit = 0;
  if (!text) return;
  auto read = std::from_chars(text->data(), text->data() + text->size(), limit);
  if (read.ec == std::errc{} && limit != 0) bytes = std::min(bytes, limit);
}

/// In version 1, a container may see the limit of the groups above it only in the statistics of its own.
result<std::string> inherited_limit(const result<std::string>& statistics) {
  constexpr std::string_view name = "hierarchical_memory_limit ";
  const auto at = statistics ? statistics->find(name) : std::string::npos;
  return at == std::string::npos ? std::string{} : statistics->substr(at + name.size());
}

} // namespace

config::available_memory find_memory(std::uint64_t physical, const config::file_reader& read) {
  auto bytes = physical != 0 ? physical : UINT64_MAX;
  for (const auto& group : control_groups("memory", read)) {
    lower_to(bytes, read(group.directory + (group.is_version_2 ? "memory.max" : "memory.limit_in_bytes")));
    lower_to(bytes, group.is_version_2 ? read(group.directory + "memory.high")
                                       : inherited_limit(read(group.directory + "memory.stat")));
  }
  if (bytes == UINT64_MAX) return {};
  return {bytes, bytes < physical || physical == 0};
}

config::available_memory memory_of_process() {
  auto pages = ::sysconf(_SC_PHYS_PAGES);
  auto size = ::sysconf(_SC_PAGESIZE);
  auto physical = pages > 0 && size > 0 ? static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(size)
                                        : std::uint64_t{0};
  return find_memory(physical, config::read_file);
}

} // namespace troupe
