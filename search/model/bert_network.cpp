#include "search/model/bert_network.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>

namespace troupe::search {

namespace {

static_assert(bert_lanes == panel_columns);

/// Queries that attend together: their scores stay in the L1 cache.
constexpr std::size_t attending_rows = 12;

template <class Vector>
void grow_buffer(Vector& buffer, std::size_t size) {
  if (buffer.size() < size) buffer = Vector(size);
}

void add_table_row(const bert_weights::table& table, std::size_t row, std::size_t stride, float* to) {
  const std::int16_t* from = table.numbers.data() + row * stride;
  const float scale = table.scales[row];
  for (std::size_t at = 0; at < stride; at += bert_lanes)
    for (std::size_t i = 0; i < bert_lanes; ++i)
      to[at + i] += scale * static_cast<float>(from[at + i]);
}

} // namespace

void bert_network::embed(std::span<const token_ids> batch, std::span<float> vectors) {
  read_embeddings(batch);
  normalise(weights_.after_embedding);
  grow_buffer(context_, rows_ * stride_);
  for (const auto& layer : weights_.layers) {
    multiply(state_, layer.qkv, wide_, false);
    for (std::size_t first = 0; const auto& tokens : batch) {
      for (std::size_t head = 0; head < config_.heads; ++head)
        attend(first, tokens.size(), head);
      first += tokens.size();
    }
    multiply(context_, layer.attended, state_, true);
    normalise(layer.after_attention);
    multiply(state_, layer.expand, wide_, false);
    kernel_.gelu(wide_.data(), rows_ * layer.expand.columns);
    multiply(wide_, layer.contract, state_, true);
    normalise(layer.after_ffn);
  }
  for (std::size_t i = 0, first = 0; i < batch.size(); first += batch[i++].size())
    pool(first, batch[i].size(), vectors.subspan(i * config_.width, config_.width));
}

void bert_network::read_embeddings(std::span<const token_ids> batch) {
  rows_ = 0;
  for (const auto& tokens : batch)
    rows_ += tokens.size();
  state_.assign(rows_ * stride_, 0);
  float* to = state_.data();
  for (const auto& tokens : batch)
    for (std::size_t position = 0; position < tokens.size(); ++position, to += stride_) {
      add_table_row(weights_.words, tokens[position], stride_, to);
      add_table_row(weights_.types, 0, stride_, to);
      add_table_row(weights_.positions, position, stride_, to);
    }
}

void bert_network::multiply(const line_vector<float>& input, const dense_weights& by, line_vector<float>& out,
                            bool add) {
  // A cache line more, so that the rows of a tile do not compete for the same sets of the cache.
  const std::size_t stride = by.depth + 2 * bert_lanes;
  grow_buffer(quantised_, rows_ * stride);
  grow_buffer(scales_, rows_);
  grow_buffer(out, rows_ * by.columns);
  for (std::size_t r = 0; r < rows_; ++r)
    scales_[r] = kernel_.quantise(&input[r * by.depth], by.depth, &quantised_[r * stride]);
  kernel_.dense({quantised_.data(), stride, scales_.data(), rows_, &by, out.data(), add});
}

void bert_network::normalise(const bert_weights::norm& norm) {
  for (std::size_t r = 0; r < rows_; ++r)
    kernel_.normalise(&state_[r * stride_], config_.width, norm.scale.data(), norm.bias.data(),
                      config_.epsilon);
}

/// One head of self-attention among `count` rows, in floats. Keys and values are copied into panels.
void bert_network::attend(std::size_t first, std::size_t count, std::size_t head) {
  const std::size_t depth = config_.width / config_.heads;
  const std::size_t padded_depth = whole_lanes(depth);
  const std::size_t columns = whole_lanes(count);
  const std::size_t stride = 3 * stride_;
  grow_buffer(keys_, columns * depth);
  grow_buffer(values_, count * padded_depth);
  grow_buffer(scores_, attending_rows * columns);
  grow_buffer(mixed_, attending_rows * padded_depth);
  const float* queries = &wide_[first * stride + head * depth];
  for (std::size_t r = 0; r < count; ++r) {
    const float* key = queries + r * stride + stride_;
    float* column = &keys_[r / bert_lanes * bert_lanes * depth + r % bert_lanes];
    for (std::size_t i = 0; i < depth; ++i)
      column[i * bert_lanes] = key[i];
    for (std::size_t i = 0; i < depth; i += bert_lanes)
      std::copy_n(key + stride_ + i, std::min(bert_lanes, depth - i), &values_[i * count + r * bert_lanes]);
  }
  const float factor = 1 / std::sqrt(static_cast<float>(depth));
  for (std::size_t done = 0; done < count; done += attending_rows) {
    const std::size_t rows = std::min(attending_rows, count - done);
    kernel_.multiply({.a = queries + done * stride,
                      .a_stride = stride,
                      .rows = rows,
                      .depth = depth,
                      .panels = keys_.data(),
                      .columns = columns,
                      .c = scores_.data(),
                      .c_stride = columns});
    std::array<float, attending_rows> shares{};
    for (std::size_t r = 0; r < rows; ++r) {
      float* scores = &scores_[r * columns];
      std::fill(scores + count, scores + columns, -1e30F); // the padding has keys of earlier texts
      shares[r] = 1 / kernel_.exponentials(scores, columns, factor);
    }
    kernel_.multiply({.a = scores_.data(),
                      .a_stride = columns,
                      .rows = rows,
                      .depth = count,
                      .panels = values_.data(),
                      .columns = padded_depth,
                      .c = mixed_.data(),
                      .c_stride = padded_depth});
    for (std::size_t r = 0; r < rows; ++r) {
      float* mixed = &mixed_[r * padded_depth];
      const float share = shares[r];
      for (std::size_t at = 0; at < padded_depth; at += bert_lanes)
        for (std::size_t i = 0; i < bert_lanes; ++i)
          mixed[at + i] *= share;
      std::copy_n(mixed, depth, &context_[(first + done + r) * stride_ + head * depth]);
    }
  }
}

void bert_network::pool(std::size_t first, std::size_t count, std::span<float> vector) const {
  std::ranges::fill(vector, 0.0F);
  const std::size_t end = first + (config_.pooling == bert_pooling::cls ? 1 : count);
  for (std::size_t r = first; r < end; ++r)
    for (std::size_t i = 0; i < vector.size(); ++i)
      vector[i] += state_[r * stride_ + i];
  double squares = 0;
  for (const double value : vector)
    squares += value * value;
  const double length = std::sqrt(squares);
  for (auto& value : vector)
    value = static_cast<float>(value / length);
}

} // namespace troupe::search
