#include "net/frontend/event_loop.hpp"

#include "messages/lent_thread.hpp"

#include <caf/actor_companion.hpp>
#include <caf/send.hpp>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <spdlog/spdlog.h>

#include <array>
#include <exception>
#include <mutex>
#include <thread>

#include <pthread.h>

namespace troupe::net {

namespace asio = boost::asio;

/// Everything but start(), join(), post() and enqueue() runs on the thread of the event loop.
class event_loop::impl final : public loop_services {
public:
  impl(frontend_options options, std::shared_ptr<prometheus::Registry> registry)
      : front_(*this, context_, std::move(options), std::move(registry)) {}

  ~impl() override {
    if (thread_.joinable()) asio::post(context_, [this] { end(caf::exit_reason::user_shutdown); });
    join();
  }

  frontend& front() { return front_; }

  caf::actor start(caf::actor_system& system, request_handler_actor handler) {
    const bool listening = !thread_.joinable() || reset();
    handler_ = std::move(handler);
    unit_.emplace(&system);
    auto handle = system.spawn<caf::actor_companion>();
    companion_ = static_cast<caf::actor_companion*>(caf::actor_cast<caf::abstract_actor*>(handle));
    companion_->context(&*unit_);
    self_ = handle;
    sink_ = caf::actor_cast<answer_sink_actor>(handle);
    companion_->become([this](answer_batch& batch) {
      for (auto& one : batch.answers)
        front_.answered(one);
    });
    // The actor must not end within the handler of its exit message, and stop() calls back later.
    companion_->set_exit_handler(
        [this](caf::exit_msg&) { front_.stop([this] { end(caf::exit_reason::user_shutdown); }); });
    companion_->on_enqueue([this](caf::mailbox_element_ptr message) { enqueue(std::move(message)); });
    asio::post(context_, [this, listening] {
      if (!listening) return end(caf::exit_reason::unhandled_exception);
      front_.start();
    });
    thread_ = std::thread{[this] { run(); }};
    return handle;
  }

  void join() {
    if (thread_.joinable()) thread_.join();
    // The handles must not outlive the actor system.
    companion_ = nullptr;
    handler_ = nullptr;
    self_ = nullptr;
    sink_ = nullptr;
    inbox_.clear();
    will_drain_ = false;
  }

  clock::time_point now() const override { return clock::now(); }

  void send(request&& asked) override {
    if (batch_.requests.empty()) {
      batch_.requests.reserve(last_batch_size_);
      asio::post(context_, [this] { send_batch(); });
    }
    batch_.requests.push_back(std::move(asked));
  }

  void post(std::function<void()> action) override { asio::post(context_, std::move(action)); }

  timer after(clock::duration delay, std::function<void()> action) override {
    auto made = std::make_shared<asio::steady_timer>(context_, delay);
    // The time may be over already when the timer is dropped, and then there is no error.
    made->async_wait([weak = std::weak_ptr{made}, action = std::move(action)](boost::system::error_code) {
      if (!weak.expired()) action();
    });
    return made;
  }

  void offload(std::function<void()> work, std::function<void()> done) override {
    if (!workers_) workers_.emplace(worker_threads);
    asio::post(*workers_, [this, work = std::move(work), done = std::move(done)]() mutable {
      work();
      post(std::move(done));
    });
  }

  void convert(conversion kind, std::function<void()> work, std::function<void()> done) override {
    auto& thread = converters_.at(static_cast<std::size_t>(kind));
    if (!thread) thread.emplace(1);
    asio::post(*thread, [this, run = runs_, work = std::move(work), done = std::move(done)]() mutable {
      std::exception_ptr failure;
      try {
        std::exchange(work, nullptr)();
      } catch (const std::exception&) {
        failure = std::current_exception(); // It ends the loop, as it would have there.
      }
      post([this, run, failure, done = std::move(done)] {
        if (run != runs_) return;
        if (failure) std::rethrow_exception(failure);
        const auto turn = front_.time_turn();
        done();
      });
    });
  }

private:
  /// Prepares another start after the actor has ended. False if a port cannot be bound.
  bool reset() {
    join();
    context_.restart();
    work_.emplace(context_.get_executor());
    batch_ = {};
    ended_ = actor_ended_ = false;
    const auto listening = front_.listen_again();
    if (!listening) spdlog::critical("the HTTP gateway cannot start again: {}", listening.error().detail);
    return listening.has_value();
  }

