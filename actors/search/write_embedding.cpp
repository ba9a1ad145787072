#include "actors/search/write_embedding.hpp"

#include "actors/search/embedding_operations.hpp"
#include "base/excess.hpp"
#include "command/codec.hpp"
#include "command/vectors.hpp"
#include "search/engine/chosen_fields.hpp"

#include <chrono>

namespace troupe {

namespace {

/// For the model in force. A client waits for the write, so this is shorter than storage_timeout.
constexpr auto model_timeout = std::chrono::seconds(10);

bool computes_values(const transaction& t) {
  return any_operation(t, []<class Op>(const Op&) { return computes_value<Op>; });
}

/// The vectors of the value that a put replaces, if that has the same embedded text.
std::optional<passage_vectors> reusable_vectors(const embedder_options& options, const pending_values& state,
                                                const std::string& key, const std::string& text) {
  const auto former = std::ranges::find(state.former, key, &storage::key_change::key);
  if (former == state.former.end() || !former->embedding || former->embedding->vectors.empty() ||
      search::text_to_embed(options.scope, state.collections, key, former->value.view(), former->type,
                            state.level) != text)
    return std::nullopt;
  const auto bytes = former->embedding->vectors.view();
  return decode_vectors(bytes, dimension_of(bytes)).value();
}

} // namespace

/// One request on its way through storage, worker and Raft actor.
struct write_embedding::open_write {
  request received;
  answer_sink_actor sink;
  command what;
  std::int64_t deadline_ms = 0; ///< on the clock of the worker
  std::size_t bytes = 0;        ///< counted in the budget
  pending_values state;
  put_attempts made;
};

/// The texts of a write that go to one model.
struct write_embedding::model_share {
  std::vector<const put_operation*> puts;
  embed_texts texts;
};

void write_embedding::embed_and_write(embed_writes& batch, const answer_sink_actor& sink) {
  for (auto& r : batch.requests) {
    auto w = std::make_shared<open_write>();
    w->received = std::move(r);
    w->sink = sink;
    w->deadline_ms = now_ms() + w->received.timeout_ms;
    // The command and its texts, which are not longer than the command.
    w->bytes = 2 * std::get<write_request>(w->received.body).command.size();
    if (!budget_.add(w->bytes)) {
      refuse(w, refusal_kind::overloaded, "too many writes wait for their vectors; not applied");
      continue;
    }
    auto decoded = decode_command(std::get<write_request>(w->received.body).command.view());
    if (!decoded || !std::holds_alternative<transaction>(decoded->body)) {
      refuse(w, refusal_kind::invalid, "only a transaction can be embedded");
      continue;
    }
    if (computes_values(std::get<transaction>(decoded->body))) {
      refuse(w, refusal_kind::invalid,
             "the result of a patch is not known before it is applied: write without embed=sync, and search "
             "with vectors=wait (wait_vectors)");
      continue;
    }
    w->what = std::move(*decoded);
    begin(w);
  }
}

void write_embedding::begin(const shared_write& w) {
  pending_request asked;
  for_each_operation(std::get<transaction>(w->what.body), [&]<class Op>(const Op& op) {
    if constexpr (std::same_as<Op, put_operation>)
      if (asked.overwritten.size() < options_.sync_texts_max) asked.overwritten.push_back(op.key);
  });
  out_.ask(
      std::move(asked), caf::duration{model_timeout},
      [this, w](pending_values& p) {
        w->state = std::move(p);
        w->state.values.clear();
        share_out(w);
      },
      [this, w](const caf::error&) { refuse(w, refusal_kind::overloaded, "not applied: the node is busy"); });
}

void write_embedding::share_out(const shared_write& w) {
  const auto& o = options_;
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
    if (!worker) return refuse(w, refusal_kind::overloaded, "not applied: " + model_is_missing(model));
    auto text = search::text_to_embed(o.scope, w->state.collections, op->key, op->value.view(), op->type,
                                      w->state.level);
    count += text ? 1 : 0;
    if (!text) {
      w->made.emplace(op, embedding_attempt{attempt_result::nothing, {}, {}});
    } else if (auto reused = reusable_vectors(o, w->state, op->key, *text)) {
      w->made.emplace(op, embedding_attempt{attempt_result::embedded, *std::move(reused), {}});
    } else {
      shares[worker].puts.push_back(op);
      shares[worker].texts.follow(model, w->state.level);
      shares[worker].texts.texts.push_back(std::move(*text));
    }
  }
  w->state.former.clear();
  if (!has_model)
    return refuse(w, refusal_kind::invalid,
                  "this cluster does not compute embeddings for these keys ([embedding] provider, or the "
                  "model of their collection)" +
                      (o.model.provider == embedding_provider::none ? o.model_advice : ""));
  if (count > o.sync_texts_max)
    return refuse(w, refusal_kind::invalid,
                  describe_excess("the write", count, o.sync_texts_max, "values to embed") + "; split it");
  embed(w, std::move(shares));
}

