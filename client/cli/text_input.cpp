#include "client/cli/text_input.hpp"

#include "client/cli/options.hpp"
#include "formats/files/text_reader.hpp"

#include <utility>

namespace troupe::client {

namespace {

template <class Opened>
result<std::string> all_of_input(Opened from) {
  if (!from) return failure{failure_kind::invalid, from.error().detail};
  auto all = from->read_all(input_bytes_max);
  if (!all) return failure{failure_kind::invalid, all.error().detail};
  return std::move(*all);
}

} // namespace

result<std::string> read_bytes(const std::string& path, const std::string& missing) {
  return all_of_input(files::byte_source::open_argument(path, missing));
}

result<std::string> read_text(const std::string& path, const std::string& missing,
                              const std::optional<std::string>& encoding, const char* binary_advice) {
  files::text_options options{.encoding = encoding.value_or(""), .binary_advice = binary_advice};
  options.has_encoding_option = encoding.has_value();
  return all_of_input(files::text_reader::open(path, missing, options));
}

void add_encoding_option(CLI::App* command, std::string& encoding) {
  command->add_option("--encoding", encoding, "of a file that is not Unicode, such as windows-1252")
      ->check(not_empty)
      ->type_name("NAME");
}

} // namespace troupe::client
