#pragma once

// The bytes of an archived object (docs/internals/formats.md, "Archives"): a header and records, each of
// which is compressed, perhaps encrypted, and has a checksum that needs no key.
//
// Errors: those of the store; errc::corrupt, with the object's name, for damaged bytes; errc::foreign for a
// later version; errc::invalid_argument for a missing or wrong key.

#include "backup/contents.hpp"
#include "backup/encryption.hpp"
#include "base/entry.hpp"

namespace troupe::backup {

inline constexpr std::string_view archive_magic = "troupeAR";
inline constexpr std::uint32_t archive_format_version = 1;
/// A chunk of a snapshot, or entries.
inline constexpr std::size_t record_bytes_max = std::size_t{64} << 20;

/// Damage, retention or a change of the key may leave another way to the same moment.
inline bool is_of_one_object(const error& e) {
  return e.code == errc::corrupt || e.code == errc::not_found || e.code == errc::invalid_argument;
}

/// An archive and its key, if it has one.
struct archive_access {
  std::shared_ptr<object_store> store;
  std::optional<archive_key> key = {};
  std::vector<archive_key> more_keys = {}; ///< only for reading, and only beside `key`
};

/// Tells the entries at one index apart if a copied data directory has begun a second history.
struct entry_stamp {
  term_t term;
  std::int64_t log_time_ms = 0;

  static entry_stamp of(const entry& e) { return {e.term, e.leader_time_ms}; }
  friend bool operator==(const entry_stamp&, const entry_stamp&) = default;
};

struct object_header {
  std::string name;   ///< so that no object can pass for another
  entry_stamp before; ///< of the entry before the first; unused in a full backup
  entry_stamp last;
  std::string key_id = {}; ///< empty: not encrypted
  std::string stream_header = {};
};

/// An element of the records of a log object.
struct timed_entry {
  entry what;
  std::int64_t unix_ms = 0; ///< when it was committed
  bool estimated = false;   ///< by log time, since its own leader has not archived it; rather too late
};
std::string encode_entries(const std::vector<timed_entry>& entries);
result<std::vector<timed_entry>> decode_entries(std::string_view record, const std::string& object);

/// After an error it may only be destroyed. It must not outlive the store.
class object_writer {
public:
  /// what.bytes: as `bytes_expected` of object_store::begin_upload().
  static result<object_writer> begin(const archive_access& to, const archived& what, entry_stamp before,
                                     entry_stamp last);

  /// Precondition: not empty.
  result<void> append(std::string_view record);
  result<void> finish();
  std::uint64_t bytes() const { return bytes_; }

private:
  object_writer() = default;
  result<void> write_block(std::string payload, bool is_last);

  std::unique_ptr<object_upload> upload_;
  std::optional<secret_stream> cipher_;
  std::string header_;
  std::uint32_t checksum_ = 0; ///< of all blocks so far
  std::uint64_t bytes_ = 0;
};

/// Reads a few MiB at a time. After an error it may only be destroyed. It must not outlive the store.
class object_reader {
public:
  /// Reads only the header, which needs no key.
  static result<object_reader> open(object_store& store, const archived& what);
  /// As open(), and prepares next(). With a key, an object that is not encrypted is refused: anybody could
  /// have written it.
  static result<object_reader> open(const archive_access& from, const archived& what);

  const object_header& header() const { return header_; }
  /// Nothing after the last record.
  result<std::optional<std::string>> next();
  /// Checks the checksum of the next record, which needs no key. False after the last.
  result<bool> skip();
  std::uint64_t position() const { return offset_ - (buffer_.size() - used_); }

private:
  struct block {
    std::string payload;
    bool is_last = false;
  };

  object_reader(object_store& store, const archived& what)
      : store_(&store), name_(what.name()), listed_bytes_(what.bytes) {}
  result<void> read_header();
  result<void> use_key(const archive_access& from);
  result<block> next_block(std::size_t bytes_max);
  result<void> fill(std::size_t bytes);
  result<std::string_view> take(std::size_t bytes);
  error damaged(const std::string& what) const;

  object_store* store_;
  std::string name_;
  std::uint64_t listed_bytes_;
  object_header header_;
  std::string header_bytes_;
  std::optional<secret_stream> cipher_;
  std::string buffer_;
  std::size_t used_ = 0;     ///< of buffer_
  std::uint64_t offset_ = 0; ///< of the byte after buffer_
  bool at_end_ = false;      ///< buffer_ ends with the object
  std::uint32_t checksum_ = 0;
};

} // namespace troupe::backup
