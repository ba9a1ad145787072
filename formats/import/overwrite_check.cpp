#include "formats/import/overwrite_check.hpp"

#include "command/json_merge.hpp"
#include "formats/import/console_export.hpp"
#include "formats/import/json_paths.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

constexpr std::uint32_t compared_page_min = 8;
constexpr std::uint32_t compared_page_max = 4'096;

choice replace_choice() {
  return {"--replace", "true", "Replace the stored records"};
}

choice merge_choice() {
  return {"--merge", "true", "Update only the columns of the file"};
}

/// Dumps and directories have whole values, under keys that their user has chosen.
bool has_own_keys(const description& about) {
  return about.form == format::dump || about.form == format::directory;
}

/// A TTL that has run since the dump was made may begin anew. `stored` is null if the key does not expire.
bool keeps_end(const key_end& written, const item_end* stored) {
  constexpr std::int64_t slack_ms = 1'000;
  if (written == key_end::kept()) return true;
  if (stored == nullptr) return written == key_end{};
  if (stored->lease) return written == key_end::with(stored->lease);
  return written.when == key_end::kind::after && stored->left_ms <= written.ttl_ms + slack_ms;
}

/// Never 0.
std::uint32_t hash_of_vectors(const blob& vectors) {
  return static_cast<std::uint32_t>(hash_of_bytes(vectors.view())) | 1U;
}

} // namespace

void overwrite_check::visit_sample(const record_visitor& visit) const {
  for (const auto& stored : sample_)
    if (const auto object = as_json_object(stored); !object.empty())
      visit(std::string_view{stored.key}.substr(given_.prefix.size()), object);
}

void overwrite_check::find_key_fields() {
  bool is_first = true;
  visit_sample([&](std::string_view key, std::string_view object) {
    const auto members = members_of(object);
    if (std::exchange(is_first, false)) {
      may_have_row_numbers_ = key == "1";
      for (const auto& one : members)
        key_fields_.push_back(one.name);
    }
    may_have_row_numbers_ = may_have_row_numbers_ && std::ranges::all_of(key, is_digit);
    std::erase_if(key_fields_, [&](const std::string& name) {
      const auto text = cell_text_of(value_at(members, name));
      return trimmed(text) != key && without_zero_fraction(text) != key;
    });
  });
  // These would be the keys anyway.
  std::stable_partition(key_fields_.begin(), key_fields_.end(), [](const std::string& name) {
    return same_name(name, "id") || same_name(name, "key");
  });
}

result<void> overwrite_check::begin() {
  const auto readable = rights_.read.with_prefix(given_.prefix);
  for (auto keys = readable.ranges().begin(); keys != readable.ranges().end() && sample_.empty(); ++keys) {
    auto page = read_({.start = keys->start, .end = keys->end, .at = {}});
    if (!page) return page.error();
    sample_ = std::move(page->items);
  }
  find_key_fields();
  // Without a prefix, the first records of the cluster need have nothing to do with the file.
  if (given_.prefix.empty() || sample_.empty()) return {};
  // A column that counts the rows is as little a key as their numbers are.
  if (!may_have_row_numbers_) given_.stored_key_fields = key_fields_;
  if (!given_.each_stored)
    given_.each_stored = [this](const record_visitor& visit) {
      visit_sample(visit);
      return result<void>{};
    };
  return {};
}

void overwrite_check::list_key(const std::string& key) {
  keys_.push_back(key);
  key_bytes_ += sizeof(std::string) + key.size();
  if (key_bytes_ <= listed_key_bytes_max) return;
  const auto ends = std::minmax_element(keys_.begin(), keys_.end());
  keys_ = std::vector{*ends.first, *ends.second};
}

result<void> overwrite_check::check_comparable(const item& one, const description& about) const {
  const bool has_row_numbers = !about.key_field && !has_own_keys(about);
  if (given_.existing == existing_records::merge && has_row_numbers)
    return refusal("a merge needs a key column, because row numbers shift; name it with --key-field");
  if (has_row_numbers && !given_.row_numbers && !given_.stored_key_fields.empty())
    return ask(given_,
               {"the stored records have their keys in " + in_quotes(given_.stored_key_fields.front()) +
                    ", which the file lacks",
                {{"--row-numbers", "true", "Use row numbers as keys"}}},
               "Name the column with --key-field, or add --row-numbers");
  if (rights_.read.contains(one.key())) return {};
  return ask(given_,
             {"the user " + rights_.user + " may not read " + quoted_key(one.key()) +
                  ", so the import cannot tell what it would overwrite",
              {replace_choice()}},
             "Add --replace to write all the same");
}

