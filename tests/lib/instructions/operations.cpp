// Repeats one kind of operation, so that callgrind can count its instructions (tests/instructions).

#include "net/etcd/rpc.pb.h"
#include "raft/random.hpp"
#include "search/engine/engine.hpp"
#include "search/engine/workspace.hpp"
#include "tests/lib/instructions/grpc_port.hpp"
#include "tests/lib/instructions/replicas.hpp"
#include "tests/net/grpc_frames.hpp"

#include <gnu/libc-version.h>

#include <cstdio>
#include <exception>
#include <functional>
#include <iostream>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

/// callgrind counts from the beginning of this function to its end, and nothing else.
extern "C" [[gnu::noinline]] void counted(const std::function<void()>& operations) {
  operations();
  // Keeps the call above from becoming a jump, so that the function ends after it.
  asm volatile("" ::: "memory");
}

namespace troupe::instructions {

namespace {

constexpr std::size_t keys_count = 20'000;
constexpr std::size_t texts_count = 3'000;

std::vector<std::string> numbered_keys(std::size_t count,
                                       const std::function<std::size_t(std::size_t)>& number) {
  std::vector<std::string> keys;
  char key[17];
  for (std::size_t i = 0; i < count; ++i) {
    std::snprintf(key, sizeof key, "key-%012zu", number(i));
    keys.emplace_back(key);
  }
  return keys;
}

std::vector<std::string> random_keys(std::size_t count) {
  raft::random dice{1};
  return numbered_keys(count, [&](std::size_t) { return dice.between(0, keys_count - 1); });
}

/// Three nodes with keys of 16 bytes and values of 128.
replicas loaded_replicas() {
  replicas nodes;
  auto keys = numbered_keys(keys_count, [](std::size_t i) { return i; });
  for (std::size_t at = 0; at < keys.size(); at += 1'000)
    nodes.put_at_once(std::span{keys}.subspan(at, 1'000), std::string(128, 'a'));
  nodes.catch_up();
  return nodes;
}

/// Returns the number of puts that were counted.
std::size_t put(std::size_t rounds, std::size_t batch) {
  auto nodes = loaded_replicas();
  auto keys = random_keys(rounds * batch);
  std::string value(128, 'b');
  counted([&] {
    for (std::size_t at = 0; at < keys.size(); at += batch)
      nodes.put(std::span{keys}.subspan(at, batch), value);
    nodes.catch_up();
  });
  return keys.size();
}

std::size_t get(std::size_t count) {
  auto nodes = loaded_replicas();
  auto keys = random_keys(count);
  counted([&] {
    for (auto& key : keys)
      nodes.get(key);
  });
  return keys.size();
}

/// Rounds of 64 callers on one connection.
std::size_t over_grpc(const std::string& method, auto asked, const net::answer_body& answer) {
  namespace h2 = net::test::h2;
  std::vector<std::string> rounds(30);
  std::uint32_t calls = 0;
  for (auto& key : random_keys(rounds.size() * 64)) {
    asked.set_key(key);
    rounds[calls / 64] +=
        h2::unary_call(2 * calls + 1, "/etcdserverpb.KV/" + method, asked.SerializeAsString());
    ++calls;
  }
  grpc_port port;
  auto succeeded = port.serve(h2::preface() + h2::frame(h2::window, 0, 0, h2::u32(1U << 30)), answer);
  counted([&] {
    for (auto& bytes : rounds)
      succeeded = port.serve(bytes, answer);
  });
  if (succeeded != calls) throw std::runtime_error("calls have failed");
  return calls;
}

std::size_t grpc_put() {
  etcdserverpb::PutRequest asked;
  asked.set_value(std::string(128, 'b'));
  command_result written;
  written.succeeded = true;
  written.results = {put_result{true}};
  return over_grpc("Put", asked, written);
}

std::size_t grpc_get() {
  query_result found;
  found.items.emplace_back().key = random_keys(1)[0];
  found.items[0].value = blob{std::string(128, 'b')};
  return over_grpc("Range", etcdserverpb::RangeRequest{}, found);
}

/// Words of two to four syllables. A low number stands for a frequent word, as in natural language.
std::string word(raft::random& dice) {
  constexpr std::string_view syllables[] = {"ba",  "der", "fin", "go",  "hul", "ka",  "lem", "mi",
                                            "nor", "pu",  "ras", "sel", "ti",  "von", "wa",  "zen"};
  auto number = dice.between(0, dice.between(0, dice.between(0, 4'000)));
  std::string made;
  for (number += 16; number > 0; number /= 16)
    made += syllables[number % 16];
  return made;
}

std::string text(raft::random& dice, std::size_t words) {
  std::string made;
  for (std::size_t i = 0; i < words; ++i)
    made += (i == 0 ? "" : " ") + word(dice);
  return made;
}

std::size_t search(std::size_t count, search_syntax syntax) {
  raft::random dice{1};
  auto engine = search::engine::make({}).value();
  auto keys = numbered_keys(texts_count, [](std::size_t i) { return i; });
  for (std::size_t i = 0; i < keys.size(); ++i)
    engine.put(keys[i], blob{text(dice, dice.between(5, 25))}, media_type::text, revision_t{i + 1});
  while (engine.merge_some()) {
  }
  std::vector<search_request> requests(count);
  for (std::size_t i = 0; i < count; ++i) {
    requests[i].query = text(dice, 1 + i % 3);
    requests[i].syntax = syntax;
  }
  std::size_t hits = 0;
  search::workspace space;
  counted([&] {
    for (auto& request : requests)
      hits += engine.search(request, nullptr, &space).hits.size();
  });
  if (hits < count) throw std::runtime_error("most searches found nothing");
  return count;
}

std::size_t run(std::string_view name) {
  if (name == "put") return put(1'000, 1);
  if (name == "put-of-64") return put(50, 64);
  if (name == "get") return get(2'000);
  if (name == "grpc-put") return grpc_put();
  if (name == "grpc-get") return grpc_get();
  if (name == "search") return search(600, search_syntax::query);
  if (name == "search-typed") return search(600, search_syntax::plain);
  throw std::runtime_error(
      "usage: instructions_of put|put-of-64|get|grpc-put|grpc-get|search|search-typed|--built-with");
}

} // namespace

} // namespace troupe::instructions

int main(int count, char** arguments) {
  std::string_view name = count == 2 ? arguments[1] : "";
  if (name == "--built-with") {
    std::cout << TROUPE_BUILT_WITH ", glibc " << gnu_get_libc_version() << "\n";
    return 0;
  }
  try {
    std::cout << troupe::instructions::run(name) << "\n";
    return 0;
  } catch (const std::exception& e) {
    std::cerr << "instructions_of: " << e.what() << "\n";
    return 1;
  }
}
