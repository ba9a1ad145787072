#include "search/documents/document.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "search/documents/canonical_text.hpp"
#include "search/documents/internal_fields.hpp"
#include "search/documents/json_scanner.hpp"
#include "search/documents/scalars.hpp"

#include <absl/container/btree_map.h>
#include <absl/container/flat_hash_map.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>

namespace troupe::search {

namespace {

/// Returns the string in NFC if that is short enough for a keyword.
std::optional<std::string> keyword_of(std::string_view text) {
  if (text.size() > nfc_shrinkage_max * keyword_bytes_max) return std::nullopt;
  auto keyword = to_nfc(text);
  if (keyword.size() > keyword_bytes_max) return std::nullopt;
  return keyword;
}

/// Collects the scalars of a JSON document.
class collector : public json_listener {
public:
  collector(extracted& out, std::span<const std::string> with_codes) : out_(out), with_codes_(with_codes) {}

  void on_string(std::string_view path, std::string_view value) override {
    if (!path.empty() && value.size() <= keyword_bytes_max) add_numeral(path, value);
    if (!admits(path, field_fact::type::keyword, value)) return;
    if (!value.empty()) out_.texts.push_back({field_, std::string{value}, false, has_codes(path)});
    if (auto keyword = keyword_of(value))
      return add({field_, field_fact::type::keyword, 0, *std::move(keyword)});
    add({field_, field_fact::type::long_string, 0, {}});
  }

  void on_number(std::string_view path, json_number value) override {
    if (!add_number(path, value)) return;
    if (value < 0 || value.nearest != std::trunc(value.nearest)) return;
    // Numbers beyond 64 bits have lost digits.
    if (value.nearest <= (has_codes(path) ? 0x1p64 : number_word_max))
      out_.texts.push_back({field_, to_text(value), true});
  }

  void on_boolean(std::string_view path, bool value) override {
    if (admits(path, field_fact::type::boolean, value))
      add({field_, field_fact::type::boolean, value ? 1.0 : 0.0, {}});
  }

  void on_empty(std::string_view path) override { on_boolean(shape_field(path), false); }
  void on_further_object(std::string_view path) override { on_boolean(shape_field(path), true); }

private:
  /// After so many scalars, names are shared and repetitions are left out. That bounds what a value costs by
  /// a small multiple of its size.
  static constexpr std::size_t plain_scalars_max = 65'536;

  bool has_codes(std::string_view path) const { return std::ranges::count(with_codes_, path) > 0; }

  /// Returns false if the number only counts as a repetition.
  bool add_number(std::string_view path, json_number value) {
    const bool is_new = admits(path, field_fact::type::number, value.nearest, value.beyond);
    if (is_new)
      add({field_, field_fact::type::number, value, {}});
    else if (!path.empty() && repeated_ < out_.facts.size())
      ++out_.facts[repeated_].times;
    return is_new;
  }

  void add_numeral(std::string_view path, std::string_view text) {
    const auto number = number_of_string(text);
    if (!number) return;
    const auto field = numerals_field(path);
    add_number(field, *number);
    if (!keeps_its_digits(text)) on_boolean(field, true);
  }

  /// Returns whether the scalar is to be collected, and then sets `field_`.
  bool admits(std::string_view path, const auto&... scalar) {
    if (++scalars_ <= plain_scalars_max) {
      if (field_ != path) field_ = path;
      return true;
    }
    const auto identity = std::tie(path, scalar...);
    const auto [first, is_new] =
        seen_.try_emplace(absl::Hash<decltype(identity)>{}(identity), out_.facts.size());
    repeated_ = first->second;
    if (!is_new) return false;
    if (field_ == path) return true;
    if (const auto known = names_.find(path); known != names_.end()) {
      field_ = known->second;
    } else {
      field_ = path;
      names_.emplace(field_.view(), field_);
    }
    return true;
  }

  void add(field_fact fact) {
    // A bare string or number has no field name by which a filter could refer to it.
    if (!fact.field.empty()) out_.facts.push_back(std::move(fact));
  }

  extracted& out_;
  std::span<const std::string> with_codes_;
  field_path field_; ///< of the last scalar
  std::size_t scalars_ = 0;
  /// The places among the facts, by the hashes of scalars with their fields.
  absl::flat_hash_map<std::size_t, std::size_t> seen_;
  std::size_t repeated_ = 0; ///< the place of the fact that the last refused scalar repeats
  absl::btree_map<std::string_view, field_path> names_;
};

class long_string_collector : public json_listener {
public:
  explicit long_string_collector(std::string_view field) : field_(field) {}

  void on_string(std::string_view path, std::string_view value) override {
    if (path == field_ && !keyword_of(value)) found.insert(to_nfc(value));
  }

  std::set<std::string> found;

private:
  std::string_view field_;
};

/// Unlike "{{name}}", such a text is meant as JSON even if it is malformed.
bool begins_with_member(std::string_view value) {
  if (!begins_like_record(value)) return false;
  constexpr std::string_view blanks = " \t\r\n";
  auto rest = without_utf8_mark(value);
  const auto skip = [&](std::string_view signs) {
    rest.remove_prefix(std::min(rest.find_first_not_of(signs), rest.size()));
  };
  skip("[ \t\r\n");
  if (!rest.starts_with('{')) return false;
  rest.remove_prefix(1);
  skip(blanks);
  // Python and JavaScript print names in single quotation marks, or in none.
  if (rest.starts_with('"') || rest.starts_with('\'')) return true;
  skip("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
  skip(blanks);
  return rest.starts_with(':');
}

} // namespace

bool begins_like_record(std::string_view value) {
  if (!value.empty() && ascii::is_letter(value.front())) return false; // as most texts do
  const auto text = without_utf8_mark(value);
  const auto first = text.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos &&
         (text[first] == '{' || (text[first] == '[' && text.contains('{')));
}

bool is_untyped_record(const document& d) {
  json_listener nobody;
  return d.type != media_type::json && d.may_be_json && begins_like_record(d.value) && is_utf8(d.value) &&
         scan_json(d.value, nobody);
}

extracted extract(const document& d) {
  return extract_with_codes(d, {});
}

extracted extract_with_codes(const document& d, std::span<const std::string> fields) {
  const bool is_typed = d.type == media_type::json;
  const bool may_be_json = is_typed || (d.may_be_json && begins_like_record(d.value));
  if (d.type == media_type::bytes && !may_be_json) return {{}, {}, begins_with_member(d.value)};
  const bool is_text = is_utf8(d.value);
  if (is_text && may_be_json) {
    extracted out;
    collector listener{out, fields};
    if (scan_json(d.value, listener)) return out;
  }
  const bool is_unreadable =
      is_typed || (d.type == media_type::text && !is_text) || begins_with_member(d.value);
  if (!is_text || d.type != media_type::text || d.value.empty()) return {{}, {}, is_unreadable};
  return {{{"", std::string{d.value}}}, {}, is_unreadable};
}

std::vector<std::string> long_strings_in(std::string_view json, std::string_view field) {
  long_string_collector listener{field};
  if (!scan_json(json, listener)) return {};
  return {listener.found.begin(), listener.found.end()};
}

std::string embeddable_text(const document& d) {
  if (d.type == media_type::text) return is_utf8(d.value) ? std::string{d.value} : std::string{};
  std::string out;
  for (const auto& part : extract(d).texts) {
    if (part.is_number) continue;
    if (!out.empty()) out += ". ";
    out += part.text;
  }
  return out;
}

} // namespace troupe::search
