// The parts of a workbook, since changed bytes of an archive only fail its checksums. The input has the
// shared strings and the styles, each on its own line, and then the rows of a sheet.

#include "tests/formats/packed_samples.hpp"
#include "tests/fuzzing/import_check.hpp"
#include "tests/fuzzing/pieces.hpp"

namespace troupe::fuzzing {

namespace import_workbook_target {
namespace {

void run(std::string_view input) {
  pieces in{input};
  importer::workbook_sample book;
  book.strings = in.line();
  book.styles = in.line();
  book.sheets.emplace_back("S", in.rest());
  book.from_1904 = input.size() % 2 == 0;
  check_import(importer::zipped(importer::parts_of(book)), {});
}

} // namespace
} // namespace import_workbook_target

constinit const target import_workbook{"import_workbook", import_workbook_target::run};

} // namespace troupe::fuzzing
