#include "command/answer_size.hpp"

#include "command/codec.hpp"

namespace troupe {

namespace {

constexpr std::size_t answer_overhead = 128;
constexpr std::size_t item_overhead = 64;
constexpr std::size_t listed_token_bytes = 256;

/// Has an overload for each kind of answer, so that a new one is not forgotten.
struct answer_estimator {
  answer_size size{0, answer_overhead};

  void add_item(std::size_t content) {
    size.content += content;
    size.overhead += item_overhead;
  }
  void add_texts(const std::vector<std::string>& texts) {
    for (const auto& text : texts)
      size.overhead += text.size() + sizeof(std::uint32_t);
  }

  void operator()(const command_result& written) {
    // The overhead covers the result of a plain put, which is by far the most frequent.
    const auto* put = written.results.size() == 1 ? std::get_if<put_result>(written.results.data()) : nullptr;
    if (put == nullptr || put->previous) size.content += encoded_size(written);
    add_texts(written.warnings);
  }
  void operator()(const query_result& read) {
    size.overhead += read.leases.size() * sizeof(lease_status);
    size.overhead += read.deletions.size() * sizeof(key_deletion) + read.next_start.size();
    for (const auto& directory : read.directories)
      add_item(directory.prefix.size());
    for (const auto& item : read.items)
      add_item(item.key.size() + item.value.size());
    for (const auto& stored : read.vectors)
      add_item(stored.vectors.size());
  }
  void add_hits(const std::vector<search_hit>& hits) {
    for (const auto& hit : hits) {
      add_item(hit.key.size() + hit.value.size() + hit.vectors.size());
      for (const auto& one : hit.passages)
        add_item(one.field.size() + one.text.size());
      for (const auto& snippet : hit.highlights)
        size.overhead += snippet.text.size() + 8 * snippet.marks.size() + item_overhead;
      add_hits(hit.group_hits);
    }
  }
  void operator()(const search_result& found) {
    add_hits(found.hits);
    for (const auto& facet : found.facets)
      for (const auto& one : facet.values)
        add_item(one.value.size());
    for (const auto& other : found.further)
      (*this)(other);
  }
  void operator()(const watch_result& seen) {
    if (!seen.events) return;
    for (const auto& events : *seen.events)
      for (const auto& change : events.changes) {
        add_item(change.now.key.size() + change.now.value.size());
        add_item(change.before ? change.before->key.size() + change.before->value.size() : 0);
      }
  }
  void operator()(const access_listing& listing) {
    size.content += listed_token_bytes * listing.tokens.size();
    for (const auto& key : listing.signing_keys)
      add_item(key.user.size() + key.id.size() + key.public_key.size());
    for (const auto& role : listing.roles) {
      size.overhead += role.name.size() + item_overhead;
      add_texts(role.read);
      add_texts(role.write);
    }
    for (const auto& user : listing.users) {
      size.overhead += user.name.size() + item_overhead;
      add_texts(user.roles);
    }
  }
  void operator()(const collection_listing& listing) {
    for (const auto& one : listing.collections) {
      add_item(one.name.size() + charge_of(one.settings) + answer_overhead);
      add_texts(one.warnings);
      if (one.filter_fields) size.overhead += one.filter_fields->size() * item_overhead;
    }
  }
  void operator()(const backup_part& part) { size.content += part.bytes.size(); }
  void operator()(const cluster_status&) {}
  void operator()(const snapshot_result&) {}
  void operator()(const comparison&) {}
  void operator()(const key_hash&) {}
  void operator()(const refusal&) {}
  void operator()(const transfer_result&) {}
  void operator()(const member_result&) {}
};

} // namespace

answer_size estimate_size(const decltype(answer::body)& body) {
  answer_estimator estimator;
  std::visit(estimator, body);
  return estimator.size;
}

} // namespace troupe
