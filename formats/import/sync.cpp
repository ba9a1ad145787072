#include "formats/import/sync.hpp"

#include "base/fingerprint.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

error file_has_changed() {
  return refusal("the file has changed while it was read; nothing was deleted");
}

} // namespace

prefix_sync::record prefix_sync::record_of(std::string_view key, std::string_view value) {
  fingerprint hash;
  hash.bytes(key);
  const auto of_key = hash.value();
  hash.bytes(value);
  return {of_key, hash.value()};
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
  begun_ = page->revision;
  return {};
}

void prefix_sync::add(const item& one) {
  if (one.put()) last_ = records_.emplace_back(record_of(one.key(), one.put()->value.view()));
}

result<void> prefix_sync::accept(const description& about, const checked_input& checked) {
  if (checked.items == 0) return refusal("has no records, and a sync never deletes all keys for that");
  if (about.form == format::dump || about.form == format::directory)
    return refusal("a sync needs a table or JSON records with a key column, and this is a " +
                   std::string{to_string(about.form)});
  if (const auto& unique = checked.unique_fields; !about.key_field)
    return refusal("a sync needs a key column, because row numbers shift; name it with " +
                   (unique.empty() ? "--key-field" : flag_with("--key-field", unique.front())));
  if (about.is_cut) return refusal("is cut off in its last row; nothing was changed");
  if (about.record_count != checked.items) return file_has_changed();
  std::ranges::sort(records_, {}, &record::key);
  return {};
}

void prefix_sync::repeat_from(revision_t first) {
  begun_ = std::min(begun_, first);
  repeats_ = true;
}

result<void> prefix_sync::each_page(bool keys_only,
                                    const std::function<result<void>(const query_result&)>& use) const {
  for (range_query range{
           .start = given_.prefix, .end = prefix_end(given_.prefix), .keys_only = keys_only, .at = {}};
       ;) {
    const auto page = store_.scan(range);
    if (!page) return page.error();
    if (auto used = use(*page); !used || !page->more) return used;
    range.start = page->items.back().key + '\0';
  }
}

void prefix_sync::compare_with(const key_value& stored, bool expires) {
  const auto hashes = record_of(stored.key, stored.value.view());
  const bool is_newer = stored.mod_revision > begun_;
  auto* in_file = find_key(hashes);
  if (in_file == nullptr) {
    ++(is_newer ? counts_.kept : counts_.deleted);
    if (!is_newer && counts_.deleted <= checked_input::first_items_max)
      counts_.first_deleted.push_back(stored.key);
    return;
  }
  if (counts_.created > 0) --counts_.created;
  if (auto* same = find_equal(hashes); same != nullptr && stored.type == media_type::json && !expires) {
    same->stays = true;
    ++counts_.unchanged;
  } else if (repeats_ && is_newer) {
    in_file->stays = true;
    ++counts_.kept;
  } else {
    ++counts_.updated;
  }
}

result<void> prefix_sync::plan(const description& about) {
  counts_.created = records_.size();
  std::uint64_t stored = 0;
  auto compared = each_page(false, [&](const query_result& page) -> result<void> {
    for (std::size_t i = 0; i < page.items.size(); ++i)
      compare_with(page.items[i], page.end_of(i) != nullptr);
    stored += page.items.size();
    return {};
  });
  return compared ? check_deletions(about, stored) : compared;
}

result<void> prefix_sync::check_deletions(const description& about, std::uint64_t stored) {
  // Only the exact number overrides a sign of damage, so that a script with a generous limit stays protected.
  if (counts_.deleted == 0 || max_deletes_ == counts_.deleted) return {};
  auto damage = about.damage;
  // Many programs write no last line break. A record that is stored already was not cut.
  if (about.ends_within_line && !find_equal(last_)->stays) damage = "its last line has no line break";
  if (damage.empty() && counts_.deleted <= max_deletes_.value_or(stored / 2)) return {};
  const auto count = std::to_string(counts_.deleted);
  const auto text =
      "the sync would delete " + count + " of " + counted(stored, "key") + ", such as " +
      listed_names(counts_.first_deleted) +
      (!damage.empty() ? ", but the file may be cut or damaged: " + damage
                       : ", which is more than " + (max_deletes_ ? std::to_string(*max_deletes_) : "half"));
  given_.on_question({text, {{"--max-deletes", count, "Delete " + counted(counts_.deleted, "key")}}});
  return refusal(text + ". Nothing was changed; if the file is complete, add --max-deletes " + count);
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
  auto done = each_page(true, [&](const query_result& page) -> result<void> {
    transaction deletions;
    std::size_t bytes = 0;
    for (const auto& stored : page.items) {
      if (stored.mod_revision > begun_ || find_key(record_of(stored.key, {})) != nullptr) continue;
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
