#include "actors/storage/backup_files.hpp"

#include <string>
#include <utility>

namespace troupe {

result<std::variant<backup_part, refusal>>
backup_files::read(file_system& files, const std::optional<storage::snapshot_info>& newest,
                   const backup_request& what, deadline silent, std::shared_ptr<value_pool> values) {
  using answered = std::variant<backup_part, refusal>;
  if (what.offset == 0) {
    open_.erase(what.transfer);
    if (open_.size() >= open_max)
      return answered{
          refusal{refusal_kind::overloaded, 1'000,
                  std::to_string(open_max) + " backups are being read from this node; ask another"}};
    if (!newest) return answered{refusal{refusal_kind::not_possible, 0, "this node has no snapshot"}};
    auto source = storage::snapshot_source::open(files, newest->path, std::move(values));
    if (!source) return source.error();
    open_.emplace(what.transfer, open_file{std::move(*source), silent});
  }
  auto found = open_.find(what.transfer);
  if (found == open_.end())
    return answered{refusal{refusal_kind::not_possible, 0,
                            "this node has not opened, or has closed, the file of this backup; start again"}};
  auto& source = found->second.source;
  auto bytes = source.read(what.offset, part_bytes);
  if (!bytes) return bytes.error();
  backup_part part{what.covers, source.info().bytes, std::move(*bytes)};
  found->second.silent = silent;
  if (what.offset + part.bytes.size() >= part.file_bytes) open_.erase(found);
  return answered{std::move(part)};
}

index_t backup_files::snapshot_of(std::uint64_t transfer) const {
  const auto found = open_.find(transfer);
  return found == open_.end() ? index_t{} : found->second.source.info().meta.index;
}

void backup_files::close(index_t snapshot) {
  std::erase_if(open_, [&](auto& file) { return file.second.source.info().meta.index == snapshot; });
}

void backup_files::close_silent(std::int64_t now_ms) {
  erase_values_if(open_, [now_ms](auto& file) { return file.second.silent.passed(now_ms); });
}

void backup_files::close_all_but(index_t snapshot) {
  std::erase_if(open_, [&](auto& file) { return file.second.source.info().meta.index != snapshot; });
}

} // namespace troupe
