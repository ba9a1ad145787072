#pragma once

// Encryption of archives with libsodium's secretstream (XChaCha20-Poly1305), which detects records that were
// changed, removed, repeated or moved.

#include "base/result.hpp"

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::backup {

class archive_key {
public:
  static constexpr std::size_t file_bytes_min = 32;
  static constexpr std::size_t file_bytes_max = 4'096;

  /// From the content of a key file. In a text, white space and a byte order mark do not count.
  static result<archive_key> from_file(std::string_view content);

  /// Tells keys apart, and nothing about them.
  const std::string& id() const { return id_; }

private:
  friend class secret_stream;
  archive_key() = default;

  std::array<unsigned char, 32> secret_{};
  std::string id_;
};

/// The records of one object, in their order. `context` is authenticated with each.
class secret_stream {
public:
  static secret_stream for_writing(const archive_key& key);
  /// Nothing if `header` has the wrong size.
  static std::optional<secret_stream> for_reading(const archive_key& key, std::string_view header);
  secret_stream(secret_stream&&) noexcept;
  secret_stream& operator=(secret_stream&&) noexcept;
  ~secret_stream();

  /// Random, and not secret.
  const std::string& header() const { return header_; }
  std::string seal(std::string_view record, std::string_view context, bool is_last);
  /// Nothing if it is not what seal() has returned at this place for these arguments.
  std::optional<std::string> open(std::string_view sealed, std::string_view context, bool is_last);

private:
  struct state;
  secret_stream();

  std::unique_ptr<state> state_;
  std::string header_;
};

} // namespace troupe::backup
