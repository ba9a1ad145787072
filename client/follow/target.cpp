#include "client/follow/target.hpp"

#include "command/check_vectors.hpp"
#include "command/facet_text.hpp"
#include "command/vectors.hpp"
#include "formats/import/target.hpp"
#include "formats/json/json.hpp"
#include "formats/json/parts.hpp"
#include "formats/json/writer.hpp"

#include <absl/strings/str_join.h>

#include <charconv>

namespace troupe::follow {

namespace {

std::string json_of(const position& p) {
  return net::json_object([&](net::json_writer& out) {
    out.add("source", p.source).add("position", p.reached).add("lag_ms", p.lag_ms).add("at", p.at_unix_ms);
    out.add("prefix", p.prefix).add("system", p.system);
    out.add("slot_mark", p.slot_mark).add("data_mark", p.data_mark);
  });
}

/// Returns nothing for a value that no follower has written.
std::optional<position> position_in(std::string_view json) {
  if (!net::check_json(json, 1)) return std::nullopt;
  const auto text = [&](std::string_view name) { return net::json_string_member(json, name); };
  if (!text("source") || !text("prefix") || !text("slot_mark") || !text("data_mark")) return std::nullopt;
  return position{.source = *text("source"),
                  .prefix = *text("prefix"),
                  .system = text("system").value_or(""),
                  .reached = net::parse_u64(net::json_member(json, "position")),
                  .slot_mark = *text("slot_mark"),
                  .data_mark = *text("data_mark")};
}

/// Reads "{1,2.5}". Returns nothing for any other array.
std::optional<std::vector<float>> floats_in(std::string_view text) {
  std::vector<float> numbers;
  for (const auto* at = text.begin(); at != text.end() && *at == (numbers.empty() ? '{' : ',');) {
    const auto [end, problem] = std::from_chars(at + 1, text.end(), numbers.emplace_back());
    if (problem != std::errc{} || !std::isfinite(numbers.back())) break;
    if (std::string_view{end, text.end()} == "}") return numbers;
    at = end;
  }
  return std::nullopt;
}

} // namespace

std::string position_key(const std::string& collection) {
  return "follow/" + collection;
}

failure with_needed_permissions(failure why, const std::string& collection) {
  const auto key = position_key(collection);
  if (why.kind == failure_kind::forbidden)
    why.detail += ". An administrator has to create the collection " + collection +
                  ", and the follower has to read and write its prefix, " + quoted_key(key) + " and " +
                  quoted_key("lock/" + key + '/');
  return why;
}

target::target(client::client& store, const client::held_lock& lock, std::string collection,
               std::function<void(const std::string&)> warn)
    : store_(store), lock_(lock), collection_(std::move(collection)), warn_(std::move(warn)),
      writer_(std::bind_front(&target::send, this)) {}

result<void> target::open() {
  const auto listing = store_.collections(collection_);
  if (!listing) return listing.error();
  exists_ = !listing->collections.empty();
  prefix_ = exists_ ? listing->collections.front().settings.prefix : collection_ + '/';
  if (exists_) model_ = listing->collections.front().settings.model;
  const auto key = position_key(collection_);
  if (key.starts_with(prefix_) || lock_.still_held().key.starts_with(prefix_))
    return failure{failure_kind::invalid,
                   "the prefix " + quoted_key(prefix_) +
                       " is that of the follower's own keys; name another --collection"};
  const auto own = store_.access({true});
  if (!own) return own.error();
  if (const auto may = importer::check_sync_rights(importer::rights_in(*own), prefix_); !may)
    return failure{failure_kind::forbidden, may.error().detail};
  const auto read = store_.get(key);
  if (!read) return read.error();
  if (!read->found) return {};
  auto former = position_in(read->found->value.view());
  if (!former)
    return failure{failure_kind::invalid,
                   "the key " + quoted_key(key) +
                       " is needed for the position, but has another value; name another --collection"};
  stored_ = *std::move(former);
  position_revision_ = read->found->mod_revision;
  return {};
}

result<void> target::prepare(bool has_vectors, const std::function<result<std::uint32_t>()>& dimension) {
  has_vectors_ = has_vectors;
  if (!exists_ && has_vectors) {
    const auto size = dimension();
    if (!size) return size.error();
    if (*size != 0) model_ = client_vectors(*size, vector_metric::cosine);
  }
  if (has_vectors && !(model_ && model_->clients_make_vectors()))
    return failure{failure_kind::invalid,
                   "--vector needs a collection that takes vectors. Run: troupe collection put " +
                       collection_ + " --client-vectors DIMENSION"};
  if (exists_) return {};
  const auto made = store_.put_collection(collection_, {.prefix = prefix_, .model = model_});
  if (!made) return with_needed_permissions(made.error(), collection_);
  exists_ = true;
  return {};
}

result<std::vector<operation>> target::operations_for(const record& one) const {
  const auto key = prefix_ + one.key;
  std::vector<operation> all;
  all.emplace_back(put_operation{.key = key,
                                 .value = blob{one.json},
                                 .type = media_type::json,
                                 .drop_vector = has_vectors_ && !one.vector});
  if (!one.vector) return all;
  const auto refuse = [&](const std::string& why) {
    return failure{failure_kind::invalid, "the row with the key " + quoted_key(key) + ": " + why};
  };
  auto numbers = floats_in(*one.vector);
  if (!numbers) return refuse("its vector is no list of finite numbers");
  put_embedding_operation embedding{
      key, {}, {}, embedding_outcome::embedded, encode_vectors({{{}}, *std::move(numbers)})};
  if (const auto fits = check_vectors(embedding, model_.value()); !fits) return refuse(fits.error().detail);
  all.emplace_back(std::move(embedding));
  return all;
}

result<void> target::send(transaction batch, std::size_t items, command_result& /*out*/) {
  if (auto former = await_batch(); !former) return former;
  // A record that is too large has a batch to itself. The other refusals name their keys.
  const auto* only = items == 1 ? std::get_if<put_operation>(&batch.success.front()) : nullptr;
  subject_ = only != nullptr ? "the key " + quoted_key(only->key) + ": " : "";
  const auto key = position_key(collection_);
  batch.compares = {
      lock_.still_held(),
      position_revision_
          ? compare{key, compare_target::mod_revision, compare_op::equal, {}, position_revision_.value}
          : compare{key, compare_target::exists, compare_op::equal, {}, 0}};
  in_flight_ = std::async(std::launch::async, [this, batch = std::move(batch)]() mutable {
    return store_.transact(std::move(batch));
  });
  return {};
}

result<void> target::await_batch() {
  if (!in_flight_.valid()) return {};
  const auto done = in_flight_.get();
  if (!done) {
    auto why = done.error();
    if (why.kind == failure_kind::invalid) why.detail.insert(0, subject_);
    return why;
  }
  if (!done->succeeded)
    return failure{failure_kind::unavailable, "the lock was lost, or somebody else has written " +
                                                  quoted_key(position_key(collection_))};
  if (importer::count_refused_vectors(done->results) > 0)
    return failure{failure_kind::unavailable, "the collection no longer takes these vectors"};
  last_written_ = done->revision;
  for (const auto& warning : done->warnings)
    if (++warnings_ <= write_warnings_max) warn_(warning);
  return {};
}

result<void> target::flush() {
  if (auto sent = writer_.flush(); !sent) return sent;
  return await_batch();
}

result<void> target::store(position reached) {
  const put_operation put{
      .key = position_key(collection_), .value = blob{json_of(reached)}, .type = media_type::json};
  if (auto added = writer_.add({put}); !added) return added;
  if (auto sent = flush(); !sent) return sent;
  position_revision_ = last_written_;
  stored_ = std::move(reached);
  return {};
}

result<bool> target::has(const std::string& key) {
  const auto read = store_.get(prefix_ + key);
  if (!read) return read.error();
  return read->found.has_value();
}

result<void> target::each_stored(bool keys_only,
                                 const std::function<result<void>(const key_value&, std::string_view)>& use) {
  const bool with_vectors = has_vectors_ && !keys_only;
  range_query range{.start = prefix_,
                    .end = prefix_end(prefix_),
                    .keys_only = keys_only,
                    .at = {},
                    .vectors = with_vectors};
  // Each page is of the newest revision, so a compaction cannot stop it.
  for (;;) {
    const auto page = store_.scan(range);
    if (!page) return page.error();
    for (std::size_t i = 0; i < page->items.size(); ++i) {
      const auto* vectors = page->vectors_of(i);
      if (auto used = use(page->items[i], vectors != nullptr ? vectors->vectors.view() : ""); !used)
        return used;
    }
    if (!page->more) return {};
    range.start = page->items.back().key + '\0';
  }
}

result<std::vector<std::string>> target::keys_with(std::span<const catalog::column> fields,
                                                   const std::set<text_row>& values, std::size_t most) {
  search_request search;
  search.query = "*";
  search.limit = limits::search_limit_max;
  search.values = search.highlights = false;
  search.paged = true;
  search.collection = collection_;
  search.snapshot = false;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    std::set<std::string> operands;
    for (const auto& one : values)
      operands.insert(fields[i].is_number ? one[i] : operand_text({one[i]}));
    const facet_value list{'[' + absl::StrJoin(operands, ",") + "] ", 0, facet_value::type::number};
    search.filter += filter_text(fields[i].name, list, " IN ");
  }
  std::vector<std::string> keys;
  do {
    auto page = store_.search(search);
    if (!page) return page.error();
    for (const auto& hit : page->hits)
      keys.push_back(hit.key.substr(prefix_.size()));
    search.cursor = std::move(page->cursor);
  } while (!search.cursor.empty() && keys.size() < most);
  return keys;
}

} // namespace troupe::follow
