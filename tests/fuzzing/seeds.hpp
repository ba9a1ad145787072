#pragma once

// Seeds of the corpus: small valid inputs, so that mutations begin with something that can be decoded. The
// encoders of the product make them, so seed_checksums.txt shows when an encoding changes.

#include <functional>
#include <string>
#include <string_view>

namespace troupe::fuzzing {

/// Receives each seed: the target it is for, a name that is unique within the target, and its bytes.
using seed_sink = std::function<void(std::string_view target, std::string_view name, std::string bytes)>;

/// Every seed that this build can make, always in the same order. A build of the pure folders alone makes
/// none of the last four groups.
void make_seeds(const seed_sink& keep);

// The groups.
void make_value_seeds(const seed_sink& keep);   ///< commands, apply, http_answer
void make_raft_seeds(const seed_sink& keep);    ///< bootstrap, raft_core
void make_storage_seeds(const seed_sink& keep); ///< log_files, node_file, snapshot_chunks, snapshot_file
void make_search_seeds(const seed_sink& keep);  ///< model_*, saved_text, search_*, vector_files
void make_text_seeds(const seed_sink& keep);    ///< cluster_file, start_line
void make_grpc_seeds(const seed_sink& keep);    ///< grpc_frames, etcd_messages
void make_http_seeds(const seed_sink& keep);    ///< http_request, http_text, embedder_answer, mcp_request
void make_import_seeds(const seed_sink& keep);  ///< import_file, import_workbook
void make_peer_seeds(const seed_sink& keep);    ///< archive, client_port, peer_messages

} // namespace troupe::fuzzing
