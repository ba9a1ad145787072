#include "actors/search/turn_meter.hpp"

#include <caf/send.hpp>

namespace troupe {

void turn_meter::wait_for_turn(std::optional<search::part_set> parts) {
  first_turn_.reset();
  if (!reader_) throw refused{};
  const auto began = clock::now();
  auto promise = std::make_shared<std::promise<bool>>();
  auto answer = promise->get_future();
  caf::anon_send(indexer_, turn_request{*reader_, std::move(promise), std::move(parts)});
  try {
    if (!answer.get() && !fills_cache()) throw refused{};
  } catch (const std::future_error&) {
    throw refused{}; // the indexer has ended
  }
  paused_ += clock::now() - began;
  allow(turn_);
}

} // namespace troupe