std::uint32_t overwrite_check::fields_of(const item& one, const description& about) {
  if (about.form == format::dump || one.object().empty()) return no_object;
  if (about.form == format::directory || ((about.shape.empty() || !about.damage.empty()) && about.key_field))
    return fields_.number_of(one.put()->value.view());
  if (fields_of_table_ == 0 && !about.shape.empty()) fields_of_table_ = fields_.number_of(about.shape);
  return fields_of_table_;
}

result<void> overwrite_check::add(const item& one, const description& about) {
  const auto* put = one.put();
  if (put == nullptr) return {}; // A deletion names what it loses.
  if (replaces()) {
    if (given_.vector != former_vector::refuse || !rights_.read.contains(one.key())) return {};
  } else if (!syncs()) {
    if (auto comparable = check_comparable(one, about); !comparable) return comparable;
  }
  if (sample_.empty()) return {};
  const auto* embedding = std::get_if<put_embedding_operation>(&one.operations.back());
  records_.push_back({.hashes = hashes_of(one.key(), put->value.view()),
                      .line = static_cast<std::uint32_t>(one.where.line),
                      .fields = fields_of(one, about),
                      .vector = embedding != nullptr ? hash_of_vectors(embedding->vectors) : 0,
                      .names_vector = embedding != nullptr || put->keep_vector || put->drop_vector,
                      .end = put->end});
  if (given_.existing == existing_records::merge && about.shape.empty() && has_dotted_name(put->value.view()))
    dotted_records_.try_emplace(records_.back().fields, put->value.view());
  list_key(one.key());
  return {};
}

/// Whether a stored record may be unrelated to the one that the file has under its key.
bool overwrite_check::may_be_other_record(const description& about) const {
  if (!about.key_field) return !has_own_keys(about);
  return may_have_row_numbers_ && *about.key_field != export_key_column &&
         !find_name(key_fields_, *about.key_field);
}

/// Returns the name of a point that the stored record has, and that the file's coordinates would not renew.
std::optional<std::string> overwrite_check::stale_point(std::string_view object,
                                                        const description& about) const {
  if (coordinates_.empty()) return std::nullopt;
  for (const auto& one : members_of(object))
    if (one.value.starts_with("{\"lat\":") &&
        std::ranges::none_of(about.columns, [&](const auto& column) { return column.first == one.name; }))
      return one.name;
  return std::nullopt;
}

/// Returns what writing another record would do to the stored value, if that loses something.
std::optional<overwrite_check::loss> overwrite_check::loss_of(const key_value& stored, const record& own,
                                                              const description& about) const {
  const auto object = as_json_object(stored);
  const auto key = quoted_key(stored.key);
  if (about.form == format::dump) return loss{"would overwrite another value of " + key};
  if (own.fields == no_object && object.empty()) return std::nullopt;
  if (own.fields == no_object) return loss{"would replace the record " + key + " by one value"};
  if (object.empty()) return loss{"would overwrite " + key + ", which is no JSON object"};
  const bool merges = given_.existing == existing_records::merge;
  if (!merges && may_be_other_record(about))
    return loss{"would overwrite another record at " + key +
                (about.key_field ? ", whose key seems to be a row number"
                                 : ", because the keys are row numbers, which begin at 1 in every file")};
  if (const auto point = stale_point(object, about))
    return loss{"has coordinates, but would not put them into the field " + in_quotes(*point) + " of " + key,
                choice{"--point", *point + coordinates_, "Update the place in " + in_quotes(*point)}};
  if (merges) {
    const auto dotted = dotted_records_.find(own.fields);
    const auto& patch = dotted != dotted_records_.end() ? dotted->second : about.shape;
    if (!patch.contains('.')) return std::nullopt;
    const auto misfit = merge_json(object, patch, SIZE_MAX).misfit;
    return misfit.empty() ? std::nullopt
                          : std::optional{loss{"cannot be merged into " + key + ": " + misfit}};
  }
  const auto lost = fields_.first_lacking(own.fields, object);
  if (!lost) return std::nullopt;
  return loss{"would erase the field " + in_quotes(*lost) + " of " + key + ", which the file lacks",
              about.key_field ? std::optional{merge_choice()} : std::nullopt};
}

