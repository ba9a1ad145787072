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
/// Bytes of vectors in one proposal; the rest of a batch is embedded again with the next batch.
constexpr std::size_t proposal_bytes = 4 * 1024 * 1024;
/// A new cluster leaves its first feature level within moments, and is not ready until it has its model.
constexpr std::int64_t first_level_pause_ms = 50;

raft_actor raft_of(embedder_pointer self) {
  return caf::actor_cast<raft_actor>(self->state.raft);
}

/// The last tick may be a second old.
void note_time(embedder_state& s) {
  if (s.options.own_tick_ms != 0) s.now_ms = std::max(s.now_ms, s.options.now_ms());
}

/// A tick begins the next batch, from resume_ms on.
void await_tick(embedder_pointer self) {
  auto& s = self->state;
  s.busy = false;
  if (s.options.own_tick_ms == 0 || !s.background || s.now_ms < s.own_tick_due_ms) return;
  s.own_tick_due_ms = std::max(s.resume_ms, s.now_ms + s.options.own_tick_ms);
  self->delayed_send(self, std::chrono::milliseconds(s.own_tick_due_ms - s.now_ms), tick{s.own_tick_due_ms});
}

/// Retries after pause_ms, by the tick. The values are still waiting in the replicated state.
void pause(embedder_pointer self) {
  auto& s = self->state;
  note_time(s);
  s.resume_ms = s.now_ms + s.options.pause_ms;
  await_tick(self);
}

void propose(embedder_pointer self, command c) {
  auto& s = self->state;
  s.proposed = ++s.last_request;
  request_batch batch;
  batch.requests.push_back(
      {s.proposed, proposal_timeout_ms, write_request{encode_command(c)}, {member_caller}});
  self->send(raft_of(self), std::move(batch), answer_sink_actor{self});
}

/// Logs at most once a minute, since an endpoint may be unavailable for long.
void warn(embedder_state& s, const std::string& why) {
  if (s.now_ms < s.next_warning_ms) return;
  s.next_warning_ms = s.now_ms + 60'000;
  const auto& alias = s.options.model.alias;
  spdlog::warn("embedding: values wait for their vectors{}{}: {}", alias.empty() ? "" : " of the model ",
               alias, why);
}

/// Whether a value without a vector is marked as failed now. Only its own refusals count.
bool is_given_up(embedder_state& s, const key_value& value, const embedding_attempt& a, bool outage) {
  const auto& o = s.options;
  const auto which = "the value of revision " + std::to_string(value.mod_revision.value);
  if (a.result == attempt_result::unavailable) {
    if (!outage) s.suspects.unanswered(value, s.now_ms, o.pause_ms);
    warn(s, outage ? a.why : which + " gets no answer: " + a.why);
    return false;
  }
  if (s.suspects.refused(value, s.now_ms, o.pause_ms) < o.tries_max) return false;
  spdlog::error("embedding: giving up on {} until `troupe embeddings retry`: {}", which, a.why);
  return true;
}

/// The stored embeddings of a batch. Values that were not embedded are left out and tried again later.
transaction value_embeddings(embedder_state& s, const std::vector<key_value>& values,
                             const std::vector<embedding_attempt>& attempts, bool outage) {
  transaction out;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < values.size() && bytes < proposal_bytes; ++i) {
    const auto& a = attempts[i];
    const bool has_outcome = a.result == attempt_result::embedded || a.result == attempt_result::nothing;
    if (!has_outcome && !is_given_up(s, values[i], a, outage)) continue;
    s.suspects.forget(values[i]);
    bytes += a.made.vectors.size() * sizeof(float);
    out.success.emplace_back(
        embedding_of(values[i].key, values[i].mod_revision, storage::embedded_by(s.model, s.collections), a));
  }
  return out;
}

