#include "search/words/filter_array.hpp"

#include "search/documents/json_scanner.hpp"
#include "search/words/query_scanner.hpp"

#include <optional>
#include <utility>

namespace troupe::search {

namespace {

struct json_string : json_listener {
  void on_string(std::string_view /*path*/, std::string_view value) override { text = value; }
  void on_number(std::string_view /*path*/, json_number /*value*/) override {}
  void on_boolean(std::string_view /*path*/, bool /*value*/) override {}

  std::string text;
};

bool is_balanced(const std::vector<lexeme>& lexemes) {
  int depth = 0;
  for (const auto& one : lexemes) {
    if (one.tag == lexeme::type::open) ++depth;
    if (one.tag == lexeme::type::close && --depth < 0) return false;
  }
  return depth == 0;
}

class filter_array_reader {
public:
  filter_array_reader(std::string_view text, filter_usage* usage)
      : text_(text), in_(text, 0), usage_(usage) {}

  std::variant<std::vector<lexeme>, query_problem> run() {
    if (!in_.take("[")) return no_array();
    if (auto wrong = each([&] { return in_.take("[") ? alternatives() : element(false); }))
      return *std::move(wrong);
    in_.skip_space();
    if (!in_.rest().empty()) return no_array();
    add(type::end);
    return std::move(out_);
  }

private:
  using type = lexeme::type;
  using problem = std::optional<query_problem>;

  query_problem no_array() const {
    return {
        "A filter is a text such as price<20 colour=red, or an array of such texts; of an array inside it "
        "one has to match.",
        in_.at(), static_cast<std::uint32_t>(text_.size())};
  }
  void add(type tag, std::string text = {}) { out_.push_back({tag, std::move(text), in_.at(), in_.at()}); }

  template <class Read>
  problem each(Read read) {
    if (in_.take("]")) return std::nullopt;
    do {
      if (auto wrong = read()) return wrong;
    } while (in_.take(","));
    return in_.take("]") ? problem{} : no_array();
  }

  problem alternatives() {
    add(type::open);
    if (auto wrong = each([&] { return element(out_.back().tag != type::open); })) return wrong;
    if (out_.back().tag == type::open)
      out_.pop_back();
    else
      add(type::close);
    return std::nullopt;
  }

  problem element(bool is_alternative) {
    in_.skip_space();
    const auto place = in_.quoted();
    json_string decoded;
    if (!place || !scan_json(text_.substr(place->begin, place->end - place->begin), decoded))
      return no_array();
    auto split = split_filter(decoded.text, usage_);
    if (auto* wrong = std::get_if<query_problem>(&split))
      return query_problem{std::move(wrong->detail), place->begin, place->end};
    auto& lexemes = std::get<std::vector<lexeme>>(split);
    if (lexemes.size() == 1) return std::nullopt;
    if (!is_balanced(lexemes))
      return query_problem{"The parentheses of this element are not in pairs.", place->begin, place->end};
    if (is_alternative) add(type::either, "OR");
    lexemes.back().tag = type::close;
    lexemes.insert(lexemes.begin(), lexeme{type::open, {}, 0, 0});
    for (auto& one : lexemes) {
      one.begin = place->begin;
      one.end = place->end;
      out_.push_back(std::move(one));
    }
    return std::nullopt;
  }

  std::string_view text_;
  query_scanner in_;
  filter_usage* usage_;
  std::vector<lexeme> out_;
};

} // namespace

bool is_json_filter(std::string_view filter) {
  query_scanner in{filter, 0};
  if (in.take("{")) return in.take("\"");
  if (!in.take("[")) return false;
  in.take("[");
  return in.take("\"") || in.take("'") || in.take("]");
}

std::variant<std::vector<lexeme>, query_problem> split_json_filter(std::string_view filter,
                                                                   filter_usage* of_search) {
  return filter_array_reader{filter, of_search}.run();
}

} // namespace troupe::search
