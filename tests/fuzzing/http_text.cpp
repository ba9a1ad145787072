// The smaller parsers of the HTTP interface. The first byte chooses one.

#include "base/checksum.hpp"
#include "formats/json/json.hpp"
#include "formats/json/text.hpp"
#include "net/http/target.hpp"
#include "net/rest/cursor.hpp"
#include "search/documents/json_scanner.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"

namespace troupe::fuzzing {

namespace http_text_target {
namespace {

void run_json(std::string_view text) {
  auto checked = net::check_json(text, net::json_depth_any);
  search::json_listener listener;
  bool scanned = search::scan_json(text, listener);
  // The reverse is not true: the gateway refuses an exponent of ten digits, which is valid JSON.
  if (checked) require(scanned, "the index can read all JSON that the gateway accepts");
  auto tree = net::read_json(text, 128);
  if (tree)
    require_success(net::check_json(net::without_byte_order_mark(text), 2 * 128),
                    "only valid JSON becomes a tree");
}

void run_values(std::string_view text) {
  for (auto type : {media_type::bytes, media_type::text, media_type::json}) {
    std::string out;
    net::append_json_value(out, text, type);
    require_success(net::check_json(out, net::json_depth_any), "every value can be written as JSON");
  }
  std::string out;
  net::append_json_bytes(out, text);
  require_success(net::check_json(out, 4), "every key can be written as JSON");
  out.clear();
  net::append_json_text(out, text);
  require_success(net::check_json(out, 4), "every text can be written as JSON");
}

void run_base64(std::string_view text) {
  require(net::from_base64(net::to_base64(text)) == text, "decoding reverses the encoding in base64");
  require(net::from_base64url(net::to_base64url(text)) == text,
          "decoding reverses the encoding in base64url");
  // The decoder ignores blanks and missing padding, so several texts have the same bytes.
  if (auto bytes = net::from_base64(text))
    require(bytes->size() <= text.size(), "decoded base64 is not longer");
  if (auto bytes = net::from_base64url(text))
    require(bytes->size() <= text.size(), "decoded base64 is not longer");
  if (auto number = net::parse_u64(text)) {
    std::string out;
    net::append_number(out, *number);
    require(text.ends_with(out), "a number has the value of its text");
  }
}

void run_cursor(std::string_view bytes) {
  if (auto cursor = net::read_cursor(bytes))
    require(net::write_cursor(*cursor) == bytes, "a cursor has one spelling");
  // The same bytes with a valid checksum.
  auto sum = crc32c(bytes);
  std::string sealed(bytes);
  sealed.append(reinterpret_cast<const char*>(&sum), sizeof sum);
  auto text = net::to_base64url(sealed);
  if (auto cursor = net::read_cursor(text))
    require(net::write_cursor(*cursor) == text, "a cursor has one spelling");
}

void run(std::string_view input) {
  pieces in{input};
  auto which = in.byte();
  switch (which % 5) {
  case 0: return run_json(in.rest());
  case 1: return run_values(in.rest());
  case 2: return run_base64(in.rest());
  case 3: return run_cursor(in.rest());
  default:
    if (auto parsed = net::parse_target(in.rest()))
      static_cast<void>(parsed->allow(std::array<std::string_view, 2>{"a", "b"}));
  }
}

} // namespace
} // namespace http_text_target

constinit const target http_text{"http_text", http_text_target::run};

} // namespace troupe::fuzzing
