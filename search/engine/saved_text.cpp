#include "search/engine/saved_text.hpp"

namespace troupe::search {

namespace {

constexpr std::uint64_t free_bytes_least = std::uint64_t{256} << 20;

} // namespace

saved_text_origin read_origin(block_reader& in) {
  saved_text_origin origin;
  origin.cluster.high = in.value<std::uint64_t>();
  origin.cluster.low = in.value<std::uint64_t>();
  origin.applied = index_t{in.value<std::uint64_t>()};
  return origin;
}

result<saved_text_origin> read_saved_text_origin(file_system& disk, const std::string& path) {
  auto in = block_reader::open(disk, path, saved_text_file);
  if (!in) return in.error();
  const auto origin = read_origin(*in);
  if (in->failed()) return in->finish().error();
  return origin;
}

result<void> make_room_for_index_file(file_system& disk, const std::string& path, std::uint64_t bytes,
                                      std::uint64_t others_bytes) {
  const auto free = disk.space(folder_of(path));
  if (!free) return free.error();
  const auto kept_free = others_bytes + free_bytes_least;
  const auto needed = bytes + kept_free;
  if (*free >= needed) return {};
  if (auto former = disk.open(path, open_mode::read)) {
    const auto size = (*former)->size();
    if (!size) return size.error();
    const bool helps = *free + *size >= needed;
    if (helps || *free < kept_free)
      if (auto removed = disk.remove(path); !removed || helps) return removed;
  }
  return error{errc::disk_full, path + ": needs " + std::to_string(needed >> 20) +
                                    " MiB of free space, and there are " + std::to_string(*free >> 20)};
}

} // namespace troupe::search
