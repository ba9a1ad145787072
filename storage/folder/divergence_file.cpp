#include "storage/folder/divergence_file.hpp"

namespace troupe::storage {

namespace {

std::string divergence_path(const std::string& directory) {
  return directory + "/diverged";
}

result<void> replace_divergence(file_system& files, const std::string& path, replica_state state) {
  const auto out = files.open(path + ".tmp", open_mode::replace);
  if (!out) return out.error();
  if (auto done = (*out)->write(0, std::string{to_string(state)} + "\n"); !done) return done;
  if (auto done = (*out)->sync(); !done) return done;
  return files.rename(path + ".tmp", path);
}

} // namespace

result<replica_state> read_divergence(file_system& files, const std::string& directory) {
  const auto in = files.open(divergence_path(directory), open_mode::read);
  if (!in && in.error().code == errc::not_found) return replica_state::agrees;
  if (!in) return in.error();
  std::string text(16, '\0');
  if (const auto got = (*in)->read(0, text.data(), text.size()); !got) return got.error();
  return text.starts_with(to_string(replica_state::differs)) ? replica_state::differs
                                                             : replica_state::quarantined;
}

result<void> write_divergence(file_system& files, const std::string& directory, replica_state state) {
  const auto path = divergence_path(directory);
  auto done = state == replica_state::agrees ? files.remove(path) : replace_divergence(files, path, state);
  if (!done && done.error().code != errc::not_found) return done;
  return files.sync_folder(directory);
}

} // namespace troupe::storage
