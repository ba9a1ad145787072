#include "formats/files/signatures.hpp"

#include <algorithm>
#include <array>

namespace troupe::files {

namespace {

bool is_control(char32_t c) {
  return c < ' ' && c != '\t' && c != '\n' && c != '\r';
}

struct signature {
  std::string_view bytes;
  binary_format format;
  std::size_t offset = 0;
};

constexpr std::array<signature, 18> known_signatures{{
    {"\xD0\xCF\x11\xE0", {"an Excel workbook or another Office document"}},
    {"\x1F\x8B", {"compressed with gzip", "gunzip"}},
    {"\x28\xB5\x2F\xFD", {"compressed with Zstandard", "unzstd"}},
    {"\xFD\x37zXZ", {"compressed with xz", "unxz"}},
    {"\x04\x22\x4D\x18", {"compressed with LZ4", "unlz4"}},
    {"1AY&SY", {"compressed with bzip2", "bunzip2"}, 4},
    {"7z\xBC\xAF", {"a 7-Zip archive", "7z x"}},
    {"ustar", {"a tar archive", "tar xf"}, 257},
    {"PK\x03\x04", {"a ZIP archive", "unzip"}},
    {"PAR1", {"a Parquet file"}},
    {"ARROW1", {"an Arrow file"}},
    {"Obj\x01", {"an Avro file"}},
    {"SQLite format 3", {"an SQLite database"}},
    {"PGDMP", {"a PostgreSQL dump"}},
    {"\x89PNG", {"a PNG image"}},
    {"\xFF\xD8\xFF", {"a JPEG image"}},
    {"GIF8", {"a GIF image"}},
    {"\177ELF", {"a program"}},
}};

bool has_part(std::string_view head, std::string_view part) {
  return head.find(part) != std::string_view::npos;
}

/// These are ZIP archives, told by the names of their first members.
std::optional<binary_format> office_format_of(std::string_view head) {
  if (has_part(head, "xl/")) return binary_format{"an Excel workbook"};
  if (has_part(head, "word/")) return binary_format{"a Word document"};
  if (has_part(head, "[Content_Types].xml") || has_part(head, "docProps/") || has_part(head, "_rels/"))
    return binary_format{"an Excel workbook or another Office document"};
  if (has_part(head, "opendocument.spreadsheet")) return binary_format{"an OpenDocument spreadsheet"};
  if (has_part(head, "opendocument.")) return binary_format{"an OpenDocument file"};
  if (has_part(head, ".iwa")) return binary_format{"a Numbers or Pages document"};
  return std::nullopt;
}

} // namespace

std::optional<binary_format> binary_format_of(std::string_view head) {
  head = head.substr(0, head_bytes);
  // The only one that may be ASCII throughout.
  if (head.starts_with("%PDF-") && has_part(head, " obj")) return binary_format{"a PDF document"};
  if (std::ranges::none_of(head, [](unsigned char c) { return is_control(c); })) return std::nullopt;
  if (head.starts_with("PK\x03\x04"))
    if (const auto office = office_format_of(head)) return office;
  for (const auto& known : known_signatures)
    if (head.substr(std::min(known.offset, head.size())).starts_with(known.bytes)) return known.format;
  return std::nullopt;
}

} // namespace troupe::files
