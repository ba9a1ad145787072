// Responses of an embedding service. Two bytes: the number of requested vectors and their dimension. Then the
// response.

#include "net/embedding/embedding_answer.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace troupe::fuzzing {

namespace embedder_answer_target {
namespace {

void run(std::string_view input) {
  pieces in{input};
  std::size_t count = 1 + in.byte() % 4;
  std::uint32_t dimension = 1 + in.byte() % 4;
  std::vector<float> vectors(count * dimension);
  const auto body = in.rest();
  result<void> read;
  {
    memory_bound bound{input.size()};
    read = net::read_embedding_answer(body, count, dimension, vectors.data());
    const auto delay = net::read_complaint(body).delay_seconds;
    require(std::isfinite(delay) && delay >= 0, "a delay is a time");
  }
  if (!read) {
    require(read.error().code == errc::unavailable && !read.error().detail.empty(), "an error has a detail");
    return;
  }
  for (std::size_t i = 0; i < count; ++i) {
    auto begin = vectors.begin() + static_cast<std::ptrdiff_t>(i * dimension);
    auto end = begin + dimension;
    require(std::all_of(begin, end, [](float x) { return std::isfinite(x); }),
            "the numbers of vectors are finite");
    require(std::any_of(begin, end, [](float x) { return x != 0; }), "no vector has only zeros");
  }
}

} // namespace
} // namespace embedder_answer_target

constinit const target embedder_answer{"embedder_answer", embedder_answer_target::run};

} // namespace troupe::fuzzing
