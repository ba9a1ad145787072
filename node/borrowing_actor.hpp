#pragma once

// An actor that handles light messages on the thread of their sender, if that is a lent_thread and the actor
// is idle. Its mailbox still lets only one thread run it at a time, and keeps the order of the messages.

#include "messages/lent_thread.hpp"

#include <caf/all.hpp>
#include <caf/detail/private_thread.hpp>
#include <caf/detail/sync_request_bouncer.hpp>

namespace troupe {

struct light_messages {
  /// Returns whether handling the message neither blocks nor takes long. Null: none is light.
  bool (*contains)(const caf::type_erased_tuple& message) = nullptr;
  /// The most messages of a turn on the sender's thread. Those after the first need not be light.
  std::size_t turn_length = 1;
};

template <class Actor>
class borrowing_actor : public Actor {
public:
  borrowing_actor(caf::actor_config& config, light_messages light) : Actor(config), light_(light) {}

  using Actor::enqueue;
  void enqueue(caf::mailbox_element_ptr message, caf::execution_unit* unit) override {
    auto* lent = light_.contains != nullptr ? dynamic_cast<lent_thread*>(unit) : nullptr;
    if (lent == nullptr || !light_.contains(message->content()))
      return Actor::enqueue(std::move(message), unit);
    const auto id = message->mid;
    const auto sender = message->sender;
    const auto outcome = this->mailbox().push_back(std::move(message));
    if (outcome == caf::intrusive::inbox_result::queue_closed && id.is_request())
      caf::detail::sync_request_bouncer{caf::exit_reason{}}(sender, id);
    if (outcome != caf::intrusive::inbox_result::unblocked_reader) return;
    // CAF's schedulers, too, hold a reference from here until the actor is idle again.
    intrusive_ptr_add_ref(this->ctrl());
    lent->add_turn([this, lent] { take_turn_on(*lent); });
  }

private:
  /// Leaves the messages that remain to the actor's usual thread.
  void take_turn_on(lent_thread& lent) {
    if (this->resume(&lent, light_.turn_length) != caf::resumable::resume_later)
      intrusive_ptr_release(this->ctrl());
    else if (this->getf(caf::abstract_actor::is_detached_flag))
      this->private_thread_->resume();
    else
      lent.exec_later(this);
  }

  light_messages light_;
};

} // namespace troupe
