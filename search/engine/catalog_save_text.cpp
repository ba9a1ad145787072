#include "search/engine/catalog.hpp"
#include "search/text/saved/saved_stream.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// The version changes with the layout, and with any rule that changes what is indexed of a value.
constexpr block_file_kind saved_text_file{"troupeTX", 1};
constexpr std::uint64_t free_bytes_least = std::uint64_t{256} << 20;

saved_text_origin read_origin(block_reader& in) {
  saved_text_origin origin;
  origin.cluster.high = in.value<std::uint64_t>();
  origin.cluster.low = in.value<std::uint64_t>();
  origin.applied = index_t{in.value<std::uint64_t>()};
  return origin;
}

/// The first dependency of the saved index that is not that of the engine; empty: there is none.
std::string read_difference(index_reader& in, const engine& reader) {
  std::string difference;
  for (const auto& now : reader.text_dependencies())
    if (const auto saved = in.text(); saved != now.value && difference.empty())
      difference = std::string{now.name} + " was " + quoted_key(saved) + " and is " + quoted_key(now.value);
  return difference;
}

} // namespace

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

result<void> catalog::save_text(file_system& disk, const std::string& path, const saved_text_origin& origin,
                                const pace& pacing) const {
  std::vector<const part*> saved{&rest_};
  for (auto& one : parts_)
    if (one.second.index) saved.push_back(&one.second);
  block_writer file{disk, path, saved_text_file};
  index_writer out{file, pacing};
  for (const auto number : {origin.cluster.high, origin.cluster.low, origin.applied.value})
    out.value(number);
  out.number(saved.size() - 1);
  for (const auto* one : saved) {
    if (file.failed()) break;
    if (one->of) out.text(one->of->settings.prefix);
    for (const auto& dependency : one->index->text_dependencies())
      out.text(dependency.value);
    one->index->write_text(out);
    out.may_pause(100'000);
  }
  return file.finish();
}

result<std::vector<std::string>> catalog::load_text(file_system& disk, const std::string& path,
                                                    const pace& pacing) {
  auto file = block_reader::open(disk, path, saved_text_file);
  if (!file) return file.error();
  read_origin(*file);
  index_reader in{*file, pacing};
  std::vector<std::string> unused;
  const auto read_part = [&](part* into) {
    const auto difference = read_difference(in, into ? *into->index : *rest_.index);
    pacing.spend(100'000);
    if (into && difference.empty()) return into->index->read_text(in);
    if (into)
      unused.push_back(
          (into->of ? "collection " + quoted_key(into->of->name) : "keys outside of collections") + ": " +
          difference);
    engine::make({}).value().read_text(in); // only to pass it
  };
  auto collections = in.count(1);
  read_part(&rest_);
  for (std::optional<std::string> before; collections > 0 && !in.failed(); --collections) {
    std::string prefix{in.text()};
    if (!in.require(!before || *before < prefix, "collections are out of order")) break;
    const auto found = parts_.find(prefix);
    read_part(found != parts_.end() && found->second.index ? &found->second : nullptr);
    before = std::move(prefix);
  }
  if (auto done = file->finish(); !done) return done.error();
  return unused;
}

bool catalog::drop_some_unconfirmed() {
  // A step in each engine, up to a few milliseconds of small ones.
  constexpr std::uint64_t documents_at_once = 2'000;
  std::uint64_t documents = 0;
  each_engine(*this, [&](engine& one) {
    if (documents < documents_at_once && one.drop_some_unconfirmed()) documents += 1 + one.size().documents;
  });
  if (documents > 0) return true;
  for (auto& one : parts_)
    note_work(one.second);
  return false;
}

std::uint64_t catalog::confirmed() const {
  std::uint64_t sum = 0;
  each_engine(*this, [&](const engine& one) { sum += one.confirmed(); });
  return sum;
}

} // namespace troupe::search
