// A JSON array of records, and JSON Lines. JSON has its own types, so only --type changes a value.

#include "base/rfc3339.hpp"
#include "formats/import/column.hpp"
#include "formats/import/formats.hpp"
#include "formats/import/json_paths.hpp"
#include "formats/import/points.hpp"
#include "formats/json/text.hpp"

#include <algorithm>
#include <map>

namespace troupe::importer {

namespace {

/// The default of nodes.
constexpr std::size_t record_depth_max = 128;
/// Bound the memory for records whose names are data. Further fields are stored, and not looked at.
constexpr std::size_t observed_fields_max = 1'000;
constexpr std::size_t observed_name_bytes_max = 256;

bool is_number_value(std::string_view json) {
  return json.front() == '-' || is_digit(json.front());
}

/// As in {"a":{...},"b":{...}}.
bool has_only_objects(const std::vector<json_member>& members) {
  const auto is_object = [](const json_member& member) { return member.value.starts_with('{'); };
  return members.size() > 1 && std::ranges::all_of(members, is_object);
}

class record_file final : public text_source {
public:
  using text_source::text_source;

  result<void> analyse(const progress_sink& progress) override {
    if (auto rewound = rewind(); !rewound) return rewound;
    std::string inner_array;
    bool is_map = false;
    for (;;) {
      const auto more = records_->next();
      if (!more) return more.error();
      if (!*more) break;
      if (records_->count() == 1) {
        inner_array = largest_array_in(records_->compact());
        is_map = has_only_objects(records_->members());
        begins_like_dump_ = shape_of(records_->members()) == line_shape::dump;
      }
      for (const auto& member : records_->members())
        observe(member);
      observe_nested_fields();
      has_nested_key_ = has_nested_key_ || (given().key_field.find('.') != std::string::npos &&
                                            value_at(records_->members(), given().key_field));
      progress(position(), size());
    }
    describe().form = records_->in_array() ? format::json : format::jsonl;
    describe().record_count = records_->count();
    describe().records = given().records;
    if (!given().records.empty() && !records_->in_array()) return no_such_array();
    if (records_->count() == 0) return {};
    if (auto decided = decide_fields(); !decided) {
      if (records_->count() > 1 || records_->in_array() || inner_array.empty()) return decided;
      return refusal(decided.error().detail + ". If the records are in an array, add " +
                     flag_with("--records", inner_array));
    }
    if (records_->count() > 1 || records_->in_array()) return {};
    return report_inner_records(inner_array, is_map);
  }

  result<void> rewind() override {
    records_.emplace(reader(), record_depth_max, given().bounds.record_bytes_max, given().records);
    return reader().rewind();
  }

  result<bool> next(item& into) override {
    if (auto more = records_->next(); !more || !*more) return more;
    into.where = records_->where();
    const auto& members = records_->members();
    if (is_detected_lines() && about().key_field == "key" && shape_of(members) == line_shape::dump &&
        value_at(members, "value"))
      return refusal(to_string(into.where) +
                     " is a dump line, and the first line is not. Correct that, or add " +
                     "--format jsonl to store each line whole");
    const auto key = key_of_record();
    if (!key) return key.error();
    const bool converts = !given().types.empty() || !given().points.empty();
    if (converts)
      if (auto converted = convert(); !converted) return converted.error();
    put_record(into, *key, records_->count(), converts ? converted_ : records_->compact());
    return true;
  }

private:
  struct field {
    column strings;
    bool has_given_type = false;
    std::uint64_t numbers = 0;
    place first_string{};
    bool begins_with_rfc3339 = false;
  };

  bool is_detected_lines() const {
    return !given().form && given().key_field.empty() && !given().row_numbers && !records_->in_array();
  }

  /// Of a file that is one object.
  result<void> report_inner_records(const std::string& array, bool is_map) {
    const bool is_meant = about().key_field || !is_detected_lines();
    const auto selected = "the array " + in_quotes(array) + "; add " + flag_with("--records", array);
    if (is_meant && !array.empty() && !given().form)
      describe().warnings.push_back("the file is stored as one record, but it may have records in " +
                                    selected);
    if (is_meant || (array.empty() && !is_map)) return {};
    if (!array.empty())
      given().on_question(
          {"the file is one object, whose records seem to be in the array " + in_quotes(array),
           {{"--records", array, "Import these records"}, {"--format", "jsonl", "Store the object whole"}}});
    return refusal("is one object, whose records seem to be in " +
                   (array.empty() ? "its members. Take them out, for example with jq" : selected) +
                   ", or add --format jsonl to store the object whole");
  }

