#pragma once

// The rows that tools return, cut to a size that suits a model.

#include "formats/json/parts.hpp"
#include "formats/json/writer.hpp"

#include <optional>

namespace troupe::net {

/// Writes the rows of one or more JSON arrays, for as long as they fit on one page together.
class tool_page {
public:
  static constexpr std::size_t bytes_max = 24'000; ///< of all rows of a page; a first row may be larger
  static constexpr std::size_t row_value_bytes_max = 1'000; ///< the most of a value that a row shows

  /// Writes the member `name`: an array with an object for each element of the JSON array `rows`, except for
  /// the first `skipped`. fill(out, row) writes the members of that object. The first row that does not fit
  /// sets `is_cut`; it and all later rows are left out, also in later calls. The first row of a page always
  /// fits.
  template <class Fill>
  void add(json_writer& out, json_name name, std::string_view rows, Fill fill, std::uint64_t skipped = 0) {
    out.member(name).array([&] {
      each_json_part(rows, [&](auto&, std::string_view row) {
        if (skipped > 0) return void(--skipped);
        if (is_cut) return;
        const auto text = json_object([&](json_writer& inner) { fill(inner, row); });
        bytes_ += text.size();
        is_cut = count > 0 && bytes_ > bytes_max;
        if (!is_cut) out.add(json_raw{text}), ++count;
      });
    });
  }

  std::uint64_t count = 0; ///< rows written, in all arrays
  bool is_cut = false;     ///< a row was left out for lack of room

private:
  std::size_t bytes_ = 0;
};

/// Copies the named members of the JSON object `from` to `out`. Skips those that are absent or null.
void copy_members(json_writer& out, std::string_view from, std::initializer_list<std::string> names);
/// Writes the members of `entry`, an item or a search hit from the routes: key, score, TTL, lease, revision
/// and value, as far as it has them; it must have `mod_revision`. If `offset` is not 0 or the value has more
/// than `bytes_max` bytes, it writes `value_part`, at most so many bytes from `offset` on in whole
/// characters, and the full size as `value_bytes`. Returns the offset at which the rest of the value begins,
/// or nothing if there is no rest.
std::optional<std::size_t> add_entry(json_writer& out, std::string_view entry, std::size_t offset,
                                     std::size_t bytes_max);
/// Writes an entry as a row of `list` or `search`, with at most tool_page::row_value_bytes_max of its value.
/// If the value is cut, adds `next_offset` for the tool `get`, and up to three highlights as `snippets`. With
/// `is_selection` the value has only some fields, so its offsets are not those of `get`, and `next_offset` is
/// 0.
void add_listed_entry(json_writer& out, std::string_view entry, bool is_selection = false);
/// Writes `next_offset`, and a member `more` that tells the model to call again with it.
void add_next_offset(json_writer& out, std::uint64_t offset);
/// Writes the `cursor` of a route's answer, if it has one, and a member `more` that tells the model to call
/// again with it.
void add_cursor(json_writer& out, std::string_view answer);

/// Returns the `detail` of a problem document in the terms of the tools: `q` is called `query`, and the
/// advice to pass a vector is removed. Returns an empty string if there is no detail.
std::string cause_in(std::string_view problem);

} // namespace troupe::net
