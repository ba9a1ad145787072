#include "net/rest/job_runner.hpp"

#include "net/frontend/lost_answer.hpp"
#include "net/http/problems.hpp"
#include "net/rest/filter_job.hpp"
#include "net/rest/responses.hpp"

#include <pthread.h>

#include <condition_variable>
#include <mutex>
#include <thread>

namespace troupe::net {

namespace {

http_response too_many_jobs(const std::string& kind) {
  return unavailable(problems::overloaded,
                     "too many " + kind + " are under way on this node; nothing was applied", 5'000);
}

} // namespace

/// Its thread calls the functions of import_host, and the loop the others.
class job_runner::running_job final : public import_host, public std::enable_shared_from_this<running_job> {
public:
  running_job(frontend& front, const http_call& call)
      : front_(front), from_(call.from), timeout_ms_(call.timeout_ms) {}

  /// `done` is called on the loop, unless close() comes first.
  void start(work what, std::function<void(http_response&&)> done) {
    thread_ = std::thread{[this, what = std::move(what), done = std::move(done)] {
      pthread_setname_np(pthread_self(), "troupe-job");
      on_loop([done, response = run(what)]() mutable { done(std::move(response)); });
    }};
  }

  void drain() { stopping_ = true; }

  void close() {
    {
      const std::lock_guard lock{mutex_};
      stopping_ = closed_ = true;
    }
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
  }

  answer_body ask(decltype(request::body) body) override {
    const bool writes = may_take_effect(body);
    on_loop([this, body = std::move(body)]() mutable {
      front_.submit({0, timeout_ms_, std::move(body), from_}, {.whole_answer = true},
                    [self = shared_from_this()](answer_body& answer) { self->answered(std::move(answer)); });
    });
    std::unique_lock lock{mutex_};
    changed_.wait(lock, [this] { return answer_ || closed_; });
    return std::exchange(answer_, std::nullopt).value_or(lost_answer(writes, true));
  }

  void pause(std::chrono::milliseconds time) override {
    std::unique_lock lock{mutex_};
    changed_.wait_for(lock, time, [this] { return closed_; });
  }

  bool is_stopping() const override { return stopping_; }

private:
  /// An exception that left the thread would end the node.
  http_response run(const work& what) {
    try {
      return what(*this);
    } catch (const std::exception& failure) {
      return problem(problems::internal,
                     std::string{"the request failed, perhaps midway: "} + failure.what());
    }
  }

  void on_loop(std::function<void()> action) {
    front_.post([self = shared_from_this(), action = std::move(action)] {
      if (!self->closed_) action();
    });
  }

  void answered(answer_body&& answer) {
    {
      const std::lock_guard lock{mutex_};
      answer_ = std::move(answer);
    }
    changed_.notify_all();
  }

  frontend& front_;
  credentials from_;
  std::uint32_t timeout_ms_;
  std::atomic<bool> stopping_ = false;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<answer_body> answer_;
  bool closed_ = false; ///< only the loop writes it
  std::thread thread_;
};

job_runner::job_runner(frontend& front, http_gateway& gateway, const api_options& options)
    : front_(front), gateway_(gateway), options_(options) {
  gateway.take_uploads(std::string{import_path}, options.import_bytes_max);
}

void job_runner::ask_for_permit(const http_call& call, permit_handler then) {
  auto with_user = [this, file = call.file, from = call.from, timeout_ms = call.timeout_ms,
                    then = std::move(then)](answer_body& first) {
    auto* own = std::get_if<access_listing>(&first);
    if (own == nullptr) return then(api::render_other_answer(first));
    if (file->collection.empty()) return then(permit_import(*file, *own, {}));
    front_.submit({0, timeout_ms, collections_request{file->collection}, from}, {},
                  [file, then, user = std::move(*own)](answer_body& second) {
                    const auto* named = std::get_if<collection_listing>(&second);
                    if (named == nullptr) return then(api::render_other_answer(second));
                    then(permit_import(*file, user, *named));
                  });
  };
  front_.submit({0, call.timeout_ms, access_request{true}, call.from}, {}, std::move(with_user));
}

parsed<std::shared_ptr<const void>> job_runner::reserve(std::uint64_t length) {
  const std::uint64_t bytes = length != 0 ? length : options_.import_bytes_max;
  if (imports_.size() >= imports_max || *reserved_ + bytes > 2 * options_.import_bytes_max)
    return too_many_jobs("imports");
  // Once as the body, and at least once as values.
  if (!options_.memory_fits(2 * length))
    return unavailable(problems::memory_full,
                       "this node has too little free memory for the file; nothing was applied", 10'000);
  *reserved_ += bytes;
  return std::shared_ptr<const void>{reserved_.get(),
                                     [sum = reserved_, bytes](const void*) { *sum -= bytes; }};
}

void job_runner::admit(http_call&& call, std::uint64_t length, const http_exchange& exchange) {
  ask_for_permit(call, [this, length, exchange](parsed<import_permit> permit) {
    if (!permit) return gateway_.turn_away(exchange, std::move(permit).response());
    auto share = reserve(length);
    if (!share) return gateway_.turn_away(exchange, std::move(share).response());
    gateway_.admit(exchange, *std::move(share));
  });
} // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): the std::function owns its target

void job_runner::launch(job_list& among, const std::shared_ptr<running_job>& job, work what,
                        const http_exchange& exchange) {
  const auto place = among.insert(among.end(), job);
  if (is_draining_) job->drain();
  job->start(std::move(what), [this, &among, exchange, place](http_response&& response) {
    (*place)->close();
    among.erase(place);
    gateway_.respond(exchange, std::move(response));
  });
}

void job_runner::start(http_call&& call, const http_exchange& exchange) {
  const auto job = std::make_shared<running_job>(front_, call);
  if (call.change) {
    if (changes_.size() >= changes_max) return gateway_.respond(exchange, too_many_jobs("changes by filter"));
    const auto run = [this, asked = call.change](import_host& host) {
      return run_filter_change(*asked, options_, host);
    };
    return launch(changes_, job, run, exchange);
  }
  // Asks again, since permissions and collections may have changed during the upload.
  ask_for_permit(call, [this, exchange, job, file = call.file](parsed<import_permit> permit) {
    if (!permit) return gateway_.respond(exchange, std::move(permit).response());
    if (imports_.size() >= imports_max) return gateway_.respond(exchange, too_many_jobs("imports"));
    const auto run = [this, file, given = *std::move(permit)](import_host& host) {
      return run_import(*file, given, options_, host);
    };
    launch(imports_, job, run, exchange);
  });
} // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): the std::function owns its target

void job_runner::drain() {
  is_draining_ = true;
  for (const auto* jobs : {&imports_, &changes_})
    for (const auto& one : *jobs)
      one->drain();
}

void job_runner::close() {
  is_draining_ = false; // the front end may be started again
  for (auto* jobs : {&imports_, &changes_})
    for (const auto& one : std::exchange(*jobs, {}))
      one->close();
}

} // namespace troupe::net
