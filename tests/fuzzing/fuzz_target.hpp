#pragma once

// A fuzz target. libFuzzer runs it (libfuzzer_main.cpp), and every ordinary build runs it on the kept inputs
// (replay.cpp).

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace troupe::fuzzing {

struct target {
  std::string_view name; ///< also of its pack in tests/fuzzing/corpus and of its libFuzzer program
  /// Runs one input, which may be any bytes. Aborts when the code under test breaks a guarantee.
  void (*run)(std::string_view input);
  /// Corrects checksums and similar fields after a mutation, so that the fuzzer reaches the code behind them.
  /// May change the size. Null: the input has no such fields.
  void (*repair)(std::string& input) = nullptr;
};

/// The targets of this build. A build of the pure folders alone leaves some out.
std::span<const target> targets();
/// The names of all targets, including those that are not in this build.
std::span<const std::string_view> all_names();

// Each is defined in a file of its own.
extern const target apply;
extern const target archive;
extern const target client_port;
extern const target cluster_file;
extern const target commands;
extern const target embedder_answer;
extern const target bootstrap;
extern const target etcd_messages;
extern const target grpc_frames;
extern const target http_answer;
extern const target http_request;
extern const target http_text;
extern const target import_file;
extern const target import_workbook;
extern const target json_patches;
extern const target log_files;
extern const target mcp_request;
extern const target model_dir;
extern const target node_file;
extern const target peer_messages;
extern const target raft_core;
extern const target saved_text;
extern const target search_options;
extern const target search_query;
extern const target search_value;
extern const target snapshot_chunks;
extern const target snapshot_file;
extern const target start_line;
extern const target text_file;
extern const target token_text;
extern const target vector_files;

/// Aborts with this message unless `holds`.
void require(bool holds, const char* promise);
/// Aborts with the error when there is one.
template <class Result>
void require_success(const Result& done, const char* promise) {
  if (!done) require(false, (std::string(promise) + ": " + done.error().detail).c_str());
}

/// Measures the memory from operator new during its lifetime. The destructor aborts when the peak was more
/// than is allowed for an input of this size.
class memory_bound {
public:
  /// For the worst case: elements that take a few bytes in the input and a few hundred in memory, in a vector
  /// that has just doubled its capacity.
  static constexpr std::size_t bytes_per_input_byte = 256;

  explicit memory_bound(std::size_t input_bytes, std::size_t base = std::size_t{256} << 10);
  ~memory_bound();
  memory_bound(const memory_bound&) = delete;
  memory_bound& operator=(const memory_bound&) = delete;

private:
  std::size_t bound_;
};

} // namespace troupe::fuzzing
