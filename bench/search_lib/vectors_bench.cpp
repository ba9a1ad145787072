// Measures the vector index in a loop: recall at 10, queries per second and memory. Prints one JSON object.
// Times are processor times of this process, so that other load on the machine disturbs them less. Memory is
// what the allocator has handed out for the index, without the stored float32 vectors, which a node holds
// with an index or without.
//
// Usage: vectors_bench [--vectors FILE --dimension N] [--count N] [--queries N] [--ef N] [--rounds N]
//                      [--equal N] [--part graph|users]
// FILE contains float32 vectors, one after the other; without it, clustered random vectors of dimension 256
// are used. The last --queries vectors are not indexed but searched for. --equal: percent of the indexed
// vectors that are replaced by one and the same. --part users measures restricted_search.hpp instead.

#include "command/vectors.hpp"
#include "restricted_search.hpp"
#include "search/vectors/vector_distance.hpp"
#include "search/vectors/vector_graph.hpp"
#include "search/vectors/vector_index.hpp"
#include "tests/support/fault_file.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <fstream>
#include <malloc.h>
#include <span>
#include <string>
#include <vector>

namespace {

using namespace troupe::search;

constexpr std::size_t k = 10;

struct options {
  std::string file;
  std::uint32_t dimension = 256;
  std::size_t count = 50'000; ///< number of vectors, including the queries
  std::size_t queries = 1'000;
  std::uint32_t ef = vector_settings{}.ef;
  int rounds = 5;
  std::size_t equal = 0; ///< percent
  bool of_users = false;
};

[[noreturn]] void fail(const std::string& why) {
  std::fprintf(stderr, "vectors_bench: %s\n", why.c_str());
  std::exit(1);
}

options read_options(int count, char** arguments) {
  options o;
  for (int at = 1; at < count; at += 2) {
    std::string name = arguments[at];
    if (at + 1 == count) fail(name + " needs a value");
    auto number = std::strtoull(arguments[at + 1], nullptr, 10);
    if (name == "--vectors") {
      o.file = arguments[at + 1];
      continue;
    }
    if (name == "--part") {
      std::string part = arguments[at + 1];
      if (part != "graph" && part != "users") fail("--part is graph or users");
      o.of_users = part == "users";
      continue;
    }
    if (number == 0) fail(name + " needs a number above 0");
    if (name == "--dimension")
      o.dimension = static_cast<std::uint32_t>(number);
    else if (name == "--count")
      o.count = number;
    else if (name == "--queries")
      o.queries = number;
    else if (name == "--ef")
      o.ef = static_cast<std::uint32_t>(number);
    else if (name == "--rounds")
      o.rounds = static_cast<int>(number);
    else if (name == "--equal" && number <= 100)
      o.equal = number;
    else
      fail("no such option: " + name);
  }
  return o;
}

/// A small generator with the same numbers on every machine (SplitMix64). Returns a float from -1 to 1.
float random_float(std::uint64_t& state) {
  auto z = state += 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return static_cast<float>(static_cast<double>((z ^ z >> 31) >> 11) / 4503599627370496.0 - 1);
}

std::vector<float> random_vectors(const options& o) {
  constexpr std::size_t centres = 500;
  std::uint64_t state = 1;
  std::vector<float> around(centres * o.dimension);
  for (auto& x : around)
    x = random_float(state);
  std::vector<float> all(o.count * o.dimension);
  for (std::size_t i = 0; i < o.count; ++i)
    for (std::size_t j = 0; j < o.dimension; ++j)
      all[i * o.dimension + j] = around[i * 7919 % centres * o.dimension + j] + random_float(state);
  return all;
}

std::vector<float> file_vectors(options& o) {
  std::ifstream in{o.file, std::ios::binary | std::ios::ate};
  if (!in) fail("cannot read " + o.file);
  o.count = std::min(o.count, static_cast<std::size_t>(in.tellg()) / sizeof(float) / o.dimension);
  std::vector<float> all(o.count * o.dimension);
  in.seekg(0);
  in.read(reinterpret_cast<char*>(all.data()), static_cast<std::streamsize>(all.size() * sizeof(float)));
  return all;
}

void normalise(std::vector<float>& all, std::size_t dimension) {
  for (std::size_t at = 0; at < all.size(); at += dimension) {
    double sum = 0;
    for (std::size_t j = 0; j < dimension; ++j)
      sum += static_cast<double>(all[at + j]) * all[at + j];
    for (std::size_t j = 0; j < dimension; ++j)
      all[at + j] = static_cast<float>(all[at + j] / std::sqrt(sum));
  }
}

double seconds_since(std::clock_t start) {
  return static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
}

double allocated_bytes() {
  auto heap = mallinfo2();
  return static_cast<double>(heap.uordblks + heap.hblkhd);
}

/// The vectors as the state machine holds them.
struct stored_vectors {
  std::span<const float> all;
  std::size_t dimension;
  std::vector<troupe::blob> encoded = {};

