#include "node/salvage.hpp"

#include "base/file.hpp"
#include "command/codec.hpp"
#include "values/value_cache.hpp"

namespace troupe {

namespace {

/// Calls `use` with each compare and operation of the entry, if that is a transaction.
template <class Use>
void each_part_of(const entry& e, Use use) {
  if (e.kind != entry_kind::command) return;
  const auto decoded = decode_command(e.payload.view());
  const auto* t = decoded ? std::get_if<transaction>(&decoded->body) : nullptr;
  if (t == nullptr) return;
  any_part(*t, [&](const auto& part) {
    use(part);
    return false;
  });
}

std::vector<blob> compared_values_of(const entry& e) {
  std::vector<blob> found;
  each_part_of(e, [&]<class Part>(const Part& part) {
    if constexpr (std::same_as<Part, compare>) found.push_back(part.value);
  });
  return found;
}

/// Empties the JSON Patches of the keys for which `is_lost` holds. Returns whether there was one.
template <class Test>
bool empty_json_patches(transaction& t, const Test& is_lost) {
  bool found = false;
  for (auto* branch : {&t.success, &t.failure})
    for (auto& op : *branch) {
      if (auto* nested = std::get_if<transaction>(&op)) found |= empty_json_patches(*nested, is_lost);
      if (auto* patch = std::get_if<json_patch_operation>(&op); patch != nullptr && is_lost(patch->key)) {
        patch->patch = blob{"[]"};
        found = true;
      }
    }
  return found;
}

/// A JSON Patch would fail on a stand-in, or remove its marker. But it has most likely succeeded on the lost
/// value, and all later revisions depend on that. So this returns an entry in which such patches are empty,
/// if there are any.
std::optional<entry> with_guessed_patches(const entry& e, const storage::state_machine& state,
                                          const salvaged_values& values) {
  if (e.kind != entry_kind::command || level_needed(e.payload.view()) < levels::json_patch)
    return std::nullopt;
  auto decoded = decode_command(e.payload.view());
  auto* t = decoded ? std::get_if<transaction>(&decoded->body) : nullptr;
  if (t == nullptr) return std::nullopt;
  std::set<std::string> put_keys; // Their patches may find a value that is known.
  for_each_operation(*t, [&]<class Op>(const Op& op) {
    if constexpr (std::same_as<Op, put_operation>) put_keys.insert(op.key);
  });
  const auto is_lost = [&](const std::string& key) {
    return !put_keys.contains(key) && values.has_stand_in(state.current(key).value.loaded().view());
  };
  if (!empty_json_patches(*t, is_lost)) return std::nullopt;
  auto guessed = e;
  guessed.payload = encode_command(*decoded);
  return guessed;
}

result<void> restore_all(const std::string& directory, const std::vector<value_reference>& needed) {
  auto store = open_rocksdb(directory, store_access::read_only);
  if (!store) return store.error();
  const auto cache = std::make_shared<value_cache>(*std::move(store), value_cache_options{});
  auto done = cache->begin_restore(index_t{1});
  for (auto one = needed.begin(); done && one != needed.end(); ++one)
    if (const auto handle = cache->restore(*one); !handle) done = handle.error();
  cache->end_restore();
  return done;
}

} // namespace

result<void> value_salvage::check_start(const std::string& directory) {
  auto starts = restore_all(directory, values_.restored());
  if (starts || (!is_disk_in_doubt(starts.error()) && starts.error().code != errc::not_found)) return starts;
  losses_.damage.push_back("the node does not start: " + starts.error().detail);
  return {};
}

void value_salvage::apply(const entry& e) {
  // A compare with a lost value still has its outcome: if they were equal, the entry has the bytes.
  values_.suggest(compared_values_of(e));
  const auto guessed = with_guessed_patches(e, state_, values_);
  const auto failed_reads = values_.failed_reads();
  const auto stand_ins = values_.stand_ins();
  state_.apply(guessed ? *guessed : e);
  if (!losses_.stops_at && values_.failed_reads() != failed_reads) losses_.stops_at = e.index;
  if (guessed || values_.stand_ins() != stand_ins) note_guess(e);
}

void value_salvage::note_guess(const entry& e) {
  if (!losses_.first_guessed) losses_.first_guessed = e.index;
  each_part_of(e, [this](const auto& part) {
    const auto f = part.footprint();
    const std::string start{f.keys.start};
    if (f.reads && !f.keys.is_range) losses_.read_in_vain.insert(start);
    if (f.writes != write_kind::none)
      written_by_guesses_.push_back({start, f.keys.is_range ? std::string{f.keys.end} : start + '\0'});
  });
}

result<value_losses> value_salvage::finish() {
  values_.suggest({});
  find_losses();
  std::erase_if(written_by_guesses_, [this](const key_ranges::range& keys) {
    return keys.is_one_key() && std::ranges::binary_search(losses_.keys, keys.start);
  });
  losses_.uncertain = key_ranges::union_of(std::move(written_by_guesses_));
  if (auto checked = check_history(); !checked) return checked.error();
  for (const auto& key : losses_.vectors)
    state_.discard_vectors(key);
  if (auto deleted = delete_lost_keys(); !deleted) return deleted.error();
  values_.end_stand_ins();
  // Damage in garbage alone keeps no node from working.
  if (losses_.any())
    for (const auto& [path, why] : values_.damage())
      losses_.damage.push_back(why);
  return std::move(losses_);
}

void value_salvage::find_losses() {
  const auto is_lost = [this](const blob& value) { return values_.has_stand_in(value.loaded().view()); };
  for (std::optional<std::string> from = ""; from;) {
    auto found = state_.scan({*from, ""}, std::size_t{1} << 20);
    for (auto& item : found.items) {
      if (is_lost(item.value))
        losses_.keys.push_back(std::move(item.key));
      else if (item.embedding && is_lost(item.embedding->vectors))
        losses_.vectors.push_back(std::move(item.key));
    }
    from = std::move(found.next);
  }
}

/// Reads the values that find_losses() has left. A node needs them for a backup or a snapshot for a follower.
result<void> value_salvage::check_history() {
  const auto failed_reads = values_.failed_reads();
  for (const auto& value : values_.unread())
    if (const auto read = values_.read(value, value_use::once); !read) return read.error();
  if (values_.failed_reads() != failed_reads)
    losses_.damage.emplace_back(
        "earlier values in the history cannot be read, so the node cannot make a backup");
  return {};
}

result<void> value_salvage::delete_lost_keys() {
  constexpr std::size_t keys_in_an_entry = 100;
  const auto& keys = losses_.keys;
  for (std::size_t first = 0; first < keys.size(); first += keys_in_an_entry) {
    transaction deletions;
    for (auto i = first; i < std::min(keys.size(), first + keys_in_an_entry); ++i)
      deletions.success.emplace_back(delete_operation{keys[i]});
    const entry made{state_.applied_term(),
                     state_.applied() + 1,
                     entry_kind::command,
                     state_.leader_time_ms(),
                     {},
                     encode_command({{}, {}, std::move(deletions)})};
    if (state_.apply(made).code != outcome::applied)
      return error{errc::corrupt, "the keys without values could not be removed"};
  }
  return {};
}

} // namespace troupe
