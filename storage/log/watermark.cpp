#include "storage/log/watermark.hpp"

#include "base/checksum.hpp"
#include "base/entry_archive.hpp"

#include <tuple>

namespace troupe::storage {

template <class Archive>
void serialize(Archive& ar, watermark& v, unsigned) {
  ar& v.storage;
  ar& v.synced;
  ar& v.progress.term;
  ar& v.progress.voted;
  ar& v.progress.last_term;
  ar& v.progress.last;
  ar& v.commit;
  ar& v.commit_term;
}

namespace {

/// The magic, and format version 1.
constexpr std::string_view watermark_head{"troupeWM\1\0\0\0", 12};
/// In another block than the first copy, so that one bad block leaves a copy.
constexpr std::uint64_t second_copy_at = 4096;

std::string encode_copy(const watermark& mark) {
  auto bytes = std::string{watermark_head} + encode(mark);
  encode_to(bytes, crc32c(bytes));
  return bytes;
}

std::optional<watermark> parse_copy(std::string_view bytes) {
  if (!bytes.starts_with(watermark_head)) return std::nullopt;
  const auto body = bytes.substr(watermark_head.size(), encode(watermark{}).size());
  const auto mark = decode<watermark>(body, "watermark");
  if (!mark || encode_copy(*mark) != bytes) return std::nullopt;
  return *mark;
}

} // namespace

result<std::optional<watermark>> watermark_file::read() const {
  std::optional<watermark> newest;
  if (path_.empty()) return newest;
  auto content = fs_.open(path_, open_mode::read);
  if (!content && content.error().code == errc::not_found) return newest;
  if (!content) return content.error();
  for (const auto offset : {std::uint64_t{0}, second_copy_at}) {
    std::string bytes(encode_copy({}).size(), '\0');
    const auto got = (*content)->read(offset, bytes.data(), bytes.size());
    if (!got) return got.error();
    bytes.resize(*got);
    const auto copy = parse_copy(bytes);
    if (copy && (!newest || std::tie(copy->synced, copy->commit) > std::tie(newest->synced, newest->commit)))
      newest = copy;
  }
  if (!newest) return error{errc::corrupt, path_ + ": no copy is intact"};
  return newest;
}

result<void> watermark_file::write(const watermark& mark) {
  return content_ ? content_->write(second_copy_at, encode_copy(mark)) : write_durably(mark);
}

result<void> watermark_file::write_durably(const watermark& mark) {
  if (path_.empty()) return {};
  auto content = fs_.open(path_, open_mode::read_write);
  if (!content && content.error().code == errc::not_found) content = fs_.open(path_, open_mode::create);
  if (!content) return content.error();
  for (const auto offset : {std::uint64_t{0}, second_copy_at})
    if (auto done = (*content)->write(offset, encode_copy(mark)); !done) return done;
  if (auto done = (*content)->sync(); !done) return done;
  if (!content_)
    if (auto done = fs_.sync_folder(folder_above(path_)); !done) return done;
  content_ = std::move(*content);
  return {};
}

} // namespace troupe::storage
