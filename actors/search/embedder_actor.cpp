#include "actors/search/embedder_actor.hpp"

#include "actors/messages/raft_messages.hpp"
#include "command/codec.hpp"
#include "command/vectors.hpp"
#include "search/engine/chosen_fields.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>

namespace troupe {

namespace {

constexpr std::uint32_t proposal_timeout_ms = 30'000;
/// A new cluster leaves its first feature level within moments, and is not ready until it has its model.
constexpr std::int64_t first_level_pause_ms = 50;

raft_actor raft_of(embedder_pointer self) {
  return caf::actor_cast<raft_actor>(self->state.raft);
}

/// The last tick may be a second old.
void note_time(embedder_state& s) {
  if (s.options.own_tick_ms != 0) s.pace.time_passed(s.options.now_ms());
}

/// A tick begins the next batch, once the pause is over.
void await_tick(embedder_pointer self) {
  auto& s = self->state;
  s.busy = false;
  if (const auto due_ms = s.background ? s.pace.next_own_tick() : std::nullopt)
    self->delayed_send(self, std::chrono::milliseconds(*due_ms - s.pace.now_ms()), tick{*due_ms});
}

/// Retries after pause_ms, by the tick. The values are still waiting in the replicated state.
void pause(embedder_pointer self) {
  auto& s = self->state;
  note_time(s);
  s.pace.pause_for(s.options.pause_ms);
  await_tick(self);
}

void propose(embedder_pointer self, decltype(command::body) what) {
  auto& s = self->state;
  command c;
  c.body = std::move(what);
  s.proposed = ++s.last_request;
  request_batch batch;
  batch.requests.push_back(
      {s.proposed, proposal_timeout_ms, write_request{encode_command(c)}, {member_caller}});
  self->send(raft_of(self), std::move(batch), answer_sink_actor{self});
}

void warn(embedder_state& s, const std::string& why) {
  if (!s.pace.may_warn()) return;
  const auto& alias = s.options.model.alias;
  spdlog::warn("embedding: values wait for their vectors{}{}: {}", alias.empty() ? "" : " of the model ",
               alias, why);
}

/// Whether a value without a vector is marked as failed now. Only its own refusals count.
bool is_given_up(embedder_state& s, const key_value& value, const embedding_attempt& a, bool outage) {
  const auto& o = s.options;
  const auto which = "the value of revision " + std::to_string(value.mod_revision.value);
  if (a.result == attempt_result::unavailable) {
    if (!outage) s.suspects.unanswered(value, s.pace.now_ms(), o.pause_ms);
    warn(s, outage ? a.why : which + " gets no answer: " + a.why);
    return false;
  }
  if (s.suspects.refused(value, s.pace.now_ms(), o.pause_ms) < o.tries_max) return false;
  spdlog::error("embedding: giving up on {} until `troupe embeddings retry`: {}", which, a.why);
  return true;
}

/// Proposes the embeddings of a batch. Values that were not embedded are left out and tried again later.
void on_embedded(embedder_pointer self, const std::vector<key_value>& values,
                 const std::vector<embedding_attempt>& attempts, bool outage, double seconds) {
  auto& s = self->state;
  const auto model = storage::embedded_by(s.model.id(), s.model.collections());
  std::uint64_t embedded = 0;
  std::uint64_t failed = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto& a = attempts[i];
    const bool has_outcome = a.result == attempt_result::embedded || a.result == attempt_result::nothing;
    if (!has_outcome && !is_given_up(s, values[i], a, outage)) continue;
    s.suspects.forget(values[i]);
    embedded += a.result == attempt_result::embedded;
    failed += a.result == attempt_result::failed;
    s.unstored.add(embedding_of(values[i].key, values[i].mod_revision, model, a));
  }
  s.options.report(embedded, failed, seconds);
  if (s.unstored.empty()) return await_tick(self);
  propose(self, s.unstored.next_proposal());
}

/// A batch whose texts are with the worker, in one request for each thread.
struct open_batch {
  std::vector<key_value> values;
  std::vector<embedding_attempt> attempts;
  std::size_t open_requests = 0;
  bool outage = false;
  std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
};

struct batch_share {
  embed_texts asked;
  std::vector<std::size_t> places; ///< of its texts in the batch
  std::size_t bytes = 0;
};

/// Each text goes to the share that has the fewest bytes so far.
std::vector<batch_share> shares_of(const embedder_state& s, const std::vector<key_value>& values) {
  std::vector<batch_share> shares(s.pace.threads());
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto& v = values[i];
    auto text = search::text_to_embed(s.options.scope, s.model.collections(), v.key, v.value.view(), v.type);
    if (!text) continue;
    auto& least = *std::ranges::min_element(shares, {}, &batch_share::bytes);
    least.bytes += text->size();
    least.asked.texts.push_back(std::move(*text));
    least.places.push_back(i);
  }
  std::erase_if(shares, [](const batch_share& one) { return one.places.empty(); });
  return shares;
}

void on_share_embedded(embedder_pointer self, open_batch& batch, const std::vector<std::size_t>& places,
                       embedded_texts& made) {
  auto& s = self->state;
  note_time(s);
  for (std::size_t i = 0; i < places.size(); ++i)
    batch.attempts[places[i]] = std::move(made.attempts[i]);
  s.pace.rest_for(made.rest_ms);
  if (!made.outage.empty()) {
    batch.outage = true;
    s.pace.pause_for(s.options.pause_ms); // a longer pause is kept by the provider, where it can be ended
    // One of these texts may be what brings the endpoint down, so the later values go first.
    if (made.retry_after_ms == 0)
      s.suspects.skip_to = {batch.values.back().mod_revision, batch.values.back().key};
  }
  if (--batch.open_requests > 0) return;
  s.pace.batch_ended();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - batch.began;
  on_embedded(self, batch.values, batch.attempts, batch.outage, took.count());
}

