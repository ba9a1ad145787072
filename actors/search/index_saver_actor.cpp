#include "actors/search/index_saver_actor.hpp"

#include "actors/unreadable_value.hpp"
#include "search/engine/catalog_files.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

result<void> write_index(const indexer_options& o, const save_index& job, turn_meter& meter) {
  const auto& path = o.file_of(job.of);
  auto room =
      search::make_room_for_index_file(*o.files, path, job.bytes, o.log_room_bytes + o.snapshot_bytes());
  if (!room) return room;
  search::part_entry enter;
  if (o.own_threads) enter = [&meter](const search::part_set& parts) { meter.go_on_with(parts); };
  return job.of == search::index_kind::text
             ? save_text(*job.index, *o.files, path, {o.cluster(), job.applied}, {&meter}, enter)
             : save_vectors(*job.index, *o.files, path, enter);
}

saver_job_end read_text_index(const indexer_options& o, const load_text_index& job, search::pace pacing) {
  auto index = search::catalog::make({o.scope, o.text, std::nullopt}).value();
  index.use(job.collections);
  auto loader = search::catalog_loader::load(std::move(index), *o.files, o.text_file, pacing);
  if (!loader) return {false, loader.error()};
  for (const auto& why : loader->unused())
    spdlog::warn("indexer: rebuilding the text index: {}", why);
  return {false, std::nullopt, std::make_shared<search::catalog_loader>(*std::move(loader))};
}

} // namespace

index_saver_actor::behavior_type index_saver_behavior(index_saver_pointer self,
                                                      const std::shared_ptr<const indexer_options>& options,
                                                      const indexer_actor& indexer) {
  options->on_thread();
  stop_at_unreadable_value(*self, options->supervisor);
  auto& meter = self->state.meter.emplace(indexer, options->turns.saver);
  return {
      [options, &meter](const save_index& job) {
        saver_job_end end;
        end.gave_up = !meter.run(job.reader, options->turns.saver, [&] {
          if (auto saved = write_index(*options, job, meter); !saved) end.failure = saved.error();
        });
        return end;
      },
      [options, &meter](const load_text_index& job) {
        saver_job_end end{true};
        meter.run(job.reader, options->turns.saver, [&] { end = read_text_index(*options, job, {&meter}); });
        return end;
      },
  };
}

} // namespace troupe
