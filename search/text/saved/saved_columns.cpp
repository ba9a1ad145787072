// Saving and loading the columns.

#include "search/text/columns/field_columns.hpp"
#include "search/text/saved/saved_stream.hpp"

#include <array>
#include <limits>

namespace troupe::search {

namespace {

/// How the keyword of a fact is saved.
struct keyword_code {
  static constexpr std::uint32_t deleted = 0;  ///< the slot is not live
  static constexpr std::uint32_t in_value = 1; ///< offset and size in the document's value follow
  static constexpr std::uint32_t spelt = 2;    ///< the text follows, and gets the next code from `first` on
  static constexpr std::uint32_t first = 3;
};

template <class T, class WriteValue>
void write_facts(index_writer& out, const slot_table& table, slot_t end, const column_of<T>& column,
                 WriteValue write_value) {
  const auto count = column.first_of(table, end);
  out.number(count);
  slot_t before = 0;
  for (std::size_t i = 0; i < count; ++i) {
    const auto s = table.from_stored(column.slots[i]);
    out.number(s - std::exchange(before, s));
    write_value(s, column.values[i]);
    out.may_pause();
  }
}

template <class T, class ReadValue>
void read_facts(index_reader& in, const slot_table& table, slot_t end, column_of<T>& c,
                ReadValue read_value) {
  const auto count = in.failed() ? 0 : in.count(1);
  in.require(count == 0 || end > 0, "there are facts without slots");
  c.values.reserve(count);
  for (slot_t s = 0; c.values.size() < count && !in.failed(); in.pacing().spend(10)) {
    s += static_cast<slot_t>(in.number(end - 1 - s));
    c.add(table.to_stored(s), read_value());
  }
}

} // namespace

void field_columns::write(index_writer& out, const slot_table& slots, slot_t end,
                          const value_finder& value_of) const {
  std::vector<std::uint32_t> codes(keywords_.limit()); // by keyword; 0: it was not spelt yet
  auto next_code = keyword_code::first;
  const auto write_keyword = [&](slot_t s, term_id id) {
    if (!slots.live(s)) return out.number(keyword_code::deleted);
    if (codes[id] != 0) return out.number(codes[id]);
    const auto keyword = keywords_.text(id);
    const auto text = keyword.view();
    const auto& value = value_of(slots.doc(s));
    if (const auto offset = value.is_handle() ? std::nullopt : offset_within(value.view(), text)) {
      for (const auto number : {std::size_t{keyword_code::in_value}, *offset, text.size()})
        out.number(number);
      return;
    }
    out.number(keyword_code::spelt);
    out.text(text);
    codes[id] = next_code++;
  };
  const auto count = limit();
  const column without_facts;
  out.number(keywords_.limit());
  out.number(count);
  for (field_number f = 0; f < count; ++f) {
    const auto found = find(f);
    const auto write_column = [&](auto member, auto write_value) {
      write_facts(out, slots, end, (found ? *found : without_facts).*member, write_value);
    };
    write_column(&column::numbers, [&](slot_t, double v) { out.value(v); });
    write_column(&column::large_numbers, [&](slot_t, json_number v) {
      out.value(v.nearest);
      out.value(v.beyond);
    });
    write_column(&column::keywords, write_keyword);
    write_column(&column::booleans, [&](slot_t, std::uint8_t v) { out.number(v); });
    write_column(&column::long_strings, [](slot_t, no_value) {});
    out.may_pause();
  }
}

/// `by_code`: the keywords so far. The empty one stands in for those that are not known.
term_id field_columns::read_keyword(index_reader& in, field_number f, std::size_t fact,
                                    std::vector<term_id>& by_code) {
  const auto code = in.number(by_code.size() - 1);
  if (code == keyword_code::spelt) {
    const auto text = in.text();
    in.require(text.size() <= keyword_bytes_max, "a keyword is too long");
    in.pacing().spend(200);
    return by_code.emplace_back(keywords_.acquire(text.substr(0, keyword_bytes_max), {}));
  }
  if (code == keyword_code::in_value) {
    const auto offset = static_cast<std::uint16_t>(in.number(UINT16_MAX));
    const auto size = static_cast<std::uint16_t>(in.number(keyword_bytes_max));
    push_tightly(in_values_, {f, static_cast<std::uint32_t>(fact), offset, size});
  }
  keywords_.acquire(by_code[code]);
  return by_code[code];
}

void field_columns::read(index_reader& in, const slot_table& slots, slot_t end) {
  const auto keywords = in.number();
  keywords_.reserve(std::min(keywords, in.count_max(3)) + 1);
  packed_.grow_to(in.count(5));
  std::vector<term_id> by_code(keyword_code::first, keywords_.acquire(std::string_view{}, {}));
  const auto read_number = [&](double least, double most) {
    const auto v = in.value<double>();
    in.require(v >= least && v <= most, "a column has an impossible number");
    return v;
  };
  constexpr auto largest = std::numeric_limits<double>::max();
  for (field_number f = 0; f < limit(); ++f) {
    column c;
    read_facts(in, slots, end, c.numbers, [&] { return read_number(-largest, largest); });
    read_facts(in, slots, end, c.large_numbers, [&] {
      json_number v{read_number(-largest, largest)};
      v.beyond = in.value<std::int16_t>();
      return v;
    });
    read_facts(in, slots, end, c.keywords,
               [&] { return read_keyword(in, f, c.keywords.values.size(), by_code); });
    read_facts(in, slots, end, c.booleans, [&] { return static_cast<std::uint8_t>(in.number(1)); });
    read_facts(in, slots, end, c.long_strings, [] { return no_value{}; });
    store(f, std::move(c));
  }
  keywords_.release(by_code.front());
}

void field_columns::read_keywords_in_values(const slot_table& slots, const value_finder& value_of,
                                            std::size_t most) {
  // In groups and steps, so that the cache misses overlap.
  constexpr std::size_t group = 32;
  std::array<const blob*, group> values;
  std::array<blob, group> loaded;
  std::array<keyword_table::hashed, group> texts;
  const auto left = in_values_.size() - std::min(most, in_values_.size());
  for (std::size_t first = left; first < in_values_.size(); first += group) {
    const auto some = std::span{in_values_}.subspan(first, std::min(group, in_values_.size() - first));
    for (std::size_t i = 0; i < some.size(); ++i) {
      const auto s = slots.from_stored(slot_of(some[i]));
      values[i] = slots.live(s) ? &value_of(slots.doc(s)) : nullptr;
      __builtin_prefetch(values[i]);
    }
    for (std::size_t i = 0; i < some.size(); ++i) {
      if (values[i] == nullptr) continue;
      if (values[i]->is_handle()) values[i] = &(loaded[i] = values[i]->loaded());
      const auto value = values[i]->view();
      texts[i].text = value.substr(std::min<std::size_t>(some[i].offset, value.size()), some[i].size);
      __builtin_prefetch(texts[i].text.data());
      __builtin_prefetch(texts[i].text.data() + texts[i].text.size());
    }
    for (std::size_t i = 0; i < some.size(); ++i)
      if (values[i] != nullptr) texts[i] = keywords_.prefetch(texts[i].text);
    for (std::size_t i = 0; i < some.size(); ++i) {
      if (values[i] == nullptr) continue;
      keywords_.release(replace(some[i], keywords_.acquire(texts[i], *values[i])));
    }
  }
  in_values_.resize(left);
  if (left == 0) in_values_.shrink_to_fit();
}

} // namespace troupe::search
