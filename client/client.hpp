#pragma once

// Client library for ordinary programs: blocking, usable from any number of threads, without CAF in this
// header.
//
//   troupe::client::client store{{"127.0.0.1:7000", "127.0.0.1:7001", "127.0.0.1:7002"}};
//   if (auto done = store.put("greeting", "hello", troupe::media_type::text)) use(done->revision);
//
// Programs built from CAF actors use client/store_actor.hpp instead, the actor behind this class.

#include "client/call.hpp"
#include "client/failure.hpp"
#include "client/held_lease.hpp"
#include "client/options.hpp"
#include "client/requests.hpp"
#include "client/watcher.hpp"
#include "command/filter_change.hpp"

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::client {

/// Writes are sent again to other nodes until the timeout, and still applied at most once. All functions may
/// be called from any number of threads, but not during destruction. No call throws anything but
/// std::bad_alloc.
///
/// The threads and connections belong to the process that created the client. In a child process after fork()
/// every call fails at once with failure_kind::invalid, and the destructor does not release memory and
/// descriptors, which exist until the child ends. So a daemon has to create its client after the last fork().
class client {
public:
  /// `endpoints` are peer ports of nodes, "host:port". One that can be reached is enough; the others are
  /// learned from it. With invalid endpoints or unusable TLS files every call fails with
  /// failure_kind::invalid.
  explicit client(const std::vector<std::string>& endpoints, client_options options = {});
  /// Closes the session and the connections; takes at most about two seconds when no node answers.
  ~client();
  client(const client&) = delete;
  client& operator=(const client&) = delete;

  /// `embed`: the node embeds the value before it is written, so semantic search finds it as soon as this
  /// function returns. `end`: when the key ends by itself; without it the key lasts.
  result<put_done> put(std::string key, std::string_view value, media_type type = media_type::bytes,
                       const condition& when = {}, bool embed = false, key_end end = {});
  /// As put(), with any options: put_with({.key = "a", .value = blob{"1"}, .keep_vector = true}).
  result<put_done> put_with(put_request what);
  result<get_done> get(std::string key, const read_options& options = {});
  result<erase_done> erase(std::string key, const condition& when = {});
  /// Deletes all keys of a range, at one revision: erase_range({.prefix = "session/"}). failure_kind::invalid
  /// if the range is without a bound and `all` is not set, or has more than limits::deleted_range_keys_max
  /// keys; nothing is deleted then.
  result<erase_range_done> erase_range(range_to_delete range);
  /// As put(), erase() and erase_range(), with `previous` in the result: what was there before. They need
  /// read permission too.
  result<put_done> get_and_put(put_request what);
  result<erase_done> get_and_erase(std::string key, const condition& when = {});
  result<erase_range_done> get_and_erase_range(range_to_delete range);
  /// Adds to the whole number in a value, atomically; an absent key counts as 0. failure_kind::conflict when
  /// the value is no number or the sum does not fit 64 bits. The counter keeps the end that it has, if none
  /// is given.
  result<increment_done> increment(std::string key, std::int64_t by = 1, key_end end = key_end::kept());
  /// Changes a JSON value by a JSON Merge Patch (RFC 7396), atomically; an absent key is created. The key
  /// keeps its expiry and a client's vector. failure_kind::conflict if the value is no JSON.
  result<patch_done> patch(std::string key, std::string_view patch, const condition& when = {});
  /// The same by a JSON Patch (RFC 6902, and `incr`): [{"op":"add","path":"/tags/-","value":"new"}].
  /// failure_kind::conflict also if the key is absent, a `test` fails, a path does not fit, or the cluster is
  /// below feature level 30.
  result<patch_done> json_patch(std::string key, std::string_view operations, const condition& when = {});
  /// Gets the sums after each batch, on the caller's thread.
  using filter_observer = std::function<void(const filter_progress&)>;
  /// Deletes the values that pass a filter: erase_where({.collection = "shop", .filter = "stock=0"}). It
  /// works in batches, and the timeout holds for each. failure_kind::invalid for a filter that is empty or
  /// has a warning, and for keys that are not all indexed. After a change every failure is outcome_unknown,
  /// and says how far it came.
  result<filter_progress> erase_where(filter_selection selected, const filter_observer& seen = {});
  /// The same with patch() for each of them that is a JSON object, or with json_patch() if `patch` is an
  /// array. A value on which that fails counts as a conflict. To repeat a JSON Patch after a failure without
  /// applying it twice, set filter_selection::until in both calls.
  result<filter_progress> patch_where(filter_selection selected, std::string_view patch,
                                      const filter_observer& seen = {});
  /// Gives a key another end, and leaves its value. key_end{} removes the expiry.
  result<touch_done> touch(std::string key, key_end end);
  /// Writes all or nothing, at one revision.
  result<revision_t> bulk(std::vector<put_operation> puts, std::vector<std::string> deletes = {});
  /// `succeeded` in the result tells which branch ran. The results of its operations may be missing;
  /// `truncated` is set then.
  result<command_result> transact(transaction what, bool embed = false);
  /// Returns one page: at most `limit` items and `bytes_max` bytes. Pass it to next_page() to continue.
  result<query_result> scan(range_query range, consistency mode = consistency::linearizable);
  /// The number of keys that begin with `prefix`. For another range, or a page with its count, set
  /// range_query::count in scan(). failure_kind::conflict if the node's version cannot count.
  result<count_done> count(std::string_view prefix, const read_options& options = {});
  /// Shows what happens to keys: watch({.prefix = "user/"}). Without `from`, the watch begins during this
  /// call, which asks a node; if that fails, the first next() says why.
  watcher watch(watch_keys what);

  /// Grants a lease that renews itself as long as the result exists. It is lost when no renewal was confirmed
  /// for `ttl`. Its number is random.
  result<held_lease> hold_lease(std::chrono::milliseconds ttl);
  /// Grants a lease that the caller renews. The cluster chooses its number unless `id` is given.
  result<lease_granted> grant_lease(std::chrono::milliseconds ttl, lease_id id = {});
  /// Gives leases their full time again, at most limits::leases_at_once_max at once. Returns those that
  /// exist.
  result<std::vector<lease_status>> renew_leases(std::vector<lease_id> leases,
                                                 std::chrono::milliseconds timeout = renew_request{}.timeout);
  /// Ends a lease, and deletes its keys at one revision. failure_kind::conflict: there is no such lease.
  result<lease_revoked> revoke_lease(lease_id lease);
  /// The leases after `after`, ascending by number, at most limits::leases_at_once_max.
  result<std::vector<lease_status>> leases(lease_id after = {});

  /// A successful result has the code ok. Other outcomes are failures: invalid (names the part of the search
  /// that is wrong, or the index that the node does not have), not_reached (the index has not reached the
  /// revision), cursor_gone. Only one node has the snapshot of a paged search, so set `snapshot` or
  /// client_options::prefer_leader to false when you read several pages.
  result<search_result> search(search_request what);
  /// Up to 32 searches without cursors, at one revision, which is as fresh as the most demanding of them
  /// asks. If one fails, all do.
  result<std::vector<search_result>> search_many(std::vector<search_request> searches);
  /// Lets the nodes embed again the values that search_status::failed counts.
  result<command_result> retry_embeddings();
  /// Raises the revision to at least this one, and drops the history.
  result<command_result> skip_to_revision(revision_t revision);
  /// Creates a collection, or replaces its settings. failure_kind::conflict: the prefix overlaps that of
  /// another one, or there are too many.
  result<command_result> put_collection(std::string name, collection_settings settings);
  /// Its keys stay. failure_kind::conflict: there is no such collection.
  result<command_result> remove_collection(std::string name);
  /// Either of the two, or a change of only some settings; see collection_change.
  result<command_result> change_collection(collection_change change);
  /// All collections, or the one with this name if there is one, as the connected node has indexed them.
  result<collection_listing> collections(std::string name = {});
  /// The status as reported by the node that this client is connected to.
  result<cluster_status> status();
  /// Makes the connected node write a snapshot now and compact its log.
  result<snapshot_result> snapshot();
  /// Has all nodes hash their data at one log index. The timeout has to allow for that.
  result<comparison> verify();
  /// Reads a part of a snapshot file of one node (command/request.hpp), to copy the whole file. Fails with
  /// failure_kind::conflict if that node was lost or has closed the file: then begin again.
  result<backup_part> read_backup(backup_request what);
  /// Transfers the leadership to the node `to`, or, if that is empty, to the voter with the most complete
  /// log.
  result<transfer_result> transfer(node_id to = {});
  /// true: keeps the cluster at its current feature level, so that nodes can be downgraded; false: lets the
  /// level rise.
  result<command_result> hold_level(bool on);
  /// Changes the membership. It is safe to repeat the call after a lost answer. A failure of kind conflict
  /// means that this change is not possible now; its detail gives the reason.
  result<member_result> change_members(member_request change);
  /// Changes a user, role or token. failure_kind::conflict: one that it names does not exist, or the change
  /// is not possible now.
  result<command_result> change_access(access_change change);
  result<access_listing> access(access_request what = {});

private:
  friend class bounded_calls;
  friend class held_lease;
  result<call_answer> perform(call what);
  held_lease keep_alive(lease_id lease, const std::shared_ptr<lease_clock>& clock);
  void let_go(lease_id lease, std::chrono::milliseconds most);

  struct parts;
  std::unique_ptr<parts> parts_;
};

} // namespace troupe::client
