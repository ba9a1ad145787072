#include "client/import/key_spool.hpp"

#include "formats/files/unnamed_file.hpp"
#include "formats/json/value_kind.hpp"

#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

namespace troupe::importer {

namespace {

/// Of the key and of the value, which follow.
using spooled_sizes = std::array<std::uint32_t, 2>;

error spool_failure() {
  const auto why = std::generic_category().message(errno);
  return {errc::io_error, "the keys cannot be kept in " + files::temporary_directory() + ": " + why +
                              "; TMPDIR names another directory"};
}

} // namespace

result<key_spool::place> key_spool::add(std::string_view key, std::string_view value) {
  if (!file_) file_.reset(files::unnamed_file_in(files::temporary_directory()));
  const spooled_sizes sizes{static_cast<std::uint32_t>(key.size()), static_cast<std::uint32_t>(value.size())};
  const auto write = [this](const void* bytes, std::size_t size) {
    return size == 0 || std::fwrite(bytes, size, 1, file_.get()) == 1;
  };
  if (!file_ || !write(sizes.data(), sizeof sizes) || !write(key.data(), key.size()) ||
      !write(value.data(), value.size()))
    return spool_failure();
  return std::exchange(end_, end_ + sizeof sizes + key.size() + value.size());
}

result<put_operation> key_spool::read(place& at) {
  spooled_sizes sizes{};
  // The first seek also writes what is buffered.
  if (::fseeko(file_.get(), static_cast<off_t>(at), SEEK_SET) != 0 ||
      std::fread(sizes.data(), sizeof sizes, 1, file_.get()) != 1)
    return spool_failure();
  std::string both(std::size_t{sizes[0]} + sizes[1], '\0');
  if (std::fread(both.data(), 1, both.size(), file_.get()) != both.size()) return spool_failure();
  at += sizeof sizes + both.size();
  const auto value = std::string_view{both}.substr(sizes[0]);
  return put_operation{both.substr(0, sizes[0]), blob{value}, net::media_type_of_value(value)};
}

} // namespace troupe::importer
