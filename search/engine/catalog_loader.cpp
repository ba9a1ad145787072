#include "search/engine/catalog_loader.hpp"

#include "search/engine/engine_indexes.hpp"
#include "search/engine/saved_text.hpp"
#include "search/text/saved/saved_stream.hpp"

namespace troupe::search {

namespace {

/// The first dependency of the saved index that is not that of the engine; empty: there is none.
std::string read_difference(index_reader& in, const engine& reader) {
  std::string difference;
  for (const auto& now : reader.text_dependencies())
    if (const auto saved = in.text(); saved != now.value && difference.empty())
      difference = std::string{now.name} + " was " + quoted_key(saved) + " and is " + quoted_key(now.value);
  return difference;
}

} // namespace

void catalog_loader::read_part(index_reader& in, const std::optional<std::string>& prefix) {
  auto* into = index_.engine_to_change(prefix);
  const auto difference = read_difference(in, into != nullptr ? *into : *index_.rest().index);
  in.pacing().spend(100'000);
  if (into != nullptr && difference.empty()) {
    loaded_[prefix] = into->read_text(in);
    return;
  }
  if (into != nullptr)
    unused_.push_back(
        (prefix ? "collection " + quoted_key(into->indexes().of->name) : "keys outside of collections") +
        ": " + difference);
  engine::make({}).value().read_text(in); // only to pass it
}

result<catalog_loader> catalog_loader::load(catalog empty, file_system& disk, const std::string& path,
                                            const pace& pacing) {
  auto file = block_reader::open(disk, path, saved_text_file);
  if (!file) return file.error();
  read_origin(*file);
  index_reader in{*file, pacing};
  catalog_loader loader{std::move(empty)};
  auto collections = in.count(1);
  loader.read_part(in, std::nullopt);
  for (std::optional<std::string> before; collections > 0 && !in.failed(); --collections) {
    std::string prefix{in.text()};
    if (!in.require(!before || *before < prefix, "collections are out of order")) break;
    loader.read_part(in, prefix);
    before = std::move(prefix);
  }
  if (auto done = file->finish(); !done) return done.error();
  return loader;
}

void catalog_loader::use(const collection_table& collections) {
  const auto owner_in = [this](const std::optional<std::string>& prefix) {
    const auto* found = index_.engine_to_change(prefix);
    return found != nullptr ? &found->indexes() : nullptr;
  };
  std::map<std::optional<std::string>, const engine_indexes*> before;
  for (const auto& one : loaded_)
    before[one.first] = owner_in(one.first);
  index_.use(collections);
  std::erase_if(loaded_, [&](const auto& one) { return owner_in(one.first) != before.at(one.first); });
}

void catalog_loader::put(std::string_view key, blob value, media_type type, revision_t mod_revision,
                         bool has_vector) {
  const auto& owner = index_.owner_of(key);
  const auto values_of = [this](const std::optional<std::string>& prefix) {
    const auto found = loaded_.find(prefix);
    return found != loaded_.end() ? &found->second : nullptr;
  };
  index_.put(key, std::move(value), type, mod_revision, has_vector,
             {values_of(owner.of ? std::optional{owner.name()} : std::nullopt), values_of({})});
}

std::optional<catalog> catalog_loader::finish_some() {
  // A step in each engine, up to a few milliseconds of small ones.
  constexpr std::uint64_t documents_at_once = 2'000;
  std::uint64_t documents = 0;
  for (auto& [prefix, values] : loaded_) {
    auto& one = *index_.engine_to_change(prefix);
    if (documents < documents_at_once && one.drop_some_unconfirmed(values))
      documents += 1 + one.size().documents;
  }
  if (documents > 0) return std::nullopt;
  return std::move(index_);
}

std::uint64_t catalog_loader::confirmed() const {
  std::uint64_t sum = 0;
  for (const auto& one : loaded_)
    sum += one.second.confirmed;
  return sum;
}

} // namespace troupe::search
