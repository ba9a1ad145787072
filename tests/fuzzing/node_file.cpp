// The file node.id, and the bootstrap record in it.

#include "base/checksum.hpp"
#include "raft/handshake_archive.hpp"
#include "storage/folder/node_id_file.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/support/fault_file.hpp"

#include <cstring>

namespace troupe::fuzzing {

namespace node_file_target {
namespace {

constexpr std::size_t version_at = 8;
constexpr std::size_t checksum_at = 12;
constexpr std::size_t body_at = 16;

void run(std::string_view input) {
  fault_file_system disk;
  require_success(disk.make_folder("data"), "a folder can be made");
  disk.set_content("data/node.id", std::string(input));
  // Reading uses a buffer of the largest possible size.
  memory_bound bound{input.size(), std::size_t{1} << 20};
  auto read = storage::read_node_identity(disk, "data");
  if (!read) {
    require(read.error().detail.find("data/node.id") != std::string::npos, "an error names the file");
    return;
  }
  require(read->has_value(), "a file that is there is read");
  auto& identity = **read;
  if (identity.cluster_record.size() <= storage::node_identity::cluster_record_bytes_max) {
    require_success(storage::write_node_identity(disk, "data", identity), "what was read can be written");
    // A file of an earlier version can be read, and is written in the newest version.
    if (identity.level != 0) require(disk.content("data/node.id") == input, "nothing has two encodings");
  }
  if (auto record = decode<raft::bootstrap_record>(identity.cluster_record, "bootstrap"))
    require(encode(*record) == identity.cluster_record, "nothing has two encodings");
}

void repair(std::string& input) {
  if (input.size() < body_at) return;
  auto version = std::string_view{input}.substr(version_at, checksum_at - version_at);
  auto sum = crc32c(std::string_view{input}.substr(body_at), crc32c(version));
  std::memcpy(input.data() + checksum_at, &sum, sizeof sum);
}

} // namespace
} // namespace node_file_target

constinit const target node_file{"node_file", node_file_target::run, node_file_target::repair};

} // namespace troupe::fuzzing
