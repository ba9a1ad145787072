#include "node/builtin_model.hpp"

#include "base/bundle.hpp"
#include "base/process.hpp"
#include "formats/json/text.hpp"
#include "search/model/bert_model.hpp"
#include "search/model/use_model.hpp"

#include <filesystem>

namespace troupe {

namespace {

result<builtin_model> open_model_file(const std::string& path) {
  auto data = search::use_model_data::open(path);
  if (!data)
    return error{data.error().code,
                 "[embedding] model_file: " + data.error().detail +
                     " (it is in the package troupe-model-en, and deploy/fetch-model makes it; the directory "
                     "of another model, such as that of troupe-model-minilm, goes into model_dir)"};
  const std::string name{search::use_model_name};
  return builtin_model{{embedding_provider::builtin, name, search::use_dimension, vector_metric::cosine},
                       [shared = *data]() -> result<std::unique_ptr<search::embedder>> {
                         return std::unique_ptr<search::embedder>{
                             std::make_unique<search::use_model>(shared)};
                       },
                       std::bind_front(&search::use_model_data::passages_of, *data),
                       search::use_pieces_max,
                       name + ", " + std::to_string(search::use_dimension) + " dimensions"};
}

std::string summary_of(const search::bert_model_data& data) {
  const auto& c = data.config;
  return data.name + ", " + std::to_string(c.width) + " dimensions, passages of " + std::to_string(c.tokens) +
         " tokens, " + (c.pooling == search::bert_pooling::cls ? "CLS" : "mean") + " pooling" +
         (c.names_pooling ? "" : " (assumed, because 1_Pooling/config.json is missing)");
}

result<builtin_model> open_model_dir(const config::embedding_settings& e) {
  auto data = search::bert_model_data::open(e.model_dir);
  if (!data) {
    const bool is_ours = data.error().code == errc::not_found && e.model_dir.ends_with(search::minilm_name);
    return error{data.error().code,
                 "[embedding] model_dir: " + data.error().detail +
                     (is_ours ? " (it is in the package troupe-model-minilm, and deploy/fetch-model "
                                "--output-dir makes it)"
                              : "")};
  }
  const embedder_factory make = [shared = *data,
                                 prefixes = search::text_prefixes{e.query_prefix, e.document_prefix}]()
      -> result<std::unique_ptr<search::embedder>> {
    auto made = search::bert_model::make(shared, prefixes);
    if (!made) return made.error();
    return std::unique_ptr<search::embedder>{std::move(*made)};
  };
  if (auto usable = make(); !usable)
    return error{usable.error().code, "[embedding] " + usable.error().detail};
  const auto& opened = **data;
  return builtin_model{{embedding_provider::builtin, opened.name, opened.config.width, vector_metric::cosine,
                        0, e.query_prefix, e.document_prefix},
                       make,
                       [shared = *data, prefix = e.document_prefix](std::string_view text, std::size_t most,
                                                                    std::size_t measured_bytes_max) {
                         return shared->passages_of(text, prefix, most, measured_bytes_max);
                       },
                       opened.config.tokens,
                       summary_of(opened),
                       opened.config.warnings(e.query_prefix, e.document_prefix)};
}

/// What cannot be looked at counts as absent: whoever opens it later reports why.
bool is_there(const std::filesystem::path& path) {
  std::error_code failed;
  return std::filesystem::exists(path, failed);
}

} // namespace

result<builtin_model> open_builtin_model(const config::embedding_settings& e) {
  return e.model_dir.empty() ? open_model_file(e.model_file) : open_model_dir(e);
}

result<void> choose_installed_model(config::node_config& config, bool has_file) {
  const auto programs = program_folder();
  const auto share = programs ? programs->parent_path() / "share/troupe" : std::filesystem::path{};
  const auto use = share / "use-lite-en.troupe-model";
  const auto minilm = share / search::minilm_name;
  auto& e = config.embedding;
  for (const auto& [alias, m] : config.all_models()) {
    if (m.provider != embedding_provider::builtin || !m.model_file.empty() || !m.model_dir.empty()) continue;
    if (!programs)
      return error{programs.error().code,
                   config::for_model(alias, "[embedding] model_file is missing: " + programs.error().detail)};
    (alias.empty() ? e : config.embedding_models[alias]).model_file = use;
  }
  if (has_file || !programs) return {};

  // The earlier model comes first, so that installing the newer one beside it changes nothing.
  if (is_there(use)) {
    e.provider = embedding_provider::builtin;
    e.model_file = use;
  } else if (is_there(minilm)) {
    e.provider = embedding_provider::builtin;
    e.model_dir = minilm;
    e.bundled = is_bundled();
  }
  return {};
}

std::string how_to_get_a_model(const config::node_config& config) {
  if (config.embedding.provider != embedding_provider::none && !config.embedding.bundled)
    return "; this node's configuration names one, but the leader decides: give every node the same "
           "[embedding]";
  const auto programs = program_folder();
  if (!programs) return "; see docs/guides/semantic-search.md";
  // The programs of a checkout are in build/PRESET/bin, and deploy/fetch-model writes to build/model.
  const auto prefix = programs->parent_path();
  const bool in_checkout = is_there(prefix / "CMakeCache.txt");
  const auto model =
      (in_checkout ? prefix.parent_path() / "model" : prefix / "share/troupe") / search::minilm_name;
  std::string text = "; to turn on the built-in model, ";
  if (!is_there(model)) text += in_checkout ? "run deploy/fetch-model, " : "install troupe-model-minilm, ";
  text += config.source.empty()
              ? "save these lines as model.toml, and restart every node with --config model.toml"
              : "put these lines into the configuration file, and restart every node";
  text += ":\n[embedding]\nprovider = \"builtin\"\nmodel_dir = ";
  net::append_json_text(text, model.string()); // TOML has the escapes of JSON.
  return text;
}

} // namespace troupe
