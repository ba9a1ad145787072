#include "tests/fuzzing/fuzz_target.hpp"

#include <array>

namespace troupe::fuzzing {

std::span<const target> targets() {
  static const std::array known{
      apply,       cluster_file,    commands,     bootstrap,      log_files,       model_dir,
      node_file,   raft_core,       search_query, search_value,   snapshot_chunks, snapshot_file,
      start_line,  vector_files,    saved_text,   search_options, json_patches,
#ifndef TROUPE_FUZZ_PURE_ONLY
      client_port, embedder_answer, http_answer,  http_request,   http_text,       peer_messages,
      text_file,   import_file,     grpc_frames,  etcd_messages,  import_workbook, archive,
      mcp_request, token_text,
#endif
  };
  return known;
}

std::span<const std::string_view> all_names() {
  static constexpr std::array<std::string_view, 31> names{
      "apply",          "client_port",     "cluster_file",  "commands",      "embedder_answer",
      "bootstrap",      "http_answer",     "http_request",  "http_text",     "log_files",
      "model_dir",      "node_file",       "peer_messages", "raft_core",     "search_query",
      "search_value",   "snapshot_chunks", "snapshot_file", "start_line",    "text_file",
      "vector_files",   "import_file",     "grpc_frames",   "etcd_messages", "saved_text",
      "search_options", "import_workbook", "archive",       "mcp_request",   "token_text",
      "json_patches"};
  return names;
}

} // namespace troupe::fuzzing
