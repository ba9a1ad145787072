#include "formats/import/console_export.hpp"

#include "formats/import/json_records.hpp"
#include "formats/json/text.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

/// The default of nodes.
constexpr std::size_t exported_depth_max = 128;

/// Returns the JSON value that a cell stands for. `json` is the cell as the table has read it.
std::string value_of_exported(std::string_view json) {
  if (!json.starts_with('"')) return std::string{json};
  const auto text = unescaped(json);
  if (net::check_json(text, exported_depth_max)) return net::compact_json(text);
  std::string value;
  net::append_json_string(value, std::string_view{text}.substr(text.starts_with('\'') ? 1 : 0));
  return value;
}

/// A field of a record, while the cells of a row are put in their places.
struct exported_field {
  std::string name;
  std::string json{}; ///< empty for an object with `inner` fields
  std::vector<exported_field> inner{};

  void add(std::string_view path, std::string value, std::size_t depth = 0) {
    std::string first;
    std::size_t at = 0;
    for (; at < path.size() && (path[at] != '.' || depth == exported_depth_max); ++at)
      first += path[at] == '\\' && at + 1 < path.size() ? path[++at] : path[at];
    if (at == path.size()) return inner.push_back({std::move(first), std::move(value)});
    const auto found =
        std::ranges::find_if(inner, [&](const auto& one) { return one.name == first && one.json.empty(); });
    auto& object = found != inner.end() ? *found : inner.emplace_back(exported_field{std::move(first)});
    object.add(path.substr(at + 1), std::move(value), depth + 1);
  }

  std::string text() const {
    if (!json.empty()) return json;
    std::string object = "{";
    for (const auto& one : inner) {
      if (object.size() > 1) object += ',';
      net::append_json_string(object, one.name);
      object += ':' + one.text();
    }
    return object + '}';
  }
};

/// Returns the dump line for a row, which is an object with the names of the header.
std::string dump_line_of(std::string_view row, bool only_record) {
  std::string line = "{";
  exported_field record;
  for (const auto& cell : members_of(row)) {
    const auto json = value_of_exported(cell.value);
    if (cell.name == export_key_column || cell.name == export_type_column) {
      // A spreadsheet may have dropped the apostrophe of a key such as 12.
      const bool is_text = json.starts_with('"') || json.starts_with('{');
      line += cell.name == export_key_column ? "\"key\":" : "\"media_type\":";
      line += (is_text ? json : '"' + json + '"') + ',';
      // Only in a line of this form can a string be a value of the type JSON.
      if (cell.name == export_type_column) line += "\"mod_revision\":0,";
    } else if (cell.name == export_value_column) {
      record.json = only_record ? "" : json;
    } else {
      record.add(cell.name, json);
    }
  }
  return only_record ? record.text() : line + "\"value\":" + record.text() + '}';
}

class exported_table final : public source {
public:
  exported_table(std::unique_ptr<source> table, options given, bool is_untouched)
      : table_(std::move(table)), given_(std::move(given)), is_untouched_(is_untouched) {}

  result<void> analyse(const progress_sink& progress) override {
    auto origin = about().origin;
    origin.warnings = about().warnings;
    table_->set_origin(std::move(origin));
    if (auto analysed = table_->analyse(progress); !analysed) return analysed;
    describe() = table_->about();
    describe().shape = dump_line_of(about().shape, /*only_record=*/true);
    if (is_untouched_)
      std::erase_if(describe().columns, [](const auto& one) { return one.second == column_type::text; });
    return {};
  }

  result<void> rewind() override { return table_->rewind(); }

  result<bool> next(item& into) override {
    if (auto more = table_->next(into); !more || !*more || into.key().empty()) return more;
    auto line = given_.parse_dump_line(dump_line_of(into.object(), /*only_record=*/false));
    if (!line) return refusal(to_string(into.where) + ": " + line.error().detail);
    into.operations = *std::move(line);
    auto& key = std::get<put_operation>(into.operations.front()).key;
    if (!key.starts_with(given_.prefix)) key.insert(0, given_.prefix);
    return true;
  }

  const std::string& name() const override { return table_->name(); }
  std::uint64_t position() const override { return table_->position(); }
  std::uint64_t size() const override { return table_->size(); }

private:
  std::unique_ptr<source> table_;
  options given_;
  bool is_untouched_;
};

} // namespace

bool is_console_export(std::string_view head, const options& given) {
  if (head.starts_with('"')) head.remove_prefix(1);
  return head.substr(0, head.find_first_of("\",;\t\n")) == export_key_column && !given.row_numbers &&
         (given.key_field.empty() || given.key_field == export_key_column) && given.columns.empty() &&
         given.header_line <= 1 && given.header_rows <= 1;
}

std::unique_ptr<source> export_source(files::text_reader from, options given, bool is_untouched) {
  auto of_table = given;
  of_table.key_field = export_key_column;
  of_table.header_line = 1;
  of_table.each_stored = {};
  of_table.types.push_back({std::string{is_untouched ? "*" : export_key_column}, column_type::text});
  return std::make_unique<exported_table>(table_source(std::move(from), std::move(of_table), format::csv),
                                          std::move(given), is_untouched);
}

} // namespace troupe::importer
