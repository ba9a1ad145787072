#include "messages/client_protocol.hpp"

#include "base/archive.hpp"
#include "command/codec.hpp"

namespace troupe {

namespace {

/// No batch begins with this byte.
constexpr char cluster_mark = 1;
constexpr std::size_t cluster_mark_bytes = 1 + 2 * sizeof(std::uint64_t);

} // namespace

std::string with_cluster(cluster_id cluster, std::string_view answers) {
  std::string out{cluster_mark};
  encode_to(out, cluster);
  return out.append(answers);
}

cluster_id take_cluster(std::string_view& answers) {
  cluster_id cluster;
  if (answers.size() < cluster_mark_bytes || answers.front() != cluster_mark) return cluster;
  input_archive{answers.substr(1)} >> cluster;
  answers.remove_prefix(cluster_mark_bytes);
  return cluster;
}

feature_level level_of_answers(std::string_view answers) {
  return static_cast<std::uint8_t>(answers.front()) - batch_format_version;
}

} // namespace troupe
