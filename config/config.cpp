#include "config/config.hpp"

#include "config/toml_text.hpp"

namespace troupe::config {

std::string model_section(const std::string& alias) {
  if (alias.empty()) return "embedding";
  return "embedding.models." + (alias.find_first_of(".@") == std::string::npos ? alias : toml_text(alias));
}

std::string for_model(const std::string& alias, std::string detail) {
  constexpr std::string_view table = "[embedding]";
  if (!detail.starts_with(table)) return detail;
  return "[" + model_section(alias) + "]" + detail.substr(table.size());
}

std::map<std::string, embedding_settings> settings::all_models() const {
  auto all = embedding_models;
  all[""] = embedding;
  return all;
}

} // namespace troupe::config
