#include "search/words/query_parser.hpp"

#include "base/ascii.hpp"
#include "base/json_cursor.hpp"
#include "search/documents/document.hpp"
#include "search/documents/times.hpp"
#include "search/words/ambiguities.hpp"
#include "search/words/filter_array.hpp"
#include "search/words/query_leaf.hpp"
#include "search/words/query_lexer.hpp"
#include "search/words/query_scanner.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace troupe::search {

namespace {

/// Recursive descent. The limit on nested parentheses bounds the recursion.
///   any     = all { "OR" all }
///   all     = item { [ "AND" ] item }
///   item    = [ "-" | "NOT" ] ( "(" any ")" | word | quoted | name ":" ( word | quoted | "(" any ")" ) |
///   "has:" name | name op value | name ".{" any "}" )
class parser {
public:
  enum class purpose { query, boost, filter, search_filter, whole_filter };
  static bool takes_long_lists(purpose p) {
    return p == purpose::search_filter || p == purpose::whole_filter;
  }

  parser(std::vector<lexeme> lexemes, analyzer& words, purpose what_for, std::optional<std::int64_t> now_ms)
      : lexemes_(std::move(lexemes)), words_(words), purpose_(what_for), now_ms_(now_ms) {}

  std::variant<query_node, query_problem> run() {
    if (now().tag == type::end) {
      if (purpose_ != purpose::query) return query_node{};
      return query_problem{"The query is empty: give at least one word, or * for everything.", 0, now().end};
    }
    auto tree = read_any(0);
    if (tree && now().tag != type::end) // read_any() stops at nothing else
      tree = fail("This parenthesis closes nothing.", now().begin, now().end);
    if (!tree) return *problem_;
    return std::move(*tree);
  }

private:
  using type = lexeme::type;
  using node_type = query_node::type;

  /// Empty after an error, which is then in problem_.
  using parsed = std::optional<query_node>;

  const lexeme& now() const { return lexemes_[at_]; }
  const lexeme& next() const { return lexemes_[std::min(at_ + 1, lexemes_.size() - 1)]; }
  bool at_operator() const { return now().tag == type::either || now().tag == type::both; }
  bool at_end_of_group() const { return now().tag == type::close || now().tag == type::end; }

  std::nullopt_t fail(std::string detail, std::uint32_t begin, std::uint32_t end) {
    problem_ = query_problem{std::move(detail), begin, end};
    return std::nullopt;
  }
  std::nullopt_t fail_between(const lexeme& op) {
    return fail(
        op.text + " stands between two things to look for; put it into quotation marks to look for the word.",
        op.begin, op.end);
  }

  /// Adds the cost of a node (nodes and words of phrases) and checks it against query_nodes_max.
  parsed counted(query_node node, std::size_t cost) {
    nodes_ += cost;
    if (nodes_ > query_nodes_max)
      return fail("The query is too complex: at most " + std::to_string(query_nodes_max) +
                      " words and operators are read.",
                  node.begin, node.end);
    return node;
  }
  parsed counted(query_node leaf) {
    if (purpose_ == purpose::whole_filter && leaf.tag == node_type::nothing)
      return fail("This has no word that is indexed; compare the whole string, as in name=\"text\".",
                  leaf.begin, leaf.end);
    count_costly(leaf);
    for (const auto& way : leaf.children)
      count_costly(way);
    if (fuzzy_ > query_fuzzy_max || prefixes_ > query_prefixes_max)
      return fail("The query is too complex: at most " + std::to_string(query_fuzzy_max) +
                      " words with ~ and " + std::to_string(query_prefixes_max) + " with * are read.",
                  leaf.begin, leaf.end);
    const auto cost = leaf.continues_list ? 0 : 1 + leaf.terms.size() + leaf.children.size();
    return counted(std::move(leaf), cost);
  }
  void count_costly(const query_node& leaf) {
    fuzzy_ += leaf.tag == node_type::fuzzy;
    prefixes_ += leaf.tag == node_type::prefix;
  }

  parsed read_any(std::size_t depth) {
    std::vector<query_node> ways;
    while (true) {
      auto way = read_all(depth);
      if (!way) return std::nullopt;
      ways.push_back(std::move(*way));
      if (now().tag != type::either) break;
      const auto op = now();
      ++at_;
      if (at_end_of_group() || at_operator()) return fail_between(op);
    }
    const auto begin = ways.front().begin, end = ways.back().end;
    // Ignore words without terms, unless there are no others.
    auto rest = std::remove_if(ways.begin(), ways.end(),
                               [](const query_node& way) { return way.tag == node_type::nothing; });
    if (rest == ways.begin()) return std::move(ways.front());
    ways.erase(rest, ways.end());
    if (ways.size() == 1) return std::move(ways.front());
    return counted(group(node_type::any_of, std::move(ways), begin, end), 1);
  }

