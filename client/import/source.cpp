#include "client/import/source.hpp"

#include "client/import/formats.hpp"
#include "client/import/json_records.hpp"
#include "net/json/json.hpp"

#include <filesystem>

namespace troupe::importer {

namespace {

error beginning_with(const std::string& name, error why) {
  if (!why.detail.starts_with(name + ": ")) why.detail = name + ": " + why.detail;
  return why;
}

std::optional<format> format_by_extension(const std::string& name) {
  const auto extension = std::filesystem::path{name}.extension().string();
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

/// The first object decides whether lines are a dump, so that a mistake in a later line stays a mistake.
result<format> format_of_objects(files::text_reader& from, const options& given) {
  if (!given.key_field.empty() || given.row_numbers) return format::jsonl;
  json_records records{from, net::json_depth_any + 1};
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
result<format> detect_format(files::text_reader& from, const options& given, std::optional<format> named_as) {
  const auto head = first_characters(from);
  if (!head) return head.error();
  const bool named_table = named_as == format::csv || named_as == format::tsv;
  if (head->empty()) return named_as.value_or(format::dump);
  if (head->starts_with("```"))
    return refusal("begins with a code fence of Markdown; remove the lines with ```");
  if (head->starts_with("<?") || head->starts_with("<!") || same_name(head->substr(0, 5), "<html") ||
      same_name(head->substr(0, 6), "<table"))
    return refusal("is XML or HTML; save it as CSV");
  if (head->starts_with(named_table ? "{\"" : "{")) return format_of_objects(from, given);
  if (head->starts_with(named_table ? "[{" : "[")) return format::json;
  return named_as && !named_table ? *named_as : format::csv;
}

/// An option without effect shows that the input is not what its user thinks.
result<void> check_options(format form, const options& given) {
  const bool is_table = form == format::csv || form == format::tsv;
  const bool has_records = form != format::dump && form != format::directory;
  const auto unused = [form](const char* flag) {
    return refusal(std::string{flag} + " does not apply to the format " + std::string{to_string(form)} +
                   "; --format names another");
  };
  if (!is_table && given.delimiter != 0) return unused("--delimiter");
  if (!is_table && given.header_line != 0) return unused("--header-line");
  if (!is_table && !given.columns.empty()) return unused("--columns");
  if (!has_records && !given.key_field.empty()) return unused("--key-field");
  if (!has_records && given.row_numbers) return unused("--row-numbers");
  if (!has_records && !given.types.empty()) return unused("--type");
  return {};
}

result<std::unique_ptr<source>> open_text(files::byte_source bytes, const options& given) {
  if (auto kept = bytes.make_rewindable(); !kept) return kept.error();
  auto from = files::text_reader::open(
      std::move(bytes),
      {.encoding = given.encoding, .binary_advice = "save it as CSV", .line_bytes_max = json_bytes_max});
  if (!from) return from.error();
  const auto named_as = format_by_extension(from->name());
  const auto form = given.form ? result<format>{*given.form} : detect_format(*from, given, named_as);
  if (!form) return form.error();
  // The dump of an empty range is as good as any other empty file.
  if (from->size() > 0)
    if (auto fit = check_options(*form, given); !fit) return fit.error();
  switch (*form) {
  case format::csv:
  case format::tsv: return table_source(std::move(*from), given, named_as);
  case format::json:
  case format::jsonl: return record_source(std::move(*from), given);
  case format::dump: return dump_source(std::move(*from), given);
  case format::directory: break;
  }
  return refusal("is not a directory");
}

} // namespace

const std::string& item::key() const {
  return put() ? put()->key : std::get<delete_operation>(operations.front()).key;
}

error source::named(error why) const {
  return beginning_with(name(), std::move(why));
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
  auto opened = open_text(std::move(bytes), given);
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