/// Returns whether the file has the key of this item.
bool overwrite_check::compare(const query_result& page, std::size_t item, const description& about) {
  const auto& stored = page.items[item];
  const auto hashes = hashes_of(stored.key, stored.value.view());
  // A dump may have a key several times, and an interrupted import may have written any of them.
  const auto same_key =
      std::ranges::equal_range(records_, hashes.key, {}, [](const record& one) { return one.hashes.key; });
  if (same_key.empty()) return false;
  const auto same =
      std::ranges::find(same_key, hashes.content, [](const record& one) { return one.hashes.content; });
  const bool changes = same == same_key.end();
  const auto& own = changes ? same_key.front() : *same;
  const auto subject = [&] {
    return own.line == 0 ? std::string{"the import "} : to_string(place{own.line}) + " ";
  };
  const bool has_vector =
      item < page.vectors.size() && page.vectors[item].from_client && !page.vectors[item].vectors.empty();
  if (changes && has_vector && !own.names_vector && first_vector_.empty())
    first_vector_ = subject() + "changes " + quoted_key(stored.key);
  if (replaces()) return true;
  auto found = changes && !syncs() ? loss_of(stored, own, about) : std::nullopt;
  if (!found && has_vector && own.vector != 0 && own.vector != hash_of_vectors(page.vectors[item].vectors))
    found = loss{"would overwrite another vector of " + quoted_key(stored.key)};
  if (!found && given_.existing != existing_records::merge && !keeps_end(own.end, page.end_of(item)))
    found =
        loss{std::string{own.end == key_end{} ? "would remove the TTL or lease" : "would change the expiry"} +
                 " of " + quoted_key(stored.key),
             about.key_field && !syncs() ? std::optional{merge_choice()} : std::nullopt};
  if (found && losses_++ == 0) first_loss_ = {subject() + found->text, found->remedy};
  return true;
}

/// Each page begins at a key of the file, and pages grow while they meet many of those. So the work follows
/// the size of the file, and not that of the prefix.
result<void> overwrite_check::compare_range(const key_ranges::range& keys, const description& about) {
  const auto behind_file = keys_.back() + '\0';
  range_query range{.start = keys.start,
                    .end = keys.end.empty() ? behind_file : std::min(keys.end, behind_file),
                    .limit = compared_page_min,
                    .at = {}};
  range.vectors = range.only_client_vectors =
      given_.vector == former_vector::refuse && given_.existing != existing_records::merge;
  const bool are_all_listed = key_bytes_ <= listed_key_bytes_max;
  while (range.start < range.end) {
    range.start =
        are_all_listed ? *std::ranges::lower_bound(keys_, range.start) : std::max(range.start, keys_.front());
    if (range.start >= range.end) break;
    const auto page = read_(range);
    if (!page) return page.error();
    std::size_t met = 0;
    for (std::size_t i = 0; i < page->items.size(); ++i)
      met += compare(*page, i, about) ? 1 : 0;
    if (!page->more) break;
    range.limit =
        met > 1 || !are_all_listed ? std::min(2 * range.limit, compared_page_max) : compared_page_min;
    range.start = page->items.back().key + '\0';
  }
  return {};
}

error overwrite_check::ask_about_losses(const description& about,
                                        const std::vector<std::string>& unique_fields) const {
  question open{first_loss_.text +
                    (losses_ > 1 ? "; " + std::to_string(losses_) + " stored values are affected" : ""),
                {replace_choice()}};
  std::string advice = "To overwrite whole values, use --replace";
  if (const auto& remedy = first_loss_.remedy) {
    open.choices.insert(open.choices.begin(), *remedy);
    advice = (remedy->flag == "--merge" ? "Add --merge to update only the columns of the file"
                                        : "Add " + flag_with(remedy->flag, remedy->value)) +
             ", or --replace to overwrite whole records";
  } else if (!about.key_field && !has_own_keys(about)) {
    if (!unique_fields.empty())
      open.choices.insert(open.choices.begin(), {"--key-field", unique_fields.front(),
                                                 "Use " + in_quotes(unique_fields.front()) + " as the key"});
    advice = "To keep both, name a column with --key-field or give each file a prefix of its own; or add "
             "--replace";
  }
  return ask(given_, open, "Nothing was changed. " + advice);
}

result<void> overwrite_check::finish(const description& about, const checked_input& checked) {
  if (records_.empty()) return {};
  for (const auto& one : checked.suggestions)
    if (one.flag == "--point" && coordinates_.empty()) coordinates_ = one.value.substr(one.value.find('='));
  std::ranges::sort(records_, {}, [](const record& one) { return one.hashes.key; });
  std::ranges::sort(keys_);
  const auto readable = rights_.read.with_prefix(given_.prefix);
  for (const auto& keys : readable.ranges())
    if (auto compared = compare_range(keys, about); !compared) return compared;
  if (losses_ > 0) return ask_about_losses(about, checked.unique_fields);
  if (first_vector_.empty()) return {};
  if (given_.offers_only_dropping)
    return refusal(first_vector_ +
                   ", for which a client has stored a vector. Nothing was changed. Add --drop-vector");
  return ask(given_,
             {first_vector_ + ", for which a client has stored a vector",
              {{"--vector", "keep", "Keep the vectors"}, {"--vector", "drop", "Drop the vectors"}}},
             "Nothing was changed. Add vector=keep or vector=drop (--keep-vector, --drop-vector)");
}

} // namespace troupe::importer
