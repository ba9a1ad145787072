// The files of a BERT model: settings, tokenizer and tensors. A model that is taken embeds texts.

#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/search/bert_samples.hpp"

namespace troupe::fuzzing {

namespace model_dir_target {
namespace {

test::model_files unpacked(std::string_view input) {
  test::model_files files;
  for (const std::string name : test::packed_model_files) {
    const auto bytes = name == test::packed_model_files.back() ? input : input.substr(0, input.find('\f'));
    if (!bytes.empty()) files[name] = bytes;
    input.remove_prefix(std::min(input.size(), bytes.size() + 1));
  }
  return files;
}

void run(std::string_view input) {
  const auto files = unpacked(input);
  result<std::shared_ptr<const search::bert_model_data>> data = error{};
  {
    memory_bound bound{input.size()};
    data = test::read_model(files);
  }
  if (!data) {
    require(!data.error().detail.empty(), "a refusal says why");
    return;
  }
  const auto model = search::bert_model::make(*data);
  require_success(model, "a model without prefixes can be made");
  // The tensors end the input, so their bytes are also a text.
  const std::vector<std::string> texts{"ab. A b\xc3\xa4 aab", std::string{input.substr(input.size() - 64)},
                                       ""};
  for (const auto& made : (*model)->embed_all(texts, {}).texts) {
    if (!made) continue;
    require(made->vectors.size() == made->passages.size() * (*model)->dimension(),
            "a vector for each passage");
    for (const float value : made->vectors)
      require(std::abs(value) <= 1.001F, "vectors have unit length");
  }
}

} // namespace
} // namespace model_dir_target

constinit const target model_dir{"model_dir", model_dir_target::run};

} // namespace troupe::fuzzing
