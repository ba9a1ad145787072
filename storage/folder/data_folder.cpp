#include "storage/folder/data_folder.hpp"

namespace troupe::storage {

result<data_folder> data_folder::open(file_system& fs, const std::string& path) {
  if (auto made = fs.make_folder(path); !made) return made.error();
  auto lock = fs.lock(path + "/LOCK");
  if (!lock) {
    if (lock.error().code == errc::locked)
      return error{errc::locked, path + ": another process is using this data directory"};
    return lock.error();
  }
  return data_folder{path, std::move(*lock)};
}

result<void> remove_files(file_system& fs, const std::string& directory) {
  const auto names = fs.list(directory);
  if (!names) return names.error().code == errc::not_found ? result<void>{} : names.error();
  for (const auto& name : *names)
    if (auto gone = name == "lost+found" ? result<void>{} : fs.remove(directory + "/" + name); !gone)
      return gone;
  return fs.sync_folder(directory);
}

} // namespace troupe::storage
