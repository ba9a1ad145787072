#include "net/embedding/endpoint_batch.hpp"

#include "search/model/passages.hpp"

#include <algorithm>
#include <deque>
#include <optional>
#include <thread>

namespace troupe::net {

namespace {

using search::text_role;

class endpoint_batch {
public:
  endpoint_batch(endpoint_connection& connection, const http_embedder_options& options, request_size& size,
                 std::span<const std::string> texts, const search::embed_terms& terms)
      : connection_(connection), options_(options), size_(size), texts_(texts), terms_(terms),
        states_(texts.size()) {}

  search::embedded_batch run() {
    queue_passages();
    while (!groups_.empty() && stopped_.empty())
      if (const auto inputs = next_group(); !inputs.empty()) embed(inputs);
    if (stopped_.empty() && !blamed_ && fewest_refused_ != SIZE_MAX) size_.too_large(fewest_refused_);
    for (auto& text : states_) {
      if (text.problem)
        out_.texts.emplace_back(*text.problem);
      else if (text.is_open())
        out_.texts.emplace_back(error{errc::unavailable, stopped_});
      else
        out_.texts.emplace_back(std::move(text.made));
    }
    return std::move(out_);
  }

private:
  using kind = endpoint_reply::kind;

  struct input {
    std::size_t text = 0;
    passage part;
  };
  using group = std::vector<input>;

  struct text_state {
    passage_vectors made;
    std::size_t waiting = 0; ///< passages without a vector
    std::size_t passages_max = 0;
    std::optional<error> problem;

    bool is_open() const { return !problem && waiting > 0 && made.passages.size() < passages_max; }
  };

  bool is_stored() const { return terms_.role == text_role::stored; }

  void queue_passages() {
    search::passage_limits limits{.size_max = options_.passage_bytes, .bytes_max = options_.passage_bytes};
    limits.count_max = terms_.role == text_role::query ? 1 : terms_.passages_max;
    auto& all = groups_.emplace_back();
    for (std::size_t i = 0; i < texts_.size(); ++i) {
      const auto parts =
          search::split_passages(texts_[i], limits, [](std::string_view t) { return t.size(); });
      states_[i].waiting = parts.size();
      states_[i].passages_max = terms_.passages_max;
      if (parts.empty()) states_[i].problem = error{errc::invalid_argument, "the text has no words to embed"};
      for (const auto& part : parts)
        all.push_back({i, part});
    }
  }

  group next_group() {
    auto inputs = std::move(groups_.front());
    groups_.pop_front();
    std::erase_if(inputs, [&](const input& one) { return !states_[one.text].is_open(); });
    if (inputs.size() > size_.inputs()) {
      groups_.emplace_front(inputs.begin() + static_cast<std::ptrdiff_t>(size_.inputs()), inputs.end());
      inputs.resize(size_.inputs());
    }
    return inputs;
  }

  std::string with_prefix(std::string_view text) const {
    return (terms_.role == text_role::query ? options_.query_prefix : options_.document_prefix) +
           std::string{text};
  }

  std::string_view text_of(const input& one) const {
    return std::string_view{texts_[one.text]}.substr(one.part.begin, one.part.end - one.part.begin);
  }

  bool can_be_halved(const input& one) const { return text_of(one).size() > http_embedder_halved_bytes_min; }

  void embed(const group& inputs) {
    std::vector<std::string> sent;
    for (const auto& one : inputs)
      sent.push_back(with_prefix(text_of(one)));
    const auto reply = ask(sent, [&](kind what) { return tries_for(inputs, what); });
    if (reply.what == kind::vectors) return take(inputs, reply.vectors);
    if (!inputs_are_the_cause(inputs, reply)) return;
    if (inputs.size() == 1) return blame(inputs.front(), reply);
    if (reply.what == kind::timed_out) size_.too_large(inputs.size());
    if (reply.what == kind::refused) fewest_refused_ = std::min(fewest_refused_, inputs.size());
    const auto middle = inputs.begin() + static_cast<std::ptrdiff_t>(inputs.size() / 2);
    groups_.emplace_front(middle, inputs.end());
    groups_.emplace_front(inputs.begin(), middle);
  }

  /// Attempts after errors that may pass. Sending the halves is another attempt, so what can be halved gets
  /// few.
  std::uint32_t tries_for(const group& inputs, kind what) const {
    const bool goes_on =
        inputs.size() > 1 || (what == kind::failed && (is_stored() || can_be_halved(inputs[0])));
    if (!goes_on) return options_.tries;
    return probed_ ? 1 : std::min<std::uint32_t>(2, options_.tries);
  }

  void take(const group& inputs, std::span<const float> vectors) {
    size_.answered(inputs.size(), 4 * took_ms_ < options_.timeout.count());
    for (std::size_t i = 0; i < inputs.size(); ++i) {
      auto& text = states_[inputs[i].text];
      if (!text.is_open()) continue;
      const auto vector = vectors.subspan(i * options_.dimension, options_.dimension);
      text.made.passages.push_back(inputs[i].part);
      text.made.vectors.insert(text.made.vectors.end(), vector.begin(), vector.end());
      --text.waiting;
    }
  }