  parsed read_all(std::size_t depth) {
    if (at_operator()) return fail_between(now());
    std::vector<query_node> items;
    while (true) {
      auto item = read_item(depth);
      if (!item) return std::nullopt;
      items.push_back(std::move(*item));
      if (now().tag == type::both) {
        const auto op = now();
        ++at_;
        if (at_end_of_group() || at_operator()) return fail_between(op);
      }
      if (at_end_of_group() || now().tag == type::either) break;
    }
    return combine(std::move(items));
  }

  parsed combine(std::vector<query_node> items) {
    const auto begin = items.front().begin, end = items.back().end;
    auto wanted = [](const query_node& n) { return !n.negated; };
    auto empty = [](const query_node& n) { return n.tag == node_type::nothing; };
    if (std::ranges::none_of(items, wanted)) {
      if (purpose_ == purpose::query && open_elements_ == 0)
        return fail("This only excludes: add something to look for, or * for everything else.", begin, end);
      query_node all;
      all.begin = begin;
      all.end = begin;
      items.insert(items.begin(), std::move(all));
    }
    if (std::ranges::all_of(items, [&](const query_node& n) { return n.negated || empty(n); })) {
      query_node none;
      none.tag = node_type::nothing;
      none.begin = begin;
      none.end = end;
      return none;
    }
    std::erase_if(items, empty);
    if (items.size() == 1) return std::move(items.front());
    return counted(group(node_type::all_of, std::move(items), begin, end), 1);
  }

  static query_node group(node_type tag, std::vector<query_node> children, std::uint32_t begin,
                          std::uint32_t end) {
    query_node node;
    node.tag = tag;
    node.begin = begin;
    node.end = end;
    node.children = std::move(children);
    return node;
  }

  parsed read_item(std::size_t depth) {
    const auto sign = now();
    if (sign.tag != type::minus && sign.tag != type::without) return read_positive(depth);
    ++at_;
    const bool nothing_follows = at_end_of_group() || at_operator();
    if (nothing_follows || now().tag == type::minus || now().tag == type::without)
      return fail((sign.text.empty() ? "-" : sign.text) + " stands in front of what is to be excluded.",
                  sign.begin, sign.end);
    auto item = read_positive(depth);
    if (!item) return std::nullopt;
    item->negated = true;
    item->begin = sign.begin;
    return item;
  }

  parsed read_positive(std::size_t depth) {
    const auto& first = now();
    if (first.tag == type::open) return first.text.empty() ? read_group(depth) : read_element(depth);
    if (first.tag == type::compare)
      return fail(first.text +
                      " needs a field's name in front of it; put it into quotation marks to look for it.",
                  first.begin, first.end);
    if (first.tag == type::close)
      return fail("There is nothing inside these parentheses.", first.begin, first.end);
    if (next().tag == type::colon) return read_field(depth);
    if (next().tag == type::compare) return read_comparison();
    return read_leaf();
  }

  parsed read_group(std::size_t depth) {
    const auto open = now();
    if (depth == query_depth_max)
      return fail("Parentheses are nested too deeply: at most " + std::to_string(query_depth_max) + ".",
                  open.begin, open.end);
    ++at_;
    if (now().tag == type::end) return fail("This parenthesis is never closed.", open.begin, open.end);
    const bool has_braces = !open.text.empty();
    if (now().tag == type::close)
      return fail(has_braces ? "There is nothing inside these braces."
                             : "There is nothing inside these parentheses.",
                  open.begin, now().end);
    auto inside = read_any(depth + 1);
    if (!inside) return std::nullopt;
    if (has_braces && now().text.empty())
      return fail("This parenthesis closes nothing.", now().begin, now().end);
    if (now().tag != type::close || (!has_braces && !now().text.empty()))
      return fail("This parenthesis is never closed.", open.begin, open.end);
    if (open.opens_range)
      inside->is_range =
          inside->children.size() == 2 && inside->children.back().op != query_node::comparison::not_equal;
    inside->begin = open.begin;
    inside->end = now().end;
    ++at_;
    return inside;
  }

