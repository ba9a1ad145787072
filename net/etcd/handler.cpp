#include "net/etcd/handler.hpp"

#include "net/etcd/translation/message_parts.hpp"
#include "net/secrets/secrets.hpp"

namespace troupe::net::etcd {

namespace {

/// Clients add a zero byte to a key to name the place behind it, so the bound of a range may be one byte
/// longer than a key. None: the command has a key that is too long, which these bounds would let pass.
std::optional<command_bounds> bounds_for_long_ranges(const command& proposed,
                                                     const config::limit_settings& most) {
  const auto is_long_key = [&](const auto& part) {
    const auto keys = part.footprint().keys;
    return !keys.is_range && keys.start.size() > most.key_bytes;
  };
  const auto* txn = std::get_if<transaction>(&proposed.body);
  if (!txn || any_part(*txn, is_long_key)) return std::nullopt;
  return command_bounds{std::min<std::size_t>(most.key_bytes + 1, limits::key_bytes_max), most.value_bytes,
                        most.command_bytes};
}

} // namespace

handler::~handler() {
  if (open_ != 0) front().cancel(open_);
  if (needs_leader_) context_.leader.remove(call_);
  front().budget()->memory.used -= decoded_bytes_;
}

request handler::request_of(request_body body) const {
  const auto& metadata = call_.metadata();
  const auto timeout_ms =
      std::min(metadata.timeout_ms == 0 ? UINT32_MAX : metadata.timeout_ms, front().timeout_ms());
  request asked{0, timeout_ms, std::move(body), metadata.from};
  if (asked.from.token) asked.from.unix_ms = unix_now_ms(); // a stream may outlive its token
  const auto* read = std::get_if<read_request>(&asked.body);
  asked.local.without_leader =
      read ? read->mode == consistency::stale : std::holds_alternative<status_request>(asked.body);
  asked.local.sees_foreign_leases = true;
  return asked;
}

write_request handler::write_of(const command& proposed) const {
  auto encoded = front().encode(proposed);
  if (!encoded) {
    if (const auto wider = bounds_for_long_ranges(proposed, front().limits()))
      encoded = encode_checked(proposed, *wider);
  }
  if (!encoded) throw bad_request{{rpc_code::invalid_argument, encoded.error().detail}};
  write_request write{*std::move(encoded)};
  // The protocol has no place for warnings, but the metrics count them.
  if (const auto* txn = std::get_if<transaction>(&proposed.body); txn && context_.options.review)
    write.warnings = context_.options.review(*txn, {.utf8_checked = true});
  return write;
}

request handler::reading(transaction txn, consistency mode) const {
  auto asked = request_of(write_of({{}, {}, std::move(txn)}));
  asked.local.without_leader = mode == consistency::stale;
  return asked;
}

command_result& handler::expect_whole(answer_body& body) const {
  auto& result = expect<command_result>(body);
  if (result.truncated) throw bad_request{errors::busy};
  return result;
}

void handler::note_compaction(const answer_body& body) {
  if (const auto* result = std::get_if<query_result>(&body); result && result->compacted_by_client)
    context_.compacted_by_client =
        std::max(context_.compacted_by_client, to_etcd(result->compacted_by_client));
}

std::optional<rpc_status> handler::failure_of(const answer_body& body) const {
  if (const auto* why = std::get_if<refusal>(&body)) {
    // Clients repeat a read after UNAVAILABLE. For a write, only the other error says that it was not
    // applied.
    if (why->kind == refusal_kind::overloaded && !may_have_effect_) return errors::busy;
    return status_of(*why, call_.metadata().from);
  }
  if (const auto* read = std::get_if<query_result>(&body); read && read->code != query_outcome::ok)
    return status_of(read->code);
  if (const auto* applied = std::get_if<command_result>(&body); applied && applied->code != outcome::applied)
    return status_of(applied->foreign_lease ? outcome::denied : applied->code);
  return std::nullopt;
}

void handler::fill_header(pb::ResponseHeader& header, revision_t revision) const {
  header.set_cluster_id(front().cluster().high);
  header.set_member_id(context_.member_id);
  header.set_revision(to_etcd(revision));
  // Patroni distrusts a node whose term is behind, but takes 0 for "not sent".
  header.set_raft_term(std::max<std::uint64_t>(front().term().value, 1));
}

void handler::send(const google::protobuf::Message& response, shared_bytes rest) {
  call_.send(response.SerializeAsString(), std::move(rest));
}

void handler::end_without_leader() {
  needs_leader_ = call_.metadata().requires_leader;
  if (needs_leader_) context_.leader.add(call_);
}

void handler::charge_for_decoding(std::string_view bytes, const google::protobuf::Descriptor& type) {
  auto& memory = front().budget()->memory;
  memory.used -= std::exchange(decoded_bytes_, 0);
  if (bytes.size() * message_part_bytes <= memory_budget::small_answer) return; // a part takes a byte
  const auto parts = count_parts(bytes, type);
  const auto needed = parts * message_part_bytes;
  if (needed <= memory_budget::small_answer) return;
  if (parts > message_parts_max || needed > memory.max)
    throw bad_request{&type == pb::TxnRequest::descriptor() ? errors::too_many_operations
                                                            : errors::request_too_large};
  if (!memory.reserve(needed)) throw bad_request{errors::busy};
  decoded_bytes_ = needed;
}

void handler::parse(std::string_view bytes, google::protobuf::Message& into) {
  if (call_.metadata().requires_leader && front().leader() == leader_state::missing)
    throw bad_request{errors::no_leader};
  if (bytes.size() > context_.options.request_bytes_max) throw bad_request{errors::request_too_large};
  charge_for_decoding(bytes, *into.GetDescriptor());
  if (!into.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    throw bad_request{{rpc_code::invalid_argument, "the message is not a valid " + into.GetTypeName()}};
}

} // namespace troupe::net::etcd
