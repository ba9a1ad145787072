#include "net/rest/filter_job.hpp"

#include "command/request_limits.hpp"
#include "formats/json/filter_progress.hpp"
#include "net/http/problems.hpp"
#include "net/rest/cursor.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/search_render.hpp"

namespace troupe::net {

namespace {

class filter_job {
public:
  filter_job(filter_call call, const api_options& options, import_host& host)
      : call_(std::move(call)), options_(options), host_(host) {}

  http_response run() {
    using clock = std::chrono::steady_clock;
    const auto end = call_.timeout_ms == 0 ? clock::time_point::max()
                                           : clock::now() + std::chrono::milliseconds{call_.timeout_ms};
    unsigned failures = 0;
    do {
      if (host_.is_stopping())
        return stopped(unavailable(problems::stopping, "the node is stopping; ask another", 1'000));
      if (call_.change.step(std::bind_front(&filter_job::list, this),
                            std::bind_front(&filter_job::write, this)))
        failures = 0;
      else if (!call_.change.misfit.empty())
        return api::render_not_applied(call_.change.refusal());
      else if (progress().changed > 0 && failure_.status == 503 && ++failures < attempts_max)
        host_.pause(retry_pause);
      else
        return stopped(std::move(failure_));
    } while (!progress().done && clock::now() < end);
    return api::json_response(200, json_object([this](json_writer& out) { add_progress(out); }),
                              api::revision_header(progress().revision));
  }

private:
  /// Once something is changed, a step is tried so often while the node is unavailable.
  static constexpr unsigned attempts_max = 10;
  static constexpr std::chrono::milliseconds retry_pause{500};

  const filter_progress& progress() const { return call_.change.progress; }

  std::nullopt_t fail(http_response&& cause) {
    failure_ = std::move(cause);
    return std::nullopt;
  }

  std::optional<search_result> list(search_request asked) {
    auto answer = host_.ask(std::move(asked));
    auto* page = std::get_if<search_result>(&answer);
    if (page == nullptr) return fail(api::render_other_answer(answer));
    if (page->code != search_outcome::ok) return fail(api::render_search_refused(*page));
    return std::move(*page);
  }

  std::optional<command_result> write(transaction batch) {
    const auto keys = batch.success.size();
    command proposed;
    proposed.body = std::move(batch);
    auto encoded = encode_checked(proposed, options_.bounds);
    if (!encoded) return fail(problem(problems::too_large, encoded.error().detail));
    auto answer = host_.ask(write_request{*std::move(encoded)});
    auto* done = std::get_if<command_result>(&answer);
    if (done != nullptr && done->code == outcome::applied) return std::move(*done);
    auto cause = done != nullptr ? api::render_not_applied(*done) : api::render_other_answer(answer);
    if (cause.status == problems::outcome_unknown.status) uncertain_ = keys;
    return fail(std::move(cause));
  }

  void add_progress(json_writer& out) const {
    const auto& p = progress();
    add_filter_progress(out, p);
    // What all pages have in common is a time here, and no revision. The flag says that the check goes on.
    const revision_t now{static_cast<std::uint64_t>(p.now_ms)};
    if (!p.done) out.add("cursor", write_cursor({now, p.next_key, {}, !p.is_checked, call_.check}));
  }

  /// `cause` itself if nothing was changed, and otherwise a response that says what was.
  http_response stopped(http_response&& cause) const {
    if (progress().changed == 0 && uncertain_ == 0) return std::move(cause);
    const auto detail = describe_stop(progress(), uncertain_) + api::problem_member(cause, "detail");
    return problem(problems::change_incomplete, detail, {}, [&](json_writer& out) {
      add_progress(out);
      out.add("uncertain", uncertain_).add("cause", api::problem_member(cause, "type"));
    });
  }

  filter_call call_;
  const api_options& options_;
  import_host& host_;
  http_response failure_;
  std::size_t uncertain_ = 0; ///< the keys of a batch whose outcome is not known
};

} // namespace

http_response run_filter_change(filter_call call, const api_options& options, import_host& host) {
  return filter_job{std::move(call), options, host}.run();
}

} // namespace troupe::net
