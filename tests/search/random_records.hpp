#pragma once

// Random records with every kind of scalar, and random filters with their meaning.

#include "plain_evaluator.hpp"

#include <absl/strings/str_cat.h>

#include <map>
#include <random>

namespace troupe::search {

/// The records have the fields a, b, text, and items with a and b inside. Each field has only a few kinds of
/// scalars, which differ from one object of this class to the next.
class random_records {
public:
  struct record {
    std::string bytes;
    media_type type = media_type::json;
  };

  explicit random_records(std::uint64_t seed) : dice_(seed), items_max_(1 + 2 * below(2)) {
    for (const auto* field : {"a", "b", "items.a", "items.b"})
      for (auto count = below(4) == 0 ? 12 : 1 + below(3); count > 0; --count)
        kinds_[field].push_back(static_cast<kind>(below(kind_count)));
  }

  int below(int end) { return static_cast<int>(dice_() % static_cast<unsigned>(end)); }
  std::string one_of(const std::vector<std::string>& all) { return all[dice_() % all.size()]; }
  std::string word() {
    return one_of({"acme", "globex", "initech", "corp", "gmbh", "north", "south", "tools"});
  }

  record next() {
    std::string items;
    for (auto count = below(items_max_ + 1); count > 0; --count)
      absl::StrAppend(&items, items.empty() ? "" : ",", "{", members("items."), "}");
    auto bytes =
        absl::StrCat("{", padding(), R"("text":")", word(), " ", word(), R"(","items":[)", items, "]");
    if (const auto own = members(""); !own.empty()) absl::StrAppend(&bytes, ",", own);
    // Only HTTP checks a value, and etcd's protocol knows no types.
    return {bytes + "}", below(4) > 0    ? media_type::json
                         : below(2) == 0 ? media_type::text
                                         : media_type::bytes};
  }

  plain::condition filter(int depth = 2, bool is_in_element = false) {
    if (depth == 0 || below(3) == 0)
      return comparison(is_in_element ? one_of({"a", "b"}) : one_of({"a", "b", "items.a"}));
    auto first = filter(depth - 1, is_in_element);
    if (below(2) == 0) return plain::negation(first);
    if (!is_in_element && below(2) == 0) return plain::on_element("items", filter(depth - 1, true));
    return plain::joined(std::move(first), filter(depth - 1, is_in_element), below(2) == 0);
  }

private:
  enum class kind : std::uint8_t {
    number,
    quoted_number,
    id,
    quoted_id,
    long_id,
    word,
    boolean,
    time,
    recent_unix_time,
    birthday,
    empty
  };
  static constexpr int kind_count = 11;

  static std::string quoted(const std::string& text) { return '"' + text + '"'; }
  static std::string repeated(std::string_view text, int count) {
    std::string out;
    while (count-- > 0)
      out += text;
    return out;
  }

  std::string small_number() {
    return absl::StrCat(below(5) == 0 ? "-" : "", 1 + below(below(2) == 0 ? 12 : 120),
                        one_of({"", "", ".0", ".50", ".25", "e1"}));
  }
  std::string id() { return absl::StrCat(one_of({"900719925474099", "1844674407370955160"}), below(6)); }
  std::string time() {
    const auto year = one_of({"0044", "0753", "1969", "2024", "2024", "9999", "10000", "21000"});
    const auto clock = one_of({"", "T12:00:00Z", " 14:00:00+02", "T12:00:01"});
    if (below(8) == 0) return one_of({"infinity", "-infinity"});
    return absl::StrCat(year, "-06-0", 1 + below(2), clock, year < "1" && below(2) == 0 ? " BC" : "");
  }
  std::string string() {
    return one_of({"keep", "n/a", "true", "Zu\u0308rich", "Z\u00FCrich", std::string(300, 'x'),
                   std::string(300, 'x') + "y"});
  }

