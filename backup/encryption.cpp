#include "backup/encryption.hpp"

#include "base/assert.hpp"

#include <sodium.h>

#include <algorithm>

namespace troupe::backup {

namespace {

const unsigned char* unsigned_data(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}
unsigned char* unsigned_data(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

/// An editor or a copy from a password manager may change line ends, and PowerShell writes UTF-16.
std::string key_material(std::string_view content) {
  const auto is_space = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
  std::string text{content.substr(content.starts_with("\xEF\xBB\xBF") ? 3 : 0)};
  if (content.starts_with("\xFF\xFE") || content.starts_with("\xFE\xFF")) std::erase(text.erase(0, 2), '\0');
  std::erase_if(text, is_space);
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c < '\x7f'; }) ? text
                                                                                 : std::string{content};
}

unsigned char tag_of(bool is_last) {
  return is_last ? crypto_secretstream_xchacha20poly1305_TAG_FINAL
                 : crypto_secretstream_xchacha20poly1305_TAG_MESSAGE;
}

} // namespace

result<archive_key> archive_key::from_file(std::string_view content) {
  if (sodium_init() < 0) return error{errc::unavailable, "libsodium could not be initialised"};
  const auto material = key_material(content);
  if (material.size() < file_bytes_min || content.size() > file_bytes_max)
    return error{errc::invalid_argument, "a key has from " + std::to_string(file_bytes_min) + " to " +
                                             std::to_string(file_bytes_max) +
                                             " random bytes or characters; `openssl rand -hex 32` makes one"};
  archive_key key;
  static_assert(sizeof key.secret_ == crypto_secretstream_xchacha20poly1305_KEYBYTES);
  crypto_generichash(key.secret_.data(), key.secret_.size(), unsigned_data(material), material.size(),
                     nullptr, 0);
  constexpr std::string_view purpose = "troupe key id";
  key.id_.resize(crypto_generichash_BYTES_MIN);
  crypto_generichash(unsigned_data(key.id_), key.id_.size(), unsigned_data(purpose), purpose.size(),
                     key.secret_.data(), key.secret_.size());
  return key;
}

struct secret_stream::state : crypto_secretstream_xchacha20poly1305_state {};

secret_stream::secret_stream() : state_(std::make_unique<state>()) {}
secret_stream::secret_stream(secret_stream&&) noexcept = default;
secret_stream& secret_stream::operator=(secret_stream&&) noexcept = default;
secret_stream::~secret_stream() = default;

secret_stream secret_stream::for_writing(const archive_key& key) {
  secret_stream stream;
  stream.header_.resize(crypto_secretstream_xchacha20poly1305_HEADERBYTES);
  crypto_secretstream_xchacha20poly1305_init_push(stream.state_.get(), unsigned_data(stream.header_),
                                                  key.secret_.data());
  return stream;
}

std::optional<secret_stream> secret_stream::for_reading(const archive_key& key, std::string_view header) {
  secret_stream stream;
  stream.header_ = header;
  if (header.size() != crypto_secretstream_xchacha20poly1305_HEADERBYTES ||
      crypto_secretstream_xchacha20poly1305_init_pull(stream.state_.get(), unsigned_data(header),
                                                      key.secret_.data()) != 0)
    return std::nullopt;
  return stream;
}

std::string secret_stream::seal(std::string_view record, std::string_view context, bool is_last) {
  std::string sealed(record.size() + crypto_secretstream_xchacha20poly1305_ABYTES, '\0');
  const int failed = crypto_secretstream_xchacha20poly1305_push(
      state_.get(), unsigned_data(sealed), nullptr, unsigned_data(record), record.size(),
      unsigned_data(context), context.size(), tag_of(is_last));
  TROUPE_ASSERT(failed == 0, "a record is far below the limit of the cipher");
  return sealed;
}

std::optional<std::string> secret_stream::open(std::string_view sealed, std::string_view context,
                                               bool is_last) {
  if (sealed.size() < crypto_secretstream_xchacha20poly1305_ABYTES) return std::nullopt;
  std::string record(sealed.size() - crypto_secretstream_xchacha20poly1305_ABYTES, '\0');
  unsigned char tag = 0;
  if (crypto_secretstream_xchacha20poly1305_pull(state_.get(), unsigned_data(record), nullptr, &tag,
                                                 unsigned_data(sealed), sealed.size(), unsigned_data(context),
                                                 context.size()) != 0 ||
      tag != tag_of(is_last))
    return std::nullopt;
  return record;
}

} // namespace troupe::backup
