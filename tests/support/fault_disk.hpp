#pragma once

// The disk inside fault_file_system: its content, which part of it is durable, and which operation fails
// next. Only tests/support/fault_file.cpp includes this.

#include "tests/support/fault_file.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace troupe::fault {

/// A change of a file's content that is not durable yet.
struct content_change {
  enum class kind { write, resize } what = kind::write;
  std::uint64_t offset = 0; ///< of a write; the new size of a resize
  std::string bytes;
};

/// The content behind a name. It exists while a handle, a current name or a durable name refers to it.
struct inode {
  std::string now;
  std::string durable;
  std::vector<content_change> unsynced;

  static void apply(std::string& content, const content_change& change) {
    if (change.what == content_change::kind::resize) {
      content.resize(change.offset);
      return;
    }
    if (content.size() < change.offset + change.bytes.size())
      content.resize(change.offset + change.bytes.size());
    content.replace(change.offset, change.bytes.size(), change.bytes);
  }
  void change(content_change c) {
    apply(now, c);
    unsynced.push_back(std::move(c));
  }
  /// Applies the unsynced changes to `durable` instead of copying `now`: changes that a failed sync has lost
  /// are in `now`, but must not become durable.
  void settle() {
    for (auto& c : unsynced)
      apply(durable, c);
    unsynced.clear();
  }
};

using folder_map = std::map<std::string, std::shared_ptr<inode>>;

/// Names that change together: a new file, a removal (null), or both names of a rename.
struct name_change {
  std::string folder;
  std::vector<std::pair<std::string, std::shared_ptr<inode>>> names;

  void apply(folder_map& names_now) const {
    for (auto& [path, node] : names)
      if (node)
        names_now[path] = node;
      else
        names_now.erase(path);
  }
};

struct failure {
  file_op op;
  std::uint64_t in; ///< fails after this many more operations of the kind
  errc code;
  bool and_later;
  std::string path_part;
};

inline std::string folder_of(const std::string& path) {
  auto slash = path.find_last_of('/');
  return slash == std::string::npos ? "." : path.substr(0, slash);
}

inline std::string name_of(const std::string& path) {
  auto slash = path.find_last_of('/');
  return slash == std::string::npos ? path : path.substr(slash + 1);
}

inline std::string trimmed(std::string folder) {
  while (folder.size() > 1 && folder.back() == '/')
    folder.pop_back();
  return folder;
}

constexpr std::size_t op_count = static_cast<std::size_t>(file_op::lock) + 1;

inline bool mutates(file_op op) {
  return op != file_op::read && op != file_op::list && op != file_op::lock;
}

/// The state that a fault_file_system shares with its handles.
struct disk {
  static constexpr std::uint64_t unlimited = UINT64_MAX;

  explicit disk(std::uint64_t seed) : random(seed) {}

  mutable std::mutex mutex; ///< guards everything below
  std::mt19937_64 random;
  folder_map names;         ///< as processes see them
  folder_map durable_names; ///< as after a power cut
  std::vector<name_change> unsynced_names;
  std::set<std::string> folders; ///< durable as soon as they are created
  std::set<std::string> locks;
  std::vector<failure> failures;
  std::uint64_t capacity = unlimited;
  std::uint64_t power_left = unlimited;
  bool dead = false;            ///< an operation was attempted after power_left had run out
  std::uint64_t generation = 0; ///< counts crashes; handles of an earlier generation fail
  std::uint64_t begun = 0;
  std::array<std::uint64_t, op_count> begun_by_op{};

  std::uint64_t below(std::uint64_t limit) { return limit == 0 ? 0 : random() % limit; }
  bool coin() { return (random() & 1) != 0; }

  /// Counts one operation and decides whether it fails. The power goes off during the first operation that
  /// finds power_left at 0.
  std::optional<error> begin(file_op op, const std::string& path, bool mutating) {
    if (dead) return error{errc::io_error, path + ": the power is off"};
    ++begun_by_op[static_cast<std::size_t>(op)];
    if (mutating) {
      ++begun;
      if (power_left == 0) {
        dead = true;
        return error{errc::io_error, path + ": the power went off"};
      }
      if (power_left != unlimited) --power_left;
    }
    return injected(op, path);
  }
  std::optional<error> begin(file_op op, const std::string& path) { return begin(op, path, mutates(op)); }

  std::optional<error> injected(file_op op, const std::string& path) {
    std::optional<error> found;
    for (auto& f : failures) {
      if (f.op != op || path.find(f.path_part) == std::string::npos) continue;
      if (f.in > 0) --f.in;
      if (f.in == 0 && !found) found = error{f.code, path + ": injected failure"};
    }
    std::erase_if(failures, [](const failure& f) { return f.in == 0 && !f.and_later; });
    return found;
  }

  std::uint64_t used() const {
    std::uint64_t sum = 0;
    for (auto& [path, node] : names)
      sum += node->now.size();
    return sum;
  }
  /// The size up to which a file can grow towards `size` before the disk is full.
  std::uint64_t grown(const inode& node, std::uint64_t size) const {
    if (size <= node.now.size() || capacity == unlimited) return size;
    auto taken = used();
    auto left = capacity > taken ? capacity - taken : 0;
    return std::min<std::uint64_t>(size, node.now.size() + left);
  }

  /// Keeps a part of a torn write: a prefix, a suffix, or some of its sectors.
  void keep_torn(std::string& content, const content_change& c) {
    if (c.what == content_change::kind::resize || c.bytes.empty()) return;
    auto cut = below(c.bytes.size() + 1);
    auto keep = [&](std::size_t from, std::size_t to) {
      if (from < to)
        inode::apply(content,
                     {content_change::kind::write, c.offset + from, c.bytes.substr(from, to - from)});
    };
    switch (below(3)) {
    case 0: keep(0, cut); break;
    case 1: keep(cut, c.bytes.size()); break;
    default:
      constexpr std::size_t sector = 512;
      for (std::size_t at = 0; at < c.bytes.size(); at += sector)
        if (coin()) keep(at, std::min(at + sector, c.bytes.size()));
    }
  }
  /// The content of the disk when each unsynced change is kept, dropped or torn independently.
  std::string reordered(const inode& node) {
    auto content = node.durable;
    for (auto& c : node.unsynced) {
      switch (below(3)) {
      case 0: break;
      case 1: inode::apply(content, c); break;
      default: keep_torn(content, c);
      }
    }
    return content;
  }
  bool has_folder(const std::string& path) const {
    return path == "." || path == "/" || path.empty() || folders.contains(path);
  }
  /// Adds the folder and its parents.
  void add_folder(std::string path) {
    for (; !has_folder(path); path = folder_of(path))
      folders.insert(path);
  }
  void change_names(name_change c) {
    c.apply(names);
    unsynced_names.push_back(std::move(c));
  }

  void crash(crash_mode mode) {
    ++generation;
    locks.clear();
    power_left = unlimited;
    dead = false;
    if (mode == crash_mode::process_only) return;
    if (mode == crash_mode::keep_all) durable_names = names;
    if (mode == crash_mode::reorder)
      for (auto& change : unsynced_names)
        if (coin()) change.apply(durable_names);
    unsynced_names.clear();
    names = durable_names;
    for (auto& [path, node] : names) {
      if (mode == crash_mode::keep_all) node->durable = node->now;
      if (mode == crash_mode::reorder) node->durable = reordered(*node);
      node->now = node->durable;
      node->unsynced.clear();
    }
  }
};

} // namespace troupe::fault