  /// Finds the array that the user may have meant.
  error no_such_array() {
    std::string found;
    json_records whole{reader(), record_depth_max, given().bounds.record_bytes_max};
    if (reader().rewind()) {
      (void)whole.next(); // the beginning of an object that is too long tells as much
      found = largest_array_in(whole.compact());
    }
    return refusal("--records: there is no array at " + in_quotes(given().records) +
                   (found.empty() ? "" : "; try " + flag_with("--records", found)));
  }

  /// Null if there are too many.
  field* field_named(const std::string& name) {
    if (const auto known = fields_.find(name); known != fields_.end()) return &known->second;
    std::optional<column_type> type;
    bool named = same_name(name, "id") || same_name(name, "key") || same_name(name, given().key_field);
    for (const auto& option : given().types) {
      const bool this_one = same_name(name, option.column);
      if (this_one || (option.column == "*" && !type)) type = option.type;
      named = named || this_one;
    }
    for (const auto& point : given().points)
      named = named || find_name({point.field, point.lat, point.lng}, name);
    if (!named && (fields_.size() >= observed_fields_max || name.size() > observed_name_bytes_max))
      return nullptr;
    names_.push_back(name);
    return &fields_.emplace(name, field{column{name, type}, type.has_value()}).first->second;
  }

  void observe(const json_member& member) {
    auto* seen = field_named(member.name);
    if (seen == nullptr) return;
    if (is_number_value(member.value)) ++seen->numbers;
    if (!member.value.starts_with('"')) return;
    const auto text = unescaped(member.value);
    if (trimmed(text).empty()) return;
    if (seen->strings.cells() == 0) {
      seen->first_string = records_->where();
      seen->begins_with_rfc3339 = parse_rfc3339(text).has_value();
    }
    seen->strings.observe(trimmed(text), records_->where());
  }

  /// Only those that an option names.
  void observe_nested_fields() {
    const auto& members = records_->members();
    const auto observe_path = [&](const std::string& path) {
      const auto is_whole_name = [&](const json_member& one) { return same_name(one.name, path); };
      if (path.find('.') == std::string::npos || std::ranges::any_of(members, is_whole_name)) return;
      if (const auto value = value_at(members, path)) observe({path, *value});
    };
    for (const auto& option : given().types)
      observe_path(option.column);
    for (const auto& point : given().points) {
      observe_path(point.lat);
      observe_path(point.lng);
    }
  }

  /// Pairs the strings of the fields that have a given type with the stored values. That takes
  /// another pass, since the key is known only after the first.
  result<stored_columns> read_stored() {
    auto typed = names_;
    std::erase_if(typed, [this](const auto& name) { return !fields_.at(name).has_given_type; });
    stored_columns stored{typed};
    if (typed.empty() || !given().each_stored || !about().key_field) return stored;
    if (auto rewound = rewind(); !rewound) return rewound.error();
    for (;;) {
      const auto more = records_->next();
      if (!more) return more.error();
      if (!*more) break;
      const auto key = key_of_record();
      if (!key) return key.error();
      for (std::size_t i = 0; i < typed.size(); ++i)
        if (const auto value = value_at(records_->members(), typed[i]); value && value->starts_with('"'))
          stored[i].add_cell(stored_columns::row_of(key->value_or("")), unescaped(*value));
    }
    if (auto read = stored.add_stored(given()); !read) return read.error();
    return stored;
  }

