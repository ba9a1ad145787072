#include "node/api_key.hpp"

#include "formats/files/secret_file.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <mutex>
#include <utility>

namespace troupe {

namespace {

result<std::string> read_key(const std::string& path) {
  constexpr std::size_t key_bytes_max = 4'096;
  const auto unusable = [](const error& why) {
    return error{why.code, "[embedding] api_key_file: " + why.detail};
  };
  auto from = files::byte_source::open(path);
  if (!from) return unusable({errc::not_found, "cannot read " + from.error().detail});
  auto key = files::read_token(std::move(*from));
  if (!key) return unusable(key.error());
  const bool printable = std::ranges::all_of(*key, [](unsigned char c) { return c > 0x20 && c < 0x7f; });
  if (key->size() > key_bytes_max || !printable)
    return unusable({errc::invalid_argument, path + " holds no key in its first line"});
  return key;
}

struct last_api_key {
  std::mutex mutex;
  std::string key;
  bool is_readable = true;
};

} // namespace

result<std::function<std::string()>> open_api_key(const std::string& path) {
  const auto first = read_key(path);
  if (!first) return first.error();
  if (std::error_code unknown; !std::filesystem::is_regular_file(path, unknown))
    return std::function{[key = *first] { return key; }};
  const auto last = std::make_shared<last_api_key>();
  last->key = *first;
  return std::function{[path, last] {
    const std::lock_guard lock{last->mutex};
    const auto key = read_key(path);
    if (std::exchange(last->is_readable, key.has_value()) && !key)
      spdlog::warn("embedding: the former key stays in use: {}", key.error().detail);
    if (key && std::exchange(last->key, *key) != *key) spdlog::info("embedding: {} has a new key", path);
    return last->key;
  }};
}

} // namespace troupe
