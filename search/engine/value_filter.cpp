#include "search/engine/value_filter.hpp"

#include "search/engine/chosen_fields.hpp"
#include "search/text/inverted_index.hpp"
#include "search/words/query_parser.hpp"

#include <variant>

namespace troupe::search {

namespace {

/// An index keeps the words and fields of former documents, so it is replaced after so many bytes.
constexpr std::size_t bytes_per_index = 1024 * 1024;
constexpr std::size_t document_cost = 1024;

extracted content_in(const document& d, const collection_settings& fields) {
  return extract(d, searched_names(fields), html_fields(fields), {}, infix_names(fields));
}

} // namespace

value_filter value_filter::for_tokens() {
  value_filter made{{}};
  made.is_for_tokens_ = true;
  return made;
}

result<query_node> value_filter::parse(std::string_view filter) {
  if (!index_) {
    auto made = text_index::make(settings_);
    if (!made) return made.error();
    index_ = std::move(*made);
  }
  auto parsed =
      is_for_tokens_ ? parse_token_filter(filter, index_->words()) : parse_filter(filter, index_->words());
  if (auto* wrong = std::get_if<query_problem>(&parsed)) return error{errc::invalid_argument, wrong->detail};
  return std::get<query_node>(std::move(parsed));
}

doc_id value_filter::document_of(const key_value& value, const collection_settings& fields) {
  for (doc_id d = 0; d < documents_.size(); ++d)
    if (documents_[d].first == value.mod_revision && documents_[d].second == value.key) return d;
  auto content = content_in({value.key, value.value.loaded().view(), value.type, value.mod_revision}, fields);
  if (is_for_tokens_) content.texts.clear();
  newest_ = 1 - newest_;
  // Only at every second value: two large ones would drive each other out.
  if (newest_ == 0 && bytes_ > bytes_per_index) {
    index_ = text_index::make(settings_).value();
    documents_ = {};
    bytes_ = 0;
  }
  ++analysed_;
  bytes_ += document_cost + value.value.size();
  documents_[newest_] = {value.mod_revision, value.key};
  index_->put(newest_, content);
  return newest_;
}

bool value_filter::matches(const query_node& filter, const key_value& value,
                           const collection_settings& fields) {
  const auto document = document_of(value, fields);
  // The source has only this value, so the other document is left out.
  auto& inverted = index_->inverted();
  inverted.set_source({.value_of = [&](doc_id) -> const blob& { return value.value; },
                       .searches_all_fields = fields.fields.empty(),
                       .content_of = [&](const search::document& d) { return content_in(d, fields); }});
  slot_set only(inverted.slots().end());
  only.insert(inverted.slots().slot_of(document).value());
  return index_->slots_matching({.query = &filter, .among = &only, .words = &index_->words()}).count() > 0;
}

} // namespace troupe::search
