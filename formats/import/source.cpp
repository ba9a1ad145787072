#include "formats/import/source.hpp"

#include "formats/import/console_export.hpp"
#include "formats/import/formats.hpp"
#include "formats/import/json_paths.hpp"
#include "formats/import/other_formats.hpp"
#include "formats/import/unpack.hpp"
#include "formats/json/json.hpp"

#include <filesystem>

namespace troupe::importer {

namespace {

error beginning_with(const std::string& name, error why) {
  if (!why.detail.starts_with(name + ": ")) why.detail = name + ": " + why.detail;
  return why;
}

std::optional<format> format_by_extension(std::string_view extension) {
  if (same_name(extension, ".tab")) return format::tsv;
  for (const auto form : {format::csv, format::tsv, format::json, format::jsonl})
    if (same_name(extension, "." + std::string{to_string(form)})) return form;
  return same_name(extension, ".ndjson") ? std::optional{format::jsonl} : std::nullopt;
}

/// The first characters that are not white space.
result<std::string> first_characters(files::text_reader& from) {
  constexpr std::size_t wanted = 16;
  std::string head;
  while (head.size() < wanted) {
    const auto chunk = from.next_chunk();
    if (!chunk) return chunk.error();
    if (chunk->empty()) break;
    for (std::size_t i = 0; i < chunk->size() && head.size() < wanted; ++i)
      if (!is_json_space((*chunk)[i])) head += (*chunk)[i];
  }
  if (auto rewound = from.rewind(); !rewound) return rewound.error();
  return head;
}

/// Enough to tell formats by.
result<std::string> first_lines(files::text_reader& from) {
  constexpr std::size_t wanted = 32 << 10;
  std::string head;
  while (head.size() < wanted) {
    // A mistake in the text is reported when the records are read.
    const auto chunk = from.next_chunk();
    if (!chunk || chunk->empty()) break;
    head += *chunk;
  }
  if (auto rewound = from.rewind(); !rewound) return rewound.error();
  return head;
}

/// The first object decides whether lines are a dump, so that a mistake in a later line stays a mistake.
result<format> format_of_objects(files::text_reader& from, const options& given) {
  if (!given.key_field.empty() || given.row_numbers || !given.records.empty()) return format::jsonl;
  json_records records{from, net::json_depth_any + 1, given.bounds.record_bytes_max};
  if (const auto first = records.next(); !first) return first.error();
  const auto shape = shape_of(records.members());
  const auto line = to_string(records.where());
  if (shape == line_shape::ambiguous)
    return refusal(line + " has \"key\" and \"value\" like a dump line, but also " +
                   in_quotes(foreign_member(records.members())) +
                   ". Remove that to store \"value\" alone, or add --format jsonl to store each line whole");
  if (shape == line_shape::record) return format::jsonl;
  if (records.text().find('\n') != std::string_view::npos)
    return refusal(line +
                   ": a dump has each object on one line, as jq -c writes it; or add --format jsonl to "
                   "store each object whole");
  return format::dump;
}

/// csv stands for any table.
result<format> detect_format(files::text_reader& from, const options& given, std::string_view lines) {
  const auto named_as = format_by_extension(given.extension);
  const auto head = first_characters(from);
  if (!head) return head.error();
  const bool named_table = named_as == format::csv || named_as == format::tsv;
  if (head->empty()) return named_as.value_or(format::dump);
  if (head->starts_with("```"))
    return refusal("begins with a code fence of Markdown; remove the lines with ```");
  if (head->starts_with("<?") || head->starts_with("<!") || same_name(head->substr(0, 5), "<html") ||
      same_name(head->substr(0, 6), "<table"))
    return refusal("is XML or HTML; save it as CSV, or store it as text with troupe put KEY --file FILE");
  if (const auto other = other_format_by_extension(given.extension);
      other && !describes_table(given) && !head->starts_with("{\"") && !head->starts_with("[{"))
    return not_a_table(*other);
  if (head->starts_with(named_table ? "{\"" : "{")) return format_of_objects(from, given);
  if (head->starts_with(named_table ? "[{" : "[")) return format::json;
  if (const auto other = other_format_by_content(lines); other && !describes_table(given))
    return not_a_table(*other);
  return named_as && !named_table ? *named_as : format::csv;
}

/// An option without effect shows that the input is not what its user thinks.
result<void> check_options(format form, const options& given) {
  const bool is_table = form == format::csv || form == format::tsv || form == format::xlsx;
  const bool has_records = form != format::dump && form != format::directory;
  const auto unused = [form](const char* flag) {
    return refusal(std::string{flag} + " does not apply to the format " + std::string{to_string(form)} +
                   "; --format names another");
  };
  if ((!is_table || form == format::xlsx) && given.delimiter != 0) return unused("--delimiter");
  if (form == format::xlsx && !given.encoding.empty()) return unused("--encoding");
  if (form != format::xlsx && !given.sheet.empty()) return unused("--sheet");
  if (form != format::json && form != format::jsonl && !given.records.empty()) return unused("--records");
  if (!is_table && given.header_line != 0) return unused("--header-line");
  if (!is_table && given.header_rows != 0) return unused("--header-rows");
  if (form == format::directory && !given.member.empty()) return unused("--member");
  if (!is_table && !given.columns.empty()) return unused("--columns");
  if (!has_records && !given.key_field.empty()) return unused("--key-field");
  if (!has_records && given.row_numbers) return unused("--row-numbers");
  if (!has_records && !given.types.empty()) return unused("--type");
  if (!has_records && !given.points.empty()) return unused("--point");
  if (!has_records && given.existing == existing_records::merge) return unused("--merge");
  return {};
}

result<files::text_reader> read_as_text(files::byte_source bytes, const options& given) {
  return files::text_reader::open(std::move(bytes), {.encoding = given.encoding,
                                                     .binary_advice = "save it as CSV",
                                                     .line_bytes_max = given.bounds.record_bytes_max});
}

result<std::unique_ptr<source>> open_text(unpacked_file& file, options given) {
  if (given.form == format::xlsx) return refusal("is not an Excel workbook");
  auto from = read_as_text(std::move(file.bytes), given);
  if (!from) return from.error();
  const auto lines = first_lines(*from);
  if (!lines) return lines.error();
  given.records = std::string{plain_path(given.records)};
  if (given.records.empty() && given.form.value_or(format::json) == format::json &&
      begins_feature_collection(*lines))
    given.records = "features";
  const auto form = given.form ? result<format>{*given.form} : detect_format(*from, given, *lines);
  if (!form) return form.error();
  // The dump of an empty range is as good as any other empty file.
  if (!lines->empty())
    if (auto fit = check_options(*form, given); !fit) return fit.error();
  switch (*form) {
  case format::csv:
  case format::tsv:
    if (is_console_export(*lines, given))
      return export_source(std::move(*from), given, /*is_untouched=*/lines->starts_with('"'));
    return table_source(std::move(*from), given, format_by_extension(given.extension));
  case format::json:
  case format::jsonl: return record_source(std::move(*from), given);
  case format::dump: return dump_source(std::move(*from), given);
  case format::xlsx:
  case format::directory: break;
  }
  return refusal("is not a directory");
}

result<std::unique_ptr<source>> open_sheet_text(unpacked_file& file, options given) {
  if (given.form.value_or(format::xlsx) != format::xlsx)
    return refusal("is an Excel workbook; leave out --format");
  if (auto fit = check_options(format::xlsx, given); !fit) return fit.error();
  auto from = read_as_text(std::move(file.bytes), given);
  if (!from) return from.error();
  given.delimiter = ',';
  const auto lines = first_lines(*from);
  if (!lines) return lines.error();
  if (is_console_export(*lines, given)) return export_source(std::move(*from), given, /*is_untouched=*/false);
  return table_source(std::move(*from), given, format::csv);
}

result<std::unique_ptr<source>> open_file(files::byte_source bytes, options given) {
  auto file = unpack(std::move(bytes), given);
  if (!file) return file.error();
  if (!file->extension.empty()) given.extension = file->extension;
  auto opened = file->origin.sheets.empty() ? open_text(*file, std::move(given))
                                            : open_sheet_text(*file, std::move(given));
  if (opened) (*opened)->set_origin(std::move(file->origin));
  return opened;
}

} // namespace

const std::string& item::key() const {
  return put() ? put()->key : std::get<delete_operation>(operations.front()).key;
}

std::string_view item::object() const {
  const bool is_object =
      put() != nullptr && put()->type == media_type::json && put()->value.view().starts_with('{');
  return is_object ? put()->value.view() : "";
}

error source::named(error why) const {
  return beginning_with(name(), std::move(why));
}

void source::set_origin(file_origin origin) {
  about_.warnings = std::exchange(origin.warnings, {});
  about_.origin = std::move(origin);
}

void text_source::put_record(item& into, std::optional<std::string_view> key, std::uint64_t number,
                             std::string_view json) const {
  std::string whole_key;
  if (!key)
    whole_key = given_.prefix + std::to_string(number);
  else if (!trimmed(*key).empty())
    whole_key.append(given_.prefix).append(*key);
  into.operations.clear();
  into.operations.emplace_back(put_operation{std::move(whole_key), blob{json}, media_type::json});
}

result<std::unique_ptr<source>> open_source(files::byte_source bytes, const options& given) {
  const auto name = bytes.name();
  auto opened = open_file(std::move(bytes), given);
  if (!opened) return beginning_with(name, opened.error());
  return opened;
}

result<std::unique_ptr<source>> open_source(const std::string& path, const options& given) {
  std::error_code reported_by_open;
  if (path == "-" || !std::filesystem::is_directory(path, reported_by_open)) {
    auto bytes = files::byte_source::open_argument(path, "FILE");
    if (!bytes) return bytes.error();
    return open_source(std::move(*bytes), given);
  }
  if (given.form && given.form != format::directory)
    return refusal(path +
                   ": is a directory, whose files are stored whole; leave out --format, or import them "
                   "one by one");
  if (auto fit = check_options(format::directory, given); !fit) return beginning_with(path, fit.error());
  return directory_source(path, given);
}

} // namespace troupe::importer