void write_embedding::embed(const shared_write& w, model_shares shares) {
  if (shares.empty()) return propose(w);
  auto next = shares.extract(shares.begin());
  const auto worker = next.key()->id();
  if (!budget_.add_to_model(worker, w->bytes))
    return refuse(w, refusal_kind::overloaded, "too many writes wait for this model; not applied");
  auto& texts = next.mapped().texts;
  texts.deadline_ms = w->deadline_ms;
  texts.role = search::text_role::write;
  const auto timeout = texts.timeout(now_ms());
  out_.ask(
      next.key(), std::move(texts), caf::duration{timeout},
      [this, w, worker, shares = std::move(shares),
       puts = std::move(next.mapped().puts)](embedded_texts& answer) mutable {
        budget_.remove_from_model(worker, w->bytes);
        for (std::size_t i = 0; i < puts.size(); ++i) {
          auto& a = answer.attempts[i];
          if (a.result == attempt_result::failed)
            return refuse(w, refusal_kind::invalid,
                          "not applied: the embedding model refuses a value: " + a.why);
          if (a.result == attempt_result::unavailable)
            return refuse(w, refusal_kind::overloaded, "not applied: embedding failed: " + a.why,
                          answer.retry_hint_ms());
          w->made.emplace(puts[i], std::move(a));
        }
        embed(w, std::move(shares));
      },
      [this, w, worker](const caf::error& why) {
        budget_.remove_from_model(worker, w->bytes);
        refuse(w, refusal_kind::overloaded, "not applied: " + embedding_failure(why));
      });
}

void write_embedding::propose(const shared_write& w) {
  // The client has already been told that the outcome is unknown; it is better not to apply the write now.
  if (now_ms() >= w->deadline_ms)
    return refuse(w, refusal_kind::overloaded, "not applied: embedding timed out");
  add_embeddings(std::get<transaction>(w->what.body), w->made,
                 storage::embedded_by(w->state.embedding.id, w->state.collections));
  if (const auto size = encoded_size(w->what); size > options_.command_bytes_max)
    return refuse(w, refusal_kind::invalid,
                  describe_excess("with its vectors the command", size, options_.command_bytes_max) +
                      "; split it");
  write_request embedded{encode_command(w->what), false, std::get<write_request>(w->received.body).warnings};
  budget_.remove(w->bytes);
  out_.propose({w->received.id, w->received.timeout_ms, std::move(embedded), w->received.from}, w->sink);
}

void write_embedding::refuse(const shared_write& w, refusal_kind kind, std::string why,
                             std::uint32_t retry_after_ms) {
  budget_.remove(w->bytes);
  out_.send(w->sink,
            answer{w->received.id,
                   refusal{kind, kind == refusal_kind::overloaded ? retry_after_ms : 0u, std::move(why)}});
}

} // namespace troupe
