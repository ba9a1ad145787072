#include "messages/client_protocol.hpp"

#include "command/codec.hpp"

#include <cstring>

namespace troupe {

namespace {

/// No batch begins with this byte.
constexpr char cluster_mark = 1;
constexpr std::size_t cluster_mark_bytes = 1 + 2 * sizeof(std::uint64_t);

} // namespace

std::string with_cluster(cluster_id cluster, std::string_view answers) {
  std::string out(cluster_mark_bytes, cluster_mark);
  std::memcpy(&out[1], &cluster.high, sizeof cluster.high);
  std::memcpy(&out[1 + sizeof cluster.high], &cluster.low, sizeof cluster.low);
  return out.append(answers);
}

cluster_id take_cluster(std::string_view& answers) {
  cluster_id cluster;
  if (answers.size() < cluster_mark_bytes || answers.front() != cluster_mark) return cluster;
  std::memcpy(&cluster.high, &answers[1], sizeof cluster.high);
  std::memcpy(&cluster.low, &answers[1 + sizeof cluster.high], sizeof cluster.low);
  answers.remove_prefix(cluster_mark_bytes);
  return cluster;
}

feature_level level_of_answers(std::string_view answers) {
  return static_cast<std::uint8_t>(answers.front()) - batch_format_version;
}

} // namespace troupe
