#include "backup/object_format.hpp"

#include "base/checksum.hpp"
#include "base/entry_archive.hpp"

#include <zstd.h>

#include <algorithm>

namespace troupe::backup {

template <class Archive>
void serialize(Archive& ar, entry_stamp& v, unsigned) {
  ar& v.term;
  ar& v.log_time_ms;
}
template <class Archive>
void serialize(Archive& ar, object_header& v, unsigned) {
  ar& v.name;
  ar& v.before;
  ar& v.last;
  ar& v.key_id;
  ar& v.stream_header;
}
template <class Archive>
void serialize(Archive& ar, timed_entry& v, unsigned) {
  ar& v.what;
  ar& v.unix_ms;
  ar& v.estimated;
}

namespace {

constexpr std::size_t header_bytes_max = 4'096;
constexpr std::size_t payload_bytes_max = ZSTD_COMPRESSBOUND(record_bytes_max) + 64;
/// The first request gets the header, and all of most log objects.
constexpr std::size_t first_read_bytes = std::size_t{64} << 10;
constexpr std::size_t read_bytes = std::size_t{8} << 20;
/// The fastest level: the leader compresses beside its clients.
constexpr int compression_level = 1;

/// The size of a block has this bit if it is the last.
constexpr std::uint32_t last_block_bit = std::uint32_t{1} << 31;

std::uint32_t number_in(std::string_view four_bytes) {
  return decode<std::uint32_t>(four_bytes, "a number").value();
}

result<std::string> compressed(std::string_view record) {
  std::string out(ZSTD_compressBound(record.size()), '\0');
  const auto size = ZSTD_compress(out.data(), out.size(), record.data(), record.size(), compression_level);
  if (ZSTD_isError(size) != 0)
    return error{errc::unavailable, std::string{"zstd: "} + ZSTD_getErrorName(size)};
  out.resize(size);
  return out;
}

std::optional<std::string> decompressed(std::string_view frame) {
  const auto size = ZSTD_getFrameContentSize(frame.data(), frame.size());
  if (size > record_bytes_max) return std::nullopt; // so are the codes of errors
  std::string out(size, '\0');
  if (ZSTD_decompress(out.data(), out.size(), frame.data(), frame.size()) != size) return std::nullopt;
  return out;
}

} // namespace

std::string encode_entries(const std::vector<timed_entry>& entries) {
  return encode(entries);
}

result<std::vector<timed_entry>> decode_entries(std::string_view record, const std::string& object) {
  auto entries = decode<std::vector<timed_entry>>(record, object);
  // Sums of these must not overflow.
  const auto is_wrong = [](const timed_entry& one) {
    constexpr std::int64_t ms_max = std::int64_t{1} << 60;
    return std::min(one.unix_ms, one.what.leader_time_ms) < -ms_max ||
           std::max(one.unix_ms, one.what.leader_time_ms) > ms_max;
  };
  if (entries && std::ranges::any_of(*entries, is_wrong))
    return error{errc::corrupt, object + ": the time of an entry is out of range"};
  return entries;
}

result<object_writer> object_writer::begin(const archive_access& to, const archived& what, entry_stamp before,
                                           entry_stamp last) {
  object_writer writer;
  object_header header{what.name(), before, last};
  if (to.key) {
    writer.cipher_ = secret_stream::for_writing(*to.key);
    header.key_id = to.key->id();
    header.stream_header = writer.cipher_->header();
  }
  auto upload = to.store->begin_upload(header.name, what.bytes);
  if (!upload) return upload.error();
  writer.upload_ = std::move(*upload);
  writer.header_ = encode(header);
  const auto start = std::string{archive_magic} + encode(archive_format_version);
  writer.checksum_ = crc32c(start);
  writer.bytes_ = start.size();
  if (auto written = writer.upload_->write(start); !written) return written.error();
  if (auto written = writer.write_block(writer.header_, false); !written) return written.error();
  return writer;
}

result<void> object_writer::write_block(std::string payload, bool is_last) {
  payload.insert(0, encode(static_cast<std::uint32_t>(payload.size()) | (is_last ? last_block_bit : 0)));
  checksum_ = crc32c(payload, checksum_);
  payload += encode(checksum_);
  bytes_ += payload.size();
  return upload_->write(payload);
}

result<void> object_writer::append(std::string_view record) {
  if (record.size() > record_bytes_max)
    return error{errc::too_large, "a record of " + std::to_string(record.size()) + " bytes"};
  auto frame = compressed(record);
  if (!frame) return frame.error();
  return write_block(cipher_ ? cipher_->seal(*frame, header_, false) : *std::move(frame), false);
}

result<void> object_writer::finish() {
  if (auto written = write_block(cipher_ ? cipher_->seal({}, header_, true) : std::string{}, true); !written)
    return written;
  return upload_->finish();
}

result<object_reader> object_reader::open(object_store& store, const archived& what) {
  object_reader reader{store, what};
  if (auto read = reader.read_header(); !read) return read.error();
  return reader;
}

result<object_reader> object_reader::open(const archive_access& from, const archived& what) {
  auto reader = open(*from.store, what);
  if (!reader) return reader;
  if (auto usable = reader->use_key(from); !usable) return usable.error();
  return reader;
}

error object_reader::damaged(const std::string& what) const {
  return {errc::corrupt, name_ + " is damaged: " + what};
}

result<void> object_reader::read_header() {
  const auto start = take(archive_magic.size() + sizeof archive_format_version);
  if (!start) return start.error();
  if (!start->starts_with(archive_magic)) return damaged("it does not begin as an archived object does");
  const auto version = number_in(start->substr(archive_magic.size()));
  checksum_ = crc32c(*start);
  // Every version frames its header like this, so a damaged version number is told from a later one.
  auto first = next_block(header_bytes_max);
  if (!first) return first.error();
  if (version != archive_format_version)
    return error{errc::foreign, name_ + " was written by a later version of troupe; use that one"};
  header_bytes_ = std::move(first->payload);
  auto header = decode<object_header>(header_bytes_, name_);
  if (!header) return header.error();
  header_ = *std::move(header);
  if (header_.name != name_) return damaged("it holds another object than its name says");
  return {};
}

result<void> object_reader::use_key(const archive_access& from) {
  const auto refuse = [this](const char* why) { return error{errc::invalid_argument, name_ + why}; };
  if (!from.key)
    return header_.key_id.empty() ? result<void>{} : refuse(" is encrypted; give its key with --key-file");
  if (header_.key_id.empty()) return refuse(" is not encrypted; leave out --key-file if you trust it");
  const auto other = std::ranges::find(from.more_keys, header_.key_id, &archive_key::id);
  const auto& key = other != from.more_keys.end() ? *other : *from.key;
  if (header_.key_id != key.id())
    return refuse(" is encrypted with another key; add its file with --key-file");
  cipher_ = secret_stream::for_reading(key, header_.stream_header);
  return cipher_ ? result<void>{} : damaged("its header cannot be used");
}

/// Afterwards the buffer has `bytes` unused bytes, or ends with the object.
result<void> object_reader::fill(std::size_t bytes) {
  const auto held = buffer_.size() - used_;
  if (held >= bytes || at_end_) return {};
  const auto wanted = std::max(bytes - held, offset_ == 0 ? first_read_bytes : read_bytes);
  const auto more = store_->read(name_, offset_, wanted);
  if (!more) return more.error();
  at_end_ = more->size() < wanted;
  offset_ += more->size();
  if (at_end_ && offset_ < listed_bytes_)
    return error{errc::io_error, name_ + ": the target returns " + std::to_string(offset_) + " of the " +
                                     std::to_string(listed_bytes_) + " bytes that it lists"};
  buffer_.erase(0, std::exchange(used_, 0)).append(*more);
  return {};
}

result<std::string_view> object_reader::take(std::size_t bytes) {
  if (auto filled = fill(bytes); !filled) return filled.error();
  if (buffer_.size() - used_ < bytes)
    return damaged("it ends too early, after " + std::to_string(offset_) + " bytes");
  used_ += bytes;
  return std::string_view{buffer_}.substr(used_ - bytes, bytes);
}

result<object_reader::block> object_reader::next_block(std::size_t bytes_max) {
  const auto wrong = [this, at = position()] {
    return damaged("the checksum of the block at offset " + std::to_string(at) + " is wrong");
  };
  const auto head = take(sizeof(std::uint32_t));
  if (!head) return head.error();
  checksum_ = crc32c(*head, checksum_);
  const bool is_last = (number_in(*head) & last_block_bit) != 0;
  const std::size_t size = number_in(*head) & ~last_block_bit;
  if (size > bytes_max) return wrong();
  const auto rest = take(size + sizeof checksum_);
  if (!rest) return rest.error();
  block found{std::string{rest->substr(0, size)}, is_last};
  checksum_ = crc32c(found.payload, checksum_);
  if (checksum_ != number_in(rest->substr(size))) return wrong();
  if (!is_last) return found;
  if (auto filled = fill(1); !filled) return filled.error();
  if (used_ != buffer_.size()) return damaged("there are bytes after its end");
  return found;
}

result<bool> object_reader::skip() {
  const auto one = next_block(payload_bytes_max);
  if (!one) return one.error();
  return !one->is_last;
}

result<std::optional<std::string>> object_reader::next() {
  auto one = next_block(payload_bytes_max);
  if (!one) return one.error();
  const auto frame =
      cipher_ ? cipher_->open(one->payload, header_bytes_, one->is_last) : std::move(one->payload);
  if (!frame) return damaged("it was changed after it was encrypted");
  if (one->is_last) return std::optional<std::string>{};
  auto record = decompressed(*frame);
  if (!record) return damaged("a record cannot be decompressed");
  return record;
}

} // namespace troupe::backup
