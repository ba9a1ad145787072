#include "actors/search/background_embedding.hpp"

#include "actors/search/embedding_operations.hpp"
#include "command/codec.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/model/embedder.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>

namespace troupe {

namespace {

constexpr std::uint32_t proposal_timeout_ms = 30'000;
/// A new cluster leaves its first feature level within moments, and is not ready until it has its model.
constexpr std::int64_t first_level_pause_ms = 50;

} // namespace

/// A batch whose texts are with the worker, in one request for each thread.
struct background_embedding::open_batch {
  std::vector<key_value> values;
  std::vector<embedding_attempt> attempts;
  std::size_t open_requests = 0;
  bool outage = false;
  std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
};

/// The part of a batch that goes into one request.
struct background_embedding::batch_share {
  embed_texts asked;
  std::vector<std::size_t> places; ///< of its texts in the batch
  std::size_t bytes = 0;
};

void background_embedding::set_leadership(const leadership& now) {
  model_.set_disputed(std::ranges::contains(now.disputed, options_.model.alias));
  if (leads_ == now.leads) return;
  leads_ = now.leads;
  ++epoch_;
  busy_ = false;
  proposed_ = 0;
  model_.forget();
  suspects_ = {};
  unstored_ = {}; // The next leader embeds these values itself.
  pace_.pause_for(0);
  next_batch();
}

void background_embedding::time_passed(std::int64_t now_ms) {
  pace_.time_passed(now_ms);
  next_batch();
}

void background_embedding::answered(const answer& a) {
  if (a.id == 0 || a.id != proposed_) return;
  proposed_ = 0;
  if (!leads_) return;
  auto* r = std::get_if<command_result>(&a.body);
  const auto* refused = std::get_if<refusal>(&a.body);
  // What can never be stored must not hold up the other values.
  if (r ? r->code == outcome::applied || r->code == outcome::malformed
        : refused && refused->kind == refusal_kind::invalid)
    unstored_.proposal_ended();
  if (!r || r->code != outcome::applied) return pause();
  busy_ = false;
  next_batch();
}

void background_embedding::next_batch() {
  if (!leads_ || busy_) return;
  note_time();
  if (pace_.is_paused()) return await_tick();
  busy_ = true;
  if (!unstored_.empty()) return propose(unstored_.next_proposal());
  auto epoch = epoch_;
  pending_request asked{model_.id(),
                        model_.may_wait_for_values(),
                        options_.batch_bytes * pace_.batch_scale(),
                        suspects_.skip_to.first,
                        suspects_.skip_to.second,
                        {},
                        options_.model.alias};
  out_.ask(
      std::move(asked), caf::infinite,
      [this, epoch](pending_values& p) {
        if (epoch_ == epoch) on_pending(p);
      },
      [this, epoch](const caf::error&) {
        if (epoch_ == epoch) pause();
      });
}

void background_embedding::on_pending(pending_values& p) {
  note_time();
  const auto former_model = model_.id();
  const auto step = model_.compare_with(p, pace_.now_ms());
  if (model_.id() != former_model) suspects_.clear();
  if (step == model_keeper::step::try_first && worker_) return try_model();
  if (step == model_keeper::step::propose) return propose(set_embedding{model_.announce()});
  if (step != model_keeper::step::embed) {
    pace_.pause_for(step == model_keeper::step::wait_briefly ? first_level_pause_ms : options_.pause_ms);
    return await_tick();
  }
  const auto values_max = options_.batch_values * pace_.batch_scale();
  if (pace_.gives_way(p.revision)) return await_tick();
  suspects_.skip_to = {};
  if (p.values.empty() || !worker_) return await_tick();
  std::pair last{p.values.back().mod_revision, p.values.back().key};
  auto batch = suspects_.next_batch(std::move(p.values), values_max, pace_.now_ms());
  if (!batch.empty()) return embed(std::move(batch));
  busy_ = false;
  suspects_.skip_to = std::move(last);
  next_batch();
}

void background_embedding::try_model() {
  embed_texts asked{{std::string{search::probe_text}}};
  asked.follow(model_.own(), model_.level());
  const auto refused = [this](const std::string& why) {
    if (pace_.may_warn())
      spdlog::error("embedding: the vectors stay as they are until \"{}\" has embedded a text: {}",
                    options_.model.name, why);
    pause();
  };
  out_.ask(
      worker_, std::move(asked), caf::infinite,
      [this, epoch = epoch_, refused](embedded_texts& made) {
        if (epoch_ != epoch) return;
        if (const auto& one = made.attempts.front(); one.result != attempt_result::embedded)
          return refused(one.why);
        if (model_.is_disputed()) return pause();
        propose(set_embedding{model_.announce()});
      },
      [this, epoch = epoch_, refused](const caf::error& e) {
        if (epoch_ == epoch) refused(out_.describe(e));
      });
}

std::vector<background_embedding::batch_share>
background_embedding::shares_of(const std::vector<key_value>& values) const {
  std::vector<batch_share> shares(pace_.threads());
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto& v = values[i];
    auto text = search::text_to_embed(options_.scope, model_.collections(), v.key, v.value.view(), v.type,
                                      model_.level());
    if (!text) continue;
    auto& least = *std::ranges::min_element(shares, {}, &batch_share::bytes);
    least.bytes += text->size();
    least.asked.follow(model_.own(), model_.level());
    least.asked.texts.push_back(std::move(*text));
    least.places.push_back(i);
  }
  std::erase_if(shares, [](const batch_share& one) { return one.places.empty(); });
  return shares;
}

