#pragma once

// Writes the items of an import in bulks, one at a time, and knows how far it has come.

#include "formats/import/bulk_writer.hpp"
#include "net/rest/import_job.hpp"

namespace troupe::net {

class import_writer {
public:
  /// Once something is written, a bulk is sent so often while there is no leader or the node is overloaded.
  static constexpr unsigned attempts_max = 10;

  /// With a `stamp`, each bulk has an idempotency key that is made from it.
  import_writer(const api_options& options, import_host& host, std::optional<idempotency_stamp> stamp);
  import_writer(import_writer&&) = delete;

  /// Checks the limits of the node.
  static result<blob> encode(decltype(command::body) what, const api_options& options,
                             std::optional<idempotency_stamp> stamp = {});

  parsed<collection_listing> collections(const std::string& name);
  parsed<void> change_collection(collection_change change);
  parsed<query_result> scan(const range_query& range);
  /// For a sync, whose bulks differ when it is repeated: spends the stamp on a transaction that only looks at
  /// `key`. Returns the revision at which an earlier request did so, if one did.
  parsed<std::optional<revision_t>> spend_stamp(const std::string& key);
  /// Applies the deletions of a sync.
  parsed<command_result> apply(transaction deletions);
  /// The operations on one key.
  parsed<void> add(std::vector<operation> item) { return bulk_.add(std::move(item)); }
  parsed<void> flush() { return bulk_.flush(); }
  /// `cause` itself if nothing was changed, and otherwise a response that says what was.
  http_response stopped(http_response&& cause, std::uint64_t items,
                        std::optional<std::uint64_t> deleted_by_sync = {}) const;

  std::uint64_t written() const { return bulk_.written(); }
  std::uint64_t replaced() const { return bulk_.replaced(); }
  /// Of the last bulk; 0 if there was none.
  revision_t revision() const { return revision_; }
  std::string headers() const;
  std::vector<std::string> warnings() const;

private:
  bool has_changed() const { return revision_ || changed_collection_; }
  std::optional<idempotency_stamp> next_stamp();
  template <class Answer>
  parsed<Answer> ask(const decltype(request::body)& body, std::size_t items = 0);
  parsed<command_result> send(const write_request& write, std::size_t items);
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
