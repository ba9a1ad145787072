// The entry points of libFuzzer for one target. TROUPE_FUZZ_TARGET is its name; TROUPE_FUZZ_REPAIRS is
// defined when it has a repair function.

#include "tests/fuzzing/fuzz_target.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>

using troupe::fuzzing::TROUPE_FUZZ_TARGET;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  TROUPE_FUZZ_TARGET.run({reinterpret_cast<const char*>(data), size});
  return 0;
}

#ifdef TROUPE_FUZZ_REPAIRS

extern "C" std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t max_size);

extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size, std::size_t max_size,
                                               unsigned seed) {
  size = LLVMFuzzerMutate(data, size, max_size);
  // Sometimes the checksums stay broken, so that this is tested as well.
  if (seed % 16 == 0) return size;
  std::string input(reinterpret_cast<const char*>(data), size);
  TROUPE_FUZZ_TARGET.repair(input);
  size = std::min(input.size(), max_size);
  std::memcpy(data, input.data(), size);
  return size;
}

#endif

/// A posting_list has 12 bytes, so every second one holds its pointer where the leak check would not look.
extern "C" const char* __lsan_default_options() {
  return "use_unaligned=1";
}
