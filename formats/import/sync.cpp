#include "formats/import/sync.hpp"

#include "base/key_prefix.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

error file_has_changed() {
  return refusal("the file has changed while it was read; nothing was deleted");
}

range_query all_with_prefix(const std::string& prefix, bool keys_only) {
  return {.start = prefix, .end = prefix_end(prefix), .keys_only = keys_only, .at = {}};
}

} // namespace

prefix_sync::record prefix_sync::record_of(std::string_view key, std::string_view value) {
  const auto hashes = hashes_of(key, value);
  return {hashes.key, hashes.content};
}

prefix_sync::record* prefix_sync::find_key(const record& wanted) {
  const auto found = std::ranges::lower_bound(records_, wanted.key, {}, &record::key);
  return found != records_.end() && found->key == wanted.key ? &*found : nullptr;
}

prefix_sync::record* prefix_sync::find_equal(const record& wanted) {
  auto found = std::ranges::lower_bound(records_, wanted.key, {}, &record::key);
  for (; found != records_.end() && found->key == wanted.key; ++found)
    if (found->content == wanted.content) return &*found;
  return nullptr;
}

result<void> prefix_sync::begin() {
  if (given_.prefix.empty()) return refusal("a sync needs a prefix that is not empty, or a collection");
  const auto page = store_.scan(
      {.start = given_.prefix, .end = prefix_end(given_.prefix), .limit = 1, .keys_only = true, .at = {}});
  if (!page) return page.error();
  counts_.begun = page->revision;
  return {};
}

result<void> prefix_sync::each_stored(const record_visitor& visit) const {
  return each_page(all_with_prefix(given_.prefix, false), [&](const query_result& page) -> result<void> {
    for (const auto& stored : page.items)
      if (const auto object = as_json_object(stored); !object.empty())
        visit(std::string_view{stored.key}.substr(given_.prefix.size()), object);
    return {};
  });
}

void prefix_sync::add(const item& one, const description& about) {
  if (!one.put()) return;
  last_ = record_of(one.key(), one.put()->value.view());
  if (about.key_field && !one.object().empty()) last_.fields = fields_.number_of(one.object());
  records_.push_back(last_);
}

result<void> prefix_sync::accept(const description& about, const checked_input& checked) {
  if (checked.items == 0) return refusal("has no records, and a sync never deletes all keys for that");
  if (about.form == format::dump || about.form == format::directory)
    return refusal("a sync needs a table or JSON records with a key column, and this is a " +
                   std::string{to_string(about.form)});
  if (const auto& unique = checked.unique_fields; !about.key_field)
    return refusal("a sync needs a key column, because row numbers shift; name it with " +
                   (unique.empty() ? "--key-field" : flag_with("--key-field", unique.front())));
  if (about.record_count != checked.items) return file_has_changed();
  std::ranges::sort(records_, {}, &record::key);
  return {};
}

void prefix_sync::repeat_from(revision_t first) {
  counts_.begun = std::min(counts_.begun, first);
  repeats_ = true;
}

result<void> prefix_sync::each_page(range_query range, const page_visitor& use) const {
  for (;;) {
    const auto page = store_.scan(range);
    if (!page) return page.error();
    if (auto used = use(*page); !used || !page->more) return used;
    range.start = page->items.back().key + '\0';
  }
}

void prefix_sync::compare_with(const key_value& stored, bool expires, std::string_view key_field) {
  const auto hashes = record_of(stored.key, stored.value.view());
  const bool is_newer = stored.mod_revision > counts_.begun;
  auto* in_file = find_key(hashes);
  auto* same = stored.type == media_type::json && !expires ? find_equal(hashes) : nullptr;
  const auto object = same != nullptr ? stored.value.view() : as_json_object(stored);
  ++stored_.keys;
  if (!object.empty()) ++stored_.objects;
  if (in_file == nullptr) {
    ++(is_newer ? counts_.kept : counts_.deleted);
    if (!is_newer && counts_.deleted <= checked_input::first_items_max)
      counts_.first_deleted.push_back(stored.key);
    return;
  }
  if (counts_.created > 0) --counts_.created;
  if (same != nullptr || (repeats_ && is_newer)) {
    (same != nullptr ? same : in_file)->stays = true;
    ++(same != nullptr ? counts_.unchanged : counts_.kept);
    return;
  }
  ++counts_.updated;
  if (!object.empty() && fields_.lacks_all_of(in_file->fields, object, key_field) && stored_.emptied++ == 0)
    stored_.first_emptied = stored.key;
}

result<void> prefix_sync::plan(const description& about) {
  counts_.created = records_.size();
  const auto key_field = about.key_field.value_or("");
  auto compared = each_page(all_with_prefix(given_.prefix, false), [&](const query_result& page) {
    for (std::size_t i = 0; i < page.items.size(); ++i)
      compare_with(page.items[i], page.end_of(i) != nullptr, key_field);
    return result<void>{};
  });
  return compared ? check_losses(about) : compared;
}

