#include "actors/storage/value_reader_actor.hpp"

#include "actors/unreadable_value.hpp"

namespace troupe {

value_reader_actor::behavior_type value_reader_behavior(value_reader_actor::pointer self) {
  return {[self](cold_read& read) {
    answer_batch one;
    try {
      all_values(read.found, [](blob& value) {
        value = value.loaded();
        return true;
      });
      one.answers.push_back({read.id, std::move(read.found)});
    } catch (const unreadable_value& why) {
      one.answers.push_back({read.id, refusal_for(why)});
    }
    self->send(read.sink, std::move(one));
  }};
}

} // namespace troupe
