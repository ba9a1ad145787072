// Changes of collections. The texts under "s/" stay searchable whatever their collections are, so every
// search has to find them. Those under "t/" are indexed only at times, and searched by the name of their
// collection.

#include "tests/sim/workload.hpp"

namespace troupe::simulation {

task workload::change_collection() {
  static const std::vector<std::string> prefixes{"s", "s/", "s/1", "s/2", "s/3"};
  const bool switched = random_.one_in(3);
  collection_change change{switched ? "switched" : "c" + std::to_string(random_.below(2)), std::nullopt};
  if (!random_.one_in(5)) {
    auto& settings = change.settings.emplace();
    settings.prefix = switched ? "t/" : prefixes[random_.below(prefixes.size())];
    settings.index = !switched || !random_.one_in(3);
    if (random_.one_in(2)) settings.language = "none";
    if (random_.one_in(2)) settings.synonyms = {"alias => word" + std::to_string(random_.below(4))};
    if (random_.one_in(2)) settings.tie_break = sort_key{std::string{sort_by_revision}, random_.one_in(2)};
    if (random_.one_in(4)) settings.geo = {"at"};
    if (random_.one_in(4))
      settings.embed = false;
    else if (random_.one_in(4))
      settings.embedded_fields = {"title"};
  }
  task t{checkers::make_search(change.name, {}), change};
  t.recorded = false;
  return t;
}

/// It is refused while the collection is missing or not indexed. Otherwise it has to find everything.
task workload::switched_search() {
  auto t = search("", "term");
  std::get<search_request>(t.what).collection = "switched";
  return t;
}

} // namespace troupe::simulation
