#include "node/process_memory.hpp"

#include "base/file.hpp"
#include "node/allocator.hpp"

#include <spdlog/spdlog.h>

#include <link.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <charconv>
#include <condition_variable>
#include <mutex>
#include <span>
#include <thread>

namespace troupe {

namespace {

/// For dl_iterate_phdr(). The loader has read megabytes of symbol tables, which would count against the
/// limit.
int unmap_tables(dl_phdr_info* object, std::size_t, void*) {
  const auto page = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
  for (const auto& segment : std::span{object->dlpi_phdr, object->dlpi_phnum})
    if (const auto begin = object->dlpi_addr + segment.p_vaddr;
        segment.p_type == PT_LOAD && segment.p_flags == PF_R && begin % page == 0)
      // NOLINTNEXTLINE(performance-no-int-to-ptr)
      ::madvise(reinterpret_cast<void*>(begin), segment.p_filesz / page * page, MADV_DONTNEED); // only advice
  return 0;
}

class process_memory final : public node_memory {
public:
  /// `pages`: /proc/self/statm, which stays open, so that it can be read when descriptors have run out.
  process_memory(std::uint64_t limit, std::unique_ptr<file> pages)
      : node_memory(limit), pages_(std::move(pages)) {
    indexes = index_state::building; // the indexer starts last
  }

  std::uint64_t reusable() const override { return reusable_; }

  void release_soon() override {
    const std::lock_guard lock{mutex_};
    wanted_ = true;
    if (!releaser_.joinable())
      releaser_ = std::jthread{[this](const std::stop_token& stop) { release_when_wanted(stop); }};
    wake_.notify_one();
  }

private:
  /// Between two releases, so that pages which are freed and needed again all the time mostly stay.
  static constexpr std::chrono::milliseconds pause{50};

  std::uint64_t read_resident() override {
    std::array<char, 128> text{};
    const auto read = pages_->read(0, text.data(), text.size());
    if (!read) {
      if (!failed_.exchange(true)) spdlog::warn("memory: not measured: {}", read.error().detail);
      return resident();
    }
    // The second number (proc(5)).
    const std::string_view line{text.data(), *read};
    const auto rest = line.substr(line.find(' ') + 1);
    std::uint64_t pages = 0;
    std::from_chars(rest.data(), rest.data() + rest.size(), pages);
    return pages * page_bytes_;
  }

  void release() override {
    return_freed_memory();
    reusable_ = reusable_bytes();
  }

  void release_when_wanted(const std::stop_token& stop) {
    std::unique_lock lock{mutex_};
    while (wake_.wait(lock, stop, [this] { return wanted_; }) && !stop.stop_requested()) {
      wanted_ = false;
      lock.unlock();
      release();
      std::this_thread::sleep_for(pause);
      lock.lock();
    }
  }

  std::unique_ptr<file> pages_;
  std::uint64_t page_bytes_ = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  std::atomic<bool> failed_ = false;
  std::atomic<std::uint64_t> reusable_ = 0;
  std::mutex mutex_;
  std::condition_variable_any wake_;
  bool wanted_ = false;
  std::jthread releaser_; ///< last, because it uses the others
};

} // namespace

std::shared_ptr<node_memory> make_process_memory(std::uint64_t limit) {
  ::dl_iterate_phdr(unmap_tables, nullptr);
  auto pages = real_file_system().open("/proc/self/statm", open_mode::read);
  if (pages) return std::make_shared<process_memory>(limit, std::move(*pages));
  spdlog::warn("memory: cannot be measured, so only the quota limits it: {}", pages.error().detail);
  return std::make_shared<node_memory>();
}

} // namespace troupe
