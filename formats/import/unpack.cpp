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

/// 2 for the name of a table or of JSON, 0 for what usually accompanies one, and 1 for any other.
int likelihood_of_table(const zip_member& member) {
  const std::filesystem::path path = member.path;
  if (find_name({"readme", "read_me", "read me", "license", "licence", "copying", "datapackage"},
                path.stem().string()))
    return find_name({".csv", ".tsv"}, extension_of(path)) ? 2 : 0;
  if (find_name({".csv", ".tsv", ".tab", ".xlsx", ".json", ".jsonl", ".ndjson", ".geojson"},
                extension_of(path)))
    return 2;
  return find_name({".md", ".rst", ".pdf", ".html", ".htm", ".doc", ".docx", ".rtf", ".png", ".jpg"},
                   extension_of(path))
             ? 0
             : 1;
}

error ask_for_member(const std::vector<std::string>& tables, const options& given) {
  constexpr std::size_t choices_max = 100;
  const auto count = counted(tables.size(), "file");
  question which{"the ZIP archive has " + count + " that may be the table", {}};
  for (std::size_t i = 0; i < std::min(tables.size(), choices_max); ++i)
    which.choices.push_back({"--member", tables[i], tables[i]});
  given.on_question(which);
  return refusal("is a ZIP archive with " + count + ", such as " + listed_names(tables) +
                 "; choose one, as with " + flag_with("--member", tables.front()));
}

result<zip_member> choose_member(const std::vector<zip_member>& members, const options& given,
                                 file_origin& origin) {
  if (members.empty()) return refusal("is a ZIP archive without files");
  const int best = likelihood_of_table(std::ranges::max(members, {}, likelihood_of_table));
  // JSON often only describes a table that has another name, such as data.txt.
  const bool is_certain =
      best < 2 || std::ranges::any_of(members, [](const zip_member& one) {
        return likelihood_of_table(one) == 2 && !same_name(extension_of(one.path), ".json");
      });
  std::vector<std::string> paths;
  std::vector<std::string> tables;
  for (const auto& one : members) {
    paths.push_back(one.path);
    if (likelihood_of_table(one) >= (is_certain ? best : 1)) tables.push_back(one.path);
  }
  if (given.member.empty() && tables.size() > 1) return ask_for_member(tables, given);
  const auto found = find_name(paths, given.member.empty() ? tables.front() : given.member);
  if (!found)
    return refusal("--member: no file is named " + in_quotes(given.member) + "; there are " +
                   listed_names(paths));
  origin = {"zip", paths[*found]};
  if (tables.size() > 1) origin.members = std::move(tables);
  if (given.member.empty() && std::ranges::count_if(members, likelihood_of_table) > 1)
    origin.warnings.push_back("only the file " + in_quotes(origin.member) +
                              " is read; for another, give --member: " + listed_names(paths));
  return members[*found];
}

result<unpacked_file> unpack_workbook(const packed_file& file, const std::vector<zip_member>& members,
                                      const options& given, file_origin origin) {
  auto sheet = open_sheet(file, members, given, origin);
  if (!sheet) return sheet.error();
  return unpacked_file{std::move(*sheet), "", std::move(origin)};
}

/// A workbook is not read from front to back, so it has to be in memory.
result<unpacked_file> unpack_inner_workbook(files::byte_source from, const options& given,
                                            file_origin origin) {
  constexpr std::size_t bytes_max = std::size_t{64} << 20;
  auto bytes = from.read_all(bytes_max);
  if (!bytes) return error{bytes.error().code, bytes.error().detail + "; unpack the workbook first"};
  const packed_file file{std::make_shared<const files::byte_source>(
                             files::byte_source::of_bytes(*std::move(bytes), from.name())),
                         given.bounds};
  const auto members = zip_members(file);
  if (!members) return members.error();
  return unpack_workbook(file, *members, given, std::move(origin));
}

error member_without_archive() {
  return refusal("--member does not apply, because this is no ZIP archive of files");
}

result<unpacked_file> unzip(const packed_file& file, std::string_view head, const options& given) {
  auto members = zip_members(file);
  if (!members) return members.error();
  if (is_workbook(*members))
    return given.member.empty() ? unpack_workbook(file, *members, given, {}) : member_without_archive();
  std::erase_if(*members, is_hidden_member);
  // The reader of text names the kind of document.
  if (const auto known = files::binary_format_of(head);
      known && known->unpacker.empty() && members->size() != 1 && given.member.empty() &&
      std::ranges::count(*members, 2, likelihood_of_table) == 0)
    return unpacked_file{plain_bytes(file), ""};
  file_origin origin;
  const auto chosen = choose_member(*members, given, origin);
  if (!chosen) return chosen.error();
  const auto extension = extension_of(chosen->path);
  if (same_name(extension, ".xlsx"))
    return unpack_inner_workbook(unzipped(file, *chosen), given, std::move(origin));
  return unpacked_file{unzipped(file, *chosen), extension, std::move(origin)};
}

} // namespace

result<unpacked_file> unpack(files::byte_source bytes, const options& given) {
  if (auto kept = bytes.make_rewindable(); !kept) return kept.error();
  const std::filesystem::path name = bytes.name();
  const packed_file file{std::make_shared<const files::byte_source>(std::move(bytes)), given.bounds};
  std::string head;
  if (auto read = file.bytes->read_at(0, head, files::head_bytes); !read) return read.error();
  const auto how = packing_of(head);
  if (how != packing::zip && !given.member.empty()) return member_without_archive();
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
