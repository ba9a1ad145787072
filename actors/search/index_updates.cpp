#include "actors/search/index_updates.hpp"

#include "actors/search/index_changes.hpp"
#include "command/query.hpp"
#include "messages/turn_times.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

/// Of the keys of the index that one portion of a lost range is compared with.
constexpr std::size_t compared_keys_max = 2'000;

backlog_limits limits_of(const indexer_options& options) {
  auto limits = options.backlog;
  if (const auto memory = options.memory->limit(); memory != 0)
    limits.bytes_max = std::min<std::size_t>(limits.bytes_max, memory / 16);
  limits.congested_bytes = std::min(limits.congested_bytes, limits.bytes_max / 4);
  return limits;
}

} // namespace

index_updates::index_updates(indexer_context& context, handlers on)
    : context_(context), own_meter_(std::make_shared<indexing_meter>(context.options().memory)),
      worker_meter_(std::make_shared<indexing_meter>(context.options().memory)), on_(std::move(on)) {}

void index_updates::reset(index_progress reached) {
  const auto& options = context_.options();
  context_.backlog = index_backlog{limits_of(options), options.scope.synonyms_key, context_.index().table(),
                                   std::move(reached)};
  ++resets_;
  stepping_.clear();
  portion_.reset();
  is_fetching_ = false;
  report_backlog();
}

void index_updates::settings_changed(const std::function<bool(std::string_view)>& has_outdated_vectors) {
  context_.backlog.use(context_.index().table(), has_outdated_vectors);
  rebuild_changed();
}

void index_updates::rebuild_changed() {
  if (portion_) portion_->of_rebuild.reset();
}

std::optional<planned_scan> index_updates::next_scan() const {
  if (portion_) return std::nullopt;
  const auto rebuild = context_.index().next_scan();
  if (const auto lost = context_.backlog.next_lost(); lost && (!rebuild || rebuild_was_last_))
    return planned_scan{*lost};
  if (!rebuild) return std::nullopt;
  return planned_scan{{std::max(rebuild->prefix, rebuild->from), prefix_end(rebuild->prefix)}, rebuild};
}

bool index_updates::must_wait(const std::optional<planned_scan>& scan) const {
  return scan && !scan->of_rebuild &&
         std::ranges::any_of(context_.index().parts_that_know(key_ranges::union_of({scan->keys})),
                             &search::catalog_part::is_lent);
}

void index_updates::add_compared(const key_ranges::range& asked, storage::scanned_values found,
                                 const change_queue::ticket& ticket) {
  key_ranges::range keys{asked.start, found.next.value_or(asked.end)};
  auto indexed = context_.index().first_keys(keys, compared_keys_max);
  auto& states = found.items;
  if (indexed.size() == compared_keys_max) {
    keys.end = indexed.back() + '\0';
    std::erase_if(states, [&](const storage::key_change& one) { return one.key >= keys.end; });
  }
  const auto existing = static_cast<std::ptrdiff_t>(states.size());
  for (auto& key : indexed)
    if (!std::ranges::binary_search(states.begin(), states.begin() + existing, key, {},
                                    &storage::key_change::key))
      states.emplace_back().key = std::move(key);
  context_.backlog.add_compared(keys, std::move(states), ticket);
}

void index_updates::add(storage::change_batch& batch, const std::optional<planned_scan>& scan) {
  auto& backlog = context_.backlog;
  const bool had_lost = backlog.has_lost();
  const auto overflows = backlog.overflows();
  if (batch.behind) backlog.lose_all();
  backlog.add(std::move(batch.items));
  if (!had_lost && (backlog.overflows() != overflows || (batch.behind && !batch.is_of_snapshot)))
    spdlog::warn(
        "indexer: too many changes wait to be indexed; comparing their keys with the key space instead");
  if (batch.behind || backlog.overflows() != overflows) free_dropped();
  is_fetching_ = !batch.complete;
  if (!scan) return;
  auto found = std::move(batch.scanned).value_or(storage::scanned_values{});
  const auto ticket = std::make_shared<const bool>();
  portion_ = {ticket, scan->of_rebuild, found.next, {scan->keys.start, found.next.value_or(scan->keys.end)}};
  rebuild_was_last_ = scan->of_rebuild.has_value();
  if (scan->of_rebuild)
    backlog.add(std::move(found.items), ticket);
  else
    add_compared(scan->keys, std::move(found), ticket);
}