  parsed read_element(std::size_t depth) {
    auto element = group(node_type::element, {}, now().begin, 0);
    element.text = now().text;
    ++open_elements_;
    auto inside = read_group(depth);
    --open_elements_;
    if (!inside || inside->tag == node_type::nothing) return inside;
    element.end = inside->end;
    element.children.push_back(*std::move(inside));
    return counted(std::move(element), 1);
  }

  /// Checks the field name in front of a colon or comparison. False after an error, which is then in
  /// problem_.
  bool check_name(const lexeme& name) {
    if (!field_.empty()) {
      fail("Inside the parentheses of a field there can be no other field.", name.begin, name.end);
      return false;
    }
    const bool quoted = name.tag == type::quoted;
    if (name.text.empty() || name.text.size() > field_bytes_max) {
      fail("A field's name has 1 to " + std::to_string(field_bytes_max) + " bytes.", name.begin, name.end);
      return false;
    }
    if (quoted || is_field_name(name.text)) return true;
    fail("This is not a field's name; one with characters other than letters, digits, _, - and . goes into "
         "quotation marks.",
         name.begin, name.end);
    return false;
  }

  parsed read_field(std::size_t depth) {
    const auto name = now();
    if (!check_name(name)) return std::nullopt;
    at_ += 2;
    if (name.tag == type::word && name.text == "has") return read_presence(name);
    const auto tag = now().tag;
    if (tag != type::word && tag != type::quoted && tag != type::open)
      return fail("A word, a phrase or parentheses are expected after the colon.", name.begin, now().begin);
    field_ = name.text;
    auto item = tag == type::open ? read_group(depth) : read_leaf();
    field_.clear();
    if (item) item->begin = name.begin;
    return item;
  }

  /// The name behind `has:`.
  parsed read_presence(const lexeme& has) {
    const auto name = now();
    if (name.tag != type::word && name.tag != type::quoted)
      return fail("has: needs the name of a field after it; \"has\": looks for words in a field named has.",
                  has.begin, name.begin);
    if (!check_name(name)) return std::nullopt;
    ++at_;
    query_node node;
    node.tag = node_type::has_field;
    node.field = name.text;
    node.begin = has.begin;
    node.end = name.end;
    return counted(std::move(node), 1);
  }

  parsed read_comparison() {
    const auto name = now();
    if (!check_name(name)) return std::nullopt;
    const auto op = next();
    at_ += 2;
    const auto value = now();
    if (value.tag != type::word && value.tag != type::quoted)
      return fail(op.text + " needs a value after it.", op.begin, op.end);
    auto read = comparison_leaf(name.text, op, value, now_ms_);
    if (const auto* one = std::get_if<query_node>(&read); one && purpose_ != purpose::boost)
      if (auto wrong = ambiguous_value(*one, op, value)) return made(*std::move(wrong));
    if (auto* one = std::get_if<query_node>(&read); one && value.listed && takes_long_lists(purpose_))
      one->continues_list = lexemes_[at_ - 3].tag == type::either;
    ++at_;
    auto node = made(std::move(read));
    if (!node) return std::nullopt;
    node->begin = name.begin;
    if (node->tag == node_type::time && ascii::equal_ignoring_case(value.text, "now") && at_duration())
      return fail("A time such as now-7d has no spaces; in a URL, + is written as %2B.", value.begin,
                  value.end);
    return node;
  }

  /// The rest of `now - 7d`, `now -7 days` or `now 1h`, which would be taken for words.
  bool at_duration() const {
    auto at = at_;
    while (lexemes_[at].tag == type::close)
      ++at;
    const bool minus = lexemes_[at].tag == type::minus;
    const auto& word = lexemes_[minus ? at + 1 : at];
    if (word.tag != type::word) return false;
    return minus ? ascii::is_digit(word.text[0])
                 : word.text == "-" || word.text[0] == '+' || duration_of(word.text);
  }

  parsed read_leaf() {
    const auto piece = now();
    ++at_;
    if (piece.tag == type::quoted) return counted(phrase_leaf(piece, field_, words_));
    if (purpose_ != purpose::query && purpose_ != purpose::boost)
      if (auto wrong = stray_word(lexemes_, at_ - 1, !field_.empty())) return made(*std::move(wrong));
    return made(word_leaf(piece, field_, words_));
  }

  parsed made(leaf l) {
    if (auto* bad = std::get_if<query_problem>(&l)) return fail(std::move(bad->detail), bad->begin, bad->end);
    return counted(std::move(std::get<query_node>(l)));
  }

