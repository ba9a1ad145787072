#include "backup/target/open_target.hpp"

#include "backup/directory_store.hpp"
#include "backup/s3/s3_store.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <random>

namespace troupe::backup {

namespace {

std::optional<std::string> environment_variable(const std::string& name) {
  const auto* value = std::getenv(name.c_str());
  return value != nullptr ? std::optional<std::string>{value} : std::nullopt;
}

/// The file may be a pipe, as from a password manager.
result<archive_key> read_key_file(const std::string& path) {
  std::ifstream in{path, std::ios::binary};
  std::string content(archive_key::file_bytes_max + 1, '\0');
  if (in) in.read(content.data(), static_cast<std::streamsize>(content.size()));
  if (!in.is_open() || in.bad())
    return error{errc::inaccessible, "the key file " + path + ": " + std::generic_category().message(errno)};
  content.resize(static_cast<std::size_t>(in.gcount()));
  auto key = archive_key::from_file(content);
  if (!key) return error{key.error().code, "the key file " + path + ": " + key.error().detail};
  return key;
}

result<std::unique_ptr<object_store>> open_store(const config::backup_target& where,
                                                 std::function<bool()> cancelled) {
  if (!where.is_s3()) {
    std::random_device device;
    return open_directory_store(real_file_system(), where.target, (std::uint64_t{device()} << 32) | device());
  }
  return open_s3_store({.url = where.target,
                        .endpoint = where.s3_endpoint,
                        .region = where.s3_region,
                        .addressing = where.s3_addressing,
                        .credentials_file = where.s3_credentials_file,
                        .ca_file = where.s3_ca_file,
                        .role = where.s3_role,
                        .encryption = where.s3_encryption,
                        .kms_key = where.s3_kms_key,
                        .variable = environment_variable,
                        .cancelled = std::move(cancelled)});
}

std::string describe_clusters(const std::vector<cluster_archive>& clusters) {
  std::string text;
  for (const auto& one : clusters) {
    const auto& newest = one.objects.back();
    text += (text.empty() ? "" : "; ") + newest.cluster.to_string() + " up to " +
            describe_moment(newest.revision, newest.unix_ms);
  }
  return text;
}

} // namespace

result<archive_access> open_target(const config::backup_target& where, std::function<bool()> cancelled) {
  auto store = open_store(where, std::move(cancelled));
  if (!store) return store.error();
  archive_access access{std::move(*store)};
  if (where.key_file.empty()) return access;
  auto key = read_key_file(where.key_file);
  if (!key) return key.error();
  access.key = *std::move(key);
  for (const auto& path : where.more_key_files) {
    if (key = read_key_file(path); !key) return key.error();
    access.more_keys.push_back(*std::move(key));
  }
  return access;
}

result<target_contents> read_target(const config::backup_target& where, const std::string& cluster) {
  if (std::error_code unknown; !where.is_s3() && std::filesystem::is_regular_file(where.target, unknown))
    return error{errc::invalid_argument, where.target + " is a file, not the target of a continuous backup"};
  const auto access = open_target(where);
  if (!access) return access.error();
  const auto objects = list_archives(*access->store);
  if (!objects) return objects.error();
  if (objects->empty())
    return error{errc::not_found,
                 where.target +
                     " holds no backups; give the `target` of [backup], not a directory within it"};
  target_contents found;
  for (const auto& one : *objects) {
    found.highest_number = std::max({found.highest_number, one.revision.value, one.last.value});
    if (found.clusters.empty() || found.clusters.back().objects.back().cluster != one.cluster)
      found.clusters.push_back({*access, {}});
    found.clusters.back().objects.push_back(one);
  }
  const auto all = describe_clusters(found.clusters);
  std::erase_if(found.clusters, [&](const cluster_archive& one) {
    return !one.objects.back().cluster.to_string().starts_with(cluster);
  });
  if (found.clusters.empty())
    return error{errc::not_found, where.target + " holds no cluster " + cluster + ", but " + all};
  return found;
}

result<target_contents> read_one_cluster(const config::backup_target& where, const std::string& cluster) {
  auto found = read_target(where, cluster);
  if (!found || found->clusters.size() == 1) return found;
  return error{errc::invalid_argument, where.target + " holds several clusters; choose one with --cluster: " +
                                           describe_clusters(found->clusters)};
}

} // namespace troupe::backup
