#include "storage/state/history_hold.hpp"

#include "storage/state/state_machine_parts.hpp"

namespace troupe::storage {

history_hold::history_hold(const state_machine& machine, revision_t held)
    : keys_(machine.parts().keys), held_(held) {
  keys_->hold(held_);
}

history_hold::history_hold(const history_hold& other) : keys_(other.keys_), held_(other.held_) {
  keys_->hold(held_);
}

history_hold::~history_hold() {
  keys_->release(held_);
}

} // namespace troupe::storage
