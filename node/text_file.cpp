#include "node/text_file.hpp"

#include "config/read_file.hpp"
#include "formats/files/text_reader.hpp"

#include <utility>

namespace troupe {

result<std::string> read_text_file(const std::string& path) {
  auto bytes = config::read_file(path);
  if (!bytes) return bytes;
  auto text = files::text_reader::open(files::byte_source::of_bytes(std::move(*bytes), path),
                                       {.has_encoding_option = false});
  if (!text) return text.error();
  return text->read_all(config::file_bytes_max);
}

} // namespace troupe
