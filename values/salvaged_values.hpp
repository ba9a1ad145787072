#pragma once

// The values of a stopped node, as far as they can be read, for `troupe recover`. It reads each table by
// itself, so it needs neither the manifest nor the sizes, and it changes no file.

#include "base/value_pool.hpp"

#include <map>
#include <mutex>
#include <set>
#include <vector>

namespace troupe {

/// In the place of a value that no table has, read() returns a *stand-in*: a JSON object with one member,
/// whose name is random. A patch keeps that member, so whatever was made from a lost value can be recognised.
/// Create it with make_shared.
class salvaged_values final : public value_pool, public std::enable_shared_from_this<salvaged_values> {
public:
  explicit salvaged_values(std::string directory);
  ~salvaged_values() override;

  blob keep(blob value) override { return value; }
  result<void> relieve() override { return {}; }
  result<blob> restore(const value_reference& value) override;
  /// Fails only if the tables cannot be tried, for example without permission.
  result<blob> read(const value_reference& value, value_use use) override;
  std::shared_ptr<const void> hold(index_t) override { return shared_from_this(); }
  void release(const value_handle& handle) noexcept override;

  /// Until the next call, read() takes one of these for a lost value of the same size and checksum.
  void suggest(std::vector<blob> candidates);
  /// read() always takes one of these for the lost value with that number, if it has the same size and
  /// checksum. They may be handles of another pool.
  void use_copies(const std::multimap<std::uint64_t, blob>& by_number);
  /// From now on read() fails for a lost value. A failing disk may lose one that it has given before.
  void end_stand_ins() { gives_stand_ins_ = false; }
  bool has_stand_in(std::string_view bytes) const { return bytes.find(marker_) != std::string_view::npos; }
  /// Counts the reads that no table could answer, and those of them that got a stand-in.
  std::uint64_t failed_reads() const { return failed_reads_; }
  std::uint64_t stand_ins() const { return stand_ins_; }
  /// Returns the arguments of restore().
  const std::vector<value_reference>& restored() const { return restored_; }
  /// Returns those of them that the state still has, and that nobody has read.
  std::vector<value_reference> unread();
  /// Returns the first error of each damaged table that was met, by its path.
  const std::map<std::string, std::string>& damage() const { return damage_; }

private:
  class table_set;

  std::string directory_;
  std::string marker_;
  std::mutex mutex_;
  std::unique_ptr<table_set> tables_; ///< They are listed at the first read.
  std::vector<blob> candidates_;
  std::multimap<std::uint64_t, blob> copies_;
  std::vector<value_reference> restored_;
  std::set<std::uint64_t> unread_numbers_;
  std::map<std::string, std::string> damage_;
  bool gives_stand_ins_ = true;
  std::uint64_t failed_reads_ = 0;
  std::uint64_t stand_ins_ = 0;
  std::uint64_t handles_ = 0;
  std::shared_ptr<salvaged_values> self_; ///< It is set while there are handles.
};

} // namespace troupe
