#include "command/key_policy.hpp"

#include <algorithm>

namespace troupe {

namespace {

bool embeds_further_fields(const collection_settings& one, const collection_settings& other) {
  const auto is_further = [&](const std::string& name) {
    return std::ranges::count(other.embedded_fields, name) == 0;
  };
  return !other.embedded_fields.empty() &&
         (one.embedded_fields.empty() || std::ranges::any_of(one.embedded_fields, is_further));
}

/// A collection may name its model in order to keep its texts from the cluster's.
bool leaves_named_model(const collection_settings& one, const collection_settings& other) {
  return other.model && !other.model->alias.empty() && (!one.model || one.model->alias != other.model->alias);
}

} // namespace

const collection_settings& key_policy::analysis() const {
  static const collection_settings outside;
  return own_ != nullptr ? *own_ : outside;
}

bool key_policy::exposes_more_than(const key_policy& other) const {
  if (is_indexed() && !other.is_indexed()) return true;
  return text_may_leave() &&
         (!other.text_may_leave() || embeds_further_fields(analysis(), other.analysis()) ||
          leaves_named_model(analysis(), other.analysis()));
}

bool is_exposed_by_move(const collection_settings& present, std::string_view prefix) {
  return !present.prefix.starts_with(prefix) && key_policy{}.exposes_more_than(key_policy{present});
}

collection_settings with_protection_of(const collection_settings& present, collection_settings wanted) {
  wanted.index = wanted.index && present.index;
  wanted.embed = wanted.embed && present.embed;
  if (!wanted.embed) wanted.embedded_fields.clear();
  if (!key_policy{wanted}.text_may_leave()) return wanted;
  if (embeds_further_fields(wanted, present)) wanted.embedded_fields = present.embedded_fields;
  if (key_policy{wanted}.exposes_more_than(key_policy{present})) wanted.model = present.model;
  return wanted;
}

} // namespace troupe
