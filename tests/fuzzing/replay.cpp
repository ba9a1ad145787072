// fuzz_corpus: runs every target of this build over its inputs, without libFuzzer. The inputs are those
// packed in corpus/, the seeds, and the empty one. docs/internals/testing.md, "Fuzzing", describes the files.

#include "base/checksum.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/seeds.hpp"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <vector>

namespace {

namespace fs = std::filesystem;
using troupe::fuzzing::require;
using troupe::fuzzing::target;

constexpr const char* usage = "usage: fuzz_corpus <tests/fuzzing> [target]   runs the inputs\n"
                              "       fuzz_corpus --checksums               prints seed_checksums.txt\n";

struct input {
  std::string name;
  std::string bytes;
};
/// By target.
using corpus = std::map<std::string, std::vector<input>, std::less<>>;

/// %XX stands for the byte with these hexadecimal digits, every other character for itself.
std::string decode(std::string_view line) {
  std::string bytes;
  while (!line.empty()) {
    auto byte = static_cast<unsigned char>(line.front());
    std::size_t used = 1;
    if (byte == '%') {
      used = 3;
      auto digits = line.substr(1, 2);
      auto* end = digits.data() + digits.size();
      auto read = std::from_chars(digits.data(), end, byte, 16);
      require(digits.size() == 2 && read.ptr == end,
              "% in a packed input is followed by two hexadecimal digits");
    }
    bytes.push_back(static_cast<char>(byte));
    line.remove_prefix(used);
  }
  return bytes;
}

/// False: a pack is of no target, as after a target was renamed.
bool read_packs(const fs::path& folder, corpus& all) {
  auto names = troupe::fuzzing::all_names();
  bool known = true;
  for (auto& file : fs::directory_iterator(folder)) {
    auto name = file.path().stem().string();
    if (std::find(names.begin(), names.end(), name) == names.end()) {
      std::printf("%s is of no target\n", file.path().c_str());
      known = false;
    }
    std::ifstream in(file.path());
    std::string line;
    for (std::size_t number = 1; std::getline(in, line); ++number)
      if (!line.starts_with('#'))
        all[name].push_back({name + ".txt:" + std::to_string(number), decode(line)});
  }
  return known;
}

corpus make_seeds() {
  corpus all;
  troupe::fuzzing::make_seeds([&](std::string_view target, std::string_view name, std::string bytes) {
    all[std::string(target)].push_back({std::string(target) + "/" + std::string(name), std::move(bytes)});
  });
  return all;
}

/// One line a seed: name, bytes, CRC-32C. Not of vectors: their last bits may depend on the processor.
std::set<std::string> checksums(const corpus& seeds) {
  std::set<std::string> lines;
  for (auto& [target, inputs] : seeds) {
    if (target == "vector_files") continue;
    for (auto& [name, bytes] : inputs) {
      char sum[32];
      std::snprintf(sum, sizeof sum, " %zu %08x", bytes.size(), troupe::crc32c(bytes));
      lines.insert(name + sum);
    }
  }
  return lines;
}

/// An encoder that writes other bytes than before has changed a format, perhaps without meaning to.
bool same_encodings(const fs::path& file, const corpus& seeds) {
  std::set<std::string> before;
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);)
    // This build may make no seeds of some targets.
    if (seeds.contains(line.substr(0, line.find('/')))) before.insert(line);
  auto now = checksums(seeds);
  for (auto& line : now)
    if (!before.contains(line)) std::printf("new or encoded differently: %s\n", line.c_str());
  for (auto& line : before)
    if (!now.contains(line)) std::printf("no longer encoded like this: %s\n", line.c_str());
  return before == now;
}

void run(const target& t, const input& i) {
  // Printed before: an input that ends the program is then the last line.
  std::printf("%s\n", i.name.c_str());
  std::fflush(stdout);
  t.run(i.bytes);
  if (t.repair == nullptr) return;
  auto repaired = i.bytes;
  t.repair(repaired);
  t.run(repaired);
}

} // namespace

int main(int count, char** arguments) {
  if (count < 2) return std::fputs(usage, stdout), 2;
  auto all = make_seeds();
  const fs::path folder = arguments[1];
  if (folder == "--checksums") {
    for (auto& line : checksums(all))
      std::puts(line.c_str());
    return 0;
  }
  bool good = same_encodings(folder / "seed_checksums.txt", all);
  good = read_packs(folder / "corpus", all) && good;
  std::size_t runs = 0;
  for (auto& t : troupe::fuzzing::targets()) {
    if (count > 2 && t.name != arguments[2]) continue;
    auto& inputs = all[std::string(t.name)];
    if (inputs.empty()) std::printf("%s has no inputs\n", std::string(t.name).c_str());
    good = good && !inputs.empty();
    inputs.push_back({std::string(t.name) + ", the empty input", {}});
    for (auto& i : inputs)
      run(t, i);
    runs += inputs.size();
  }
  std::printf("%zu inputs\n", runs);
  return good && runs != 0 ? 0 : 1;
}
