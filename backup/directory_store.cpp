#include "backup/directory_store.hpp"

#include "backup/contents.hpp"
#include "storage/log/segment.hpp"
#include "storage/snapshots/snapshot_unfinished.hpp"

#include <algorithm>
#include <utility>

namespace troupe::backup {

namespace {

/// Only a missing object is errc::not_found.
error of_target(error e) {
  if (e.code == errc::not_found) e.code = errc::inaccessible;
  return e;
}

class file_upload final : public object_upload {
public:
  file_upload(file_system& files, std::string directory, storage::unfinished_file out)
      : files_(files), directory_(std::move(directory)), out_(std::move(out)) {}

  result<void> write(std::string_view bytes) override {
    if (auto room = check_room(bytes.size()); !room) return of_target(room.error());
    if (auto done = out_.append(bytes); !done) return of_target(done.error());
    return {};
  }

  result<void> finish() override {
    if (auto done = out_.publish(); !done) return of_target(done.error());
    return {};
  }

private:
  result<void> check_room(std::size_t bytes) const {
    const auto space = files_.space(directory_);
    if (!space) return space.error();
    const auto capacity = files_.capacity(directory_);
    if (!capacity) return capacity.error();
    const auto reserve = std::min(*capacity / 10, directory_reserve_bytes);
    if (*space >= reserve + bytes) return {};
    return error{errc::disk_full, directory_ + ": the disk is nearly full, and backups leave its last " +
                                      std::to_string(reserve >> 20) + " MiB free"};
  }

  file_system& files_;
  std::string directory_;
  storage::unfinished_file out_;
};

class directory_store final : public object_store {
public:
  directory_store(file_system& files, std::string directory, std::uint64_t writer)
      : files_(files), root_(std::move(directory)),
        suffix_("." + std::to_string(writer) + std::string{storage::unfinished_suffix}) {
    if (!root_.ends_with('/')) root_ += '/';
  }

  result<std::unique_ptr<object_upload>> begin_upload(const std::string& name, std::uint64_t) override {
    const auto directory = storage::folder_above(root_ + name);
    if (auto made = make_durably(directory); !made) return of_target(made.error());
    auto out = storage::unfinished_file::begin(files_, directory, name.substr(name.rfind('/') + 1), suffix_);
    if (!out) return of_target(out.error());
    return std::unique_ptr<object_upload>{std::make_unique<file_upload>(files_, directory, std::move(*out))};
  }

  result<std::string> read(const std::string& name, std::uint64_t offset, std::size_t bytes) override {
    const auto in = files_.open(root_ + name, open_mode::read);
    if (!in) return in.error();
    const auto size = (*in)->size();
    if (!size) return size.error();
    std::string out(std::min<std::uint64_t>(bytes, *size - std::min(*size, offset)), '\0');
    const auto got = (*in)->read(offset, out.data(), out.size());
    if (!got) return got.error();
    out.resize(*got);
    return out;
  }

  result<std::vector<stored_object>> list(const std::string& directory, const std::string& after) override {
    auto found = files_under(directory, after);
    if (found) std::erase_if(*found, is_unfinished);
    return found;
  }

  result<void> remove(const std::string& name) override {
    if (auto gone = files_.remove(root_ + name); !gone && gone.error().code != errc::not_found) return gone;
    return {};
  }

  result<void> remove_unfinished(const std::string& directory) override {
    const auto found = files_under(directory, {});
    if (!found) return found.error();
    for (const auto& one : *found)
      if (auto gone = is_unfinished(one) ? remove(one.name) : result<void>{}; !gone) return gone;
    return {};
  }

private:
  static bool is_unfinished(const stored_object& one) {
    return one.name.ends_with(storage::unfinished_suffix);
  }

  result<void> make_durably(const std::string& directory) {
    const auto exists = files_.exists(directory);
    if (!exists) return exists.error();
    if (*exists) return {};
    const auto parent = storage::folder_above(directory);
    if (parent != directory)
      if (auto made = make_durably(parent); !made) return made;
    if (auto made = files_.make_folder(directory); !made) return made;
    return files_.sync_folder(parent);
  }

  result<std::vector<stored_object>> files_under(const std::string& directory, const std::string& after) {
    std::vector<stored_object> found;
    if (auto added = add_all(directory, after, found); !added) return added.error();
    std::ranges::sort(found, {}, &stored_object::name);
    return found;
  }

  /// Opens nothing but CLUSTER/KIND/OBJECT, so that foreign files cannot fail it.
  result<void> add_all(const std::string& directory, const std::string& after,
                       std::vector<stored_object>& to) {
    if (std::ranges::count(directory, '/') == 1) return add_cluster(directory, after, to);
    const auto names = files_.list(without_slash(root_ + directory));
    if (!names) return names.error().code == errc::not_found ? result<void>{} : names.error();
    for (const auto& part : *names) {
      const auto name = directory + part;
      result<void> added;
      if (cluster_id id; parse_hex128(name, id.high, id.low))
        added = add_cluster(name + "/", after, to);
      else if (name > after &&
               parse_object_name(is_unfinished({name}) ? name.substr(0, name.rfind('Z') + 1) : name))
        added = add_file(name, to);
      if (!added) return added;
    }
    return {};
  }

  result<void> add_cluster(const std::string& directory, const std::string& after,
                           std::vector<stored_object>& to) {
    // Fails for a broken link, below which nothing seems to exist.
    if (const auto found = files_.exists(without_slash(root_ + directory)); !found) return found.error();
    for (const auto& kind : {directory + "full", directory + "log"}) {
      const auto exists = files_.exists(root_ + kind);
      if (!exists) return exists.error();
      if (auto added = *exists ? add_all(kind + "/", after, to) : result<void>{}; !added) return added;
    }
    return {};
  }

  result<void> add_file(const std::string& name, std::vector<stored_object>& to) {
    const auto in = files_.open(root_ + name, open_mode::read);
    if (!in && in.error().code == errc::not_found) return {}; // removed meanwhile
    if (!in) return in.error();
    const auto size = (*in)->size();
    if (!size) return size.error();
    if (to.size() == listed_max)
      return error{errc::too_large, root_ + " has more than " + std::to_string(listed_max) + " files"};
    to.push_back({name, *size});
    return {};
  }

  static std::string without_slash(std::string path) {
    if (path.size() > 1) path.pop_back();
    return path;
  }

  file_system& files_;
  std::string root_; ///< ends with '/'
  std::string suffix_;
};

} // namespace

std::unique_ptr<object_store> open_directory_store(file_system& files, std::string directory,
                                                   std::uint64_t writer) {
  return std::make_unique<directory_store>(files, std::move(directory), writer);
}

} // namespace troupe::backup
