#pragma once

// What the fuzz target saved_text and its seed share.

#include "search/engine/catalog_files.hpp"
#include "search/engine/saved_text.hpp"
#include "search/text/saved/saved_stream.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/support/fault_file.hpp"

namespace troupe::fuzzing {

inline constexpr auto saved_text_path = "data/text.index";
/// More than a block of postings.
inline constexpr std::size_t saved_text_documents = 130;

/// Takes a catalog or a catalog_loader.
void put_saved_text_samples(auto& index) {
  constexpr std::array records{R"({"title":"red shoes","n":1,"tags":["blue","a\n"],"new":true})",
                               R"({"title":"red hats, red","id":9007199254740993})"};
  for (std::size_t n = 0; n < saved_text_documents; ++n)
    index.put("k" + std::to_string(n), blob{n < records.size() ? records[n] : R"("red")"}, media_type::json,
              revision_t{n + 1});
}

/// A file without collections, with these bytes behind the settings.
inline void write_saved_text(fault_file_system& disk, std::string_view rest) {
  require_success(disk.make_folder("data"), "a folder can be made");
  search::block_writer file{disk, saved_text_path, search::saved_text_file};
  search::index_writer out{file, {}};
  out.value(std::array<char, 16 + 8 + 1>{});
  for (const auto& dependency : search::engine::make({}).value().text_dependencies())
    out.text(dependency.value);
  out.bytes(rest.data(), rest.size());
  require_success(file.finish(), "a file can be written");
}

inline std::string saved_text_seed() {
  constexpr std::size_t last_block_bytes = 8;
  fault_file_system disk;
  write_saved_text(disk, {});
  const auto begin = disk.content(saved_text_path).size() - last_block_bytes;
  auto index = search::catalog::make({}).value();
  index.put("gone", blob{R"({"old":"boots"})"}, media_type::json, revision_t{1});
  put_saved_text_samples(index);
  index.erase("gone");
  require_success(save_text(index, disk, saved_text_path, {}), "an index can be saved");
  const auto file = disk.content(saved_text_path);
  return file.substr(begin, file.size() - last_block_bytes - begin);
}

} // namespace troupe::fuzzing
