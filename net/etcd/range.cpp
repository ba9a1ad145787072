// KV/Range. A node reads a range in pages, so that writes go on; they are joined here, at one revision.

#include "net/etcd/methods.hpp"
#include "net/etcd/range_pieces.hpp"
#include "net/etcd/translation/operations.hpp"

namespace troupe::net::etcd {

namespace {

class range_handler final : public unary_handler<pb::RangeRequest> {
public:
  using unary_handler::unary_handler;
  ~range_handler() override { discharge(); }

private:
  /// Below the 2 GiB of a protobuf message.
  static constexpr std::size_t response_bytes_max = 2'000'000'000;

  void run() override {
    range_ = range_of(request_, context().compacted_by_client);
    const auto mode = request_.serializable() ? consistency::stale : consistency::linearizable;
    if (request_.range_end().empty())
      read_key(mode);
    else if (range_.sort != sort_target::key)
      read_sorted(mode);
    else
      read_pages(mode);
  }

  /// After a read, which has brought the news of other nodes' clients.
  void check_compaction() const {
    if (request_.revision() > 0 && request_.revision() < context().compacted_by_client)
      throw bad_request{errors::compacted};
  }

  void read_key(consistency mode) {
    get_query get{std::move(range_.start), range_.at};
    ask<query_result>(read_request{std::move(get), mode, false}, [this](auto& read) {
      check_compaction();
      get_result got;
      if (!read.items.empty()) got.found = std::move(read.items.front());
      // A message that is used again saves seven allocations, but keeps the memory of its largest value.
      thread_local pb::RangeResponse reused;
      const bool at_once = request_.revision() <= 0; // or else the newest revision has to be asked for
      auto& response =
          at_once && got.found && got.found->value.size() <= memory_budget::small_answer ? reused : response_;
      response.clear_kvs();
      fill(response, request_, std::move(got));
      return at_once ? respond(response, read.revision) : finish(read.revision);
    });
  }

  /// Pages in this order cannot be continued, but a transaction returns all or refuses.
  void read_sorted(consistency mode) {
    const auto read_all = [this, mode] {
      check_compaction();
      read(transaction{{}, {range_}, {}}, mode, [this](command_result& sorted) {
        fill(response_, request_, sorted.results.front());
        respond(response_, sorted.revision);
      });
    };
    if (range_.at) return learn_compaction(*this, mode, read_all);
    read_all();
  }

  void read_pages(consistency mode) {
    pages_ = std::make_shared<bool>();
    read_page(mode, true);
  }

  void read_page(consistency mode, bool first) {
    range_query page{range_.start, range_.end,       range_.limit.value_or(UINT32_MAX),
                     UINT32_MAX,   range_.keys_only, range_.reverse,
                     range_.at};
    page.filter = range_.filter;
    // Counting an older revision takes time, and a read of all keys counts them anyway.
    const bool reads_all = !range_.limit && !page.scans();
    if (request_.count_only()) {
      page.limit = 1;
      page.count = count_mode::only;
    } else if (first && !reads_all) {
      page.count = count_mode::with_items;
    }
    auto asked = request_of(read_request{std::move(page), mode, false});
    asked.local.pages_of = pages_;
    submit(std::move(asked), [this, first, reads_all](answer_body& body) {
      // The node has replaced its state with a snapshot.
      if (const auto* late = std::get_if<query_result>(&body);
          late && late->code == query_outcome::compacted && !first)
        throw bad_request{{rpc_code::unavailable, "this node is loading a snapshot; try again"}};
      const auto& read = expect<query_result>(body);
      if (first) check_compaction();
      if (read.count) response_.set_count(static_cast<std::int64_t>(*read.count));
      if (reads_all) response_.set_count(response_.count() + std::ssize(read.items));
      on_page(read);
    });
  }

  void on_page(const query_result& read) {
    add_items(read.items);
    if (range_.limit) *range_.limit -= static_cast<std::uint32_t>(read.items.size());
    if (!read.more || range_.limit == 0U) {
      response_.set_more(read.more);
      return finish(read.revision);
    }
    range_.at = read.revision;
    if (range_.reverse)
      range_.end = read.items.back().key;
    else
      range_.start = read.items.back().key + '\0';
    read_page(consistency::stale, false); // this node has the revision
  }

  void add_items(const std::vector<key_value>& items) {
    auto& memory = front().budget()->memory;
    items_.add(items);
    // JSON is made of a copy of the whole.
    const auto charge = call().metadata().as_json ? items_.bytes() : items_.charge();
    memory.used += charge - std::exchange(charged_, charge);
    if (items_.bytes() > response_bytes_max)
      throw bad_request{
          {rpc_code::resource_exhausted,
           "the range has more than " + std::to_string(response_bytes_max) + " bytes; read it with a limit"}};
    // Values from disk are no references into the state.
    if (context().options.values_on_disk && items_.bytes() / 2 > memory.room())
      throw bad_request{
          {rpc_code::resource_exhausted,
           "the range does not fit in memory; read it with a limit, or raise [limits] memory_limit_bytes"}};
    // Leaves room for the next page.
    if (const auto most = memory.limit() / 4 * 3; charge > most)
      throw bad_request{{rpc_code::resource_exhausted,
                         "the range needs more than " + std::to_string(most) +
                             " bytes; read it with a limit, or raise [limits] requests_in_flight_bytes" +
                             (memory.limit() < memory.max ? " and memory_limit_bytes" : "")}};
  }

  void discharge() { front().budget()->memory.used -= std::exchange(charged_, 0); }

  /// The header has the newest revision, whichever was asked for.
  void finish(revision_t read) {
    if (request_.revision() <= 0) return send_all(read);
    auto newest = count_query(request_.key(), end_of_range(request_.key(), request_.range_end()));
    ask<query_result>(read_request{std::move(newest), consistency::stale},
                      [this](const query_result& now) { send_all(now.revision); });
  }

  void send_all(revision_t revision) {
    fill_header(*response_.mutable_header(), revision);
    discharge();
    call().send_pieces(items_.take(response_.SerializeAsString()));
    call().finish({});
  }

  range_operation range_;             ///< what is left to read
  std::shared_ptr<const void> pages_; ///< as in local_options
  pb::RangeResponse response_;
  range_pieces items_;      ///< of the pages so far
  std::size_t charged_ = 0; ///< for them, in the node's memory
};

} // namespace

method_row range_method() {
  return row<range_handler, pb::RangeResponse>({"/etcdserverpb.KV/Range"}, "kv/range");
}

} // namespace troupe::net::etcd