void background_embedding::embed(std::vector<key_value> values) {
  auto shares = shares_of(values);
  std::vector<embedding_attempt> attempts(values.size(), {attempt_result::nothing, {}, {}});
  if (shares.empty()) return on_embedded(values, attempts, false, 0);
  auto batch =
      std::make_shared<open_batch>(open_batch{std::move(values), std::move(attempts), shares.size()});
  auto epoch = epoch_;
  // No time-out: the worker always answers, since embedding each text is bounded in time.
  for (auto& share : shares)
    out_.ask(
        worker_, std::move(share.asked), caf::infinite,
        [this, epoch, batch, places = std::move(share.places)](embedded_texts& made) {
          if (epoch_ == epoch) on_share_embedded(*batch, places, made);
        },
        [this, epoch](const caf::error& e) {
          if (epoch_ != epoch) return;
          ++epoch_; // the other answers of this batch no longer count
          spdlog::error("embedding: the worker did not respond: {}", out_.describe(e));
          pause();
        });
}

void background_embedding::on_share_embedded(open_batch& batch, const std::vector<std::size_t>& places,
                                             embedded_texts& made) {
  note_time();
  for (std::size_t i = 0; i < places.size(); ++i)
    batch.attempts[places[i]] = std::move(made.attempts[i]);
  pace_.rest_for(made.rest_ms);
  if (!made.outage.empty()) {
    batch.outage = true;
    pace_.pause_for(options_.pause_ms); // a longer pause is kept by the provider, where it can be ended
    // One of these texts may be what brings the endpoint down, so the later values go first.
    if (made.retry_after_ms == 0)
      suspects_.skip_to = {batch.values.back().mod_revision, batch.values.back().key};
  }
  if (--batch.open_requests > 0) return;
  pace_.batch_ended();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - batch.began;
  on_embedded(batch.values, batch.attempts, batch.outage, took.count());
}

void background_embedding::on_embedded(const std::vector<key_value>& values,
                                       const std::vector<embedding_attempt>& attempts, bool outage,
                                       double seconds) {
  const auto model = storage::embedded_by(model_.id(), model_.collections());
  std::uint64_t embedded = 0;
  std::uint64_t failed = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto& a = attempts[i];
    const bool has_outcome = a.result == attempt_result::embedded || a.result == attempt_result::nothing;
    if (!has_outcome && !is_given_up(values[i], a, outage)) continue;
    suspects_.forget(values[i]);
    embedded += a.result == attempt_result::embedded;
    failed += a.result == attempt_result::failed;
    unstored_.add(embedding_of(values[i].key, values[i].mod_revision, model, a));
  }
  options_.report(embedded, failed, seconds);
  if (unstored_.empty()) return await_tick();
  propose(unstored_.next_proposal());
}

bool background_embedding::is_given_up(const key_value& value, const embedding_attempt& a, bool outage) {
  const auto& o = options_;
  const auto which = "the value of revision " + std::to_string(value.mod_revision.value);
  if (a.result == attempt_result::unavailable) {
    if (!outage) suspects_.unanswered(value, pace_.now_ms(), o.pause_ms);
    warn(outage ? a.why : which + " gets no answer: " + a.why);
    return false;
  }
  if (suspects_.refused(value, pace_.now_ms(), o.pause_ms) < o.tries_max) return false;
  spdlog::error("embedding: giving up on {} until `troupe embeddings retry`: {}", which, a.why);
  return true;
}

void background_embedding::propose(decltype(command::body) what) {
  command c;
  c.body = std::move(what);
  proposed_ = ++last_request_;
  out_.propose({proposed_, proposal_timeout_ms, write_request{encode_command(c)}, {member_caller}});
}

void background_embedding::note_time() {
  if (options_.own_tick_ms != 0) pace_.time_passed(options_.now_ms());
}

void background_embedding::await_tick() {
  busy_ = false;
  if (const auto due_ms = worker_ ? pace_.next_own_tick() : std::nullopt)
    out_.send_later(*due_ms - pace_.now_ms(), tick{*due_ms});
}

void background_embedding::pause() {
  note_time();
  pace_.pause_for(options_.pause_ms);
  await_tick();
}

void background_embedding::warn(const std::string& why) {
  if (!pace_.may_warn()) return;
  const auto& alias = options_.model.alias;
  spdlog::warn("embedding: values wait for their vectors{}{}: {}", alias.empty() ? "" : " of the model ",
               alias, why);
}

} // namespace troupe
