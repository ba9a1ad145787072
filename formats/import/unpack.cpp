#include "formats/import/unpack.hpp"

#include "formats/files/signatures.hpp"
#include "formats/import/workbook.hpp"
#include "formats/import/workbook_parts.hpp"

#include <algorithm>
#include <filesystem>

namespace troupe::importer {

namespace {

std::string extension_of(const std::filesystem::path& name) {
  return name.extension().string();
}

/// macOS adds such files to every archive.
bool is_hidden_member(const zip_member& member) {
  const std::string_view path = member.path;
  return path.starts_with("__MACOSX/") || path.substr(path.rfind('/') + 1).starts_with('.');
}

result<unpacked_file> unzip(const packed_file& file, std::string_view head, const options& given) {
  auto members = zip_members(file);
  if (!members) return members.error();
  if (is_workbook(*members)) {
    file_origin origin;
    auto sheet = open_sheet(file, *members, given.sheet, origin);
    if (!sheet) return sheet.error();
    return unpacked_file{std::move(*sheet), "", std::move(origin)};
  }
  std::erase_if(*members, is_hidden_member);
  if (members->size() == 1) {
    const auto& only = members->front();
    if (same_name(extension_of(only.path), ".xlsx"))
      return file.refusal("is a ZIP archive with the workbook " + in_quotes(only.path) + "; unpack it first");
    return unpacked_file{unzipped(file, only), extension_of(only.path), {"zip", only.path}};
  }
  // The reader of text names the kind of document.
  if (const auto known = files::binary_format_of(head); known && known->unpacker.empty())
    return unpacked_file{plain_bytes(file), ""};
  const auto first = members->empty() ? ""
                                      : ", such as " + in_quotes(members->front().path) + " and " +
                                            in_quotes(members->back().path);
  return file.refusal("is a ZIP archive with " + counted(members->size(), "file") + first +
                      "; unpack it, and import them one by one");
}

} // namespace

result<unpacked_file> unpack(files::byte_source bytes, const options& given) {
  if (auto kept = bytes.make_rewindable(); !kept) return kept.error();
  const std::filesystem::path name = bytes.name();
  const packed_file file{std::make_shared<const files::byte_source>(std::move(bytes)), given.bounds};
  std::string head;
  if (auto read = file.bytes->read_at(0, head, files::head_bytes); !read) return read.error();
  const auto how = packing_of(head);
  if (!how) return unpacked_file{plain_bytes(file), extension_of(name)};
  if (*how == packing::zip) return unzip(file, head, given);
  auto inner = decompressed(file, *how);
  head.clear();
  if (const auto read = inner.read_some(head, files::head_bytes); !read) return read.error();
  if (packing_of(head) == packing::zip)
    return file.refusal("is a compressed workbook or ZIP archive; unpack it first");
  if (auto rewound = inner.rewind(); !rewound) return rewound.error();
  return unpacked_file{std::move(inner), extension_of(name.stem()), {std::string{to_string(*how)}}};
}

} // namespace troupe::importer
