#include "search/engine/engine.hpp"
#include "search/vectors/vector_index.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/saved_text_samples.hpp"
#include "tests/fuzzing/seeds.hpp"
#include "tests/search/bert_samples.hpp"
#include "tests/support/fault_file.hpp"

namespace troupe::fuzzing {

namespace {

using namespace search;

vector_settings small_settings() {
  vector_settings s;
  s.dimension = 3;
  s.m = 4;
  s.ef_construction = 10;
  s.ef = 8;
  s.scan_below = 0;
  return s;
}

std::string saved_index() {
  vector_index index{small_settings()};
  for (doc_id d = 0; d < 12; ++d) {
    const auto x = static_cast<float>(d);
    const float vectors[6] = {1, x, -1, x, 1, 2};
    require_success(index.put(d, std::span{vectors, d % 2 ? std::size_t{3} : std::size_t{6}}),
                    "an index takes vectors");
  }
  index.link_some(10);
  index.erase(3);
  fault_file_system disk;
  require_success(disk.make_folder("data"), "a folder can be made");
  require_success(index.save(disk, "data/v"), "an index can be saved");
  return disk.content("data/v");
}

std::string saved_engine() {
  engine_settings settings;
  settings.vectors = small_settings();
  auto e = engine::make(settings);
  require_success(e, "an engine can be made");
  for (std::uint64_t i = 1; i < 6; ++i) {
    const auto key = std::string(1, static_cast<char>('a' + i - 1));
    const float vector[3] = {1, static_cast<float>(i), 0};
    e->put(key, blob{"text"}, media_type::text, revision_t{i});
    require_success(e->put_embedding(key, revision_t{i}, {{0, 4}}, vector), "an engine takes vectors");
  }
  while (e->merge_some()) {
  }
  fault_file_system disk;
  require_success(disk.make_folder("data"), "a folder can be made");
  require_success(e->save_vectors(disk, "data/v"), "vectors can be saved");
  return disk.content("data/v");
}

} // namespace

void make_search_seeds(const seed_sink& keep) {
  for (const auto* type : {"F32", "F16"})
    keep("model_dir", type,
         test::packed(
             test::tiny_bert{.width = 2, .heads = 2, .intermediate = 3, .layers = 1, .type = type}.files()));
  keep("saved_text", "records", saved_text_seed());
  keep("vector_files", "index", saved_index());
  keep("vector_files", "engine", saved_engine());
  keep("search_query", "words", "quick dog -lazy OR (red door)");
  keep("search_query", "all",
       "\"brown foxes\" jump* slep~1 title:red OR na\xc3\xafve\nprice<20 tags=blue "
       "\"author.name\"=Ann new=true\njson/\ntitle");
  keep("search_query", "synonyms", "lazy dog\n\n\n\n# pets\ndog, lazy fox, cat\nlazy dog => red door\n");
  keep("search_query", "fuzzy", "wrod1~2 OR doogs~1 -title:\"blue sky\"\n-price>=99 price!=1e2\n\n");
  keep("search_query", "has", "red has:author\n-has:\"in stock\" OR has:tags\n\n");
  keep(
      "search_query", "sql",
      "*\nprice BETWEEN 1 AND 20 or tags NOT IN ('red', 'it''s') and new IS NOT NULL\n\nprice DESC, title\n");
  keep("search_query", "typesense",
       "red || !(new=true)\nprice:[1..5, >9] && title:=Red door || tags:!=[`a`] 1<price<2024-03-01 "
       "10:00+01\n\n"
       "_text_match:desc,-\"price\"\n");
  std::string list;
  for (int i = 0; i < 300; ++i)
    list += std::to_string(i) + ',';
  keep("search_query", "long-list", "*\nprice IN (" + list + "'red', true)\n\n");
  keep("search_query", "array", "*\n[\"price 1 TO 99\", [\"new EXISTS\", \"title: red\"]]\n\n");
  keep("search_options", "places",
       "*\nat:89.9,-179.5,500 km\n80,170,90,-170\nn^1.5\n\n\n"
       R"({"at":[{"lat":"89","lng":179},{"type":"Point","coordinates":[-180,89.5,3]}],"in":[{"at":null}]})");
  keep("search_options", "words",
       "red door 234-x\n\n\nn<0^0.5\nde-u-kn\nab 12\n"
       R"({"code":"ab1234xy","body":"<!-- x --><p title='>'>R&eacute;d&#32;door)"
       R"(<script>a<b</script>&#x1F600;"})");
  keep("search_value", "text",
       std::string("\0A dog, the quick foxes \xe6\x9d\xb1\xe4\xba\xac. Next sentence\n\nand on.", 51));
  keep("search_value", "json",
       "\1{\"title\":\"a red dog\",\"tags\":[\"x\",\"\\u00e4\\ud83d\\ude00\"],\"price\":-1.5e3,\"new\":"
       "true,\"deep\":{\"a\":[{\"b\":null}]}}");
}

} // namespace troupe::fuzzing