  std::span<const float> at(std::size_t i) const { return all.subspan(i * dimension, dimension); }
};

/// Bytes of a vector in the index.
struct memory {
  double built = 0;
  double loading = 0;   ///< when the saved graph has been read, with its own floats
  double restarted = 0; ///< when it shares the stored ones again
};

void fill(vector_index& index, const stored_vectors& stored) {
  for (std::size_t i = 0; i < stored.encoded.size(); ++i) {
    if (auto done = index.put(static_cast<doc_id>(i), stored.at(i), stored.encoded[i]); !done)
      fail(done.error().detail);
    index.link_some(1);
  }
}

void restart(const vector_index& index, const stored_vectors& stored, memory& bytes) {
  troupe::fault_file_system disk;
  if (!disk.make_folder("data") || !index.save(disk, "data/vectors")) fail("cannot save the index");
  auto count = static_cast<double>(stored.encoded.size());
  auto before = allocated_bytes();
  auto loaded = vector_index::load(disk, "data/vectors", index.settings());
  if (!loaded) fail(loaded.error().detail);
  bytes.loading = (allocated_bytes() - before) / count;
  for (doc_id d = 0; d < stored.encoded.size(); ++d) {
    if (!loaded->share(d, stored.encoded[d])) fail("a vector was not restored");
  }
  bytes.restarted = (allocated_bytes() - before) / count;
}

/// `float32` is the least that an index with its own floats takes: those, and the links of level 0.
void print(const memory& bytes, const vector_settings& settings) {
  std::printf(
      "\"bytes_per_vector\": {\"built\": %.0f, \"loading\": %.0f, \"restarted\": %.0f, \"float32\": %u}, ",
      bytes.built, bytes.loading, bytes.restarted, 4 * settings.dimension + 8 * settings.m);
}

struct outcome {
  double build_seconds = 0;
  double recall = 0;
  double queries_a_second = 0; ///< median of the rounds
};

/// Runs all queries and stores the number of correct results in `right`.
template <class Ask>
double round_of(std::size_t queries, const std::vector<std::vector<doc_id>>& truth, std::size_t& right,
                Ask ask) {
  std::vector<std::vector<doc_id>> answers(queries);
  auto start = std::clock();
  for (std::size_t i = 0; i < queries; ++i)
    ask(i, answers[i]);
  auto took = seconds_since(start);
  right = 0;
  for (std::size_t i = 0; i < queries; ++i)
    for (auto d : answers[i])
      right += std::find(truth[i].begin(), truth[i].end(), d) != truth[i].end();
  return static_cast<double>(queries) / took;
}

double middle(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

void print(const char* name, const outcome& o) {
  std::printf("\"%s\": {\"build_s\": %.2f, \"recall_at_10\": %.4f, \"queries_per_s\": %.0f}, ", name,
              o.build_seconds, o.recall, o.queries_a_second);
}

void measure_graph(const options& o, std::span<const float> all) {
  auto indexed = o.count - o.queries;
  stored_vectors stored{all, o.dimension};
  auto at = [&](std::size_t i) { return stored.at(i); };
  for (std::size_t i = 0; i < indexed; ++i)
    stored.encoded.push_back(troupe::encode_vectors({{{0, 0}}, {at(i).begin(), at(i).end()}}));

  vector_settings settings;
  settings.dimension = o.dimension;
  settings.ef = o.ef;
  auto before = allocated_bytes();
  vector_index index{settings};
  outcome ours;
  auto start = std::clock();
  fill(index, stored);
  ours.build_seconds = seconds_since(start);
  memory bytes{(allocated_bytes() - before) / static_cast<double>(indexed)};
  restart(index, stored, bytes);

  std::vector<std::vector<doc_id>> truth(o.queries);
  start = std::clock();
  for (std::size_t i = 0; i < o.queries; ++i)
    for (auto& hit : *index.search_exactly(at(indexed + i), k))
      truth[i].push_back(hit.doc);
  auto exact = static_cast<double>(o.queries) / seconds_since(start);

  std::vector<double> our_rounds;
  std::size_t our_right = 0;
  graph_walk walk;
  for (int round = 0; round < o.rounds; ++round) {
    our_rounds.push_back(
        round_of(o.queries, truth, our_right, [&](std::size_t i, std::vector<doc_id>& answer) {
          for (auto& hit : *index.search(at(indexed + i), k, nullptr, {}, &walk))
            answer.push_back(hit.doc);
        }));
  }
  auto asked = static_cast<double>(o.queries * k);
  ours.recall = static_cast<double>(our_right) / asked;
  ours.queries_a_second = middle(our_rounds);

  const char* levels[] = {"portable", "avx2", "avx512", "avx512_vnni"};
  std::printf("{\"vectors\": %zu, \"dimension\": %u, \"m\": %u, \"ef_construction\": %u, \"ef\": %u, "
              "\"instructions\": \"%s\", \"memory_bytes\": %llu, ",
              indexed, o.dimension, settings.m, settings.ef_construction, o.ef,
              levels[static_cast<int>(widest_simd())], static_cast<unsigned long long>(index.memory_bytes()));
  print(bytes, settings);
  print("troupe", ours);
  std::printf("\"exact_queries_per_s\": %.0f}\n", exact);
}

} // namespace

int main(int argument_count, char** arguments) {
  auto o = read_options(argument_count, arguments);
  auto all = o.file.empty() ? random_vectors(o) : file_vectors(o);
  if (o.count <= o.queries + k) fail("too few vectors");
  normalise(all, o.dimension);
  for (std::size_t i = 0; i < o.count - o.queries; ++i)
    if (i * 61 % 100 < o.equal)
      std::copy_n(all.begin(), o.dimension, all.begin() + static_cast<std::ptrdiff_t>(i * o.dimension));
  if (!o.of_users)
    measure_graph(o, all);
  else if (!measure_restricted_search(all, o.dimension, o.queries, o.rounds))
    fail("a value was not indexed, or a search has found too few");
}
