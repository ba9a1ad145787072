#include "client/import/etcd_reader.hpp"

#include "command/query.hpp"
#include "formats/json/text.hpp"
#include "formats/json/value_kind.hpp"
#include "net/etcd/rpc.pb.h"

#include <algorithm>
#include <map>
#include <optional>

namespace troupe::importer {

namespace {

namespace etcd_pb = etcdserverpb;

error refusal_by_etcd(const grpc_reply& reply) {
  switch (reply.status) {
  case 4:  // DEADLINE_EXCEEDED
  case 14: // UNAVAILABLE
    return {errc::unavailable, reply.detail};
  case 7: // PERMISSION_DENIED
    return {errc::inaccessible, reply.detail + "; --prefix can name what the user may read"};
  case grpc_reply::resource_exhausted: return {errc::too_large, reply.detail};
  case 12: // UNIMPLEMENTED
    return refusal("is not the client port of etcd 3: " + reply.detail);
  case 16: // UNAUTHENTICATED
    return {errc::inaccessible, reply.detail};
  default: break;
  }
  if (reply.detail.ends_with("has been compacted"))
    return {errc::compacted, "a compaction removed the revision during the copy. Repeat the command; if "
                             "that fails too, stop what compacts etcd, such as the Kubernetes API server"};
  if (reply.detail.ends_with("user name is empty"))
    return {errc::inaccessible, "needs a login: add --etcd-user and --etcd-password-file"};
  if (reply.detail.ends_with("invalid user ID or password")) return {errc::inaccessible, reply.detail};
  return refusal(reply.detail);
}

class etcd_session {
public:
  etcd_session(std::unique_ptr<grpc_channel> channel, const etcd_options& options)
      : channel_(std::move(channel)), options_(&options) {}

  /// Logs in if it has to.
  template <class Answer, class Request>
  result<Answer> call(std::string_view method, const Request& request) {
    if (!token_.empty() || options_->user.empty()) {
      auto answer = call_once<Answer>(method, request);
      // A token expires, and a change of any user or role outdates it.
      if (answer || options_->user.empty() ||
          (answer.error().code != errc::inaccessible && answer.error().code != errc::invalid_argument))
        return answer;
    }
    if (auto in = log_in(); !in) return in.error();
    return call_once<Answer>(method, request);
  }

private:
  template <class Answer, class Request>
  result<Answer> call_once(std::string_view method, const Request& request) {
    const auto reply = channel_->call(method, request.SerializeAsString(), token_);
    if (!reply) return reply.error();
    if (reply->status != 0) return refusal_by_etcd(*reply);
    Answer answer;
    if (!answer.ParseFromString(reply->message)) return refusal("its response is not that of etcd 3");
    return answer;
  }

  result<void> log_in() {
    token_.clear();
    etcd_pb::AuthenticateRequest request;
    request.set_name(options_->user);
    request.set_password(options_->password);
    const auto answer = call_once<etcd_pb::AuthenticateResponse>("/etcdserverpb.Auth/Authenticate", request);
    if (!answer && answer.error().detail.ends_with("authentication is not enabled")) return {};
    if (!answer) return answer.error();
    if (std::ranges::any_of(answer->token(), [](char c) { return c <= ' ' || c > '~'; }))
      return refusal("its token is not printable");
    token_ = answer->token();
    return {};
  }

  std::unique_ptr<grpc_channel> channel_;
  const etcd_options* options_;
  std::string token_;
};

/// etcd builds each answer in its memory, and has no limit in bytes. So pages begin small, and follow the
/// size of the values.
std::int64_t next_page_keys(std::int64_t keys, std::size_t bytes) {
  constexpr std::int64_t keys_max = 5'000;
  constexpr std::int64_t bytes_wanted = 8 << 20;
  const auto fitting = keys * bytes_wanted / static_cast<std::int64_t>(bytes + 1);
  return std::clamp<std::int64_t>(fitting, 1, std::min(4 * keys, keys_max));
}

class etcd_copier {
public:
  explicit etcd_copier(etcd_session session) : session_(std::move(session)) {}

  result<etcd_copy> run(const std::string& prefix, const progress_sink& progress) && {
    if (auto read = read_keys(prefix, progress); !read) return read.error();
    if (auto read = read_leases(); !read) return read.error();
    // A full disk may show only when the last bytes are written.
    for (auto* spool : {&copy_.plain, &copy_.leased})
      if (key_spool::place first = 0; spool->end() > 0)
        if (auto read = spool->read(first); !read) return read.error();
    return std::move(copy_);
  }

private:
  struct seen_lease {
    std::int64_t oldest_key = INT64_MAX; ///< a create revision
    etcd_lease lease;
  };

