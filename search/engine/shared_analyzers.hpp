#pragma once

#include "search/words/analyzer.hpp"

#include <map>

namespace troupe::search {

/// The analyzers with which one thread changes the engines of a catalog. Their caches are larger than most
/// collections, so the engines of a language share one.
class shared_analyzers {
public:
  /// Returns the analyzer of this language, and makes it if there is none. It looks only for the language, so
  /// the other settings are those of the first call for it. Fails as analyzer::make() does.
  result<std::shared_ptr<analyzer>> of(const analyzer_settings& settings) {
    if (const auto found = by_language_.find(settings.language); found != by_language_.end())
      return found->second;
    auto made = analyzer::make(settings);
    if (!made) return made.error();
    return by_language_[settings.language] = std::make_shared<analyzer>(*std::move(made));
  }

  std::size_t memory_bytes() const {
    std::size_t sum = 0;
    for (const auto& one : by_language_)
      sum += one.second->memory_bytes();
    return sum;
  }

private:
  std::map<std::string, std::shared_ptr<analyzer>, std::less<>> by_language_;
};

} // namespace troupe::search
