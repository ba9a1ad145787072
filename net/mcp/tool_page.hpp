#pragma once

// The rows that tools return, cut to a size that suits a model.

#include "formats/json/parts.hpp"
#include "formats/json/writer.hpp"

#include <optional>

namespace troupe::net {

/// The rows of arrays, for as long as they fit on one page.
class tool_page {
public:
  static constexpr std::size_t bytes_max = 24'000; ///< of the rows of one page, unless it has only one
  static constexpr std::size_t row_value_bytes_max = 1'000;

  /// fill(out, row) adds the members of a row.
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

  std::uint64_t count = 0;
  bool is_cut = false;

private:
  std::size_t bytes_ = 0;
};

void copy_members(json_writer& out, std::string_view from, std::initializer_list<std::string> names);
/// An item or a hit, with at most so many bytes of its value. Returns where the rest of the value begins.
std::optional<std::size_t> add_entry(json_writer& out, std::string_view entry, std::size_t offset,
                                     std::size_t bytes_max);
/// `is_selection`: the value has only some fields, so its offsets are not those of `get`.
void add_listed_entry(json_writer& out, std::string_view entry, bool is_selection = false);
void add_next_offset(json_writer& out, std::uint64_t offset);

/// The detail of a problem, in the terms of the tools.
std::string cause_in(std::string_view problem);

} // namespace troupe::net
