#pragma once

// Finds and opens the model of the built-in provider.

#include "command/embedding.hpp"
#include "config/config.hpp"
#include "search/model/embedder.hpp"
#include "search/model/passages.hpp"

#include <functional>
#include <memory>

namespace troupe {

using embedder_factory = std::function<result<std::unique_ptr<search::embedder>>()>;

struct builtin_model {
  embedding_model model;
  embedder_factory make; ///< an instance for each worker; they share the weights
  search::passage_splitter split;
  std::size_t passage_tokens = 0;         ///< the most tokens that the model reads at a time
  std::string summary;                    ///< for a person: name, dimension, and how texts are read
  std::vector<std::string> warnings = {}; ///< of settings in its files that are not used
};

/// Opens model_dir. An error names the setting and the reason.
result<builtin_model> open_builtin_model(const config::embedding_settings& e);

/// Gives the installed all-MiniLM-L6-v2 to each built-in provider without model_dir, and to an installed node
/// without a configuration file. It is in PREFIX/share/troupe, beside the programs in PREFIX/bin.
result<void> choose_installed_model(config::node_config& config, bool has_file);

/// Tells a user how to give the cluster a model. The text ends the refusals of requests that need one.
std::string how_to_get_a_model(const config::node_config& config);

} // namespace troupe