  std::vector<lexeme> lexemes_;
  analyzer& words_;
  purpose purpose_;
  std::optional<std::int64_t> now_ms_;
  std::size_t at_ = 0;
  std::size_t nodes_ = 0;
  std::size_t fuzzy_ = 0;
  std::size_t prefixes_ = 0;
  std::size_t open_elements_ = 0;
  std::string field_; ///< in front of the parentheses that are being read
  std::optional<query_problem> problem_;
};

std::variant<query_node, query_problem> parse(std::string_view text, analyzer& words,
                                              parser::purpose what_for, std::optional<std::int64_t> now_ms) {
  filter_usage usage;
  auto* of_search = parser::takes_long_lists(what_for) ? &usage : nullptr;
  auto lexemes = what_for != parser::purpose::query ? split_filter(text, of_search) : split_query(text);
  if (auto* bad = std::get_if<query_problem>(&lexemes)) return std::move(*bad);
  return parser{std::move(std::get<std::vector<lexeme>>(lexemes)), words, what_for, now_ms}.run();
}

bool has_empty_element(json_cursor& in, int depth_left = 2) {
  in.blanks();
  if (!in.sees('[') || depth_left == 0) {
    const auto text = in.value();
    return !in.failed() && text.starts_with('"') && ascii::trimmed(unescaped(text)).empty();
  }
  bool has_empty = true;
  in.elements([&] { return !(has_empty = has_empty_element(in, depth_left - 1)); });
  return has_empty;
}

/// An empty variable leaves a space after the sign, and the next operator or condition becomes the value.
bool may_lack_its_value(const query_node& n) {
  return n.tag == query_node::type::keyword && query_scanner{n.written, 0}.skip_space() &&
         (is_connective(n.text) || n.text.find_first_of(":&|") != std::string::npos);
}

std::variant<query_node, query_problem> parse_whole(std::string_view text, analyzer& words,
                                                    std::optional<std::int64_t> now_ms) {
  if (json_cursor in{text}; is_json_filter(text) && has_empty_element(in))
    return query_problem{"An array or one of its elements is empty.", 0,
                         static_cast<std::uint32_t>(text.size())};
  return parse(text, words, parser::purpose::whole_filter, now_ms);
}

} // namespace

std::variant<query_node, query_problem> parse_query(std::string_view text, analyzer& words,
                                                    std::optional<std::int64_t> now_ms) {
  return parse(text, words, parser::purpose::query, now_ms);
}

std::variant<query_node, query_problem> parse_filter(std::string_view text, analyzer& words,
                                                     std::optional<std::int64_t> now_ms) {
  return parse(text, words, parser::purpose::filter, now_ms);
}

std::variant<query_node, query_problem> parse_boost_condition(std::string_view text, analyzer& words,
                                                              std::int64_t now_ms) {
  return parse(text, words, parser::purpose::boost, now_ms);
}

std::variant<query_node, query_problem> parse_search_filter(std::string_view text, analyzer& words,

                                                            std::int64_t now_ms) {
  return parse(text, words, parser::purpose::search_filter, now_ms);
}

std::variant<query_node, query_problem> parse_whole_filter(std::string_view text, analyzer& words,
                                                           std::int64_t now_ms) {
  return parse_whole(text, words, now_ms);
}

std::variant<query_node, query_problem> parse_token_filter(std::string_view text, analyzer& words) {
  auto read = parse_whole(text, words, std::nullopt);
  const auto* tree = std::get_if<query_node>(&read);
  if (tree == nullptr) return read;
  if (const auto* found = find_node(*tree, matches_words))
    return query_problem{
        "It may only compare whole values, as in team=sales or team=\"inside sales\", and not "
        "look for words.",
        found->begin, found->end};
  // A time that is written wrongly would be such a string, and might open all values.
  const auto orders_strings = [](const query_node& n) {
    using enum query_node::comparison;
    return n.tag == query_node::type::keyword && n.op != equal && n.op != not_equal;
  };
  if (const auto* found = find_node(*tree, orders_strings))
    return query_problem{"It may order only numbers and times, and this is neither.", found->begin,
                         found->end};
  if (const auto* found = find_node(*tree, may_lack_its_value))
    return query_problem{"This comparison seems to have no value. Put its value into quotation marks.",
                         found->begin, found->end};
  if (!has_condition(*tree))
    return query_problem{"It has no condition; \"*\", without spaces, stands for all values.", 0,
                         static_cast<std::uint32_t>(text.size())};
  return read;
}

} // namespace troupe::search
