// The input of troupe import. The first byte chooses the options, the rest is the file.

#include "base/rfc3339.hpp"
#include "client/import/dates.hpp"
#include "client/import/summary.hpp"
#include "net/json/json.hpp"
#include "tests/fuzzing/fuzz_target.hpp"

#include <array>
#include <set>

namespace troupe::fuzzing {

namespace import_file_target {
namespace {

importer::options options_for(unsigned char choice) {
  importer::options given;
  constexpr std::array forms{importer::format::csv, importer::format::tsv, importer::format::json};
  if (choice % 4 != 0) given.form = forms[choice % 4 - 1];
  if (const int type = choice / 4 % 8; type != 0)
    given.types.push_back({"*", static_cast<importer::column_type>(type - 1)});
  given.row_numbers = (choice & 0x20) != 0;
  if ((choice & 0x40) != 0) given.columns = {"id", "b", "b"};
  if ((choice & 0x80) != 0) given.encoding = "windows-1252";
  // The target http_request has the parser of dump lines.
  given.parse_dump_line = [](std::string_view) { return importer::refusal("no dump is expected"); };
  return given;
}

void read_again(importer::source& from, const importer::checked_input& checked) {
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

void run(std::string_view input) {
  if (input.empty()) return;
  const auto given = options_for(static_cast<unsigned char>(input.front()));
  input.remove_prefix(1);
  if (const auto date = importer::read_date(input); date && date->exists()) {
    std::string stored;
    importer::append_date(stored, *date, 3);
    require(parse_rfc3339(stored).has_value(), "a date is stored as filters read it");
  }
  const auto from = importer::open_source(files::byte_source::of_bytes(std::string{input}, "input"), given);
  const auto unseen = [](std::uint64_t, std::uint64_t) {};
  if (!from || !(*from)->analyse(unseen)) return;
  const auto checked = importer::check_items(**from, unseen);
  if (!checked) return;
  read_again(**from, *checked);
  const auto summary = net::json_object([&](net::json_writer& out) {
    add_preview(out, *checked);
    add_summary(out, (*from)->about());
  });
  require_success(net::check_json(summary, net::json_depth_any), "the summary is JSON");
}

} // namespace
} // namespace import_file_target

constinit const target import_file{"import_file", import_file_target::run};

} // namespace troupe::fuzzing