void embed(embedder_pointer self, std::vector<key_value> values) {
  auto& s = self->state;
  auto shares = shares_of(s, values);
  std::vector<embedding_attempt> attempts(values.size(), {attempt_result::nothing, {}, {}});
  if (shares.empty()) return on_embedded(self, values, attempts, false, 0);
  auto batch =
      std::make_shared<open_batch>(open_batch{std::move(values), std::move(attempts), shares.size()});
  auto epoch = s.epoch;
  // No time-out: the worker always answers, since embedding each text is bounded in time.
  for (auto& share : shares)
    self->request(s.background, caf::infinite, std::move(share.asked))
        .then(
            [=, places = std::move(share.places)](embedded_texts& made) {
              if (self->state.epoch == epoch) on_share_embedded(self, *batch, places, made);
            },
            [=](const caf::error& e) {
              if (self->state.epoch != epoch) return;
              ++self->state.epoch; // the other answers of this batch no longer count
              spdlog::error("embedding: the worker did not respond: {}", self->system().render(e));
              pause(self);
            });
}

void next_batch(embedder_pointer self);

void on_pending(embedder_pointer self, pending_values& p) {
  auto& s = self->state;
  note_time(s);
  const auto former_model = s.model.id();
  const auto step = s.model.compare_with(p, s.pace.now_ms());
  if (s.model.id() != former_model) s.suspects.clear();
  if (step == model_keeper::step::propose) return propose(self, set_embedding{s.options.model});
  if (step != model_keeper::step::embed) {
    s.pace.pause_for(step == model_keeper::step::wait_briefly ? first_level_pause_ms : s.options.pause_ms);
    return await_tick(self);
  }
  const auto values_max = s.options.batch_values * s.pace.batch_scale();
  if (s.pace.gives_way(p.revision)) return await_tick(self);
  s.suspects.skip_to = {};
  if (p.values.empty() || !s.background) return await_tick(self);
  std::pair last{p.values.back().mod_revision, p.values.back().key};
  auto batch = s.suspects.next_batch(std::move(p.values), values_max, s.pace.now_ms());
  if (!batch.empty()) return embed(self, std::move(batch));
  s.busy = false;
  s.suspects.skip_to = std::move(last);
  next_batch(self);
}

void next_batch(embedder_pointer self) {
  auto& s = self->state;
  if (!s.leads || s.busy) return;
  note_time(s);
  if (s.pace.is_paused()) return await_tick(self);
  s.busy = true;
  if (!s.unstored.empty()) return propose(self, s.unstored.next_proposal());
  auto epoch = s.epoch;
  self->request(s.storage, caf::infinite,
                pending_request{s.model.id(),
                                s.model.may_wait_for_values(),
                                s.options.batch_bytes * s.pace.batch_scale(),
                                s.suspects.skip_to.first,
                                s.suspects.skip_to.second,
                                {},
                                s.options.model.alias})
      .then(
          [=](pending_values& p) {
            if (self->state.epoch == epoch) on_pending(self, p);
          },
          [=](const caf::error&) {
            if (self->state.epoch == epoch) pause(self);
          });
}

void on_answer(embedder_pointer self, const answer& a) {
  auto& s = self->state;
  if (a.id == 0 || a.id != s.proposed) return;
  s.proposed = 0;
  if (!s.leads) return;
  auto* r = std::get_if<command_result>(&a.body);
  const auto* refused = std::get_if<refusal>(&a.body);
  // What can never be stored must not hold up the other values.
  if (r ? r->code == outcome::applied || r->code == outcome::malformed
        : refused && refused->kind == refusal_kind::invalid)
    s.unstored.proposal_ended();
  if (!r || r->code != outcome::applied) return pause(self);
  s.busy = false;
  next_batch(self);
}

void on_leadership(embedder_pointer self, bool leads) {
  auto& s = self->state;
  if (s.leads == leads) return;
  s.leads = leads;
  ++s.epoch;
  s.busy = false;
  s.proposed = 0;
  s.model.forget();
  s.suspects = {};
  s.unstored = {}; // The next leader embeds these values itself.
  s.pace.pause_for(0);
  next_batch(self);
}

} // namespace

put_embedding_operation embedding_of(std::string key, revision_t mod_revision, model_id model,
                                     const embedding_attempt& a) {
  put_embedding_operation out{std::move(key), mod_revision, model, embedding_outcome::skipped, {}};
  if (a.result == attempt_result::failed) out.outcome = embedding_outcome::failed;
  if (a.result == attempt_result::embedded) {
    out.outcome = embedding_outcome::embedded;
    out.vectors = encode_vectors(a.made);
  }
  return out;
}

embedder_actor::behavior_type embedder_behavior(embedder_pointer self, embedder_options options,
                                                caf::strong_actor_ptr raft, storage_actor storage,
                                                embed_worker_actor foreground,
                                                embed_worker_actor background) {
  auto& s = self->state;
  s.options = std::move(options);
  s.raft = std::move(raft);
  s.storage = std::move(storage);
  if (foreground) s.options.write_workers.push_back({s.options.model, std::move(foreground)});
  s.background = std::move(background);
  return {
      [=](const answer_batch& batch) {
        for (auto& a : batch.answers)
          on_answer(self, a);
      },
      [=](embed_writes& batch, const answer_sink_actor& sink) { embed_and_write(self, batch, sink); },
      [=](const leadership& l) { on_leadership(self, l.leads); },
      [=](const tick& t) {
        self->state.pace.time_passed(t.steady_ms);
        next_batch(self);
      },
  };
}

} // namespace troupe
