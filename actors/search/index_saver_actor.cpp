#include "actors/search/index_saver_actor.hpp"

#include "actors/unreadable_value.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

result<void> write_index(const indexer_options& o, const save_index& job, search::pace pacing) {
  const auto& path = o.file_of(job.of);
  auto room =
      search::make_room_for_index_file(*o.files, path, job.bytes, o.log_room_bytes + o.snapshot_bytes());
  if (!room) return room;
  return job.of == search::index_kind::text
             ? job.index->save_text(*o.files, path, {o.cluster(), job.applied}, pacing)
             : job.index->save_vectors(*o.files, path);
}

saver_job_end read_text_index(const indexer_options& o, const load_text_index& job, search::pace pacing) {
  auto index =
      std::make_shared<search::catalog>(search::catalog::make({o.scope, o.text, std::nullopt}).value());
  index->use(job.collections);
  const auto unused = index->load_text(*o.files, o.text_file, pacing);
  if (!unused) return {false, unused.error()};
  for (const auto& why : *unused)
    spdlog::warn("indexer: rebuilding the text index: {}", why);
  return {false, std::nullopt, std::move(index)};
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
          if (auto saved = write_index(*options, job, {&meter}); !saved) end.failure = saved.error();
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
