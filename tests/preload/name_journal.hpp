#pragma once

// Undoes the creation, replacement and removal of names in a folder that was not synced afterwards.
//
// The operations take effect at once, so that the program sees them. Before each one, the journal beside the
// folder records it and keeps a hard link to any file that it removes. The next process that starts on the
// folder undoes the unsynced operations, newest first, as after a power cut.

#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

namespace drop_unsynced {

/// Thread-safe. The functions that change names return what the system calls return: -1 and errno on an
/// error.
class name_journal {
public:
  /// `folder` is absolute. The journal is in `folder` + ".unsynced-names", on the same file system.
  explicit name_journal(std::string folder);

  /// Undoes the unsynced operations of an earlier process. Call before the program reads the folder.
  void undo_unsynced();

  /// Call before a file or folder is created under a name that does not exist.
  void note_create(const std::string& path);
  int make_folder(const std::string& path, unsigned mode);
  int rename(const std::string& from, const std::string& to);
  int remove_file(const std::string& path);
  int remove_folder(const std::string& path);
  int link(const std::string& from, const std::string& to);

  /// The folder was synced: its operations so far are durable.
  void commit(const std::string& folder);

private:
  enum class kind : char { create = 'C', rename = 'R', remove = 'U', remove_folder = 'D', commit = 'S' };
  struct operation {
    kind what;
    std::uint64_t number = 0; ///< names the kept link
    std::uint64_t inode = 0;  ///< of the renamed file
    std::string path; ///< the created or removed name, or the new name of a rename; the folder of a commit
    std::string from; ///< rename only
  };

  std::string kept(const operation& op) const;
  void note(operation op);
  void append(const operation& op);
  void undo(const operation& op) const;
  std::vector<operation> read_journal() const;
  void forget_if_empty();

  const std::string folder_;
  const std::string journal_folder_;
  std::mutex mutex_;
  int fd_ = -1;
  std::uint64_t next_number_ = 1;
  std::vector<operation> open_; ///< unsynced operations, oldest first
};

/// The folder that contains a name.
std::string parent_of(const std::string& path);

} // namespace drop_unsynced