/// The prefix "shop/" includes the keys of "shop/orders/". Returns the name of a collection within the prefix
/// that would lose keys, and of which the file has none; or else an empty string.
result<std::string> prefix_sync::emptied_collection() {
  const auto collections = store_.collections();
  if (!collections) return collections.error();
  for (const auto& row : collections->rows()) {
    const auto& prefix = row->settings.prefix;
    if (prefix == given_.prefix || !prefix.starts_with(given_.prefix)) continue;
    bool is_in_file = false;
    bool has_old_keys = false;
    const auto read = each_page(all_with_prefix(prefix, true), [&](const query_result& page) -> result<void> {
      for (const auto& stored : page.items) {
        is_in_file = is_in_file || find_key(record_of(stored.key, {})) != nullptr;
        has_old_keys = has_old_keys || stored.mod_revision <= counts_.begun;
      }
      return {};
    });
    if (!read) return read.error();
    if (has_old_keys && !is_in_file) return row->name;
  }
  return std::string{};
}

error prefix_sync::needs_max_deletes(const std::string& why, std::uint64_t count) const {
  const bool replaces = count > counts_.deleted;
  given_.on_question({why,
                      {{"--max-deletes", std::to_string(count),
                        (replaces ? "Replace or delete " : "Delete ") + counted(count, "key")}}});
  return refusal(why + ". Nothing was changed; if that is meant, add --max-deletes " + std::to_string(count));
}

result<void> prefix_sync::check_losses(const description& about) {
  const auto lost = counts_.deleted + stored_.emptied;
  // Only the exact number overrides a sign of damage, so that a script with a generous limit stays protected.
  if (lost == 0 || max_deletes_ == lost) return {};
  // Deleted objects lose their fields too, unless the user has given a limit for them.
  if (stored_.emptied > 0 && (max_deletes_ ? stored_.emptied : lost) > stored_.objects / 2 &&
      lost > max_deletes_.value_or(0))
    return needs_max_deletes(
        "the file may be the wrong one: " + std::to_string(stored_.emptied) + " of " +
            counted(stored_.objects, "stored object") + ", such as " + in_quotes(stored_.first_emptied) +
            ", would lose all fields but the key" +
            (counts_.deleted > 0 ? ", and " + counted(counts_.deleted, "key") + " would be deleted" : ""),
        lost);
  if (counts_.deleted == 0 || max_deletes_ == counts_.deleted) return {};
  const auto refuse = [&](const std::string& why) {
    return needs_max_deletes("the sync would delete " + std::to_string(counts_.deleted) + " of " +
                                 counted(stored_.keys, "key") + ", such as " +
                                 listed_names(counts_.first_deleted) + why,
                             stored_.emptied > stored_.objects / 2 ? lost : counts_.deleted);
  };
  if (ends_within_word(given_.prefix))
    return refuse(", but its prefix " + in_quotes(given_.prefix) +
                  " ends in a letter or digit, and so covers other directories; end it with a slash");
  const auto emptied = emptied_collection();
  if (!emptied) return emptied.error();
  if (!emptied->empty())
    return refuse(", and empty the collection " + *emptied + ", whose keys also begin with " +
                  in_quotes(given_.prefix));
  auto damage = about.damage;
  // Many programs write no last line break. A record that is stored already was not cut.
  if (about.ends_within_line && !find_equal(last_)->stays) damage = "its last line has no line break";
  if (!damage.empty()) return refuse(", but the file may be cut or damaged: " + damage);
  if (counts_.deleted <= max_deletes_.value_or(stored_.keys / 2)) return {};
  return refuse(", which is more than " + (max_deletes_ ? std::to_string(*max_deletes_) : "half"));
}

result<bool> prefix_sync::must_write(const item& one) {
  auto* same = find_equal(record_of(one.key(), one.put()->value.view()));
  if (same == nullptr) return file_has_changed();
  same->read_again = true;
  return !same->stays;
}

result<void> prefix_sync::send_deletions(transaction deletions) {
  auto count = deletions.success.size();
  if (count == 0) return {};
  const auto done = store_.apply(std::move(deletions));
  if (!done) return done.error();
  for (const auto& one : done->results)
    if (const auto* guarded = std::get_if<transaction_result>(&one); guarded && !guarded->succeeded) --count;
  deleted_ += count;
  return {};
}

result<void> prefix_sync::delete_absent() {
  constexpr std::size_t key_bytes_at_once_max = 16 << 10;
  if (!std::ranges::all_of(records_, &record::read_again)) return file_has_changed();
  if (counts_.deleted == 0) return {};
  auto done = each_page(all_with_prefix(given_.prefix, true), [&](const query_result& page) -> result<void> {
    transaction deletions;
    std::size_t bytes = 0;
    for (const auto& stored : page.items) {
      if (stored.mod_revision > counts_.begun || find_key(record_of(stored.key, {})) != nullptr) continue;
      const compare untouched{
          stored.key, compare_target::mod_revision, compare_op::equal, {}, stored.mod_revision.value};
      deletions.success.emplace_back(transaction{{untouched}, {delete_operation{stored.key}}, {}});
      bytes += stored.key.size();
      if (deletions.success.size() < deletions_at_once_max && bytes < key_bytes_at_once_max) continue;
      bytes = 0;
      if (auto sent = send_deletions(std::exchange(deletions, {})); !sent) return sent;
    }
    return send_deletions(std::move(deletions));
  });
  if (done) counts_.kept += std::exchange(counts_.deleted, deleted_) - deleted_;
  return done;
}

} // namespace troupe::importer
