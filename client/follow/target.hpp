#pragma once

// The collection that a follower writes, and the key that says how far it is.

#include "client/follow/source_rows.hpp"
#include "client/recipes.hpp"
#include "formats/import/bulk_writer.hpp"

#include <future>

namespace troupe::follow {

/// Returns the key with the position of a collection's follower. It is also the name of its lock.
std::string position_key(const std::string& collection);
/// Adds to a refusal of the cluster's access control what a follower needs. Returns other failures as they
/// are.
failure with_needed_permissions(failure why, const std::string& collection);

/// The value of that key.
struct position {
  std::string source;      ///< the database and its table; empty: the collection has never been followed
  std::string prefix = {}; ///< of the records
  std::string system = {}; ///< the system identifier of the server
  /// The records are at least as new as all commits before it. None: they have yet to be compared.
  std::optional<log_position> reached = {};
  std::int64_t lag_ms = 0;
  std::int64_t at_unix_ms = 0;
  // Hashes of what `reached` rests on: that the slot has all changes, and that nothing changed without one.
  std::string slot_mark = {};
  std::string data_mark = {};
};

/// Each write is applied only while the follower holds its lock, and nobody else has written the position. So
/// one that arrives late cannot undo a newer one. The client and the lock must outlive it.
class target {
public:
  /// `warn` gets the first warnings about records that search will not find.
  target(client::client& store, const client::held_lock& lock, std::string collection,
         std::function<void(const std::string&)> warn);
  target(target&&) = delete;

  /// Reads the position and the collection, and checks the permissions. It changes nothing.
  result<void> open();
  /// Creates the collection unless it exists. `dimension` is asked only then, and if the source has vectors.
  result<void> prepare(bool has_vectors, const std::function<result<std::uint32_t>()>& dimension);

  const std::string& prefix() const { return prefix_; }
  bool has_collection() const { return exists_; }
  const position& stored() const { return stored_; }

  /// Returns the operations that write a record, or says why it cannot be stored.
  result<std::vector<operation>> operations_for(const record& one) const;
  // These two may wait in a batch, until store() or flush().
  result<void> put(std::vector<operation> operations) { return writer_.add(std::move(operations)); }
  result<void> erase(std::string key) { return writer_.add({delete_operation{std::move(key)}}); }
  result<void> flush();
  /// Writes the position, in one transaction with the last batch.
  result<void> store(position reached);

  /// Returns whether there is a record with this key, which lacks the prefix.
  result<bool> has(const std::string& key);
  /// Calls use(item, its client's vectors) for each key of the collection.
  result<void> each_stored(bool keys_only,
                           const std::function<result<void>(const key_value&, std::string_view)>& use);
  /// Returns the keys, without the prefix, of the records that may have some of these values in these fields.
  /// It stops once it has `most`.
  result<std::vector<std::string>> keys_with(std::span<const catalog::column> fields,
                                             const std::set<text_row>& values, std::size_t most);

private:
  /// Awaits the former batch, and starts this one. The next rows are read while the cluster applies it.
  result<void> send(transaction batch, std::size_t items, command_result& out);
  result<void> await_batch();

  client::client& store_;
  const client::held_lock& lock_;
  std::string collection_;
  std::function<void(const std::string&)> warn_;
  std::uint64_t warnings_ = 0;
  std::string prefix_;
  bool exists_ = false;
  std::optional<embedding_model> model_; ///< of the collection, if it has its own
  bool has_vectors_ = false;
  position stored_;
  revision_t position_revision_; ///< 0: that key is absent
  revision_t last_written_;
  importer::bulk_writer<result<void>> writer_;
  std::string subject_; ///< begins the text of a refusal of the batch in flight
  std::future<result<command_result>> in_flight_;
};

} // namespace troupe::follow
