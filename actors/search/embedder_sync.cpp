// Writes that are embedded before they are proposed (?embed=sync), so that a semantic search finds the value
// as soon as the write is answered.

#include "actors/messages/raft_messages.hpp"
#include "actors/search/embedder_actor.hpp"
#include "base/excess.hpp"
#include "command/codec.hpp"
#include "command/vectors.hpp"
#include "search/engine/chosen_fields.hpp"

#include <chrono>

namespace troupe {

namespace {

/// For the model in force. A client waits for the write, so this is shorter than storage_timeout.
constexpr auto model_timeout = std::chrono::seconds(10);

/// One request on its way through storage, worker and Raft actor.
struct open_write {
  request received;
  answer_sink_actor sink;
  command what;
  std::int64_t deadline_ms = 0; ///< on the clock of the worker
  std::size_t bytes = 0;        ///< counted in sync_bytes
  pending_values state;
  std::map<const put_operation*, embedding_attempt> made;
};
using shared_write = std::shared_ptr<open_write>;

/// The last tick may be much older than the request, and the worker gets the texts before the next one.
std::int64_t time_of(const embedder_state& s) {
  return s.options.now_ms ? s.options.now_ms() : s.pace.now_ms();
}

void refuse(embedder_pointer self, const shared_write& w, refusal_kind kind, std::string why,
            std::uint32_t retry_after_ms = 1'000) {
  auto& s = self->state;
  s.sync.remove(w->bytes);
  s.answers.refuse(w->sink, w->received.id,
                   {kind, kind == refusal_kind::overloaded ? retry_after_ms : 0u, std::move(why)});
  s.answers.flush(static_cast<embedder_actor::base*>(self));
}

/// By key: those of the values that were put last.
using due_embeddings = std::map<std::string, put_embedding_operation>;

/// Takes the embeddings of the keys to which `nested` may give another value. A range is only ever deleted,
/// and the embedding of a deleted key is ignored.
due_embeddings take_written(due_embeddings& due, const transaction& nested) {
  due_embeddings taken;
  for_each_operation(nested, [&](const auto& op) {
    const auto f = op.footprint();
    if (f.writes != write_kind::none && !f.keys.is_range)
      taken.insert(due.extract(std::string{f.keys.start}));
  });
  return taken;
}

/// Adds a stored embedding for each key that the branch puts, for its last put only, which is the value that
/// stays. Keys for which the client itself stores an embedding are left out. All come at the end of a branch,
/// so that the results of the client's operations keep their places. `due`: of puts before the branch.
void add_embeddings(std::vector<operation>& branch, const open_write& w, due_embeddings due = {}) {
  const auto model = storage::embedded_by(w.state.embedding.id, w.state.collections);
  const auto note = [&]<class Op>(Op& op) {
    if constexpr (std::same_as<Op, put_operation>) {
      const auto found = w.made.find(&op);
      if (found != w.made.end()) due[op.key] = embedding_of(op.key, {}, model, found->second);
    } else if constexpr (std::same_as<Op, transaction>) {
      // Only the branch that runs knows whether these values stay.
      auto inherited = take_written(due, op);
      add_embeddings(op.success, w, inherited);
      add_embeddings(op.failure, w, std::move(inherited));
    } else {
      // A value that is not known before the entry is applied is embedded afterwards.
      const auto f = op.footprint();
      if (f.writes != write_kind::value && f.writes != write_kind::embedding) return;
      auto next = due.lower_bound(std::string{f.keys.start});
      while (next != due.end() && f.keys.contains(next->first))
        next = due.erase(next);
    }
  };
  for (auto& op : branch)
    std::visit(note, op);
  for (auto& entry : due)
    branch.emplace_back(std::move(entry.second));
}

bool computes_values(const transaction& t) {
  return any_operation(t, []<class Op>(const Op&) { return computes_value<Op>; });
}

void propose(embedder_pointer self, const shared_write& w) {
  auto& s = self->state;
  // The client has already been told that the outcome is unknown; it is better not to apply the write now.
  if (time_of(s) >= w->deadline_ms)
    return refuse(self, w, refusal_kind::overloaded, "not applied: embedding timed out");
  auto& t = std::get<transaction>(w->what.body);
  add_embeddings(t.success, *w);
  add_embeddings(t.failure, *w);
  if (const auto size = encoded_size(w->what); size > s.options.command_bytes_max)
    return refuse(self, w, refusal_kind::invalid,
                  describe_excess("with its vectors the command", size, s.options.command_bytes_max) +
                      "; split it");
  write_request embedded{encode_command(w->what), false, std::get<write_request>(w->received.body).warnings};
  request_batch batch;
  batch.requests.push_back({w->received.id, w->received.timeout_ms, std::move(embedded), w->received.from});
  s.sync.remove(w->bytes);
  self->send(caf::actor_cast<raft_actor>(s.raft), std::move(batch), w->sink);
}

/// The vectors of the value that a put replaces, if that has the same embedded text.
std::optional<passage_vectors> reusable_vectors(const embedder_options& options, const pending_values& state,
                                                const std::string& key, const std::string& text) {
  const auto former = std::ranges::find(state.former, key, &storage::key_change::key);
  if (former == state.former.end() || !former->embedding || former->embedding->vectors.empty() ||
      search::text_to_embed(options.scope, state.collections, key, former->value.view(), former->type) !=
          text)
    return std::nullopt;
  const auto bytes = former->embedding->vectors.view();
  return decode_vectors(bytes, dimension_of(bytes)).value();
}

/// The texts of a write that go to one model.
struct model_share {
  std::vector<const put_operation*> puts;
  embed_texts texts;
};
using model_shares = std::map<embed_worker_actor, model_share>;

/// Asks one model after the other, and proposes.
void embed(embedder_pointer self, const shared_write& w, model_shares shares) {
  auto& s = self->state;
  if (shares.empty()) return propose(self, w);
  auto next = shares.extract(shares.begin());
  const auto worker = next.key()->id();
  if (!s.sync.add_to_model(worker, w->bytes))
    return refuse(self, w, refusal_kind::overloaded, "too many writes wait for this model; not applied");
  auto& texts = next.mapped().texts;
  texts.deadline_ms = w->deadline_ms;
  texts.role = search::text_role::write;
  const auto timeout = texts.timeout(time_of(s));
  self->request(next.key(), timeout, std::move(texts))
      .then(
          [=, puts = std::move(next.mapped().puts)](embedded_texts& answer) mutable {
            self->state.sync.remove_from_model(worker, w->bytes);
            for (std::size_t i = 0; i < puts.size(); ++i) {
              auto& a = answer.attempts[i];
              if (a.result == attempt_result::failed)
                return refuse(self, w, refusal_kind::invalid,
                              "not applied: the embedding model refuses a value: " + a.why);
              if (a.result == attempt_result::unavailable)
                return refuse(self, w, refusal_kind::overloaded, "not applied: embedding failed: " + a.why,
                              answer.retry_hint_ms());
              w->made.emplace(puts[i], std::move(a));
            }
            embed(self, w, std::move(shares));
          },
          [=](const caf::error& why) {
            self->state.sync.remove_from_model(worker, w->bytes);
            refuse(self, w, refusal_kind::overloaded, "not applied: " + embedding_failure(why));
          });
}

void share_out(embedder_pointer self, const shared_write& w) {
  const auto& o = self->state.options;
  std::vector<const put_operation*> puts;
  for_each_operation(std::get<transaction>(w->what.body), [&]<class Op>(const Op& op) {
    if constexpr (std::same_as<Op, put_operation>) puts.push_back(&op);
  });
  model_shares shares;
  std::size_t count = 0;
  bool has_model = puts.empty() && !o.write_workers.empty();
  for (const auto* op : puts) {
    // The configuration counts, because the cluster may not have its model yet.
    if (!w->state.collections.model_of(op->key, o.model).nodes_make_vectors()) continue;
    has_model = true;
    const auto& model = w->state.collections.model_of(op->key, w->state.embedding.model);
    const auto worker = worker_for(o.write_workers, model);
    if (!worker) return refuse(self, w, refusal_kind::overloaded, "not applied: " + model_is_missing(model));
    auto text = search::text_to_embed(o.scope, w->state.collections, op->key, op->value.view(), op->type);
    count += text ? 1 : 0;
    if (!text) {
      w->made.emplace(op, embedding_attempt{attempt_result::nothing, {}, {}});
    } else if (auto reused = reusable_vectors(o, w->state, op->key, *text)) {
      w->made.emplace(op, embedding_attempt{attempt_result::embedded, *std::move(reused), {}});
    } else {
      shares[worker].puts.push_back(op);
      shares[worker].texts.texts.push_back(std::move(*text));
    }
  }
  w->state.former.clear();
  if (!has_model)
    return refuse(self, w, refusal_kind::invalid,
                  "this cluster does not compute embeddings for these keys ([embedding] provider, or the "
                  "model of their collection)" +
                      (o.model.provider == embedding_provider::none ? o.model_advice : ""));
  if (count > o.sync_texts_max)
    return refuse(self, w, refusal_kind::invalid,
                  describe_excess("the write", count, o.sync_texts_max, "values to embed") + "; split it");
  embed(self, w, std::move(shares));
}

void begin(embedder_pointer self, const shared_write& w) {
  auto& s = self->state;
  pending_request asked;
  for_each_operation(std::get<transaction>(w->what.body), [&]<class Op>(const Op& op) {
    if constexpr (std::same_as<Op, put_operation>)
      if (asked.overwritten.size() < s.options.sync_texts_max) asked.overwritten.push_back(op.key);
  });
  self->request(s.storage, model_timeout, std::move(asked))
      .then(
          [=](pending_values& p) {
            w->state = std::move(p);
            w->state.values.clear();
            share_out(self, w);
          },
          [=](const caf::error&) {
            refuse(self, w, refusal_kind::overloaded, "not applied: the node is busy");
          });
}

} // namespace

void embed_and_write(embedder_pointer self, embed_writes& batch, const answer_sink_actor& sink) {
  auto& s = self->state;
  for (auto& r : batch.requests) {
    auto w = std::make_shared<open_write>();
    w->received = std::move(r);
    w->sink = sink;
    w->deadline_ms = time_of(s) + w->received.timeout_ms;
    // The command and its texts, which are not longer than the command.
    w->bytes = 2 * std::get<write_request>(w->received.body).command.size();
    if (!s.sync.add(w->bytes)) {
      refuse(self, w, refusal_kind::overloaded, "too many writes wait for their vectors; not applied");
      continue;
    }
    auto decoded = decode_command(std::get<write_request>(w->received.body).command.view());
    if (!decoded || !std::holds_alternative<transaction>(decoded->body)) {
      refuse(self, w, refusal_kind::invalid, "only a transaction can be embedded");
      continue;
    }
    if (computes_values(std::get<transaction>(decoded->body))) {
      refuse(self, w, refusal_kind::invalid,
             "the result of a patch is not known before it is applied: write without embed=sync, and search "
             "with vectors=wait (wait_vectors)");
      continue;
    }
    w->what = std::move(*decoded);
    begin(self, w);
  }
}

} // namespace troupe
