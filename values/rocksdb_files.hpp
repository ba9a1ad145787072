#pragma once

// The files in RocksDB's directory: their names, permissions, keys and options.

#include "base/result.hpp"

#include <rocksdb/options.h>

#include <string>
#include <vector>

namespace troupe {

/// Returns eight bytes in big-endian order, so that keys sort as their numbers do.
std::string key_of_number(std::uint64_t number);
std::uint64_t number_of_key(const rocksdb::Slice& key);

/// Returns the options of the database and of its tables. With them RocksDB starts no work by itself.
rocksdb::Options rocksdb_options();

/// Translates a status into the errors of a value_store. `path` is named unless the status names it.
result<void> result_of(const rocksdb::Status& status, const std::string& path);

/// A table has a name with this beginning while it is written.
inline constexpr std::string_view unfinished_table_prefix = "NEW-";

/// Returns the paths of the store's files in a directory, in ascending order. Other files are left out.
result<std::vector<std::string>> store_files_in(const std::string& directory);
bool is_table_file(std::string_view path);

/// Takes all permissions on these files from the users outside their group.
result<void> make_private(const std::vector<std::string>& paths);

/// Returns UINT64_MAX if the file system does not tell.
std::uint64_t free_bytes_in(const std::string& directory);

} // namespace troupe