  result<void> decide_fields() {
    auto possible_keys = names_;
    if (has_nested_key_ && !find_name(names_, given().key_field)) possible_keys.push_back(given().key_field);
    const auto key = choose_key(possible_keys, given());
    if (!key) return key.error();
    if (*key) describe().key_field = possible_keys[**key];
    if (const auto known = given_types(names_, given()); !known) return known.error();
    if (auto fit = check_points(given().points, names_); !fit) return fit;
    for (const auto& point : given().points)
      describe().columns.emplace_back(point.field, column_type::point);
    auto& warnings = describe().warnings;
    if (begins_like_dump_ && records_->in_array() && !given().form && fields_.contains("value"))
      warnings.emplace_back(
          "each object is stored whole, with \"key\" and \"value\"; to store \"value\" alone, "
          "make dump lines with jq -c '.[]'");
    auto stored = read_stored();
    if (!stored) return stored.error();
    for (std::size_t typed = 0; const auto& name : names_) {
      auto& one = fields_.at(name);
      if (one.has_given_type) {
        if (auto decided = one.strings.decide(column::usual_mark::point, warnings, &(*stored)[typed++]);
            !decided) {
          given().on_question(one.strings.open_question());
          return decided;
        }
        describe().columns.emplace_back(name, one.strings.type());
      } else if (name != about().key_field && one.strings.cells() > 0 &&
                 (one.numbers >= one.strings.cells() || one.strings.has_only_numbers())) {
        warnings.push_back("field " + in_quotes(name) + " looks numeric, but has " +
                           counted(one.strings.cells(), "string") + ", first in " +
                           to_string(one.first_string) + ", which comparisons do not find; " +
                           type_flag(name, column_type::number) + " converts them");
      } else if (one.strings.has_only_dates() && !one.begins_with_rfc3339) {
        warnings.push_back("field " + in_quotes(name) + " has dates that comparisons cannot read; " +
                           type_flag(name, column_type::date) + " converts them");
      }
    }
    return {};
  }

  result<std::optional<std::string>> key_of_record() const {
    const auto& name = about().key_field;
    if (!name) return std::optional<std::string>{};
    const auto value = value_at(records_->members(), *name).value_or("null");
    if (value == "null") return std::optional{std::string{}};
    if (value.starts_with('"')) return std::optional{unescaped(value)};
    if (is_number_value(value)) return std::optional{std::string{without_zero_fraction(value)}};
    json_cursor inside{value};
    const auto choice = inside.take('{') && inside.sees('"')
                            ? "try " + flag_with("--key-field", *name + "." + unescaped(inside.name()))
                            : "choose another with --key-field";
    return refusal(to_string(records_->where()) + ": the key " + in_quotes(*name) +
                   " is neither a string nor a number; " + choice + ", or add --row-numbers");
  }

  result<void> append_value(const std::string& path, std::string_view value) {
    const auto leads_inside = [&](const auto& option) {
      return !path_below(option.column, path).value_or("").empty();
    };
    if (value.starts_with('{') && std::ranges::any_of(given().types, leads_inside))
      return append_object(members_of(value), path + ".");
    const auto known = fields_.find(path);
    if (known != fields_.end() && known->second.has_given_type) {
      const auto& cells = known->second.strings;
      if (value.starts_with('"')) return cells.append(converted_, unescaped(value), records_->where());
      const bool is_scalar = is_number_value(value) || value == "true" || value == "false";
      const bool numeric = cells.type() == column_type::number || cells.type() == column_type::decimal_comma;
      // In [13.4,52.5] either may be the latitude, so it is refused.
      const bool is_bare_pair = cells.type() == column_type::point && value.starts_with('[') &&
                                value != "[]" && !value.starts_with("[{");
      if (is_bare_pair || (is_scalar && !(numeric && is_number_value(value))))
        return cells.append(converted_, value, records_->where());
    }
    converted_ += value;
    return {};
  }

  result<void> convert() {
    converted_.clear();
    const auto& members = records_->members();
    if (auto fits = append_object(members, ""); !fits) return fits;
    const auto cell_of = [&](const std::string& path) { return cell_text_of(value_at(members, path)); };
    return add_points(converted_, given().points, cell_of, records_->where());
  }

  result<void> append_object(const std::vector<json_member>& members, const std::string& above) {
    converted_ += '{';
    const auto first = converted_.size();
    for (const auto& member : members) {
      const auto before = converted_.size();
      if (before > first) converted_ += ',';
      net::append_json_string(converted_, member.name);
      converted_ += ':';
      const auto labelled = converted_.size();
      if (auto fits = append_value(above + member.name, member.value); !fits) return fits;
      if (converted_.size() == labelled) converted_.resize(before);
    }
    converted_ += '}';
    return {};
  }

  std::optional<json_records> records_;
  std::map<std::string, field> fields_;
  std::vector<std::string> names_; ///< of fields_, as they first occur
  bool begins_like_dump_ = false;
  bool has_nested_key_ = false;
  std::string converted_;
};

} // namespace

std::unique_ptr<source> record_source(files::text_reader from, options given) {
  return std::make_unique<record_file>(std::move(from), std::move(given));
}

} // namespace troupe::importer
