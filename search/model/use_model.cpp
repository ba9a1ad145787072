#include "search/model/use_model.hpp"

#include "base/utf8.hpp"
#include "search/model/passages.hpp"

#include <unicode/uchar.h>

#include <utility>

namespace troupe::search {

namespace {

/// Copies a text with one space for each run of white space, and none at its ends.
void fold_white_space(std::string_view text, std::string& out) {
  out.clear();
  bool gap = false;
  for (std::size_t at = 0; at < text.size();) {
    const auto c = decode_utf8(text, at);
    if (c.valid && u_isUWhiteSpace(static_cast<UChar32>(c.value))) {
      gap = true;
    } else {
      if (std::exchange(gap, false) && !out.empty()) out += ' ';
      out += text.substr(at, c.size);
    }
    at += c.size;
  }
}

} // namespace

result<std::shared_ptr<const use_model_data>> use_model_data::make(std::shared_ptr<const model_file> file) {
  auto tokenizer = use_tokenizer::make(*file);
  if (!tokenizer) return tokenizer.error();
  auto weights = use_weights::make(std::move(file));
  if (!weights) return weights.error();
  return std::make_shared<const use_model_data>(use_model_data{std::move(*tokenizer), std::move(*weights)});
}

result<std::shared_ptr<const use_model_data>> use_model_data::open(const std::string& path) {
  auto file = model_file::open(path);
  if (!file) return file.error();
  return make(std::move(*file));
}

result<std::shared_ptr<const use_model_data>> use_model_data::from_bytes(std::string_view bytes) {
  auto file = model_file::from_bytes(bytes);
  if (!file) return file.error();
  return make(std::move(*file));
}

result<std::unique_ptr<use_model>> use_model::make(const std::string& path) {
  auto data = use_model_data::open(path);
  if (!data) return data.error();
  return std::make_unique<use_model>(std::move(*data));
}

std::vector<passage> use_model_data::passages_of(std::string_view text, std::size_t count_max,
                                                 std::size_t measured_bytes_max) const {
  use_tokenizer::scratch scratch;
  std::string folded;
  return split_passages(text, {use_pieces_max, use_passage_bytes_max, count_max, measured_bytes_max},
                        [&](std::string_view part) {
                          fold_white_space(part, folded);
                          return tokenizer.encode(folded, scratch).size();
                        });
}

use_model::use_model(std::shared_ptr<const use_model_data> data, kernel with)
    : data_(std::move(data)), network_(data_->weights, with) {}

std::vector<std::uint32_t> use_model::pieces_of(std::string_view text) {
  fold_white_space(text, folded_);
  return data_->tokenizer.encode(folded_, scratch_);
}

result<passage_vectors> use_model::embed(std::string_view text) {
  passage_vectors made;
  made.passages = data_->passages_of(text, limits::passages_max);
  if (made.passages.empty()) return error{errc::invalid_argument, "the text has no words to embed"};
  made.vectors.resize(made.passages.size() * use_dimension);
  for (std::size_t i = 0; i < made.passages.size(); ++i) {
    const auto [begin, end] = made.passages[i];
    const std::span vector{made.vectors.data() + i * use_dimension, use_dimension};
    auto done = network_.embed(pieces_of(text.substr(begin, end - begin)), vector.first<use_dimension>());
    if (!done) return done.error();
  }
  return made;
}

} // namespace troupe::search
