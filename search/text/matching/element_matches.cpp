#include "search/text/matching/element_matches.hpp"

#include "base/assert.hpp"
#include "search/documents/elements.hpp"
#include "search/documents/internal_fields.hpp"
#include "search/text/matching/text_search.hpp"

#include <algorithm>
#include <deque>

namespace troupe::search {

namespace {

query_node presence_of(const std::string& field) {
  query_node has;
  has.tag = query_node::type::has_field;
  has.field = field;
  return has;
}

/// An object has a scalar somewhere inside, or else something empty.
query_node presence_of_objects(const std::string& field) {
  query_node either;
  either.tag = query_node::type::any_of;
  either.children = {presence_of(field), presence_of(shape_field(field))};
  return either;
}

/// Returns a condition that a document meets if one of its elements meets this one. Returns nothing if that
/// tells nothing about the document.
std::optional<query_node> needed_of_document(const query_node& n) {
  using enum query_node::type;
  if (n.negated || n.tag == everything) return std::nullopt;
  if (n.tag == element) return needed_of_document(n.children.front()).value_or(presence_of_objects(n.text));
  // Another element may have the value that this one must not have.
  if (n.op == query_node::comparison::not_equal) return presence_of(n.field);
  if (n.is_range || (n.tag != all_of && n.tag != any_of)) return n;
  query_node group;
  group.tag = n.tag;
  for (const auto& child : n.children)
    if (auto needed = needed_of_document(child))
      group.children.push_back(*std::move(needed));
    else if (n.tag == any_of)
      return std::nullopt;
  if (group.children.empty()) return std::nullopt;
  return group;
}

/// Returns whether a document meets the condition only if one of its elements does.
bool concerns_one_fact(const query_node& n) {
  if (n.tag == query_node::type::any_of) return std::ranges::all_of(n.children, concerns_one_fact);
  return n.is_range || (!n.field.empty() && n.children.empty() && n.op != query_node::comparison::not_equal);
}

void add_named_fields(const query_node& n, std::vector<std::string_view>& out) {
  const std::string_view name = n.tag == query_node::type::element ? n.text : n.field;
  if (!name.empty() && !std::ranges::contains(out, name)) out.push_back(name);
  for (const auto& child : n.children)
    add_named_fields(child, out);
}

/// Tests the elements of documents, many at a time. Without the members that do not matter, most elements
/// are equal to earlier ones, and need no test.
class element_test {
public:
  element_test(const index_view& view, const query_node& condition, const text_request& ask)
      : view_(view), source_(view.index().columns().source()), ask_{.query = &condition,
                                                                    .fields = ask.fields,
                                                                    .words = ask.words},
        has_words_(find_node(condition, matches_words) != nullptr), found_(view.index().slots().end()) {
    source_.value_of = [this](doc_id d) -> const blob& { return elements_[d]; };
    source_.ordered_facts_min = SIZE_MAX;
  }

  /// `element` is a document that has nothing but one element of this slot. Returns whether the slot is
  /// known to match.
  bool add(slot_t s, std::string_view element) {
    auto known = numbers_.find(element);
    if (known == numbers_.end()) {
      const auto number = static_cast<doc_id>(elements_.size());
      known = numbers_.emplace(elements_.emplace_back(element).view(), number).first;
      bytes_ += 100 + element.size();
    }
    if (const auto number = known->second; number < verdicts_.size()) {
      if (verdicts_[number]) found_.insert(s);
      return verdicts_[number];
    }
    waiting_.emplace_back(s, known->second);
    if (waiting_.size() == waiting_max || bytes_ > bytes_max) test_waiting();
    return false;
  }
  slot_set finish() {
    test_waiting();
    return std::move(found_);
  }

private:
  static constexpr std::size_t waiting_max = 1'024;
  static constexpr std::size_t bytes_max = 4 << 20;

  void test_waiting() {
    if (waiting_.empty()) return;
    // It borrows the analyzer of this thread.
    auto index = text_index::make({}, {std::shared_ptr<void>{}, ask_.words}).value();
    index.inverted().set_source(source_);
    const auto first = static_cast<doc_id>(verdicts_.size());
    for (auto d = first; d < elements_.size(); ++d) {
      const document element{{}, elements_[d].view(), media_type::json, {}};
      view_.pacing().spend(1'000 + (has_words_ ? 50 : 10) * element.value.size());
      auto content = source_.content_of(element);
      if (!has_words_) content.texts.clear();
      index.put(d, content);
    }
    verdicts_.resize(elements_.size());
    const index_view all{index.inverted(), view_.pacing()};
    find_all(all, {}, ask_).each([&](slot_t s) { verdicts_[all.index().slots().doc(s)] = true; });
    for (const auto& [s, number] : std::exchange(waiting_, {}))
      if (verdicts_[number]) found_.insert(s);
    if (bytes_ <= bytes_max) return;
    numbers_.clear();
    elements_.clear();
    verdicts_.clear();
    bytes_ = 0;
  }

  const index_view& view_;
  column_source source_; ///< of the index of elements
  text_request ask_;
  bool has_words_;
  std::deque<blob> elements_; ///< the different ones, by their numbers
  absl::flat_hash_map<std::string_view, doc_id> numbers_;
  std::size_t bytes_ = 0;
  std::vector<bool> verdicts_; ///< of those that were tested
  std::vector<std::pair<slot_t, doc_id>> waiting_;
  slot_set found_;
};

} // namespace

slot_set element_matches(const index_view& view, const query_node& element, const text_request& ask,
                         const slot_set* among) {
  const auto& index = view.index();
  const auto& value_of = index.columns().source().value_of;
  TROUPE_ASSERT(ask.words != nullptr && value_of, "a condition on an element needs an analyzer and values");
  const auto& condition = element.children.front();
  const auto needed = needed_of_document(condition);
  const auto proposal = needed.value_or(presence_of_objects(element.text));
  auto candidates = find_all(
      view, {},
      {.query = &proposal, .fields = ask.fields, .among = among, .steps = ask.steps, .words = ask.words});
  if (concerns_one_fact(condition)) return candidates;
  // Other members cannot matter, unless words are looked for, or the mere presence of an element may suffice.
  std::vector<std::string_view> fields;
  if (needed && find_node(condition, matches_words) == nullptr) add_named_fields(condition, fields);
  element_test test{view, condition, ask};
  element_reader reader{element.text, fields};
  // The values are scattered in memory, so the cache misses of several are made to overlap.
  std::vector<std::pair<slot_t, const blob*>> batch;
  const auto test_batch = [&] {
    for (const auto& [s, stored] : batch)
      for (std::size_t at = 0; !stored->is_handle() && at < std::min<std::size_t>(stored->size(), 512);
           at += 64)
        __builtin_prefetch(&stored->view()[at]);
    for (const auto& [s, stored] : batch) {
      const auto value = stored->loaded();
      view.pacing().spend(200 + 3 * value.size());
      reader.any_element(value.view(), [&](std::string_view one) { return test.add(s, one); });
    }
    batch.clear();
  };
  candidates.each([&](slot_t s) {
    batch.emplace_back(s, &value_of(index.slots().doc(s)));
    if (batch.size() == 16) test_batch();
  });
  test_batch();
  auto found = test.finish();
  if (ask.steps != nullptr && ask.steps->size() < plan_steps_max)
    ask.steps->push_back({plan_step::way::test, element.text, found.count()});
  return found;
}

} // namespace troupe::search
