#include "actors/search/embedder_actor.hpp"

#include "actors/raft/raft_messages.hpp"
#include "command/codec.hpp"
#include "command/vectors.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>

namespace troupe {

namespace {

constexpr std::uint32_t proposal_timeout_ms = 30'000;
/// Bytes of vectors in one proposal; the rest of a batch is embedded again with the next batch.
constexpr std::size_t proposal_bytes = 4 * 1024 * 1024;

raft_actor raft_of(embedder_pointer self) {
  return caf::actor_cast<raft_actor>(self->state.raft);
}

/// Retries after pause_ms, by the tick. The values are still waiting in the replicated state.
void pause(embedder_pointer self) {
  auto& s = self->state;
  s.busy = false;
  s.resume_ms = s.now_ms + s.options.pause_ms;
}

void propose(embedder_pointer self, command c) {
  auto& s = self->state;
  s.proposed = ++s.last_request;
  request_batch batch;
  batch.requests.push_back(
      {s.proposed, proposal_timeout_ms, write_request{encode_command(c)}, {member_caller}});
  self->send(raft_of(self), std::move(batch), answer_sink_actor{self});
}

/// Whether a value that was not embedded is marked as failed now. A try counts only if other texts were
/// embedded since the last one: if nothing can be embedded, the cause is the provider and not this value.
bool given_up(embedder_state& s, const std::pair<revision_t, std::string>& name) {
  if (s.failures.size() >= embedder_state::failures_max) s.failures.clear();
  auto& failure = s.failures[name];
  if (failure.tries == 0 || s.successes > failure.successes) ++failure.tries;
  failure.successes = s.successes;
  return failure.tries >= s.options.tries_max;
}

/// Logs at most once a minute, since an endpoint may be unavailable for long.
void warn(embedder_state& s, const std::string& why) {
  if (s.now_ms < s.next_warning_ms) return;
  s.next_warning_ms = s.now_ms + 60'000;
  spdlog::warn("embedding: values wait for their vectors: {}", why);
}

/// The stored embeddings of a batch. Values that were not embedded are left out and tried again later.
transaction value_embeddings(embedder_pointer self, const std::vector<key_value>& values,
                             const std::vector<std::optional<embedding_attempt>>& attempts) {
  auto& s = self->state;
  transaction out;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < values.size() && bytes < proposal_bytes; ++i) {
    auto a = attempts[i].value_or(embedding_attempt{attempt_result::nothing, {}, {}});
    std::pair name{values[i].mod_revision, values[i].key};
    if (a.result == attempt_result::unavailable || a.result == attempt_result::failed) {
      warn(s, a.why);
      if (!given_up(s, name)) continue;
      spdlog::error("embedding: a value of revision {} is given up: {}", name.first.value, a.why);
      a.result = attempt_result::failed;
    }
    s.successes += a.result == attempt_result::embedded;
    s.failures.erase(name);
    bytes += a.made.vectors.size() * sizeof(float);
    out.success.emplace_back(embedding_of(name.second, name.first, s.model, a));
  }
  return out;
}

void on_embedded(embedder_pointer self, const std::vector<key_value>& values,
                 const std::vector<std::optional<embedding_attempt>>& attempts, double seconds) {
  auto& s = self->state;
  auto t = value_embeddings(self, values, attempts);
  std::uint64_t embedded = 0;
  std::uint64_t failed = 0;
  for (auto& op : t.success) {
    auto outcome = std::get<put_embedding_operation>(op).outcome;
    embedded += outcome == embedding_outcome::embedded;
    failed += outcome == embedding_outcome::failed;
  }
  s.options.report(embedded, failed, seconds);
  // When the whole batch failed, the next batch takes the values after it; the tick later starts over.
  bool none = t.success.empty();
  s.skip_to =
      none ? std::pair{values.back().mod_revision, values.back().key} : std::pair<revision_t, std::string>{};
  if (none) return pause(self);
  command c;
  c.body = std::move(t);
  propose(self, std::move(c));
}

/// A text that every model can embed. A batch begins with it after a value could not be embedded, to find out
/// whether the provider or the value is the cause.
constexpr std::string_view probe_text = "hello";

void embed(embedder_pointer self, std::vector<key_value> values) {
  auto& s = self->state;
  if (values.size() > s.options.batch_values) values.resize(s.options.batch_values);
  std::vector<std::optional<embedding_attempt>> attempts(values.size());
  std::vector<std::size_t> places;
  embed_texts texts;
  bool probing = !s.failures.empty();
  if (probing) texts.texts.emplace_back(probe_text);
  for (std::size_t i = 0; i < values.size(); ++i) {
    auto& v = values[i];
    if (auto text = text_to_embed(s.options.scope, v.key, v.value.view(), v.type)) {
      texts.texts.push_back(std::move(*text));
      places.push_back(i);
    }
  }
  if (places.empty()) return on_embedded(self, values, attempts, 0);
  auto epoch = s.epoch;
  auto began = std::chrono::steady_clock::now();
  // No time-out: the worker always answers, since embedding each text is bounded in time.
  self->request(s.background, caf::infinite, std::move(texts))
      .then(
          [=](embedded_texts& made) mutable {
            auto& s = self->state;
            if (s.epoch != epoch) return;
            if (probing && made.attempts.front().result == attempt_result::embedded) ++s.successes;
            for (std::size_t i = 0; i < places.size(); ++i)
              attempts[places[i]] = std::move(made.attempts[i + probing]);
            s.rest_ms = made.rest_ms;
            std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
            on_embedded(self, values, attempts, took.count());
          },
          [=](const caf::error& e) {
            if (self->state.epoch != epoch) return;
            spdlog::error("embedding: the worker did not answer: {}", self->system().render(e));
            pause(self);
          });
}

/// Whether the model of the cluster file would drop vectors that only clients can make again, or all vectors
/// without a replacement, and the file does not allow it.
bool would_lose(const embedder_options& o, const embedding_model& now) {
  return !o.replace && now.provider != embedding_provider::none &&
         (now.provider == embedding_provider::client || o.model.provider == embedding_provider::none);
}

/// Proposes the model of the leader's cluster file unless the cluster has it. Returns false if it has.
bool set_model(embedder_pointer self, const storage::embedding_state& now) {
  auto& s = self->state;
  s.model = now.id;
  if (now.model == s.options.model) return false;
  // While nodes are upgraded, leaders of both versions would embed everything again and again.
  if (!s.options.replace && is_earlier_version(s.options.model, now.model)) {
    if (s.now_ms >= s.next_warning_ms)
      spdlog::warn("embedding: the cluster's model is \"{}\", which this node does not know yet; nothing is "
                   "embedded until a node of the later version leads",
                   now.model.name);
    s.next_warning_ms = std::max(s.next_warning_ms, s.now_ms + 60'000);
    pause(self);
    return true;
  }
  if (would_lose(s.options, now.model)) {
    if (s.now_ms >= s.next_warning_ms)
      spdlog::error(
          "embedding: the cluster has vectors of \"{}\" and this node's cluster file names \"{}\"; they "
          "are kept and nothing is embedded, unless [embedding] says replace = true",
          now.model.name, s.options.model.name);
    s.next_warning_ms = std::max(s.next_warning_ms, s.now_ms + 60'000);
    pause(self);
    return true;
  }
  if (now.model.provider == embedding_provider::none)
    spdlog::info("embedding: the cluster's model is to be \"{}\"", s.options.model.name);
  else
    spdlog::warn("embedding: the cluster's model becomes \"{}\" (was \"{}\"); all vectors are made anew",
                 s.options.model.name, now.model.name);
  command c;
  c.body = set_embedding{s.options.model};
  propose(self, std::move(c));
  return true;
}

void next_batch(embedder_pointer self) {
  auto& s = self->state;
  if (!s.leads || s.busy || s.now_ms < s.resume_ms) return;
  s.busy = true;
  auto epoch = s.epoch;
  // The first request of an epoch must not wait for values: its answer says which model the cluster has.
  bool wait = static_cast<bool>(s.model) || s.options.model.provider == embedding_provider::none;
  self->request(s.storage, caf::infinite,
                pending_request{s.model, wait, s.options.batch_bytes, s.skip_to.first, s.skip_to.second})
      .then(
          [=](pending_values& p) {
            auto& s = self->state;
            if (s.epoch != epoch) return;
            if (set_model(self, p.embedding)) return;
            const auto rest_ms = std::exchange(s.rest_ms, 0);
            const bool are_writes = std::exchange(s.written, p.revision) != p.revision;
            if (are_writes && rest_ms > 0) {
              s.busy = false;
              s.resume_ms = s.now_ms + rest_ms;
              return;
            }
            if (p.values.empty() || !s.background) {
              s.busy = false; // the tick asks again, from the oldest value on
              s.skip_to = {};
              return;
            }
            embed(self, std::move(p.values));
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
  s.model = {};
  s.failures.clear();
  s.skip_to = {};
  s.resume_ms = 0;
  next_batch(self);
}

} // namespace

std::optional<std::string> text_to_embed(const search::index_scope& scope, std::string_view key,
                                         std::string_view value, media_type type) {
  if (!scope.covers(key, type, value.size())) return std::nullopt;
  auto text = search::embeddable_text({key, value, type, {}});
  if (text.empty()) return std::nullopt;
  return text;
}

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
  s.foreground = std::move(foreground);
  s.background = std::move(background);
  return {
      [=](const answer_batch& batch) {
        for (auto& a : batch.answers)
          on_answer(self, a);
      },
      [=](embed_writes& batch, const answer_sink_actor& sink) { embed_and_write(self, batch, sink); },
      [=](const leadership& l) { on_leadership(self, l.leads); },
      [=](const tick& t) {
        self->state.now_ms = t.steady_ms;
        next_batch(self);
      },
  };
}

} // namespace troupe
