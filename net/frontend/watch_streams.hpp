#pragma once

#include "base/fair_shares.hpp"
#include "command/answer_size.hpp"
#include "net/frontend/loop_services.hpp"
#include "net/frontend/watch_sink.hpp"

#include <list>
#include <optional>
#include <typeindex>
#include <vector>

namespace troupe::net {

/// Each stream is a chain of requests to the node. The next one leaves when the client has taken the answer
/// to the last one, so a client that reads slowly costs nothing but one answer. Streams of the same keys
/// share their bytes. net/frontend/frontend.hpp explains begin(), displace(), resume() and cancel().
class watch_streams {
public:
  using clock = loop_services::clock;
  /// Of all connections. Beyond it, the party with the most loses its oldest one.
  static constexpr std::size_t streams_max = 100'000;
  /// A stream ends when the node has refused its requests for this long. The client can connect to another.
  static constexpr std::chrono::milliseconds patience{10'000};

  /// Events of this size are rendered on another thread.
  static constexpr std::size_t large_answer_bytes = std::size_t{256} << 10;
  /// Calls `work` on that thread, and then `done` on the loop.
  using renderer = std::function<void(std::function<void()> work, std::function<void()> done)>;

  watch_streams(loop_services& loop, node_budget& budget, renderer aside)
      : loop_(loop), budget_(budget), aside_(std::move(aside)) {}

  std::optional<begun_watch> begin(watch_call&& call, const watch_result& first,
                                   std::shared_ptr<watch_sink> sink, party_id party = {});
  void displace(watch_id id);
  void resume(watch_id id);
  void cancel(watch_id id);

  /// Whether a stream has sent the request with this id. The ids of other requests have a zero in this bit.
  static bool asked(std::uint64_t request_id) { return (request_id & id_bit) != 0; }
  void answered(const answer& got);
  /// Many watchers get the same events one after another, and these are measured once.
  answer_size size_of(const watch_result& result);
  bool empty() const { return free_.size() == streams_.size(); }
  /// Call it several times a second, until it is empty() afterwards.
  void time_passed(clock::time_point now);
  /// The node stops.
  void end_all();

private:
  static constexpr std::uint64_t id_bit = 1u << 31;
  static constexpr std::size_t rendered_max = 256;
  static constexpr std::size_t rendered_bytes_max = 16 * 1024 * 1024;

  enum class state : std::uint8_t {
    unused,    ///< may become another stream
    writing,   ///< the client has not taken the last update
    asking,    ///< the node has not answered
    rendering, ///< its answer is on the other thread
    pausing    ///< the node has refused, and is asked again
  };
  struct stream {
    state now = state::unused;
    std::uint32_t generation = 0;
    std::uint32_t requests = 0; ///< so far, to recognise late answers
    watch_call call;
    std::shared_ptr<watch_sink> sink;
    revision_t until;                ///< the client has all changes up to this revision
    clock::time_point due;           ///< asking: the answer is lost; pausing: the next request leaves
    clock::time_point refused_since; ///< the epoch: the node has answered
  };
  struct rendered {
    watch_result::events_pointer events; ///< held, so that no others can have this address
    std::type_index sink_class;
    std::uint32_t form;
    shared_bytes bytes;

    bool fits(const watch_sink& sink, const watch_result& result) const {
      return events == result.events && sink_class == typeid(sink) && form == sink.form();
    }
  };
  struct rendering {
    rendered text;
    std::vector<watch_id> waiting = {};
  };

  std::uint32_t slot_of(const stream& one) const {
    return static_cast<std::uint32_t>(&one - streams_.data());
  }
  watch_id id_of(const stream& one) const { return std::uint64_t{one.generation} << 32 | slot_of(one); }
  stream* find(watch_id id);
  void ask(stream& one, clock::time_point now);
  // The next three call the sink, which may add streams: the reference is not valid afterwards.
  void write(stream& one, const answer_body& body);
  void pause(stream& one, const refusal& why, clock::time_point now);
  void end(stream& one, const answer_body& why);
  void render_aside(stream& one, const watch_result& result);
  void end_rendering(std::list<rendering>::iterator job, std::string&& text);
  void remember(const rendered& text);
  void release(stream& one);
  watch_update update_of(const stream& one, const watch_result& result);
  shared_bytes find_rendered(const watch_sink& sink, const watch_result& result) const;
  void forget_rendered();

  loop_services& loop_;
  node_budget& budget_;
  renderer aside_;
  std::vector<stream> streams_;
  std::vector<std::uint32_t> free_; ///< slots of unused streams
  fair_shares<watch_id> shares_;
  std::vector<rendered> rendered_; ///< forgotten with each time_passed(), and beyond the limits
  std::size_t rendered_bytes_ = 0;
  std::list<rendering> renderings_; ///< Their events count in the memory budget.
  std::weak_ptr<const std::vector<revision_events>> measured_;
  answer_size measured_size_;
};

} // namespace troupe::net
