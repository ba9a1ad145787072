#include "node/process_stats.hpp"

#include "base/file.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <string>

namespace troupe {

result<process_stats> parse_process_stats(std::string_view text, std::uint64_t ticks,
                                          std::uint64_t page_bytes) {
  // The numbers of the fields in proc(5). Skip those before the state, because the second one, the name of
  // the program, can contain blanks and brackets.
  enum : std::size_t { state = 3, utime = 14, stime = 15, num_threads = 20, vsize = 23, rss = 24 };
  const auto name_end = text.rfind(')');
  auto rest = name_end == std::string_view::npos ? std::string_view{} : text.substr(name_end + 1);
  std::array<std::uint64_t, rss + 1> fields{};
  for (std::size_t field = state; field <= rss; ++field) {
    rest.remove_prefix(std::min<std::size_t>(rest.size(), 1)); // the blank
    const auto value = rest.substr(0, rest.find_first_of(" \n"));
    if (value.empty()) return error{errc::corrupt, "/proc/self/stat: has too few fields"};
    // The state is a letter, and some fields can be negative; none of them is used.
    std::from_chars(value.data(), value.data() + value.size(), fields[field]);
    rest.remove_prefix(value.size());
  }
  process_stats out;
  out.cpu_seconds = static_cast<double>(fields[utime] + fields[stime]) / static_cast<double>(ticks);
  out.threads = fields[num_threads];
  out.virtual_bytes = fields[vsize];
  out.resident_bytes = fields[rss] * page_bytes;
  return out;
}

namespace {

result<process_stats> read_proc_self_stat() {
  auto stat = real_file_system().open("/proc/self/stat", open_mode::read);
  if (!stat) return stat.error();
  std::array<char, 1024> text{};
  auto bytes = (*stat)->read(0, text.data(), text.size());
  if (!bytes) return bytes.error();
  return parse_process_stats({text.data(), *bytes}, static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK)),
                             static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE)));
}

} // namespace

result<process_stats> read_process_stats() {
  auto out = read_proc_self_stat();
  if (!out) return out;
  auto open = real_file_system().list("/proc/self/fd");
  if (!open) return open.error();
  out->open_files = open->size() - 1; // without the folder itself, which was open meanwhile
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) == 0) out->open_files_max = limit.rlim_cur;
  return out;
}

} // namespace troupe