  result<void> read_keys(const std::string& prefix, const progress_sink& progress) {
    const std::string unbounded(1, '\0');
    const auto end = prefix_end(prefix);
    etcd_pb::RangeRequest request;
    request.set_key(prefix.empty() ? unbounded : prefix);
    request.set_range_end(end.empty() ? unbounded : end);
    request.set_limit(16);
    for (std::uint64_t done = 0;;) {
      auto page = session_.call<etcd_pb::RangeResponse>("/etcdserverpb.KV/Range", request);
      if (!page && page.error().code == errc::too_large && request.limit() > 1) {
        request.set_limit((request.limit() + 15) / 16);
        continue;
      }
      if (!page) return page.error();
      if (copy_.revision == 0) copy_.revision = page->header().revision();
      const auto keys = page->kvs_size();
      if (copy_.revision <= 0 || (page->more() && (keys == 0 || page->kvs(keys - 1).key() < request.key())))
        return refusal("its response is not that of etcd 3");
      for (const auto& one : page->kvs())
        if (auto added = add(one); !added) return added;
      progress(done + static_cast<std::uint64_t>(keys), done + static_cast<std::uint64_t>(page->count()));
      done += static_cast<std::uint64_t>(keys);
      if (!page->more()) return {};
      request.set_revision(copy_.revision);
      request.set_key(page->kvs(keys - 1).key() + '\0');
      request.set_limit(next_page_keys(keys, page->ByteSizeLong()));
    }
  }

  result<void> add(const etcd_pb::KeyValue& one) {
    const auto as_put = [&] {
      return put_operation{one.key(), blob{one.value()}, net::media_type_of_value(one.value())};
    };
    if (one.key().size() > copy_.longest_key.key.size()) copy_.longest_key = as_put();
    if (one.value().size() > copy_.largest_value.value.size()) copy_.largest_value = as_put();
    const auto place = (one.lease() == 0 ? copy_.plain : copy_.leased).add(one.key(), one.value());
    if (!place) return place.error();
    ++copy_.keys;
    if (one.lease() == 0) return {};
    auto& seen = leases_[one.lease()];
    seen.lease.id = one.lease();
    seen.lease.keys.push_back(*place);
    seen.oldest_key = std::min(seen.oldest_key, one.create_revision());
    return {};
  }

  /// Leases have no history, so these are the leases of now.
  result<void> read_leases() {
    std::multimap<std::int64_t, etcd_lease> by_age;
    for (auto& [id, seen] : leases_) {
      etcd_pb::LeaseTimeToLiveRequest request;
      request.set_id(id);
      const auto answer =
          session_.call<etcd_pb::LeaseTimeToLiveResponse>("/etcdserverpb.Lease/LeaseTimeToLive", request);
      if (!answer) return answer.error();
      seen.lease.ttl_seconds = answer->grantedttl();
      if (seen.lease.ttl_seconds > 0)
        by_age.emplace(seen.oldest_key, std::move(seen.lease));
      else
        copy_.expired += seen.lease.keys.size();
    }
    copy_.keys -= copy_.expired;
    for (auto& one : by_age)
      copy_.leases.push_back(std::move(one.second));
    return {};
  }

  etcd_session session_;
  etcd_copy copy_;
  std::map<std::int64_t, seen_lease> leases_;
};

result<etcd_copy> read_etcd_member(const etcd_options& options, const std::string& endpoint,
                                   const progress_sink& progress) {
  auto connection = options.connection;
  connection.endpoint = endpoint;
  auto channel = grpc_channel::make(connection);
  if (!channel) return channel.error();
  return etcd_copier{etcd_session{*std::move(channel), options}}.run(options.prefix, progress);
}

} // namespace

result<etcd_copy> read_etcd(const etcd_options& options, const progress_sink& progress) {
  std::vector<std::string> endpoints;
  net::each_part(options.connection.endpoint,
                 [&](std::string_view one) { endpoints.emplace_back(trimmed(one)); });
  error why{errc::unavailable, {}};
  for (const auto& endpoint : endpoints) {
    auto copy = read_etcd_member(options, endpoint, progress);
    if (copy) return copy;
    why.code = copy.error().code;
    // What precedes an @ may be a password.
    why.detail += (why.detail.empty() ? "etcd at " : "; at ") + endpoint.substr(endpoint.rfind('@') + 1) +
                  ": " + copy.error().detail;
    if (why.code != errc::unavailable) break;
  }
  return why;
}

} // namespace troupe::importer
