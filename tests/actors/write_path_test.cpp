// Compares docs/internals/a-write.txt with the messages that the actors of a cluster exchange during one
// write. With the environment variable TROUPE_REWRITE=1 the test writes the file first.

#include "tests/actors/cluster_fixture.hpp"

#include <caf/detail/pretty_type_name.hpp>

#include <cstdlib>
#include <fstream>
#include <functional>
#include <iterator>
#include <set>
#include <typeinfo>

namespace troupe::test::write_path_tests {

namespace {

const char* const introduction = R"(A write, message by message

A client of a cluster of three nodes puts one value. Its request has reached the leader, where "client" is
the HTTP server or the client endpoint. These are the messages between the actors, in one possible order: the
actors of a node run for as long as they have messages, then those of another node. Left out are ticks,
heartbeats, and messages of an actor to itself after the first of their kind. The followers learn that the
entry is committed with the next entries, or else with the next tick, and then apply it as the leader does.

A test writes this page and fails when the messages have changed (tests/actors/write_path_test.cpp):
TROUPE_REWRITE=1 build/release/tests/actors_node_test --gtest_filter='write_path*'
)";

using content = caf::type_erased_tuple;

std::string type_name(const std::type_info& type) {
  auto name = caf::detail::pretty_type_name(type);
  return name.substr(name.find_last_of(":.") + 1);
}

/// One kind of message: its most important fields, and its purpose in one sentence.
struct explanation {
  /// None: the message is of another kind.
  std::function<std::optional<std::string>(const content&)> fields;
  const char* sentence;
};

template <class Message>
explanation message(std::string (*fields)(const Message&), const char* sentence) {
  return {[=](const content& c) -> std::optional<std::string> {
            if (!c.match_element<Message>(0)) return std::nullopt;
            return fields(c.get_as<Message>(0));
          },
          sentence};
}

/// A message between two consensus cores, inside of a link_send or a peer_input.
template <class Carrier, class Body>
explanation carried(std::optional<std::string> (*fields)(const Body&), const char* sentence) {
  return {[=](const content& c) -> std::optional<std::string> {
            if (!c.match_element<Carrier>(0)) return std::nullopt;
            auto& messages = c.get_as<Carrier>(0).messages;
            if (messages.size() != 1) return std::nullopt;
            auto* between_cores = std::get_if<raft::message>(&messages.front());
            auto* body = between_cores ? std::get_if<Body>(between_cores) : nullptr;
            auto shown = body ? fields(*body) : std::nullopt;
            if (!shown) return std::nullopt;
            return type_name(typeid(Body)) + ", " + *shown;
          },
          sentence};
}

std::string number_of(const char* what, std::size_t number) {
  return std::string(what) + ": " + std::to_string(number);
}
template <class Message>
std::string nothing(const Message&) {
  return "";
}
std::optional<std::string> new_entries(const raft::append_request& m) {
  if (m.entries.empty()) return std::nullopt;
  return number_of("entries", m.entries.size());
}
std::optional<std::string> accepted(const raft::append_response& m) {
  if (!m.accepted) return std::nullopt;
  return "accepted";
}

const std::vector<explanation>& explanations() {
  static const std::vector<explanation> all{
      message<request_batch>([](auto& b) { return number_of("requests", b.requests.size()); },
                             "The client sends all requests that it parsed in one turn, here one."),
      message<process_ready>(nothing, "raft carries out what its consensus core has decided, once for all "
                                      "messages before this one."),
      message<raft::persist_batch>(
          [](auto& b) { return number_of("entries", b.entries.size()); },
          "One fdatasync makes it durable, together with all batches that have arrived."),
      message<persisted_notice>(nothing, "The entry is on the disk of this node."),
      carried<link_send>(new_entries, "The leader does not wait for its own disk before it replicates."),
      carried<link_send>(accepted, "A follower acknowledges an entry when its own disk has it."),
      carried<peer_input>(new_entries,
                          "The follower checks that the entry continues its log, and appends it."),
      carried<peer_input>(accepted, "Two of three disks have the entry now: it is committed."),
      message<apply_batch>([](auto& b) { return number_of("entries", b.entries.size()); },
                           "storage applies the entry to the key space."),
      message<applied_notice>([](auto& n) { return number_of("results", n.results.size()); },
                              "Only the node that proposed the entry reports its result."),
      message<answer_batch>([](auto& b) { return number_of("answers", b.answers.size()); },
                            "The write is acknowledged, although one follower may not have it yet."),
  };
  return all;
}

class write_path_test : public cluster_test {
protected:
  /// Runs the actors until none has a message left, and describes each message.
  std::string run_and_describe(const test_node& leader) {
    leader_ = at_ = &leader;
    while (auto* actor = next_actor()) {
      const std::string name = actor->name();
      if (auto* element = actor->peek_at_next_mailbox_element())
        describe(name_of(element->sender), name, element->content());
      auto heard = leader.caller.log().size();
      scheduler().run_once();
      // The client is no scheduled actor: it receives answers as soon as they are sent.
      for (; heard < leader.caller.log().size(); ++heard)
        describe(name, "client", leader.caller.log()[heard].content);
    }
    return std::move(text_);
  }

private:
  caf::scheduler::test_coordinator& scheduler() {
    return dynamic_cast<caf::scheduler::test_coordinator&>(s.system.scheduler());
  }
  /// The actor that runs next, moved to the front of the queue: one of the same node as before; else one of
  /// the leader, so that a majority is seen to be enough; else any. Null: all have come to rest.
  caf::scheduled_actor* next_actor() {
    std::vector<const test_node*> order{at_, leader_};
    for (auto& n : nodes)
      order.push_back(&n);
    for (auto* n : order)
      for (auto*& job : scheduler().jobs) {
        auto* actor = dynamic_cast<caf::scheduled_actor*>(job);
        if (!actor || !n->has(actor)) continue;
        at_ = n;
        std::swap(job, scheduler().jobs.front());
        return actor;
      }
    return nullptr;
  }
  /// By role, because any node may have been elected.
  std::string label(const test_node& node) const {
    if (&node == leader_) return "leader";
    int number = 1;
    for (auto& n : nodes) {
      if (&n == &node) break;
      number += &n != leader_;
    }
    return "follower " + std::to_string(number);
  }
  /// The sender as the receiving node sees it: what comes from another node comes through its own link.
  std::string name_of(const caf::strong_actor_ptr& sender) const {
    if (!sender) return "unknown";
    if (sender == leader_->caller.pointer()) return "client";
    auto* actor = dynamic_cast<caf::local_actor*>(caf::actor_cast<caf::abstract_actor*>(sender));
    if (!actor) return "unknown";
    for (auto& n : nodes)
      if (&n != at_ && n.has(actor)) return "peer_link to " + n.name();
    return actor->name();
  }
  /// Puts the labels of nodes in the place of their names.
  std::string labelled(std::string actor) const {
    for (auto& n : nodes)
      if (actor.ends_with(" " + n.name())) return actor.substr(0, actor.size() - n.name().size()) + label(n);
    return actor;
  }
  void describe(const std::string& from, const std::string& to, const content& c) {
    auto type = type_name(*c.type(0).second);
    if (from == to && !to_itself_.insert(type).second) return;
    if (std::exchange(described_, at_) != at_) text_ += "\n" + label(*at_) + "\n";
    text_ += "  " + labelled(from) + " -> " + labelled(to) + ": " + type;
    for (auto& e : explanations()) {
      auto fields = e.fields(c);
      if (!fields) continue;
      text_ += (fields->empty() ? "" : " (" + *fields + ")") + "\n";
      if (explained_.insert(e.sentence).second) text_ += std::string("      ") + e.sentence + "\n";
      return;
    }
    text_ += "\n";
    ADD_FAILURE() << "explanations() has no sentence for the last message:\n" << text_;
  }

  const test_node* leader_ = nullptr;
  const test_node* at_ = nullptr;        ///< the node whose actors run
  const test_node* described_ = nullptr; ///< the node under the last heading
  std::set<std::string> to_itself_;      ///< types of messages that an actor has sent to itself
  std::set<std::string> explained_;
  std::string text_;
};

TEST_F(write_path_test, is_the_one_of_the_documentation) {
  ASSERT_TRUE(put(*leader(), "before", "x"));
  pass(3'000);
  auto& node = *leader();
  auto id = node.ask(put_request(0, "key", "value"));
  auto text = introduction + run_and_describe(node);
  EXPECT_TRUE(is_applied(node.answer_to(id)));

  auto* source = std::getenv("TROUPE_SOURCE_DIR");
  auto path = std::string(source ? source : ".") + "/docs/internals/a-write.txt";
  if (std::getenv("TROUPE_REWRITE")) std::ofstream(path) << text;
  std::ifstream in(path);
  std::string written{std::istreambuf_iterator<char>{in}, {}};
  EXPECT_EQ(written, text) << "if the new messages are right, TROUPE_REWRITE=1 writes the page anew";
}

} // namespace

} // namespace troupe::test::write_path_tests
