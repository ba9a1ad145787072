#include "actors/storage/value_reader_actor.hpp"

#include "actors/unreadable_value.hpp"
#include "command/answer_size.hpp"

namespace troupe {

namespace {

/// `loading`: by all readers, with this answer.
bool has_room_to_load(node_memory& memory, std::uint64_t bytes, std::uint64_t loading) {
  constexpr std::uint64_t small_bytes = 256 << 10;
  return bytes <= small_bytes ||
         (memory.fits(bytes) && (loading == bytes || loading <= memory.request_room()));
}

void load_answer(answer& one) try {
  all_values(std::get<query_result>(one.body), [](blob& value) {
    value = value.loaded();
    return true;
  });
} catch (const unreadable_value& why) {
  one.body = refusal_for(why);
}

} // namespace

value_reader_actor::behavior_type value_reader_behavior(value_reader_actor::pointer self,
                                                        std::shared_ptr<node_memory> memory) {
  return {[self, memory = std::move(memory)](cold_read& read) {
    answer_batch batch;
    auto& one = batch.answers.emplace_back(answer{read.id, std::move(read.found)});
    const auto bytes = estimate_size(one.body).content;
    if (has_room_to_load(*memory, bytes, memory->loading_bytes += bytes))
      load_answer(one);
    else
      one.body =
          refusal{refusal_kind::overloaded, 1'000, "the memory limit leaves no room for these values now"};
    memory->loading_bytes -= bytes;
    self->send(read.sink, std::move(batch));
  }};
}

} // namespace troupe