void on_embedded(embedder_pointer self, const std::vector<key_value>& values,
                 const std::vector<embedding_attempt>& attempts, bool outage, double seconds) {
  auto& s = self->state;
  auto t = value_embeddings(s, values, attempts, outage);
  std::uint64_t embedded = 0;
  std::uint64_t failed = 0;
  for (auto& op : t.success) {
    auto outcome = std::get<put_embedding_operation>(op).outcome;
    embedded += outcome == embedding_outcome::embedded;
    failed += outcome == embedding_outcome::failed;
  }
  s.options.report(embedded, failed, seconds);
  if (t.success.empty()) return await_tick(self);
  command c;
  c.body = std::move(t);
  propose(self, std::move(c));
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
  std::vector<batch_share> shares(s.threads);
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto& v = values[i];
    auto text = text_to_embed(s.options.scope, s.collections, v.key, v.value.view(), v.type);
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
  s.rest_ms = std::max(s.rest_ms, made.rest_ms);
  if (!made.outage.empty()) {
    batch.outage = true;
    s.resume_ms =
        s.now_ms + s.options.pause_ms; // a longer pause is kept by the provider, where it can be ended
    // One of these texts may be what brings the endpoint down, so the later values go first.
    if (made.retry_after_ms == 0) s.skip_to = {batch.values.back().mod_revision, batch.values.back().key};
  }
  if (--batch.open_requests > 0) return;
  const bool gives_way = s.are_writes && s.rest_ms > 0;
  s.threads = gives_way ? (s.threads + 1) / 2 : std::min(s.threads + 1, s.options.threads);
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

/// A batch is so many times as large as the options say. Between two batches all threads wait for the log, so
/// they are long while there are no writes to give way to.
std::size_t batch_scale(const embedder_state& s) {
  constexpr std::size_t without_writes = 4;
  return s.threads * (s.are_writes || s.threads == 1 ? 1 : without_writes);
}

/// Whether the model of the cluster file would drop vectors that only clients can make again, or all vectors
/// without a replacement, and the file does not allow it.
bool would_lose(const embedder_options& o, const embedding_model& now) {
  return !o.replace && now.provider != embedding_provider::none &&
         (now.provider == embedding_provider::client || o.model.provider == embedding_provider::none);
}

/// Every new cluster passes through the lower levels, so the first line is no warning.
void say_level_is_missing(embedder_state& s, feature_level level) {
  if (s.now_ms < s.next_level_notice_ms) return;
  spdlog::log(s.next_level_notice_ms == 0 ? spdlog::level::info : spdlog::level::warn,
              "embedding: the model \"{}\" waits for feature level {}, which passage_bytes, query_prefix and "
              "document_prefix need; the cluster is at level {}, and nothing is embedded until it rises",
              s.options.model.name, levels::embedding_settings, level);
  s.next_level_notice_ms = s.now_ms + 60'000;
}

bool keeps_its_model(const embedder_options& o, const pending_values& p) {
  const bool is_new = o.cluster_is_new || p.revision == revision_t{};
  return o.only_for_new_cluster && (!is_new || p.embedding.model.provider != embedding_provider::none);
}

void say_model_is_kept(embedder_state& s, const embedding_model& now) {
  if (std::exchange(s.said_kept, true)) return;
  if (now.provider == embedding_provider::none)
    spdlog::info("embedding: this cluster has data and no model, and stays so; for semantic search, set "
                 "[embedding] model_dir in a configuration file");
  else
    spdlog::warn(
        "embedding: the cluster keeps its model \"{}\" and its vectors; this node embeds nothing until "
        "[embedding] in a configuration file names a model",
        now.name);
}

/// For an alias: the model of a collection that has another one than the configuration, if there is any.
storage::embedding_state model_in_force(const embedding_model& own, const pending_values& p) {
  if (own.alias.empty()) return p.embedding;
  storage::embedding_state now{storage::embedded_by(p.embedding.id, p.collections), own};
  for (const auto& row : p.collections.rows())
    if (const auto& model = row->settings.model; model && model->alias == own.alias && model != own)
      now.model = *model;
  return now;
}

/// Proposes the model of the leader's cluster file unless the cluster has it. Returns false if it has.
bool set_model(embedder_pointer self, const pending_values& p) {
  auto& s = self->state;
  const auto now = model_in_force(s.options.model, p);
  if (std::exchange(s.model, now.id) != now.id) s.suspects.clear();
  s.has_model = now.model == s.options.model;
  if (s.has_model) return false;
  if (keeps_its_model(s.options, p)) {
    say_model_is_kept(s, now.model);
    pause(self);
    return true;
  }
  // While nodes are upgraded, leaders of both versions would embed everything again and again.
  if (!s.options.replace && is_earlier_version(s.options.model, now.model)) {
    if (s.now_ms >= s.next_warning_ms)
      spdlog::warn("embedding: the cluster's model is \"{}\", which this node does not know yet; nothing is "
                   "embedded until a node of the later version is the leader",
                   now.model.name);
    s.next_warning_ms = std::max(s.next_warning_ms, s.now_ms + 60'000);
    pause(self);
    return true;
  }
  if (would_lose(s.options, now.model)) {
    if (s.now_ms >= s.next_warning_ms)
      spdlog::error("embedding: the cluster has vectors of \"{}\" and this node's configuration file names "
                    "\"{}\"; they are kept and nothing is embedded, unless [embedding] says replace = true",
                    now.model.name, s.options.model.name);
    s.next_warning_ms = std::max(s.next_warning_ms, s.now_ms + 60'000);
    pause(self);
    return true;
  }
  if (s.options.model.has_text_settings() && p.level < levels::embedding_settings) {
    say_level_is_missing(s, p.level);
    s.resume_ms = s.now_ms + (p.level == feature_level_first ? first_level_pause_ms : s.options.pause_ms);
    await_tick(self);
    return true;
  }
  if (now.model.provider == embedding_provider::none)
    spdlog::info("embedding: setting the cluster's model to \"{}\"", s.options.model.name);
  else if (!now.model.alias.empty())
    spdlog::warn("embedding: the model {} becomes \"{}\" (was \"{}\"); its collections are embedded again",
                 now.model.alias, s.options.model.name, now.model.name);
  else
    spdlog::warn("embedding: the cluster's model becomes \"{}\" (was \"{}\"); all values are embedded again",
                 s.options.model.name, now.model.name);
  command c;
  c.body = set_embedding{s.options.model};
  propose(self, std::move(c));
  return true;
}

void next_batch(embedder_pointer self) {
  auto& s = self->state;
  if (!s.leads || s.busy) return;
  note_time(s);
  if (s.now_ms < s.resume_ms) return await_tick(self);
  s.busy = true;
  auto epoch = s.epoch;
  // The first request of an epoch must not wait for values: its answer says which model the cluster has.
  // Nor must one whose last answer had another model, which may be proposed again.
  bool wait = s.has_model || (!s.model && s.options.model.provider == embedding_provider::none);
  self->request(s.storage, caf::infinite,
                pending_request{s.model,
                                wait,
                                s.options.batch_bytes * batch_scale(s),
                                s.skip_to.first,
                                s.skip_to.second,
                                {},
                                s.options.model.alias})
      .then(
          [=](pending_values& p) {
            auto& s = self->state;
            if (s.epoch != epoch) return;
            note_time(s);
            s.collections = p.collections;
            if (set_model(self, p)) return;
            const auto rest_ms = std::exchange(s.rest_ms, 0);
            const auto values_max = s.options.batch_values * batch_scale(s);
            s.are_writes = std::exchange(s.written, p.revision) != p.revision;
            if (s.are_writes && rest_ms > 0) {
              s.resume_ms = s.now_ms + rest_ms;
              return await_tick(self);
            }
            if (p.values.empty() || !s.background) {
              s.skip_to = {}; // the tick asks again, from the oldest value on
              return await_tick(self);
            }
            std::pair last{p.values.back().mod_revision, p.values.back().key};
            auto batch = s.suspects.next_batch(std::move(p.values), values_max, s.now_ms);
            if (batch.empty()) {
              s.busy = false;
              s.skip_to = std::move(last);
              return next_batch(self);
            }
            s.skip_to = {};
            embed(self, std::move(batch));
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
  s.has_model = false;
  s.suspects.clear();
  s.skip_to = {};
  s.resume_ms = 0;
  next_batch(self);
}

} // namespace

std::optional<std::string> text_to_embed(const search::index_scope& scope,
                                         const collection_table& collections, std::string_view key,
                                         std::string_view value, media_type type) {
  if (!scope.covers(key, type, value.size())) return std::nullopt;
  const auto* in = collections.of_key(key);
  if (in && !in->settings.embeds()) return std::nullopt;
  const search::document d{key, value, type, {}};
  auto text = in ? search::embeddable_text(d, in->settings.embedded_fields, search::html_fields(in->settings))
                 : search::embeddable_text(d);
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
        self->state.now_ms = std::max(self->state.now_ms, t.steady_ms);
        next_batch(self);
      },
  };
}

} // namespace troupe
