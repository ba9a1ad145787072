#include "formats/files/secret_file.hpp"

#include "formats/files/text_reader.hpp"

#include <utility>

namespace troupe::files {

namespace {

constexpr std::string_view token_padding = " \t\r";

result<text_reader> open_secret(byte_source from) {
  // A CR within a password does not cut it short.
  return text_reader::open(std::move(from),
                           {.has_encoding_option = false,
                            .binary_advice = "save it as UTF-8, since a secret is sent as text",
                            .keep_cr = true,
                            .line_bytes_max = secret_line_bytes_max});
}

result<std::string> first_line(text_reader& from, std::string_view padding) {
  const auto read = from.next_line();
  if (!read) return read.error();
  auto line = read->value_or("");
  if (line.ends_with('\r')) line.remove_suffix(1);
  const auto begin = line.find_first_not_of(padding);
  if (begin == std::string_view::npos)
    return error{errc::invalid_argument, from.name() + ": the first line is empty"};
  return std::string{line.substr(begin, line.find_last_not_of(padding) + 1 - begin)};
}

} // namespace

result<std::string> read_password(byte_source from) {
  auto text = open_secret(std::move(from));
  if (!text) return text.error();
  return first_line(*text, "");
}

result<std::string> read_token(byte_source from) {
  auto text = open_secret(std::move(from));
  if (!text) return text.error();
  return first_line(*text, token_padding);
}

result<std::string> read_sole_token(byte_source from) {
  auto text = open_secret(std::move(from));
  if (!text) return text.error();
  auto token = first_line(*text, token_padding);
  while (token) {
    const auto line = text->next_line();
    if (!line) return line.error();
    if (!*line) break;
    if ((*line)->find_first_not_of(token_padding) != std::string_view::npos)
      return error{errc::invalid_argument, text->name() + ": has more than one line"};
  }
  return token;
}

} // namespace troupe::files
