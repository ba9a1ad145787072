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
  /// When the request arrived, if the protocol has read the clock anyway; otherwise submit() reads it. The
  /// answer counts as lost once the request's timeout and answer_grace have passed since then.
  std::optional<loop_services::clock::time_point> received = {};
  /// If false, a large answer that does not fit into the memory budget is cut down: a command_result loses
  /// its results and is marked `truncated`, and any other answer becomes the refusal `overloaded`.
  /// If true, that never happens. A write's result whose values could not be read then becomes the refusal
  /// outcome_unknown.
  bool whole_answer = false;
  /// The protocol bounds its open requests itself, so node_budget::in_flight_max neither refuses nor counts
  /// this one.
  bool own_budget = false;
};

/// The requests that the node has not answered, of all protocols. For the thread of the event loop.
class request_table {
public:
  using clock = loop_services::clock;

  request_table(loop_services& loop, const node_budget& budget) : loop_(loop), budget_(budget) {}

  /// Sends the request to the node under a new id, which replaces `asked.id`, and returns that id. Calls
  /// `reply` exactly once, with the answer or a refusal, unless the request is cancelled. If the table is
  /// closed or too many requests are open, it does so before it returns.
  template <class Reply>
  request_id submit(request&& asked, const submit_options& options, Reply&& reply) {
    auto& pending = free_slot();
    pending.reply.emplace(std::forward<Reply>(reply));
    return send(pending, std::move(asked), options);
  }
  /// Destroys the handler without calling it. Returns false if the request has already been answered or
  /// cancelled. The request stays open and counts against the limit until its answer comes, because the node
  /// still works on it; only a watch ends at once.
  bool cancel(request_id id);
  /// Returns whether the request waits for its answer. A cancelled one still does, unless it is a watch.
  bool is_open(request_id id) const { return find(id) != nullptr; }
  /// Returns whether no request is open in the sense of is_open().
  bool empty() const { return open_ == 0; }

  /// Passes the answer to the handler of its request, changed as submit_options::whole_answer says. Ignores
  /// answers to requests that have ended.
  void answered(answer& one);
  /// Ends the requests whose deadline has passed, with the refusal of lost_answer().
  void time_passed(clock::time_point now);
  /// Ends all open requests with the refusal of lost_answer(), and refuses further ones until reopen().
  void close();
  void reopen() { closed_ = false; }

private:
  /// Holds one request at a time. The request's id has `generation` in its high half and `index` in its low
  /// half.
  struct slot {
    std::uint32_t index = 0;      ///< in slots_
    std::uint32_t generation = 0; ///< rises with each request, and skips 0
    clock::time_point deadline;   ///< when the answer counts as lost
    bool open = false;
    bool may_take_effect = false;
    bool is_watch = false;
    bool whole_answer = false;
    bool own_budget = false;
    reply_handler reply; ///< empty in an open slot: the request is cancelled
  };

  /// Takes a slot from the free list, or adds a new one.
  slot& free_slot();
  /// Returns the slot of an open request, or null if the request has ended.
  slot* find(request_id id) const;
  /// Opens the slot, which already has its handler, and sends the request. Refuses it at once if the table is
  /// closed or too many requests are open. Returns the new id in either case.
  request_id send(slot& pending, request&& asked, const submit_options& options);
  /// Cuts down an answer that the memory budget cannot hold: a write's result is truncated, and any other
  /// answer becomes the refusal `overloaded`.
  void fit_into_memory(answer_body& body) const;
  /// Ends the request: calls its handler, unless it was cancelled, and frees the slot.
  void finish(slot& pending, answer_body& body);
  /// Calls finish() with a refusal as the answer.
  void refuse(slot& pending, refusal why);

  loop_services& loop_;
  const node_budget& budget_;
  /// About node_budget::in_flight_max at most. A slot stays in place while its handler submits more.
  std::vector<std::unique_ptr<slot>> slots_;
  std::vector<std::uint32_t> free_;
  std::size_t open_ = 0;
  std::size_t of_other_budgets_ = 0; ///< open requests with submit_options::own_budget
  bool closed_ = false;
};

} // namespace troupe::net
