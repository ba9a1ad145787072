#include "actors/search/model_runner.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace troupe {

namespace {

embedding_attempt attempt_of(result<passage_vectors> made) {
  if (made) return {attempt_result::embedded, std::move(*made), {}};
  auto e = made.error();
  auto result = e.code == errc::invalid_argument ? attempt_result::nothing
                : e.code == errc::unavailable    ? attempt_result::unavailable
                                                 : attempt_result::failed;
  return {result, {}, e.detail};
}

/// Whether a word that no value has is a mistake to the model, and not a word of its own such as "dies"
/// beside "does". People seldom mistype the first letter (Pollock and Zamora, 1984).
bool is_mistake(search::embedder& model, std::string_view typed, const search_correction& c) {
  constexpr std::size_t pieces_more = 2;
  const auto& meant = c.meant.front();
  return c.word.front() == meant.front() && model.pieces(typed) >= model.pieces(meant) + pieces_more;
}

/// Corrects the words that are mistakes to the model, and notes them in `made`.
std::string correct(search::embedder& model, std::string_view text,
                    const std::vector<search::mistyped_word>& mistyped,
                    std::vector<search_correction>& made) {
  std::string out;
  std::size_t copied = 0;
  for (const auto& word : mistyped) {
    if (!is_mistake(model, text.substr(word.begin, word.end - word.begin), word.correction)) continue;
    out.append(text, copied, word.begin - copied);
    out += word.correction.meant.front();
    copied = word.end;
    made.push_back(word.correction);
  }
  return out.append(text, copied);
}

/// The more a thread had to wait for the processor, the longer it rests, until it takes a tenth of a core.
std::int64_t rest_ms(std::int64_t took_ms, std::int64_t worked_ms) {
  constexpr std::int64_t share = 10, rest_max_ms = 2'000;
  const auto waited_ms = took_ms - worked_ms;
  return std::clamp<std::int64_t>(std::min(worked_ms * share - took_ms, waited_ms * share), 0, rest_max_ms);
}

} // namespace

embedded_texts all_unavailable(std::size_t count, const std::string& why) {
  embedded_texts out;
  out.attempts.assign(count, {attempt_result::unavailable, {}, why});
  out.outage = why;
  return out;
}

embedded_texts model_runner::embed(embed_texts& asked) {
  const auto& o = options_;
  if (!std::exchange(prepared_, true)) o.on_thread();
  if (!model_) {
    auto made = o.make();
    if (!made) return all_unavailable(asked.texts.size(), made.error().detail);
    model_ = std::move(*made);
  }
  const bool is_timed = o.now_ms && o.worked_ms;
  const auto began = is_timed ? o.now_ms() : 0;
  const auto worked = is_timed ? o.worked_ms() : 0;
  embedded_texts out;
  if (!asked.mistyped.empty())
    asked.texts.front() = correct(*model_, asked.texts.front(), asked.mistyped, out.corrections);
  const auto time_left_ms = [&]() -> std::int64_t {
    if (*stopping_) return 0;
    if (asked.deadline_ms == 0 || !o.now_ms) return std::numeric_limits<std::int64_t>::max();
    return asked.deadline_ms - o.now_ms();
  };
  auto batch = model_->embed_all(asked.texts, {asked.role, time_left_ms, [this] { return stopping_->load(); },
                                               asked.passages_max, asked.prefixes});
  for (auto& made : batch.texts)
    out.attempts.push_back(attempt_of(std::move(made)));
  out.outage = std::move(batch.outage);
  out.retry_after_ms = batch.retry_after_ms;
  if (is_timed) out.rest_ms = rest_ms(o.now_ms() - began, o.worked_ms() - worked);
  return out;
}

} // namespace troupe
