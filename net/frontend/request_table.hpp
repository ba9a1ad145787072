#pragma once

#include "net/frontend/loop_services.hpp"
#include "net/frontend/reply_handler.hpp"
#include "net/transport/node_budget.hpp"

#include <optional>
#include <vector>

namespace troupe::net {

/// Names one request, and no later one. Never 0.
using request_id = std::uint64_t;

struct submit_options {
  /// When the request arrived, if the protocol has read the clock anyway.
  std::optional<loop_services::clock::time_point> received = {};
  /// While answers that clients do not read fill the node's memory, a large answer to a read is replaced by
  /// a refusal, and that to a write, which has been applied, is `truncated`. True: this one never is.
  bool whole_answer = false;
  /// The protocol bounds its open requests itself, so the limit of the node does not refuse this one.
  bool own_budget = false;
};

/// The requests that the node has not answered, of all protocols. net/frontend/frontend.hpp explains submit()
/// and cancel().
class request_table {
public:
  using clock = loop_services::clock;

  request_table(loop_services& loop, const node_budget& budget) : loop_(loop), budget_(budget) {}

  template <class Reply>
  request_id submit(request&& asked, const submit_options& options, Reply&& reply) {
    auto& pending = free_slot();
    pending.reply.emplace(std::forward<Reply>(reply));
    return send(pending, std::move(asked), options);
  }
  bool cancel(request_id id);
  bool is_open(request_id id) const { return find(id) != nullptr; }
  bool empty() const { return open_ == 0; }

  /// Ignores answers to requests that have ended.
  void answered(answer& one);
  /// Gives up on the answers that are overdue.
  void time_passed(clock::time_point now);
  /// Gives up on all answers, and refuses further requests until reopen().
  void close();
  void reopen() { closed_ = false; }

private:
  struct slot {
    std::uint32_t index = 0;
    std::uint32_t generation = 0;
    clock::time_point deadline;
    bool open = false;
    bool may_take_effect = false;
    bool is_watch = false;
    bool whole_answer = false;
    bool own_budget = false;
    reply_handler reply; ///< none: the request is cancelled
  };

  slot& free_slot();
  slot* find(request_id id) const;
  request_id send(slot& pending, request&& asked, const submit_options& options);
  void fit_into_memory(answer_body& body) const;
  void finish(slot& pending, answer_body& body);
  void refuse(slot& pending, refusal why);

  loop_services& loop_;
  const node_budget& budget_;
  /// About node_budget::in_flight_max at most. A slot stays in place while its handler submits more.
  std::vector<std::unique_ptr<slot>> slots_;
  std::vector<std::uint32_t> free_;
  std::size_t open_ = 0;
  std::size_t of_other_budgets_ = 0; ///< of those
  bool closed_ = false;
};

} // namespace troupe::net
