#include "search/documents/document.hpp"

#include "base/utf8.hpp"
#include "search/documents/canonical_text.hpp"
#include "search/documents/json_scanner.hpp"

#include <absl/container/btree_set.h>

#include <algorithm>
#include <cmath>
#include <functional>

namespace troupe::search {

namespace {

/// Collects the scalars of a JSON document, up to the limits per document.
class collector : public json_listener {
public:
  collector(extracted& out, std::span<const std::string> with_codes) : out_(out), with_codes_(with_codes) {}

  void on_string(std::string_view path, std::string_view value) override {
    if (!admits(path)) return;
    if (!value.empty() && has_room(out_.texts))
      out_.texts.push_back({std::string{path}, std::string{value}, false, has_codes(path)});
    if (value.size() <= nfc_shrinkage_max * keyword_bytes_max)
      if (auto keyword = to_nfc(value); keyword.size() <= keyword_bytes_max)
        return add({std::string{path}, field_fact::type::keyword, 0, std::move(keyword)});
    add({std::string{path}, field_fact::type::long_string, 0, {}});
  }
  void on_number(std::string_view path, json_number value) override {
    if (!admits(path)) return;
    add({std::string{path}, field_fact::type::number, value, {}});
    if (value < 0 || value.nearest != std::trunc(value.nearest)) return;
    // Numbers beyond 64 bits have lost digits.
    if (value.nearest <= (has_codes(path) ? 0x1p64 : number_word_max) && has_room(out_.texts))
      out_.texts.push_back({std::string{path}, to_text(value), true});
  }
  void on_boolean(std::string_view path, bool value) override {
    if (admits(path)) add({std::string{path}, field_fact::type::boolean, value ? 1.0 : 0.0, {}});
  }
  void on_omitted() override { out_.is_partial = true; }

private:
  bool has_codes(std::string_view path) const { return std::ranges::count(with_codes_, path) > 0; }
  bool has_room(const auto& in, std::size_t most = parts_per_document_max) {
    if (in.size() >= most) on_omitted();
    return in.size() < most;
  }

  /// Whether values of this field are indexed.
  bool admits(std::string_view path) {
    is_new_ = false;
    if (path == last_ && !fields_.empty()) return true;
    if (!fields_.contains(path)) {
      if (!has_room(fields_, fields_per_document_max)) return false;
      fields_.emplace(path);
      is_new_ = true;
    }
    last_ = path;
    return true;
  }

  void add(field_fact fact) {
    // A bare string or number has no field name by which a filter could refer to it.
    if (!fact.field.empty() && (is_new_ || has_room(out_.facts))) out_.facts.push_back(std::move(fact));
  }

  extracted& out_;
  std::span<const std::string> with_codes_;
  absl::btree_set<std::string, std::less<>> fields_;
  std::string last_;
  bool is_new_ = false; ///< whether last_ was admitted for this value
};

} // namespace

extracted extract(const document& d) {
  return extract_with_codes(d, {});
}

extracted extract_with_codes(const document& d, std::span<const std::string> fields) {
  extracted out;
  if (d.type == media_type::bytes) return out;
  if (!is_utf8(d.value)) return {{}, {}, true};
  if (d.type == media_type::text) {
    if (!d.value.empty()) out.texts.push_back({"", std::string{d.value}});
    return out;
  }
  collector listener{out, fields};
  if (!scan_json(d.value, {json_depth_max, field_bytes_max}, listener)) return {{}, {}, true};
  return out;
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
