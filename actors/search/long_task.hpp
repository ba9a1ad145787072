#pragma once

// Work of seconds on the indexer's thread, such as saving the text index. It runs in turns of a few
// milliseconds, between which the actor handles its messages.

#include "actors/search/fiber.hpp"
#include "search/documents/pace.hpp"

#include <memory>

namespace troupe {

/// Used by one actor. Destroy it before what its work refers to.
class long_task final : private search::work_meter {
public:
  /// `turn`: the work of one step (search/documents/pace.hpp).
  explicit long_task(std::int64_t turn) : turn_(turn) {}
  ~long_task() override { cancel(); }

  /// `work` begins with the next step(). `then` follows it, and may start another task. Precondition: not
  /// running().
  void start(
      std::function<void(const search::pace&)> work, std::function<void()> then = [] {});
  bool running() const { return then_ != nullptr; }
  void step();
  /// Unwinds the work by an exception; `then` is not called.
  void cancel();

private:
  void used_up() override { stack_->suspend(); }

  std::int64_t turn_;
  std::function<void(const search::pace&)> work_;
  std::function<void()> then_;
  std::unique_ptr<fiber> stack_; ///< null: the work has not begun
};

} // namespace troupe
