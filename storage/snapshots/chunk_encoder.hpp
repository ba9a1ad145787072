#pragma once

#include "storage/snapshots/captured_state.hpp"

namespace troupe::storage {

/// Encodes a captured state as the chunks of a snapshot (docs/internals/formats.md, "Snapshot chunks").
class chunk_encoder {
public:
  /// `from` must outlive the encoder, which frees its sessions, idempotency keys and leases as it writes
  /// them.
  explicit chunk_encoder(captured_state& from) : from_(from) {}

  bool has_begun() const { return at_ != part::state; }
  bool done() const { return at_ == part::done; }
  /// Does what read_view::reduce_for_hash() describes.
  void reduce_for_hash() { is_hashed_ = true; }
  /// Returns the next chunk, as read_view::next_sparse_chunk() describes. Precondition: not done().
  sparse_chunk next(std::size_t bytes_max);

private:
  /// The parts of the state, in the order in which they are written.
  enum class part : std::uint8_t {
    state,
    proposers,
    sessions,
    idempotency,
    embedding,
    leases,
    access,
    collections,
    versions,
    orders,
    compaction,
    end,
    done
  };

  /// Appends records of the current part until `out` has `bytes_max` bytes, and advances `at_` at the end of
  /// the part. The functions below do that for one part each.
  void write_part(std::string& out, std::size_t bytes_max);
  void write_state(std::string& out);
  void write_proposers(std::string& out, std::size_t bytes_max);
  void write_sessions(std::string& out, std::size_t bytes_max);
  void write_idempotency(std::string& out, std::size_t bytes_max);
  void write_embedding(std::string& out);
  void write_leases(std::string& out, std::size_t bytes_max);
  void write_access(std::string& out, std::size_t bytes_max);
  void write_collections(std::string& out);
  void write_versions(std::string& out, std::size_t bytes_max);
  void write_key_orders(std::string& out, std::size_t bytes_max);
  void write_compaction(std::string& out);
  void write_end(std::string& out);
  /// Writes a value, a hole for one on disk, or for a hash its size and checksum.
  void write_value(output_archive& archive, const blob& value);

  /// Appends one record, and counts it.
  template <class... Ts>
  void write(std::string& out, snapshot_record kind, const Ts&... values) {
    output_archive archive{out, from_.state.level};
    archive << kind;
    (archive << ... << values);
    ++records_;
  }

  captured_state& from_;
  bool is_hashed_ = false;
  sparse_chunk chunk_;       ///< the chunk that is being written
  std::size_t left_out_ = 0; ///< bytes of values that are not in it, but count for its size
  part at_ = part::state;
  std::size_t next_proposer_ = 0;
  std::size_t next_session_ = 0;
  std::size_t next_idempotency_ = 0;
  std::size_t next_lease_ = 0;
  std::size_t next_access_item_ = 0;
  history_position history_;
  const version* sealed_ = nullptr; ///< replaced at `readable`, so it is written without its value
  revision_t last_order_;
  revision_t summarized_; ///< `deletions` and those of the key space together have all up to here
  std::string last_key_;  ///< only its newest version is written with its embedding
  std::uint64_t records_ = 0;
};

} // namespace troupe::storage
