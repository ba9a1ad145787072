#pragma once

#include "actors/node_memory.hpp"

#include <functional>

namespace troupe::test {

/// A limit of 100 MiB, so that a percent is a MiB.
class fake_memory final : public node_memory {
public:
  static constexpr std::uint64_t percent = 1 << 20;

  fake_memory() : node_memory(100 * percent) {}

  void use(std::uint64_t live_percent) {
    live = [live_percent] { return live_percent * percent; };
  }
  std::uint64_t reusable() const override { return holes; }
  void release_soon() override { ++releases_asked; }

  std::function<std::uint64_t()> live = [] { return 10 * percent; };
  std::uint64_t holes = 0; ///< resident and reusable
  std::uint64_t freed = 0; ///< resident until it is released
  unsigned releases_asked = 0;

private:
  std::uint64_t read_resident() override { return live() + holes + freed; }
  void release() override { freed = 0; }
};

} // namespace troupe::test