  void run() {
    pthread_setname_np(pthread_self(), "troupe-http");
    try {
      context_.run();
    } catch (const std::exception& failure) {
      spdlog::critical("the HTTP gateway failed: {}", failure.what());
      end(caf::exit_reason::unhandled_exception);
    }
  }

  /// Called by any thread that sends to the actor.
  void enqueue(caf::mailbox_element_ptr message) {
    bool will_drain = false;
    {
      const std::lock_guard lock{inbox_mutex_};
      will_drain = std::exchange(will_drain_, true);
      inbox_.push_back(std::move(message));
    }
    if (!will_drain) asio::post(context_, [this] { drain_inbox(); });
  }

  void drain_inbox() {
    const auto turn = front_.time_turn();
    {
      const std::lock_guard lock{inbox_mutex_};
      inbox_.swap(working_);
      will_drain_ = false;
    }
    for (auto& message : working_) {
      if (ended_) break;
      // An exit message with reason kill ends the actor without asking its exit handler.
      if (companion_->activate(&*unit_, *message) == caf::scheduled_actor::activation_result::terminated) {
        actor_ended_ = true;
        end(caf::exit_reason::kill);
      }
    }
    working_.clear();
  }

  void send_batch() {
    if (batch_.requests.empty() || ended_) return;
    last_batch_size_ = batch_.requests.size();
    companion_->send(handler_, std::exchange(batch_, {}), sink_);
    front_.keep_sweeping();
    if (!unit_->has_turns()) return;
    {
      const std::lock_guard lock{inbox_mutex_};
      will_drain_ = true;
    }
    unit_->take_turns();
    drain_inbox();
  }

  /// Ends the actor and notifies its monitors. (CAF 0.17.6 declares actor_companion::disconnect, but does not
  /// define it.)
  void leave(caf::exit_reason reason) {
    companion_->on_enqueue(nullptr);
    if (!std::exchange(actor_ended_, true)) companion_->cleanup(caf::make_error(reason), &*unit_);
  }

  void end(caf::exit_reason reason) {
    if (ended_) return;
    ended_ = true;
    ++runs_;
    front_.close();
    leave(reason);
    work_.reset();
    context_.stop();
  }

  asio::io_context context_{1};
  using work_guard = asio::executor_work_guard<asio::io_context::executor_type>;
  std::optional<work_guard> work_{context_.get_executor()}; ///< keeps the event loop running
  frontend front_;

  request_handler_actor handler_;
  std::optional<lent_thread> unit_;
  caf::actor self_; ///< keeps companion_ alive
  caf::actor_companion* companion_ = nullptr;
  answer_sink_actor sink_;
  std::mutex inbox_mutex_;
  /// Holds only answers and exit messages, so it is bounded by the requests in flight.
  std::vector<caf::mailbox_element_ptr> inbox_;
  bool will_drain_ = false; ///< drain_inbox() is about to be called; guarded like `inbox_`
  std::vector<caf::mailbox_element_ptr> working_;

  request_batch batch_;
  std::size_t last_batch_size_ = 0;
  bool ended_ = false;
  bool actor_ended_ = false;
  std::uint64_t runs_ = 0; ///< that have ended
  std::thread thread_;
  std::optional<asio::thread_pool> workers_; ///< started when first needed; last, so that they end first
  std::array<std::optional<asio::thread_pool>, 2> converters_; ///< likewise, for each kind of conversion
};

event_loop::event_loop(frontend_options options, std::shared_ptr<prometheus::Registry> registry)
    : impl_(std::make_unique<impl>(std::move(options), std::move(registry))) {}

event_loop::~event_loop() = default;

frontend& event_loop::front() {
  return impl_->front();
}

caf::actor event_loop::start(caf::actor_system& system, request_handler_actor handler) {
  return impl_->start(system, std::move(handler));
}

void event_loop::join() {
  impl_->join();
}

} // namespace troupe::net