void index_updates::free_dropped() {
  if (context_.backlog.free_some()) context_.later([this] { free_dropped(); });
}

void index_updates::close(index_progress reached) {
  auto& backlog = context_.backlog;
  backlog.close(std::move(reached));
  // A few changes are indexed before the searches that have waited for this batch go on.
  auto room = context_.options().step_bytes;
  const auto resets = resets_;
  for (const auto& queue : backlog.ready_queues()) {
    if (resets != resets_) return;
    if (!stepping_.insert(queue).second) continue;
    const auto bytes = backlog.bytes_in(queue);
    if (bytes > room) {
      step_later(queue);
      continue;
    }
    room -= bytes;
    step(queue);
  }
  report_backlog();
  // Its values may all have been lost, or there were none.
  if (portion_ && portion_->ticket.expired())
    context_.change(
        [this](search::catalog& index) {
          if (end_portion(index)) on_.indexed();
        },
        [] { return search::part_set{}; });
}

void index_updates::resume() {
  for (const auto& queue : context_.backlog.ready_queues())
    if (stepping_.insert(queue).second) step_later(queue);
}

bool index_updates::is_long(const std::string& queue) const {
  return context_.backlog.bytes_in(queue) > context_.options().step_bytes;
}

void index_updates::step_later(const std::string& queue) {
  const auto begin = [this, queue, resets = resets_] {
    if (resets != resets_) return;
    if (is_fetching_)
      stepping_.erase(queue); // It goes on when the batches are complete.
    else
      step(queue);
  };
  context_.later([this, queue, begin] { is_long(queue) ? context_.worker().in_turn(begin) : begin(); });
}

void index_updates::step(const std::string& queue) {
  context_.change(
      [this, queue, resets = resets_](search::catalog& index) {
        if (resets == resets_) index_some(index, queue);
      },
      [this, queue] { return context_.index().parts_changed_by(queue); });
}

/// The backlog counts the changes as indexed from the moment they are taken. That is right for every search,
/// because none of their parts begins before they are.
void index_updates::index_some(search::catalog& index, const std::string& queue) {
  struct outcome {
    index_backlog::step taken;
    bool fits = false;
  };
  const bool by_worker = is_long(queue);
  const auto parts = index.parts_changed_by(queue);
  const auto step =
      std::make_shared<outcome>(outcome{context_.backlog.take(queue, context_.options().step_bytes)});
  const auto work = [step, by_worker,
                     memory = by_worker ? worker_meter_ : own_meter_](search::catalog& into) {
    auto changes = std::move(step->taken.changes);
    // A small step must not be blamed for what else the turn of the indexer has done.
    if (by_worker && !changes.empty())
      name_turn([first = changes.front().key, count = changes.size()] {
        return "indexing " + std::to_string(count) + " changes, the first of " + quoted_key(first);
      });
    step->fits = index_changes{into, *memory}.put_all(changes);
  };
  context_.do_work(by_worker, parts, work, [=, this, &index, resets = resets_] {
    if (resets != resets_) return;
    if (!step->fits) return on_.out_of_memory();
    if (context_.backlog.is_ready(queue))
      step_later(queue);
    else
      stepping_.erase(queue);
    context_.want_merge(parts, by_worker);
    report_backlog();
    if (end_portion(index) || step->taken.ends_group) on_.indexed();
  });
}

bool index_updates::end_portion(search::catalog& index) {
  if (!portion_ || !portion_->ticket.expired()) return false;
  const auto ended = *std::exchange(portion_, std::nullopt);
  // Lost values have not reached the new engine, which must not take over without them. They are scanned
  // again.
  if (ended.of_rebuild && !context_.backlog.has_lost(ended.keys))
    index.scanned(*ended.of_rebuild, ended.next);
  context_.want_merge({}); // The new engine may be complete.
  return true;
}

void index_updates::report_backlog() {
  auto& memory = *context_.options().memory;
  memory.queued_bytes = context_.backlog.unindexed_bytes();
  memory.fetched = context_.backlog.counted_upto().value;
  if (congested_.empty() && context_.backlog.empty()) return;
  auto now = context_.backlog.congested();
  if (now == congested_) return;
  congested_ = std::move(now);
  context_.on_congestion(context_.backlog.keys_of(congested_));
}

} // namespace troupe
