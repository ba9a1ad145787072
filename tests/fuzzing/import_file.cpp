// The input of troupe import. The first byte chooses the options, the rest is the file.

#include "base/rfc3339.hpp"
#include "formats/import/dates.hpp"
#include "tests/fuzzing/import_check.hpp"

#include <array>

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
  if (choice % 4 == 3 && (choice & 0x40) != 0) given = {.key_field = "k.v", .records = "a.b"};
  if (choice == 0x3F) given = {.types = {{"*", importer::column_type::list}}};
  if (choice == 0x3E) given = {.types = {{"*", importer::column_type::point}}};
  if (choice == 0x3D) given = {.points = {{"at", "a", "b"}}};
  if (choice == 0x3C) given = {.header_rows = 3};
  return given;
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
  check_import(std::string{input}, given);
}

} // namespace
} // namespace import_file_target

constinit const target import_file{"import_file", import_file_target::run};

} // namespace troupe::fuzzing
