#include "tests/sim/world.hpp"

#include "command/codec.hpp"
#include "search/engine/catalog.hpp"
#include "search/engine/catalog_search.hpp"
#include "search/engine/chosen_fields.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "tests/actors/fake_model.hpp"
#include "tests/actors/search_samples.hpp"
#include "tests/checkers/check.hpp"

#include <algorithm>

namespace troupe::simulation {

namespace {

/// After the last fault every node has to accept a write within this time, and a little later all nodes have
/// to be at rest in the same state.
constexpr std::int64_t progress_ms = 15'000;
constexpr std::int64_t rest_ms = 20'000;
/// The longest time that one operation of a client may take.
constexpr std::int64_t client_end_ms = 30'000;
constexpr std::int64_t begin_ms = 1'500;
/// Longer than the keys and leases of key_holder.cpp last by the slowest clock, and one change of the leader.
constexpr std::int64_t keys_end_ms = 10'000;

template <class Participants>
bool all_idle(const Participants& all) {
  return std::ranges::all_of(all, [](auto& one) { return one->idle(); });
}

} // namespace

world::world(const scenario& plan, std::uint64_t seed, coverage& seen, bool verbose)
    : scenario_(plan), around_(seed, seen, verbose), cluster_(around_, plan) {
  for (unsigned i = 1; i <= static_cast<unsigned>(plan.clients); ++i)
    clients_.push_back(std::make_unique<client>(around_, cluster_, plan, i, history_));
  for (unsigned i = 1; i <= static_cast<unsigned>(plan.holders); ++i)
    holders_.push_back(std::make_unique<key_holder>(around_, cluster_, i));
  for (unsigned i = 1; i <= static_cast<unsigned>(plan.watchers); ++i)
    watchers_.push_back(std::make_unique<watcher>(around_, cluster_, i));
  if (!holders_.empty() || !watchers_.empty()) around_.keys.record();
  if (plan.workload.contains("transfer")) history_.accounts = workload::accounts();
  probed_.resize(cluster_.nodes().size());
  prober_ = around_.actors.listener([this](caf::message m) {
    if (m.size() == 0 || !m.match_element<answer_batch>(0)) return;
    for (auto& a : m.get_as<answer_batch>(0).answers) {
      if (auto* r = std::get_if<command_result>(&a.body)) answered_ = *r;
      if (std::holds_alternative<command_result>(a.body) && probes_.contains(a.id))
        probed_[probes_[a.id]] = true;
    }
  });
  around_.actors.interrupted = [this] { return broken(); };
}

void world::violated(const std::string& checker, const std::string& what) {
  if (!result_.violation.empty()) return;
  result_.checker = checker;
  result_.violation = what;
}

verdict world::run() {
  cluster_.start();
  maintain();
  for (auto& c : clients_)
    c->start();
  for (auto& h : holders_)
    h->start();
  for (auto& w : watchers_)
    w->start();
  if (!around_.random.one_in(4)) pass(begin_ms);
  cluster_.begin_faults();
  pass(scenario_.storm_ms);
  cluster_.end_faults();
  for (auto& c : clients_)
    c->retire();
  for (auto& h : holders_)
    h->retire();
  settle();
  if (!broken()) {
    compare_states();
    read_everything();
    compare_indexes();
    if (scenario_.archives) check_archive();
  }
  if (!around_.check.violation().empty()) violated("observer", around_.check.violation());
  if (around_.check.judges())
    check_history();
  else
    around_.reached("history ended with the leader that could know");
  if (!broken() && !cluster_.backup().first.empty()) begin_from_backup();
  result_.digest = around_.log.digest();
  result_.operations = history_.operations.size();
  result_.turns = around_.actors.turns();
  around_.seen.reached("states compared", around_.check.states_compared());
  return result_;
}

bool world::pass(std::int64_t ms, const std::function<bool()>& done) {
  auto& time = around_.time;
  for (auto end = time.now() + ms; !time.empty() && time.next_time() <= end;) {
    auto next = time.next_time();
    around_.actors.advance(next - time.now());
    time.move_to(next);
    time.run_due();
    if (!around_.actors.run()) violated("livelock", "the actors of the nodes do not come to rest");
    cluster_.watch();
    if (broken()) return false;
    if (done && done()) return true;
  }
  return false;
}

void world::pass(std::int64_t ms) {
  pass(ms, nullptr);
}

void world::maintain() {
  around_.wires.maintain();
  around_.time.in(network::maintenance_ms, [this] { maintain(); });
}

void world::settle() {
  if (broken()) return;
  auto began = around_.time.now();
  if (!pass(progress_ms, [this] { return progress(); }) && !broken()) {
    std::string missing;
    for (std::size_t i = 0; i < probed_.size(); ++i)
      if (!probed_[i]) missing += " " + cluster_.nodes()[i]->name();
    for (auto& n : cluster_.nodes()) {
      auto st = n->runs() ? n->status() : cluster_status{};
      missing += "\n  " + n->name() + (n->runs() ? "" : " does not run,") + " role " +
                 std::to_string(static_cast<int>(st.role)) + " term " + std::to_string(st.term.value) +
                 " leader " + st.leader.name + " commit " + std::to_string(st.commit.value) + " applied " +
                 std::to_string(st.applied.value) + " last " + std::to_string(st.last.value);
      missing += " members";
      for (auto& m : st.members)
        missing += " " + m.id.name + (m.voter ? "" : "(learner)");
    }
    return violated("progress", "no write was taken within " + std::to_string(progress_ms) +
                                    " ms after the last fault at" + missing +
                                    "\n  links: " + around_.wires.describe());
  }
  around_.say("every node took a write after " + std::to_string(around_.time.now() - began) + " ms");
  if (!pass(client_end_ms, [this] { return all_idle(clients_); }) && !broken())
    return violated("answers", "a client got no answer, good or bad, to what it asked");
  auto ended = [this] { return all_idle(holders_) && !around_.keys.ends_to_come(); };
  if (!holders_.empty() && !pass(keys_end_ms, ended) && !broken())
    return violated("ends", "keys or leases still exist " + std::to_string(keys_end_ms) +
                                " ms after everybody has ceased to renew them");
  if (!pass(rest_ms, [this] { return at_rest(); }) && !broken())
    violated("progress", "the nodes do not come to the same index within " + std::to_string(rest_ms) + " ms");
  finish_watching();
}

void world::finish_watching() {
  if (broken()) return;
  auto members = cluster_.members();
  for (std::size_t i = 0; i < watchers_.size(); ++i)
    watchers_[i]->retire(*members[i % members.size()]);
  if (!watchers_.empty() && !pass(client_end_ms, [this] { return all_idle(watchers_); }) && !broken())
    violated("watches", "a watcher does not see the newest changes");
}

/// Twice a second, sends a write to each node that has not accepted one yet.
bool world::progress() {
  auto& nodes = cluster_.nodes();
  auto members = cluster_.members();
  bool all = !members.empty();
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    bool counts = std::find(members.begin(), members.end(), nodes[i].get()) != members.end();
    if (probed_[i] || !counts) continue;
    all = false;
    if (!nodes[i]->runs()) continue;
    if (around_.time.now() / 500 == static_cast<std::int64_t>(last_probe_)) continue;
    auto id = static_cast<std::uint64_t>(around_.time.now()) * 16 + i;
    probes_[id] = i;
    request_batch batch;
    command c;
    c.body = transaction{{}, {put_operation{"probe/" + nodes[i]->name(), blob{"alive"}, {}}}, {}};
    batch.requests.push_back({id, 2'000, write_request{encode_command(c)}});
    nodes[i]->ask(prober_, std::move(batch));
  }
  last_probe_ = static_cast<std::uint64_t>(around_.time.now() / 500);
  return all;
}

bool world::at_rest() {
  auto* l = cluster_.leader();
  if (!l) return false;
  auto goal = l->status().last;
  for (auto* n : cluster_.members()) {
    auto* m = n->machine();
    if (!m || m->applied() != goal || m->pending_vectors() != 0) return false;
  }
  return true;
}

void world::compare_states() {
  for (auto* n : cluster_.members())
    around_.check.state_reached(n->name(), n->machine()->applied(), digest_of(*n->machine()));
}

/// Reads everything that every node holds in the end, for the checkers.
void world::read_everything() {
  for (auto* n : cluster_.members())
    for (auto* prefix : {"r/", "c/", "a/", "b/", "n/", "s/", "t/", "x/", "d/"}) {
      range_query all;
      all.start = prefix;
      all.end = prefix_end(prefix);
      all.limit = 100'000;
      all.bytes_max = 1u << 30;
      std::vector<checkers::cell> cells;
      auto found = n->machine()->run(all);
      for (auto& kv : found.items) {
        kv.value = kv.value.loaded();
        for (auto& c : workload::cells_of(kv))
          cells.push_back(std::move(c));
      }
      auto op = checkers::make_final_read(n->name(), prefix, std::move(cells));
      op.client = 1'000 + n->number();
      op.called = around_.moment();
      op.returned = around_.moment();
      op.revision = found.revision.value;
      history_.operations.push_back(std::move(op));
    }
}

search::catalog world::built_afresh(const storage::state_machine& m) {
  search::engine_settings settings;
  settings.vectors.emplace();
  settings.vectors->dimension = test::test_model().dimension;
  auto made = search::catalog::make(settings);
  made->use(m.collections());
  test::fake_model model{test::test_model().dimension};
  range_query all;
  all.limit = 100'000;
  all.bytes_max = 1u << 30;
  for (auto& item : m.run(all).items) {
    made->put(item.key, item.value, item.type, item.mod_revision);
    const auto* in = m.collections().of_key(item.key);
    if (in && !in->settings.embeds()) continue;
    auto text = search::embeddable_text({item.key, item.value.loaded().view(), item.type, item.mod_revision},
                                        in ? in->settings.embedded_fields : std::vector<std::string>{});
    auto vectors = model.embed(text);
    if (text.empty() || !vectors) continue;
    if (!made->put_embedding(item.key, item.mod_revision, vectors->passages, vectors->vectors))
      violated("index", "a vector that was made cannot be kept");
  }
  return *std::move(made);
}

void world::compare_indexes() {
  if (!scenario_.searches) return;
  // The indexes follow the key spaces without a bound on the delay.
  pass(2'000);
  for (auto* n : cluster_.members()) {
    auto* index = n->index();
    if (!index) return violated("index", n->name() + " has none");
    const auto model = built_afresh(*n->machine());
    if (index->digest() != model.digest())
      return violated("index", "the index of " + n->name() + " is not what its key space says");
    around_.reached("indexes compared");
    for (const auto* query : {"word0", "word1 word2", "alias", "term3", "*"}) {
      search_request asked;
      asked.query = query;
      if (search_in(*index, asked).hits != search_in(model, asked).hits)
        return violated("index", n->name() + " answers a search for " + query + " unlike a new index");
    }
    if (!n->machine()->collections().empty()) around_.reached("searches in collections compared");
  }
}

void world::check_archive() {
  const auto is_archived = [this, since_ms = around_.unix_ms()] {
    const auto* leader = cluster_.leader();
    return leader != nullptr && leader->status().backup->restorable_unix_ms >= since_ms;
  };
  // The pauses between failed full backups grow with the outage.
  if (!pass(2 * scenario_.storm_ms, is_archived)) {
    if (!broken()) violated("archive", "it does not reach the present after the last fault");
    return;
  }
  if (auto wrong = around_.archive.check_at_end(around_.unix_ms(), around_.random, around_.seen))
    violated("archive", *wrong);
}

void world::check_history() {
  auto report = checkers::check_all(history_);
  if (report.result == checkers::verdict::violation)
    violated(report.findings[0].rule, checkers::describe(report, history_));
  if (report.result == checkers::verdict::undecided) around_.reached("history undecided");
}

} // namespace troupe::simulation