  /// If they are not, the batch is stopped.
  bool inputs_are_the_cause(const group& inputs, const endpoint_reply& reply) {
    const auto what = reply.what;
    const bool alone = inputs.size() == 1;
    if (what == kind::limited || what == kind::unreachable || what == kind::late) return stop(reply);
    // A firewall may deny one text for its content, which must not hold up the other stored values.
    if (what == kind::denied && !is_stored()) return stop(reply);
    // A refusal needs the probe too, because some services answer an expired key with 400.
    if (!is_stored() && alone && what != kind::failed && what != kind::refused) return stop(reply);
    if (probed_ && (!alone || (what == kind::refused && can_be_halved(inputs.front())))) return true;
    probed_ = true;
    const auto probe = ask(std::vector{with_prefix(search::probe_text)},
                           [&](kind) { return is_stored() ? options_.tries : 1; });
    return probe.what == kind::vectors || stop(probe);
  }

  bool stop(const endpoint_reply& reply) {
    stopped_ = reply.why;
    if (reply.what != kind::late) out_.outage = reply.why;
    out_.retry_after_ms = reply.retry_after_ms;
    return false;
  }

  /// For a passage that was sent alone.
  void blame(const input& one, const endpoint_reply& reply) {
    auto& text = states_[one.text];
    blamed_ = true;
    if ((reply.what == kind::refused || reply.what == kind::failed) && can_be_halved(one)) {
      auto& halves = groups_.emplace_front();
      for (const auto& half : search::halve_passage(texts_[one.text], one.part))
        halves.push_back({one.text, half});
      text.waiting += halves.size() - 1;
      if (text.waiting == 0 && text.made.passages.empty())
        text.problem = error{errc::invalid_argument, "the text has no words to embed"};
      return;
    }
    const bool refused = reply.what == kind::refused ||
                         (is_stored() && (reply.what == kind::failed || reply.what == kind::unusable));
    text.problem = error{refused ? errc::io_error : errc::unavailable, reply.why};
    if (!is_stored()) stopped_ = reply.why;
  }

  /// Sends one request, and again after errors that may pass.
  template <class Tries>
  endpoint_reply ask(std::span<const std::string> inputs, Tries tries_after) {
    const auto began_ms = options_.now_ms();
    auto pause = options_.backoff;
    const auto pause_end_ms = [this] {
      options_.pace->use_key(options_.key());
      return options_.pace->pause_of(terms_.role).until_ms;
    };
    for (std::uint32_t attempt = 1;; ++attempt) {
      if (!wait(pause_end_ms)) return paused();
      const auto sent_ms = options_.now_ms();
      auto reply = connection_.post(inputs, terms_);
      const auto now_ms = options_.now_ms();
      took_ms_ = now_ms - sent_ms;
      if (reply.what == kind::limited) {
        limited_ = reply.why;
        options_.pace->limited(terms_.role, now_ms, reply.retry_after_ms, reply.why);
        // A batch that needs more requests than a rate limit admits in a row must not start over each time.
        const bool again = attempt < options_.tries ||
                           (is_stored() && begun_ && now_ms - began_ms < http_embedder_wait_max.count());
        if (size_.limited(inputs.size(), now_ms) || !again) return paused();
        continue;
      }
      if (reply.what != kind::unreachable && reply.what != kind::late) {
        begun_ = true;
        options_.pace->admitted(terms_.role, now_ms);
      }
      const bool may_pass =
          reply.what == kind::failed || reply.what == kind::timed_out || reply.what == kind::broken;
      const auto tries = reply.what == kind::unreachable ? options_.tries
                         : may_pass                      ? tries_after(reply.what)
                                                         : 1;
      if (attempt >= tries || !wait([&] { return now_ms + pause.count(); })) return reply;
      pause = std::min(2 * pause, options_.backoff_max);
    }
  }

  endpoint_reply paused() const {
    auto [until_ms, why] = options_.pace->pause_of(terms_.role);
    if (!is_stored()) why = limited_.empty() ? search::without_quote(why) : limited_;
    return {kind::limited,
            "requests pause after " + why,
            {},
            std::max<std::int64_t>(1, until_ms - options_.now_ms())};
  }

  /// The end may move meanwhile. False if it is too far, or the vectors are not wanted any more.
  bool wait(const std::function<std::int64_t()>& until_ms) const {
    for (;;) {
      const std::chrono::milliseconds left{until_ms() - options_.now_ms()};
      if (left.count() <= 0) return true;
      if (left.count() >= terms_.time_left_ms() || left > http_embedder_wait_max) return false;
      if (options_.wait)
        options_.wait(left);
      else
        std::this_thread::sleep_for(std::min(left, std::chrono::milliseconds{100}));
    }
  }

  endpoint_connection& connection_;
  const http_embedder_options& options_;
  request_size& size_;
  std::span<const std::string> texts_;
  const search::embed_terms& terms_;

  std::vector<text_state> states_;
  /// Still to be sent, in the order of the texts and their passages. A request has inputs of one group.
  std::deque<group> groups_;
  bool probed_ = false;
  bool blamed_ = false; ///< a passage has failed alone; if none has, requests were refused for their size
  std::size_t fewest_refused_ = SIZE_MAX;
  bool begun_ = false;       ///< a request has got past the rate limit
  std::int64_t took_ms_ = 0; ///< of the last attempt
  std::string stopped_;      ///< why the rest is not sent
  std::string limited_;      ///< the last rate limit that this batch has met itself
  search::embedded_batch out_;
};

} // namespace

search::embedded_batch embed_at_endpoint(endpoint_connection& connection,
                                         const http_embedder_options& options, request_size& size,
                                         std::span<const std::string> texts,
                                         const search::embed_terms& terms) {
  return endpoint_batch{connection, options, size, texts, terms}.run();
}

} // namespace troupe::net
