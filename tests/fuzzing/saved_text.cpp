// The saved text index (text.index). The input is the content of the file behind the settings of the first
// engine, which name this machine's libraries; the target adds those, and the checksums.

#include "search/engine/catalog_loader.hpp"
#include "search/engine/catalog_search.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/saved_text_samples.hpp"

namespace troupe::fuzzing {

namespace saved_text_target {
namespace {

using namespace search;

void search_in_all_ways(const catalog& index) {
  for (const auto* query :
       {"red OR sho*", "\"red shoes\" title:hats~1", "shoes -n<2 tags=blue id>1 new=true"}) {
    search_request request;
    request.syntax = search_syntax::query;
    request.query = query;
    request.facets = {{"tags"}, {"title"}, {"n"}, {"id"}};
    require(search_in(index, request).code == search_outcome::ok, "a loaded index can be searched");
    request.syntax = search_syntax::plain;
    request.sort = "title";
    const key_ranges readable{{"k1"}};
    require(search_in(index, request, &readable).code == search_outcome::ok, "a part of it can be searched");
  }
}

void run(std::string_view input) {
  fault_file_system disk;
  write_saved_text(disk, input);
  auto loader = [&] {
    auto empty = catalog::make({}).value();
    const memory_bound bound{input.size(), std::size_t{16} << 20};
    return catalog_loader::load(std::move(empty), disk, saved_text_path);
  }();
  if (!loader) return require(loader.error().code == errc::corrupt, "damage is called so");
  put_saved_text_samples(*loader);
  std::optional<catalog> finished;
  while (!finished)
    finished = loader->finish_some();
  auto& index = *finished;
  require(index.size().documents == saved_text_documents, "the index has the keys of the key space");
  search_in_all_ways(index);
  require_success(save_text(index, disk, saved_text_path, {}), "a loaded index can be saved");
  require_success(catalog_loader::load(catalog::make({}).value(), disk, saved_text_path),
                  "what was saved can be loaded");
  for (std::size_t n = 0; n < saved_text_documents; ++n)
    index.erase("k" + std::to_string(n));
  while (index.merge_some()) {
  }
  require(index.size().terms == 0, "an empty index has no terms");
  search_in_all_ways(index);
}

} // namespace
} // namespace saved_text_target

constinit const target saved_text{"saved_text", saved_text_target::run};

} // namespace troupe::fuzzing
