// The services Cluster and Maintenance.

#include "net/etcd/methods.hpp"

#include <bit>

namespace troupe::net::etcd {

namespace {

/// The exact size would tell a user how large the values of others are.
std::uint64_t coarse_size(std::uint64_t bytes) {
  return std::bit_ceil(std::max(bytes, std::uint64_t{64} << 20));
}

/// Calls then(cluster_status&) for any valid user: clients do not start without the members and the version.
template <class Then>
void with_status(handler& h, Then then) {
  h.submit(h.request_of(status_request{}), [&h, then](answer_body& body) {
    const auto* why = std::get_if<refusal>(&body);
    if (!why || why->kind != refusal_kind::forbidden || why->blames_connection)
      return then(h.expect<cluster_status>(body));
    auto as_node = h.request_of(status_request{});
    as_node.from = {member_caller};
    h.submit(std::move(as_node), [&h, then](answer_body& again) {
      auto& status = h.expect<cluster_status>(again);
      status.memory_bytes = coarse_size(status.memory_bytes);
      status.sealed_bytes = 0;
      then(status);
    });
  });
}

/// A client that goes on with these addresses speaks to them as it does to this one.
std::optional<std::string> client_url(const handler& h, const member_status& member) {
  const auto& options = h.context().options;
  if (h.call().metadata().at_http_port) {
    const auto port = config::parse_address(member.http_address);
    const auto peer = config::parse_address(member.peer_address);
    return port && peer ? std::optional{url_for_clients(*port, *peer, options.https)} : std::nullopt;
  }
  if (member.etcd_url) return member.etcd_url->empty() ? std::nullopt : member.etcd_url;
  const auto known = options.grpc_urls.find(member.id);
  return known == options.grpc_urls.end() ? std::nullopt : std::optional{known->second};
}

void list_members(handler& h, const pb::EmptyRequest&) {
  with_status(h, [&h](const cluster_status& status) {
    if (status.members.empty()) throw bad_request{errors::no_leader}; // or a client would drop its endpoints
    pb::MemberListResponse response;
    for (const auto& member : status.members) {
      auto& listed = *response.add_members();
      listed.set_id(member_id_of(member.id.name));
      listed.set_name(member.id.name);
      listed.add_peerurls("troupe://" + member.peer_address);
      if (const auto url = client_url(h, member)) listed.add_clienturls(*url);
      listed.set_islearner(!member.voter);
    }
    h.fill_header(*response.mutable_header(), status.revision);
    response.mutable_header()->clear_revision(); // etcd's has none
    h.send(response);
    h.call().finish({});
  });
}

void show_status(handler& h, const pb::EmptyRequest&) {
  with_status(h, [&h](const cluster_status& status) {
    pb::StatusResponse response;
    response.set_version(std::string{server_version});
    response.set_dbsize(static_cast<std::int64_t>(status.memory_bytes));
    response.set_dbsizeinuse(static_cast<std::int64_t>(status.memory_bytes - status.sealed_bytes));
    response.set_raftindex(status.commit.value);
    response.set_raftterm(status.term.value);
    response.set_raftappliedindex(status.applied.value);
    response.set_islearner(status.role == node_role::learner);
    if (status.leader)
      response.set_leader(member_id_of(status.leader.name));
    else
      response.add_errors(std::string{errors::no_leader.text});
    if (status.memory_alarm || status.disk_full) response.add_errors("alarm:NOSPACE");
    const auto self = std::ranges::find(status.members, status.self, &member_status::id);
    if (self != status.members.end() && self->replica != replica_state::agrees)
      response.add_errors("alarm:CORRUPT");
    h.respond(response, status.revision);
  });
}

void list_alarms(handler& h, const pb::AlarmRequest& asked) {
  if (asked.action() != pb::AlarmRequest::GET && asked.action() != pb::AlarmRequest::DEACTIVATE)
    throw bad_request{
        {rpc_code::unimplemented, "troupe raises its alarms by itself; `troupe status` shows the cause"}};
  with_status(h, [&h, &asked](const cluster_status& status) {
    pb::AlarmResponse response;
    const auto add = [&](const member_status& member, pb::AlarmMember::AlarmType type) {
      if (asked.alarm() != pb::AlarmMember::NONE && asked.alarm() != type) return;
      auto& alarm = *response.add_alarms();
      alarm.set_memberid(member_id_of(member.id.name));
      alarm.set_alarm(type);
    };
    for (const auto& member : status.members) {
      // An alarm ends with its cause, so there is never one to clear.
      if (asked.action() == pb::AlarmRequest::DEACTIVATE) break;
      if (status.memory_alarm || (member.disk_full && !member.read_replica))
        add(member, pb::AlarmMember::NOSPACE);
      if (member.replica != replica_state::agrees) add(member, pb::AlarmMember::CORRUPT);
    }
    h.send(response);
    h.call().finish({});
  });
}

/// Unlike etcd's, the hash leaves out the history, so it is the same after a compaction.
void hash_keys(handler& h, const pb::HashKVRequest& asked) {
  const auto at = asked.revision() > 0 ? std::optional{from_etcd(asked.revision())} : std::nullopt;
  h.ask<key_hash>(key_hash_request{at}, [&h](const key_hash& found) {
    if (found.hash.empty())
      throw bad_request{found.hashed > found.revision ? errors::future_revision : errors::compacted};
    pb::HashKVResponse response;
    response.set_hash(static_cast<std::uint32_t>(std::stoul(found.hash.substr(0, 8), nullptr, 16)));
    response.set_compact_revision(found.compacted ? to_etcd(found.compacted) : -1);
    response.set_hash_revision(to_etcd(found.hashed));
    h.respond(response, found.revision);
  });
}

/// There is no database file that could be fragmented.
void defragment(handler& h, const pb::EmptyRequest&) {
  with_status(h, [&h](const cluster_status&) {
    h.send(pb::HeaderResponse{});
    h.call().finish({});
  });
}

void move_leader(handler& h, const pb::MoveLeaderRequest& asked) {
  with_status(h, [&h, &asked](const cluster_status& status) {
    const auto target = std::ranges::find_if(status.members, [&](const member_status& member) {
      return member.voter && member_id_of(member.id.name) == asked.targetid();
    });
    if (target == status.members.end()) throw bad_request{errors::bad_transferee};
    h.ask<transfer_result>(transfer_request{target->id}, [&h, revision = status.revision](const auto&) {
      h.respond(pb::HeaderResponse{}, revision);
    });
  });
}

} // namespace

std::vector<method_row> cluster_methods() {
  return {
      row<pb::EmptyRequest, pb::MemberListResponse, list_members>("/etcdserverpb.Cluster/MemberList",
                                                                  "cluster/member/list"),
      row<pb::EmptyRequest, pb::StatusResponse, show_status>("/etcdserverpb.Maintenance/Status",
                                                             "maintenance/status"),
      row<pb::AlarmRequest, pb::AlarmResponse, list_alarms>("/etcdserverpb.Maintenance/Alarm",
                                                            "maintenance/alarm"),
      row<pb::HashKVRequest, pb::HashKVResponse, hash_keys>("/etcdserverpb.Maintenance/HashKV",
                                                            "maintenance/hashkv"),
      row<pb::EmptyRequest, pb::HeaderResponse, defragment>("/etcdserverpb.Maintenance/Defragment",
                                                            "maintenance/defragment"),
      row<pb::MoveLeaderRequest, pb::HeaderResponse, move_leader>("/etcdserverpb.Maintenance/MoveLeader",
                                                                  "maintenance/transfer-leadership"),
  };
}

} // namespace troupe::net::etcd
