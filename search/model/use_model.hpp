#pragma once

// The built-in English model behind the embedder interface.

#include "base/result.hpp"
#include "search/model/embedder.hpp"
#include "search/model/passages.hpp"
#include "search/model/use_network.hpp"
#include "search/model/use_tokenizer.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace troupe::search {

/// The name of this model in the cluster's data: the version of the npm package, and a number that rises when
/// texts get other vectors here. Vectors of different names are never compared. Since 0.2.0.1 any white space
/// is one space.
inline constexpr std::string_view use_model_name = "use-lite-en@0.2.0.1";
/// Most bytes of one passage; 128 pieces of ordinary text are about 500 bytes.
inline constexpr std::size_t use_passage_bytes_max = 8 * 1024;

/// Vocabulary and weights, shared by all instances. Immutable, so any thread may read it.
struct use_model_data {
  use_tokenizer tokenizer;
  std::shared_ptr<const use_weights> weights;

  /// Maps the file written by deploy/fetch-model. Errors of model_file::open; errc::corrupt: the file of
  /// another model.
  static result<std::shared_ptr<const use_model_data>> open(const std::string& path);
  /// Like open(), from a copy of a model file in memory.
  static result<std::shared_ptr<const use_model_data>> from_bytes(std::string_view bytes);
  static result<std::shared_ptr<const use_model_data>> make(std::shared_ptr<const model_file> file);

  /// Splits a text into passages that fit the model.
  std::vector<passage> passages_of(std::string_view text, std::size_t count_max,
                                   std::size_t measured_bytes_max = SIZE_MAX) const;
};

/// Universal Sentence Encoder lite: maps English sentences to unit vectors of 512 dimensions. A text of at
/// most 128 pieces is embedded as a whole, with the same result as the reference implementation; a longer one
/// in passages. Each instance is used by one thread at a time and takes about 3 MiB in addition to the shared
/// data. White space of any length counts as one space: the vocabulary has no words after a line break or a
/// tab.
class use_model final : public embedder {
public:
  static result<std::unique_ptr<use_model>> make(const std::string& path);
  explicit use_model(std::shared_ptr<const use_model_data> data, kernel with = usable_kernels().back());

  std::uint32_t dimension() const override { return use_dimension; }
  /// See embedder. errc::invalid_argument for a text of white space only.
  result<passage_vectors> embed(std::string_view text) override;
  std::size_t pieces(std::string_view text) override { return pieces_of(text).size(); }

private:
  std::vector<std::uint32_t> pieces_of(std::string_view text);

  std::shared_ptr<const use_model_data> data_;
  use_network network_;
  use_tokenizer::scratch scratch_;
  std::string folded_;
};

} // namespace troupe::search
