#pragma once

// Writes the items of an import in bulks, one at a time, and knows how far it has come. An item is the
// operations on one key, and a bulk is a transaction of several items. Functions that ask the node block, and
// return the error response for the client if they fail.

#include "formats/import/bulk_writer.hpp"
#include "net/rest/import_job.hpp"

namespace troupe::net {

class import_writer {
public:
  /// The most attempts at one request while there is no leader, or the node is overloaded or not ready. Until
  /// something is written, and once the node is stopping, there are no retries.
  static constexpr unsigned attempts_max = 10;

  /// `stamp` comes from the client's Idempotency-Key, if it sent one. Each bulk then has an idempotency key
  /// that is made from it, until spend_stamp() is called. `options` and `host` must outlive the writer.
  import_writer(const api_options& options, import_host& host, std::optional<idempotency_stamp> stamp);
  import_writer(import_writer&&) = delete;

  /// Encodes a command for a write_request. Fails if it is invalid or exceeds the size limits of the node.
  static result<blob> encode(decltype(command::body) what, const api_options& options,
                             std::optional<idempotency_stamp> stamp = {});

  /// Lists the collection `name`, or all if it is empty, as far as the caller may see them.
  parsed<collection_listing> collections(const std::string& name);
  /// Applies a change of a collection at once, without an idempotency key.
  parsed<void> change_collection(collection_change change);
  /// Reads one page of a range. The caller has to check the code of the result.
  parsed<query_result> scan(const range_query& range);
  /// Uses up the stamp on a transaction that only tests whether `key` exists, so later bulks have no
  /// idempotency key. That is for a sync, whose bulks differ when it is repeated. Returns the revision at
  /// which an earlier request with the same stamp did so. Returns nothing if none did, or if there is no
  /// stamp.
  parsed<std::optional<revision_t>> spend_stamp(const std::string& key);
  /// Applies the deletions of a sync at once, as a bulk of their own, without writing the waiting items
  /// first. They do not count in written().
  parsed<command_result> apply(transaction deletions);
  /// Adds an item to the next bulk. If it does not fit, first writes the waiting items; if that fails, it is
  /// not added. Call flush() after the last item: the destructor writes nothing.
  parsed<void> add(std::vector<operation> item) { return bulk_.add(std::move(item)); }
  /// Writes the waiting items, if there are any. They are dropped even if that fails.
  parsed<void> flush() { return bulk_.flush(); }
  /// Returns the response for an import that has failed with `cause`. That is `cause` itself if no write is
  /// known to have been applied, and otherwise the problem import-incomplete, which says how many of the
  /// file's `items` are written. `deleted_by_sync` is given only for a sync.
  http_response stopped(http_response&& cause, std::uint64_t items,
                        std::optional<std::uint64_t> deleted_by_sync = {}) const;

  /// Returns the number of items that are known to be written.
  std::uint64_t written() const { return bulk_.written(); }
  /// Returns the revision of the last applied bulk, or 0 if there was none.
  revision_t revision() const { return revision_; }
  /// Returns the header lines of the response: Troupe-Revision, and Idempotent-Replayed if every bulk was a
  /// replay. Empty if no bulk was applied.
  std::string headers() const;
  /// Returns the node's first warnings about the written values, and one more if it has refused vectors.
  std::vector<std::string> warnings() const;

private:
  bool has_changed() const { return revision_ || changed_collection_; }
  /// Counts the next bulk and returns its stamp, or nothing if the writer has none. The first bulk has the
  /// client's key, so that its use for another request is noticed before any write. Later ones append their
  /// number to it.
  std::optional<idempotency_stamp> next_stamp();
  /// Sends a request, with retries as attempts_max says, and returns its answer if that is an `Answer`.
  /// `items` is the number that stopped() reports as uncertain if the outcome is unknown.
  template <class Answer>
  parsed<Answer> ask(const decltype(request::body)& body, std::size_t items = 0);
  /// Sends a write with ask(). Any outcome but `applied` is a failure.
  parsed<command_result> send(const write_request& write, std::size_t items);
  /// Writes one bulk of so many items with the next stamp. On success, records its revision and sets `out`.
  parsed<void> send_bulk(transaction puts, std::size_t items, command_result& out);

  const api_options& options_;
  import_host& host_;
  std::optional<idempotency_stamp> stamp_;
  importer::bulk_writer<parsed<void>> bulk_;
  std::uint64_t bulks_ = 0;
  std::uint64_t uncertain_ = 0; ///< items of a bulk whose outcome is not known
  bool changed_collection_ = false;
  bool all_replayed_ = true;
  revision_t revision_;
};

} // namespace troupe::net
