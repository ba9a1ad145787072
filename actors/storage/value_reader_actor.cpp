#include "actors/storage/value_reader_actor.hpp"

#include "actors/unreadable_value.hpp"
#include "command/answer_size.hpp"
#include "command/unread_values.hpp"
#include "storage/state/result_values.hpp"

namespace troupe {

namespace {

/// Reserves room for values that are about to be loaded, among those of all readers.
class room_to_load {
public:
  room_to_load(node_memory& memory, std::uint64_t bytes)
      : memory_(memory), bytes_(bytes), of_all_readers_(memory.loading_bytes += bytes) {}
  room_to_load(const room_to_load&) = delete;
  room_to_load& operator=(const room_to_load&) = delete;
  ~room_to_load() { memory_.loading_bytes -= bytes_; }

  bool is_granted() const {
    constexpr std::uint64_t small_bytes = 256 << 10;
    return bytes_ <= small_bytes ||
           (memory_.fits(bytes_) && (of_all_readers_ == bytes_ || of_all_readers_ <= memory_.request_room()));
  }

private:
  node_memory& memory_;
  std::uint64_t bytes_;
  std::uint64_t of_all_readers_;
};

/// Returns why the values were not loaded, if they were not.
template <class Load>
std::optional<refusal> load_within_limit(node_memory& memory, std::uint64_t bytes, Load load) try {
  const room_to_load room{memory, bytes};
  if (!room.is_granted())
    return refusal{refusal_kind::overloaded, 1'000, "the memory limit leaves no room for these values now"};
  load();
  return std::nullopt;
} catch (const unreadable_value& why) {
  return refusal_for(why);
}

std::optional<refusal> load_values(node_memory& memory, command_result& result) {
  // The front end cannot send the results of a transaction in parts, and renders them all at once.
  constexpr std::size_t copies = 3;
  return load_within_limit(memory, copies * storage::bytes_on_disk(result), [&] {
    storage::for_each_value(result, [](blob& value) { value = value.loaded(); });
  });
}

std::optional<refusal> load_values(node_memory& memory, answer& one) {
  if (auto* result = std::get_if<command_result>(&one.body)) return load_values(memory, *result);
  return load_within_limit(memory, estimate_size(one.body).content, [&] {
    all_values(std::get<query_result>(one.body), [](blob& value) {
      value = value.loaded();
      return true;
    });
  });
}

} // namespace

void load_values_of_write(node_memory& memory, command_result& applied) {
  if (storage::bytes_on_disk(applied) > 0 && load_values(memory, applied))
    truncate_for_unread_values(applied);
}

value_reader_actor::behavior_type value_reader_behavior(value_reader_actor::pointer self,
                                                        std::shared_ptr<node_memory> memory) {
  return {[self, memory = std::move(memory)](cold_read& read) {
    answer_batch batch;
    auto& one = batch.answers.emplace_back(std::move(read.found));
    if (auto why = load_values(*memory, one)) one.body = *std::move(why);
    self->send(read.sink, std::move(batch));
  }};
}

} // namespace troupe
