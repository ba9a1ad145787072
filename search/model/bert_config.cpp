#include "search/model/bert_config.hpp"

#include "command/limits.hpp"
#include "search/model/model_json.hpp"
#include "search/model/wordpiece.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <boost/json/serialize.hpp>

namespace troupe::search {

namespace {

error unsupported_setting(std::string_view name, const boost::json::value& value,
                          const std::string& supported) {
  return {errc::invalid_argument,
          std::string{name} + " is " + json_shown(value) + "; only " + supported + " is supported"};
}

result<void> read_bert_sizes(const boost::json::value& root, bert_config& c) {
  struct size {
    std::string_view name;
    std::uint32_t* into;
    std::uint32_t least;
    std::uint32_t most;
  };
  const std::array<size, 7> sizes{{{"hidden_size", &c.width, 1, limits::vector_dimension_max},
                                   {"num_hidden_layers", &c.layers, 1, bert_layers_max},
                                   {"num_attention_heads", &c.heads, 1, limits::vector_dimension_max},
                                   {"intermediate_size", &c.intermediate, 1, bert_intermediate_max},
                                   {"vocab_size", &c.vocabulary, 1, wordpiece_vocabulary_max},
                                   {"max_position_embeddings", &c.positions, bert_tokens_min, 65'536},
                                   {"type_vocab_size", &c.token_types, 1, 256}}};
  for (const auto& s : sizes) {
    const auto& value = json_at(root, {s.name});
    const auto count = json_count(value);
    if (!count || *count < s.least || *count > s.most)
      return unsupported_setting(
          s.name, value, "a number from " + std::to_string(s.least) + " to " + std::to_string(s.most));
    *s.into = static_cast<std::uint32_t>(*count);
  }
  if (c.width % c.heads != 0) return error{errc::corrupt, "num_attention_heads does not divide hidden_size"};
  c.tokens = std::min(c.positions, bert_tokens_max);
  return {};
}

result<void> read_bert_network(const boost::json::value& root, bert_config& c) {
  if (const auto& type = json_at(root, {"model_type"}); json_text(type) != "bert")
    return unsupported_setting("model_type", type, "\"bert\"");
  for (const auto& [name, usual] : {std::pair{"hidden_act", "gelu"}, {"position_embedding_type", "absolute"}})
    if (const auto& value = json_at(root, {name}); !value.is_null() && json_text(value) != usual)
      return unsupported_setting(name, value, json_shown(usual));
  if (const auto& decoder = json_at(root, {"is_decoder"}); json_flag(decoder, false))
    return unsupported_setting("is_decoder", decoder, "false");
  const auto& given = json_at(root, {"layer_norm_eps"});
  const double epsilon = given.is_null() ? 1e-12 : given.is_number() ? given.to_number<double>() : 0;
  if (epsilon < 1e-30 || epsilon > 1)
    return unsupported_setting("layer_norm_eps", given, "a number from 1e-30 to 1");
  c.epsilon = static_cast<float>(epsilon);
  return read_bert_sizes(root, c);
}

result<void> read_bert_pooling(const boost::json::value& root, bert_config& c) {
  if (!root.is_object()) return error{errc::corrupt, "is not a JSON object"};
  std::string modes{json_text(json_at(root, {"pooling_mode"}))};
  for (const auto& member : root.get_object())
    if (member.key().starts_with("pooling_mode_") && json_flag(member.value(), false))
      modes.append(modes.empty() ? "" : " and ").append(member.key());
  if (modes == "cls" || modes == "pooling_mode_cls_token")
    c.pooling = bert_pooling::cls;
  else if (modes != "mean" && modes != "pooling_mode_mean_tokens")
    return unsupported_setting("the pooling",
                               modes.empty() ? boost::json::value{} : boost::json::value(modes),
                               "mean or CLS pooling");
  if (const auto& prompt = json_at(root, {"include_prompt"}); !json_flag(prompt, true))
    return unsupported_setting("include_prompt", prompt, "true");
  c.names_pooling = true;
  return {};
}

/// A step that is left out, such as a dense layer after the pooling, would silently give other vectors.
result<void> check_bert_modules(const boost::json::value& root, bert_config& c) {
  if (!root.is_array()) return error{errc::corrupt, "is not a JSON array"};
  bool has_pooled = false;
  for (const auto& step : root.get_array()) {
    const auto& type = json_at(step, {"type"});
    const auto name = json_text(type).substr(json_text(type).rfind('.') + 1);
    if (name != "Transformer" && name != "Pooling" && name != "Normalize")
      return unsupported_setting("the type of a module", type, "Transformer, Pooling or Normalize");
    if (name == "Pooling" && !c.names_pooling)
      return error{errc::not_found, "has a pooling module, but 1_Pooling/config.json is missing"};
    if (name != "Pooling") continue;
    const auto& path = json_at(step, {"path"});
    if (std::exchange(has_pooled, true) || (path.is_string() && json_text(path) != "1_Pooling"))
      c.ignored.push_back("modules.json: the pooling with the path " + json_shown(path) +
                          " is ignored; only 1_Pooling/config.json says how tokens are pooled");
  }
  return {};
}

void read_bert_prompts(const model_reader& files, bert_config& c) {
  const std::string file = "config_sentence_transformers.json";
  const auto text = files(file);
  if (!text && text.error().code == errc::not_found) return;
  const auto root = text ? parse_model_json(*text) : text.error();
  if (!root) return c.ignored.push_back(file + " is ignored: " + root.error().detail);
  // As sentence-transformers does, it takes the first of these names that has a prompt, or else the default.
  const auto prompt_for = [&](std::initializer_list<std::string_view> names) {
    for (const auto name : names)
      if (const auto& prompt = json_at(*root, {"prompts", name}); prompt.is_string())
        return std::string{json_text(prompt)};
    return std::string{
        json_text(json_at(*root, {"prompts", json_text(json_at(*root, {"default_prompt_name"}))}))};
  };
  c.query_prompt = prompt_for({"query"});
  c.document_prompt = prompt_for({"document", "passage", "corpus"});
  if (const auto& metric = json_at(*root, {"similarity_fn_name"});
      metric.is_string() && json_text(metric) != "cosine")
    c.ignored.push_back(file + ": similarity_fn_name " + json_shown(metric) +
                        " is ignored; vectors are compared by the cosine");
  if (const auto& length = json_at(*root, {"truncate_dim"}); !length.is_null())
    c.ignored.push_back(file + ": truncate_dim is ignored; vectors have all their dimensions");
}

result<void> read_bert_length(const boost::json::value& root, std::string_view name, bert_config& c) {
  const auto& value = json_at(root, {name});
  if (value.is_null()) return {};
  // A tokenizer without a limit has 1e30.
  const double length = value.is_number() ? value.to_number<double>() : 0;
  if (length < bert_tokens_min)
    return unsupported_setting(name, value, "a number of at least " + std::to_string(bert_tokens_min));
  c.tokens = static_cast<std::uint32_t>(std::min<double>(length, std::min(c.positions, bert_tokens_max)));
  return {};
}

result<void> read_bert_tokenizer_limit(const boost::json::value& root, bert_config& c) {
  return read_bert_length(root, "model_max_length", c);
}

result<void> read_bert_sentence_settings(const boost::json::value& root, bert_config& c) {
  c.lowercase = json_flag(json_at(root, {"do_lower_case"}), false);
  return read_bert_length(root, "max_seq_length", c);
}

} // namespace

result<bert_config> bert_config::read(const model_reader& files) {
  struct part {
    const char* file;
    result<void> (*read)(const boost::json::value&, bert_config&);
    bool needed = false;
  };
  // A later file overrides an earlier one.
  static constexpr std::array<part, 5> parts{{{"config.json", read_bert_network, true},
                                              {"1_Pooling/config.json", read_bert_pooling},
                                              {"modules.json", check_bert_modules},
                                              {"tokenizer_config.json", read_bert_tokenizer_limit},
                                              {"sentence_bert_config.json", read_bert_sentence_settings}}};
  bert_config config;
  for (const auto& p : parts) {
    const auto text = files(p.file);
    if (!text && text.error().code == errc::not_found && !p.needed) continue;
    if (!text) return text.error();
    const auto root = parse_model_json(*text);
    if (!root) return in_model_file(p.file, root.error());
    if (auto done = p.read(*root, config); !done) return in_model_file(p.file, done.error());
  }
  read_bert_prompts(files, config);
  const auto is_noted = [](const std::string& text) { return text.starts_with("modules.json"); };
  if (files("2_Pooling/config.json") && std::ranges::none_of(config.ignored, is_noted))
    config.ignored.emplace_back(
        "2_Pooling/config.json is ignored; only 1_Pooling/config.json says how tokens are pooled");
  return config;
}

void bert_config::add_to(fingerprint& identity) const {
  for (const auto number : {width, layers, heads, intermediate, tokens, std::bit_cast<std::uint32_t>(epsilon),
                            static_cast<std::uint32_t>(pooling)})
    identity.number(number);
}

} // namespace troupe::search
