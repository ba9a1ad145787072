#include "search/model/bert_weights.hpp"

#include "search/model/model_json.hpp"

#include <cmath>
#include <optional>

namespace troupe::search {

namespace {

std::string shape_text(const std::vector<std::uint64_t>& shape) {
  return json_shown(boost::json::array(shape.begin(), shape.end()));
}

/// Converts tensors until the first problem; after it, results are empty. Nothing is allocated for a tensor
/// before the file is known to have it.
class bert_loader {
public:
  bert_loader(const stored_tensors& tensors, fingerprint& identity)
      : tensors_(tensors), identity_(identity) {}

  const std::optional<error>& problem() const { return problem_; }

  bert_weights::table table(const std::string& name, std::size_t rows, std::size_t width) {
    bert_weights::table made;
    const auto* tensor = find(name + ".weight", {rows, width});
    if (tensor == nullptr) return made;
    made.numbers.reserve(rows * whole_lanes(width));
    made.scales.reserve(rows);
    for_rows(name, *tensor, [&](std::size_t, std::span<const std::int16_t> numbers, float scale) {
      made.numbers.resize(made.numbers.size() + numbers.size());
      std::ranges::copy(numbers, made.numbers.end() - std::ssize(numbers));
      made.scales.push_back(scale);
    });
    return made;
  }

  bert_weights::norm norm(const std::string& name, std::size_t width) {
    const bool early = look_up(name + ".gamma") != nullptr; // the names of Google's checkpoints
    bert_weights::norm made{line_vector<float>(whole_lanes(width)), line_vector<float>(whole_lanes(width))};
    read_vector(name + (early ? ".gamma" : ".weight"), {made.scale.data(), width});
    read_vector(name + (early ? ".beta" : ".bias"), {made.bias.data(), width});
    return made;
  }

  /// Layers with the same input become one, side by side.
  dense_weights dense(const std::vector<std::string>& names, std::size_t inputs, std::size_t outputs) {
    dense_weights made;
    for (std::size_t i = 0; i < names.size(); ++i) {
      const auto* tensor = find(names[i] + ".weight", {outputs, inputs});
      if (tensor == nullptr) break;
      if (i == 0) made = {inputs, names.size() * whole_lanes(outputs)};
      const std::size_t first = i * whole_lanes(outputs);
      for_rows(names[i], *tensor, [&](std::size_t row, std::span<const std::int16_t> numbers, float scale) {
        made.set_column(first + row, numbers, scale);
      });
      read_vector(names[i] + ".bias", {made.bias.data() + first, outputs});
    }
    return made;
  }

private:
  /// A checkpoint with a head for a task has "bert." before each name.
  const stored_tensor* look_up(const std::string& name) const {
    auto found = tensors_.find(name);
    if (found == tensors_.end()) found = tensors_.find("bert." + name);
    return found == tensors_.end() ? nullptr : &found->second;
  }

  const stored_tensor* find(const std::string& name, const std::vector<std::uint64_t>& shape) {
    const auto* tensor = look_up(name);
    if (tensor == nullptr)
      refuse(errc::corrupt, name, "is missing");
    else if (!tensor->has_floats())
      refuse(errc::invalid_argument, name,
             "has the type " + json_shown(tensor->type.c_str()) + "; only F32, F16 and BF16 are supported");
    else if (tensor->shape != shape)
      refuse(errc::corrupt, name,
             "has the shape " + shape_text(tensor->shape) + ", and config.json implies " + shape_text(shape));
    if (tensor == nullptr || problem_) return nullptr;
    identity_.bytes(tensor->type);
    identity_.bytes(tensor->bytes);
    return tensor;
  }

  void read_vector(const std::string& name, std::span<float> out) {
    const auto* tensor = find(name, {out.size()});
    if (tensor != nullptr && !tensor->read(0, out)) refuse_numbers(name);
  }

  template <class Take>
  void for_rows(const std::string& name, const stored_tensor& tensor, const Take& take) {
    const std::size_t width = tensor.shape[1];
    std::vector<float> row(whole_lanes(width));
    std::vector<std::int16_t> numbers(row.size());
    const auto quantise = usable_bert_kernels().back().quantise;
    for (std::size_t r = 0; r < tensor.shape[0]; ++r) {
      const bool finite = tensor.read(r * width, {row.data(), width});
      const float scale = quantise(row.data(), row.size(), numbers.data());
      if (!finite || !std::isfinite(scale)) return refuse_numbers(name + ".weight");
      take(r, numbers, scale);
    }
  }

  void refuse_numbers(const std::string& name) {
    refuse(errc::corrupt, name, "is damaged: it has numbers that are not finite");
  }

  void refuse(errc code, const std::string& name, const std::string& why) {
    if (!problem_) problem_ = error{code, "the tensor " + name + " " + why};
  }

  const stored_tensors& tensors_;
  fingerprint& identity_;
  std::optional<error> problem_;
};

} // namespace

result<bert_weights> bert_weights::make(const bert_config& config, const stored_tensors& tensors,
                                        fingerprint& identity) {
  bert_loader load{tensors, identity};
  const std::size_t width = config.width;
  bert_weights made{load.table("embeddings.word_embeddings", config.vocabulary, width),
                    load.table("embeddings.position_embeddings", config.positions, width),
                    load.table("embeddings.token_type_embeddings", config.token_types, width),
                    load.norm("embeddings.LayerNorm", width),
                    {}};
  for (std::uint32_t i = 0; i < config.layers && !load.problem(); ++i) {
    const auto name = "encoder.layer." + std::to_string(i);
    const auto self = name + ".attention.self";
    made.layers.push_back({load.dense({self + ".query", self + ".key", self + ".value"}, width, width),
                           load.dense({name + ".attention.output.dense"}, width, width),
                           load.norm(name + ".attention.output.LayerNorm", width),
                           load.dense({name + ".intermediate.dense"}, width, config.intermediate),
                           load.dense({name + ".output.dense"}, config.intermediate, width),
                           load.norm(name + ".output.LayerNorm", width)});
  }
  if (const auto& problem = load.problem()) return *problem;
  return made;
}

} // namespace troupe::search
