#include "tests/formats/packed_samples.hpp"

#include "base/assert.hpp"

#include <archive.h>
#include <archive_entry.h>

namespace troupe::importer {

namespace {

std::string written_by(archive* writer, const named_files& files) {
  std::string out;
  const auto append = [](archive*, void* to, const void* bytes, std::size_t size) {
    static_cast<std::string*>(to)->append(static_cast<const char*>(bytes), size);
    return static_cast<la_ssize_t>(size);
  };
  archive_write_set_bytes_in_last_block(writer, 1);
  bool fine = archive_write_open(writer, &out, nullptr, append, nullptr) == ARCHIVE_OK;
  for (const auto& [name, bytes] : files) {
    auto* entry = archive_entry_new();
    archive_entry_set_pathname(entry, name.c_str());
    archive_entry_set_filetype(entry, name.ends_with('/') ? AE_IFDIR : AE_IFREG);
    archive_entry_set_size(entry, static_cast<la_int64_t>(bytes.size()));
    fine = fine && archive_write_header(writer, entry) == ARCHIVE_OK &&
           archive_write_data(writer, bytes.data(), bytes.size()) >= 0;
    archive_entry_free(entry);
  }
  fine = archive_write_free(writer) == ARCHIVE_OK && fine;
  TROUPE_ASSERT(fine, "libarchive writes the sample");
  return out;
}

std::string relationship(const std::string& id, const std::string& type, const std::string& target) {
  return "<Relationship Id='" + id + "' Type='relationships/" + type + "' Target='" + target + "'/>";
}

} // namespace

std::string compressed(packing how, const std::string& bytes) {
  auto* writer = archive_write_new();
  archive_write_set_format_raw(writer);
  archive_write_add_filter_by_name(writer, std::string{to_string(how)}.c_str());
  if (how == packing::gzip) archive_write_set_filter_option(writer, "gzip", "timestamp", nullptr);
  return written_by(writer, {{"data", bytes}});
}

std::string zipped(const named_files& files) {
  auto* writer = archive_write_new();
  archive_write_set_format_zip(writer);
  archive_write_zip_set_compression_store(writer);
  return written_by(writer, files);
}

named_files parts_of(const workbook_sample& book) {
  named_files parts{{"xl/sharedStrings.xml", "<sst>" + book.strings + "</sst>"},
                    {"xl/styles.xml", "<styleSheet>" + book.styles + "</styleSheet>"}};
  auto links =
      relationship("a", "sharedStrings", "sharedStrings.xml") + relationship("b", "styles", "/xl/styles.xml");
  std::string sheets = book.from_1904 ? "<workbookPr date1904='1'/>" : "";
  for (const auto& [name, rows] : book.sheets) {
    const auto id = std::to_string(parts.size());
    links += relationship(id, "worksheet", id + ".xml");
    sheets.append("<sheet name='").append(name).append("' r:id='").append(id).append("'/>");
    parts.emplace_back("xl/" + id + ".xml",
                       "<x:worksheet><x:sheetData>" + rows + "</x:sheetData></x:worksheet>");
  }
  parts.emplace_back("xl/_rels/workbook.xml.rels", "<Relationships>" + links + "</Relationships>");
  parts.emplace_back("xl/workbook.xml", "<workbook>" + sheets + "</workbook>");
  return parts;
}

} // namespace troupe::importer