  std::string scalar(kind what) {
    switch (what) {
    case kind::number: return small_number();
    case kind::quoted_number: return quoted(small_number());
    case kind::id: return id();
    case kind::quoted_id: return quoted(id());
    case kind::long_id:
      return quoted(absl::StrCat(one_of({"", "-"}), one_of({"9999999999999999999", "10000000000000000000"}),
                                 below(2) * 9));
    case kind::word: return quoted(below(6) == 0 ? "" : string());
    case kind::boolean: return one_of({"true", "false"});
    case kind::time: return quoted(time());
    case kind::recent_unix_time: return absl::StrCat(1'717'243'199 + below(3), one_of({"", "000", "000000"}));
    case kind::birthday: return absl::StrCat((below(20'000) - 10'000) * 86'400'000LL);
    case kind::empty: break;
    }
    return one_of({"null", "[]", "{}", R"({"x":null})"});
  }

  /// Returns the members a and b, of which each may be missing.
  std::string members(const std::string& outer) {
    std::string out;
    for (const auto* name : {"a", "b"}) {
      if (below(6) == 0) continue;
      const auto& kinds = kinds_.at(outer + name);
      const auto one = [&] { return scalar(below(10) == 0 ? kind::empty : kinds[dice_() % kinds.size()]); };
      auto value = one();
      if (outer.empty() && below(4) == 0)
        value = absl::StrCat("[", value, ",", below(3) == 0 ? value : one(), "]");
      if (const auto depth = below(2'000); below(60) == 0)
        value = absl::StrCat(repeated("[", depth), value, repeated("]", depth));
      absl::StrAppend(&out, out.empty() ? "" : ",", quoted(name), ":", value);
    }
    return out;
  }

  /// Returns a member that no filter names, and that may be hard or impossible to read.
  std::string padding() {
    if (below(8) > 0) return "";
    const auto depth = below(2'000);
    return R"("pad":)" +
           one_of({repeated("[", depth) + "0" + repeated("]", depth),
                   repeated(R"({"k":)", depth) + "0" + repeated("}", depth), R"("half a pair \ud83d")",
                   R"("\u0000")", "1e99999999999", "NaN", "\"M\xFCller\""}) +
           ",";
  }

  plain::condition comparison(const std::string& field) {
    using namespace plain;
    switch (below(7)) {
    case 0: return some("has:" + field, field, has_scalar);
    case 1: return {field + " IS NULL", std::not_fn(some("", field, has_scalar).holds)};
    case 2: return equality(field);
    case 3: return comparison_with_time(field);
    case 4: {
      const auto low = small_number(), high = small_number();
      return some(absl::StrCat(field, " ", low, " TO ", high), field, [=](const json& one) {
        return is_number(one) && std::is_gteq(compare_numbers(one.text, low)) &&
               std::is_lteq(compare_numbers(one.text, high));
      });
    }
    default: break;
    }
    const auto sign = one_of({"<", "<=", ">", ">="});
    const auto bound = below(3) > 0 ? small_number() : one_of({id(), "1e20", "-1e20"});
    return some(field + sign + bound, field, [=](const json& one) {
      return is_number(one) && holds(sign, compare_numbers(one.text, bound));
    });
  }

  static bool holds(std::string_view sign, std::partial_ordering order) {
    return sign.contains(std::is_lt(order) ? '<' : std::is_gt(order) ? '>' : '=');
  }

  plain::condition comparison_with_time(const std::string& field) {
    const auto bound = time();
    const auto sign = one_of({"<", "<=", ">", ">="});
    auto out = plain::some(absl::StrCat(field, sign, "'", bound, "'"), field, [=](const plain::json& one) {
      const auto own = plain::time_of(one);
      return own && holds(sign, *own <=> plain::time_of_string(bound).value());
    });
    out.time_fields = {field};
    return out;
  }

  plain::condition equality(const std::string& field) {
    using namespace plain;
    const auto typed = one_of({small_number(), id(), this->string()});
    const bool is_quoted = below(3) == 0;
    const bool is_numeric = !is_quoted && is_json_number(typed), is_truth = !is_quoted && typed == "true";
    const auto equals = [=, text = absl::StrReplaceAll(typed, {{"u\u0308", "\u00FC"}})](const json& one) {
      if (one.is(json::type::number)) return is_numeric && std::is_eq(compare_numbers(one.text, text));
      return (one.is(json::type::string) || (one.is(json::type::boolean) && is_truth)) && one.text == text;
    };
    const auto differs = [=](const json& one) {
      if (is_numeric) return is_number(one) && std::is_neq(compare_numbers(one.text, typed));
      return is_truth ? one.text == "false" : one.is(json::type::string);
    };
    const auto operand = is_quoted ? quoted(typed) : typed;
    if (below(3) == 0) return some(field + " IN [k, l, m, n, o, p, q, r, " + operand + "]", field, equals);
    if (below(2) == 0) return some(field + "=" + operand, field, equals);
    return {field + "!=" + operand,
            joined(some("", field, differs), negation(some("", field, equals)), true).holds};
  }

  std::mt19937_64 dice_;
  int items_max_;
  std::map<std::string, std::vector<kind>> kinds_;
};

} // namespace troupe::search
