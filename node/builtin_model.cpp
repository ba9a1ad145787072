#include "node/builtin_model.hpp"

#include "base/bundle.hpp"
#include "base/process.hpp"
#include "search/model/bert_model.hpp"

#include <filesystem>

namespace troupe {

namespace {

std::string summary_of(const search::bert_model_data& data) {
  const auto& c = data.config;
  return data.name + ", " + std::to_string(c.width) + " dimensions, passages of " + std::to_string(c.tokens) +
         " tokens, " + (c.pooling == search::bert_pooling::cls ? "CLS" : "mean") + " pooling" +
         (c.names_pooling ? "" : " (assumed, because 1_Pooling/config.json is missing)");
}

/// What cannot be looked at counts as absent: whoever opens it later reports why.
bool is_there(const std::filesystem::path& path) {
  std::error_code failed;
  return std::filesystem::exists(path, failed);
}

struct installed_model {
  std::filesystem::path directory; ///< It may not exist.
  bool in_checkout = false;
};

result<installed_model> find_installed_model() {
  const auto programs = program_folder();
  if (!programs) return programs.error();
  // The programs of a checkout are in build/PRESET/bin, and deploy/fetch-model writes to build/model.
  const auto prefix = programs->parent_path();
  const bool in_checkout = is_there(prefix / "CMakeCache.txt");
  const auto models = in_checkout ? prefix.parent_path() / "model" : prefix / "share/troupe";
  return installed_model{models / search::minilm_name, in_checkout};
}

} // namespace

result<builtin_model> open_builtin_model(const config::embedding_settings& e) {
  auto data = search::bert_model_data::open(e.model_dir);
  if (!data) {
    const bool is_ours = data.error().code == errc::not_found && e.model_dir.ends_with(search::minilm_name);
    return error{data.error().code,
                 "[embedding] model_dir: " + data.error().detail +
                     (is_ours ? " (it is in the package troupe-model-minilm, and deploy/fetch-model "
                                "--output-dir makes it)"
                              : "")};
  }
  const auto& opened = **data;
  const search::text_prefixes prefixes{e.query_prefix.value_or(opened.config.query_prompt),
                                       e.document_prefix.value_or(opened.config.document_prompt)};
  const embedder_factory make = [shared = *data, prefixes]() -> result<std::unique_ptr<search::embedder>> {
    auto made = search::bert_model::make(shared, prefixes);
    if (!made) return made.error();
    return std::unique_ptr<search::embedder>{std::move(*made)};
  };
  if (auto usable = make(); !usable)
    return error{usable.error().code, "[embedding] " + usable.error().detail};
  return builtin_model{{embedding_provider::builtin,
                        opened.name,
                        opened.config.width,
                        vector_metric::cosine,
                        0,
                        prefixes.query,
                        prefixes.document,
                        {},
                        !e.query_prefix,
                        !e.document_prefix},
                       make,
                       [shared = *data, prefix = prefixes.document](std::string_view text, std::size_t most,
                                                                    std::size_t measured_bytes_max) {
                         return shared->passages_of(text, prefix, most, measured_bytes_max);
                       },
                       opened.config.tokens,
                       summary_of(opened),
                       opened.config.ignored};
}

result<void> choose_installed_model(config::node_config& config, bool has_file) {
  const auto installed = find_installed_model();
  if (!has_file && installed && !installed->in_checkout && is_there(installed->directory)) {
    config.embedding.provider = embedding_provider::builtin;
    config.embedding.bundled = is_bundled();
  }
  for (const auto& [alias, m] : config.all_models()) {
    if (m.provider != embedding_provider::builtin || !m.model_dir.empty()) continue;
    if (!installed)
      return error{installed.error().code,
                   config::for_model(alias, "[embedding] model_dir is missing: " + installed.error().detail)};
    (alias.empty() ? config.embedding : config.embedding_models[alias]).model_dir = installed->directory;
  }
  return {};
}

std::string how_to_get_a_model(const config::node_config& config) {
  if (config.embedding.provider != embedding_provider::none && !config.embedding.bundled)
    return "; this node's configuration names one, but the leader decides: give every node the same "
           "[embedding]";
  const auto model = find_installed_model();
  if (!model) return "; see docs/guides/semantic-search.md";
  std::string text = "; to turn on the built-in model, ";
  if (!is_there(model->directory))
    text += model->in_checkout ? "run deploy/fetch-model, " : "install troupe-model-minilm, ";
  text += config.source.empty()
              ? "save these lines as model.toml, and restart every node with --config model.toml"
              : "put these lines into the configuration file, and restart every node";
  return text + ":\n[embedding]\nprovider = \"builtin\"";
}

} // namespace troupe
