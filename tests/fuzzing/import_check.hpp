#pragma once

// What holds for any file that an import accepts.

#include "formats/import/summary.hpp"
#include "formats/json/json.hpp"
#include "tests/fuzzing/fuzz_target.hpp"

#include <set>

namespace troupe::fuzzing {

inline void read_again(importer::source& from, const importer::checked_input& checked) {
  require_success(from.rewind(), "what was checked can be read again");
  std::set<std::string> keys;
  for (importer::item one;;) {
    const auto more = from.next(one);
    require_success(more, "what was checked can be read again");
    if (!*more) break;
    require(!one.key().empty() && keys.insert(one.key()).second, "each record has a key of its own");
    require_success(net::check_json(one.put()->value.view(), net::json_depth_any), "a record is JSON");
  }
  require(keys.size() == checked.items, "as many records are written as were checked");
}

inline void check_import(std::string bytes, importer::options given) {
  // The target http_request has the parser of dump lines.
  given.parse_dump_line = [](std::string_view) { return importer::refusal("no dump is expected"); };
  given.bounds.unpacked_bytes_max = 100'000;
  const auto from = importer::open_source(files::byte_source::of_bytes(std::move(bytes), "input"), given);
  const auto unseen = [](std::uint64_t, std::uint64_t) {};
  if (!from || !(*from)->analyse(unseen)) return;
  const auto checked = importer::check_items(**from, unseen, {}, true);
  if (!checked) return;
  read_again(**from, *checked);
  const auto summary = net::json_object([&](net::json_writer& out) {
    add_preview(out, *checked);
    add_suggestions(out, *checked);
    add_summary(out, (*from)->about());
  });
  require_success(net::check_json(summary, net::json_depth_any), "the summary is JSON");
}

} // namespace troupe::fuzzing
