#include "actors/cluster/identity_file.hpp"

#include <utility>

namespace troupe {

bool identity_file::record_bootstrap(const raft::bootstrap_record& reached) {
  record_.bootstrap = reached;
  return write_record();
}

bool identity_file::record_join(const membership& members, raft::log_position at) {
  record_ = {{members, true}, true, at};
  return write_record();
}

bool identity_file::record_members(membership members) {
  record_.bootstrap.accepted = std::move(members);
  return write_record();
}

bool identity_file::record_log_start() {
  return std::exchange(record_.log_started, true) || write_record();
}

void identity_file::raise_level(feature_level level) {
  if (level <= identity_.level) return;
  auto raised = identity_;
  raised.level = level;
  const auto done = try_to_write(raised);
  if (done)
    identity_ = std::move(raised);
  else if (done.error().code != errc::disk_full)
    fail_stop(done.error());
}

bool identity_file::write_record() {
  identity_.cluster_record = encode(record_);
  const auto done = try_to_write(identity_);
  if (!done) fail_stop(done.error());
  return done.has_value();
}

result<void> identity_file::try_to_write(const storage::node_identity& identity) const {
  return storage::write_node_identity(*ctx_.options.files, ctx_.options.data_folder, identity);
}

void identity_file::fail_stop(const error& why) const {
  ctx_.stop_node(code_of_failure(why), "node.id: " + why.detail);
}

} // namespace troupe
