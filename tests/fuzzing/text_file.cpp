// The reader of text files. The first byte chooses the encoding that the user names.

#include "base/utf8.hpp"
#include "formats/files/text_reader.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"

#include <array>

namespace troupe::fuzzing {

namespace text_file_target {
namespace {

result<std::string> joined_lines(files::text_reader& from) {
  std::string all;
  for (;;) {
    const auto line = from.next_line();
    if (!line) return line.error();
    if (!*line) return all;
    all.append(**line).append("\n");
  }
}

void run(std::string_view input) {
  constexpr std::array encodings{"", "latin1", "utf-16be", "shift_jis", "gb18030", "utf-7"};
  pieces in{input};
  const auto* encoding = encodings[in.byte() % encodings.size()];
  auto from = files::text_reader::open(files::byte_source::of_bytes(std::string{in.rest()}, "file"),
                                       {.encoding = encoding});
  if (!from) return require(from.error().detail.starts_with("file: "), "a refusal names the file");
  auto text = from->read_all(SIZE_MAX);
  require_success(from->rewind(), "what was opened can be read again");
  const auto lines = joined_lines(*from);
  require(text.has_value() == lines.has_value(), "lines and chunks are refused alike");
  if (!text) return require(text.error().detail.starts_with("file: line "), "a refusal names the place");
  require(is_utf8(*text), "text is UTF-8");
  require(text->find('\0') == std::string::npos && text->find('\r') == std::string::npos,
          "text has no zero byte and no CR");
  if (!text->empty() && text->back() != '\n') *text += '\n';
  require(*text == *lines, "lines and chunks are the same text");
}

} // namespace
} // namespace text_file_target

constinit const target text_file{"text_file", text_file_target::run};

} // namespace troupe::fuzzing
