#include "search/engine/watch_filters.hpp"

#include "search/engine/unsearched_fields.hpp"

namespace troupe::search {

bool watch_filters::use(const collection_table& collections) {
  if (collections.version() <= collections_.version()) return false;
  collections_ = collections;
  for (auto& one : by_language_)
    one.second.forget_values();
  return true;
}

value_filter& watch_filters::in_language(const std::string& language) {
  if (const auto found = by_language_.find(language); found != by_language_.end()) return found->second;
  auto settings = settings_;
  if (!language.empty()) settings.words.language = language;
  return by_language_.try_emplace(language, std::move(settings)).first->second;
}

result<watch_filters::filter> watch_filters::parse(std::string text) {
  auto tree = in_language({}).parse(text);
  if (!tree) return tree.error();
  filter made{std::move(text)};
  made.by_language.emplace("", *std::move(tree));
  return made;
}

result<void> watch_filters::check_fields(std::string_view text, const key_ranges::range& keys) {
  if (collections_.empty() || !text.contains(':')) return {};
  const auto tree = in_language({}).parse(text);
  if (!tree) return tree.error();
  if (const auto wrong = unsearched_field_in(*tree, collections_, keys))
    return error{errc::invalid_argument, wrong->detail};
  return {};
}

bool watch_filters::matches(filter& wanted, const key_value& value) {
  const auto& analysis = collections_.policy_of(value.key).analysis();
  auto& matcher = in_language(analysis.language);
  const auto [tree, is_new] = wanted.by_language.try_emplace(analysis.language);
  if (is_new) {
    // A filter at the limit of complexity may exceed it in another language. It then keeps the node's words.
    const auto parsed = matcher.parse(wanted.text);
    tree->second = parsed ? *parsed : wanted.by_language.at("");
  }
  return matcher.matches(tree->second, value, analysis);
}

std::uint64_t watch_filters::analysed() const {
  std::uint64_t sum = 0;
  for (const auto& one : by_language_)
    sum += one.second.analysed();
  return sum;
}

} // namespace troupe::search
