#include "values/value_cache.hpp"

#include "base/file.hpp"

namespace troupe {

value_cache::value_cache(std::unique_ptr<value_store> store, const value_cache_options& options)
    : store_(std::move(store)), options_(options), usage_{.cache_limit_bytes = options.cache_bytes} {}

result<void> value_cache::begin_restore(std::optional<index_t> snapshot) {
  if (snapshot) begin_snapshot(*snapshot);
  usage_.disk_bytes = store_->disk_bytes();
  return store_->list([&](const listed_value& one) {
    snapshot ? restorable_.push_back({one.number, one.size, one.has_file, {}})
             : garbage_.add({one.number, one.size}, 0);
    offered_below_ = next_number_ = one.number + one.size;
  });
}

result<blob> value_cache::restore(const value_reference& value) {
  const auto found = std::ranges::lower_bound(restorable_, value.number, {}, &stored_value::number);
  if (found == restorable_.end() || found->number != value.number || found->size != value.size)
    return error{errc::corrupt,
                 "value " + std::to_string(value.number) +
                     " is missing in values/: its tables are gone, or the manifest is damaged"};
  // The failure of the read names the file.
  if (!found->has_file)
    if (const auto bytes = store_->read(value.number); !bytes)
      return error{errc::corrupt, bytes.error().detail};
  const std::lock_guard lock{mutex_};
  if (!found->handle.is_handle()) found->handle = new_handle(value, garbage_.generation());
  return found->handle;
}

void value_cache::end_restore() {
  const auto all = std::exchange(restorable_, {}); // its handles are released after the lock
  const std::lock_guard lock{mutex_};
  for (const auto& one : all)
    if (!one.handle.is_handle()) garbage_.add({one.number, one.size}, 0);
}

result<void> value_cache::allow_writes() {
  const std::lock_guard writing{writing_};
  auto allowed = store_->allow_writes();
  const auto disk_bytes = store_->disk_bytes();
  const std::lock_guard lock{mutex_};
  usage_.disk_bytes = disk_bytes;
  return allowed || allowed.error().code == errc::disk_full ? result<void>{} : allowed;
}

blob value_cache::new_handle(const value_reference& value, std::uint32_t generation) {
  if (!self_) self_ = shared_from_this();
  usage_.logical_bytes += value.size;
  return value_handle::make(*this, value, generation);
}

blob value_cache::keep(blob value) {
  if (value.size() < options_.least_bytes || value.is_handle()) return value;
  value_reference kept{0, static_cast<std::uint32_t>(value.size()), value.checksum()};
  const std::lock_guard lock{mutex_};
  kept.number = std::exchange(next_number_, next_number_ + kept.size);
  unwritten_.emplace_hint(unwritten_.end(), kept.number, std::move(value));
  unwritten_bytes_ += kept.size;
  evict();
  return new_handle(kept, 0);
}

void value_cache::release(const value_handle& handle) noexcept {
  std::shared_ptr<value_cache> last; // is destroyed after the lock
  const std::lock_guard lock{mutex_};
  recent_.erase(handle.number);
  if (handle.generation == 0) forget_unwritten(handle.number);
  if (handle.generation != 0 || handle.number < offered_below_)
    garbage_.add(handle.reference(), handle.generation);
  usage_.logical_bytes -= handle.size;
  if (usage_.logical_bytes == 0) last = std::move(self_);
}

bool value_cache::forget_unwritten(std::uint64_t number) {
  const auto found = unwritten_.find(number);
  if (found == unwritten_.end()) return false;
  unwritten_bytes_ -= found->second.size();
  unwritten_.erase(found);
  return true;
}

void value_cache::evict() {
  recent_.shrink_to(usage_.cache_limit_bytes - std::min(usage_.cache_limit_bytes, unwritten_bytes_));
}

blob value_cache::in_memory(std::uint64_t number) {
  const auto found = unwritten_.find(number);
  return found != unwritten_.end() ? found->second : recent_.find(number);
}

bool value_cache::load_if_cached(blob& value) {
  if (!value.is_handle()) return true;
  std::unique_lock lock{mutex_};
  auto bytes = in_memory(value_handle::of(value).number);
  if (bytes.empty()) return false;
  ++usage_.hits;
  lock.unlock();
  value = std::move(bytes);
  return true;
}

result<blob> value_cache::read(const value_reference& value, value_use use) {
  std::unique_lock lock{mutex_};
  auto cached = in_memory(value.number);
  if (use == value_use::repeated) ++(cached.empty() ? usage_.misses : usage_.hits);
  if (!cached.empty()) return cached;
  lock.unlock();
  auto bytes = store_->read(value.number);
  if (bytes && (bytes->size() != value.size || bytes->checksum() != value.checksum))
    bytes = error{errc::corrupt, "value " + std::to_string(value.number) + " has a wrong checksum"};
  lock.lock();
  if (!bytes) {
    ++usage_.failed_reads;
    return error{errc::io_error, std::string{unreadable_value_text} + bytes.error().detail};
  }
  if (use == value_use::repeated) recent_.add({value.number, *bytes});
  evict();
  return bytes;
}

void value_cache::begin_snapshot(index_t index) {
  const std::lock_guard lock{mutex_};
  garbage_.begin_snapshot(index);
}

void value_cache::name_in_snapshot(std::span<const blob> handles) {
  const std::lock_guard lock{mutex_};
  for (const auto& handle : handles)
    value_handle::of(handle).generation = garbage_.generation();
}

std::shared_ptr<const void> value_cache::hold(index_t snapshot) {
  const std::lock_guard lock{mutex_};
  return garbage_.hold(snapshot);
}

void value_cache::forget_snapshots_before(index_t index) {
  const std::lock_guard lock{mutex_};
  garbage_.forget_snapshots_before(index);
}

bool value_cache::is_snapshot_due(std::uint64_t snapshot_bytes) const {
  const std::lock_guard lock{mutex_};
  return garbage_.bytes_in_newest() >
         std::max({usage_.logical_bytes / 2, value_extent_bytes, snapshot_bytes});
}

/// Only a full disk is worth another attempt.
result<void> value_cache::resume_writing() {
  const std::lock_guard lock{mutex_};
  if (!last_write_ && last_write_.error().code == errc::disk_full) last_write_ = {};
  return last_write_;
}

/// Returns false, and writes nothing, if at most `bytes_left` wait, or no number below `below`.
result<bool> value_cache::write_extent(std::uint64_t bytes_left, std::uint64_t below) {
  std::unique_lock lock{mutex_};
  if (unwritten_bytes_ <= bytes_left || unwritten_.begin()->first >= below) return false;
  const auto end = (unwritten_.begin()->first / value_extent_bytes + 1) * value_extent_bytes;
  std::vector<numbered_value> batch(unwritten_.begin(), unwritten_.lower_bound(end));
  offered_below_ = std::max(offered_below_, batch.back().first + 1);
  lock.unlock();
  const auto written = store_->write(batch);
  const auto disk_bytes = store_->disk_bytes();
  lock.lock();
  usage_.disk_bytes = disk_bytes;
  last_write_ = written;
  if (!written) return written.error();
  lock.unlock();
  for (auto& value : batch) {
    const std::lock_guard briefly{mutex_};
    if (forget_unwritten(value.first)) recent_.add(std::move(value));
    evict();
  }
  return true;
}

result<void> value_cache::flush() {
  std::unique_lock lock{mutex_};
  const auto end = next_number_;
  lock.unlock();
  const std::lock_guard writing{writing_};
  if (auto resumed = resume_writing(); !resumed) return resumed;
  for (;;) {
    const auto wrote = write_extent(0, end);
    if (!wrote) return wrote.error();
    if (!*wrote) return {};
  }
}

result<void> value_cache::relieve() {
  for (;;) {
    {
      const std::lock_guard lock{mutex_};
      if (unwritten_bytes_ <= options_.unwritten_bytes_max) return {};
      if (!last_write_) return last_write_; // the next tend() tries again
    }
    // An erasure that lacks space does not keep the values in memory.
    if (auto done = tend(false); !done && done.error().code != errc::disk_full) return done;
  }
}

/// At a third of the store, freeing a byte rewrites at most about two.
bool value_cache::is_erasure_due(bool disk_full) {
  return garbage_.erasable_bytes() >
         (disk_full ? 0 : std::max(usage_.logical_bytes / 2, options_.batch_bytes));
}

result<void> value_cache::erase_extent(bool disk_full) {
  std::unique_lock lock{mutex_};
  if (!is_erasure_due(disk_full)) return {};
  auto extent = garbage_.take();
  for (const auto number : extent.numbers)
    forget_unwritten(number);
  lock.unlock();
  std::ranges::sort(extent.numbers);
  auto erased = store_->erase(extent.numbers);
  const auto disk_bytes = store_->disk_bytes();
  lock.lock();
  usage_.disk_bytes = disk_bytes;
  if (erased) return erased;
  if (erased.error().code == errc::corrupt) {
    garbage_.set_aside(extent);
    unreported_damage_ = erased;
    return {};
  }
  ++extent.failures;
  garbage_.give_back(extent);
  if (erased.error().code != errc::disk_full) last_write_ = erased;
  return erased;
}

bool value_cache::has_work(bool disk_full) {
  const std::lock_guard lock{mutex_};
  return is_erasure_due(disk_full) || unwritten_bytes_ > options_.batch_bytes || !last_write_;
}

result<void> value_cache::tend(bool disk_full) {
  const std::lock_guard writing{writing_};
  if (auto resumed = resume_writing(); !resumed) return resumed;
  auto erased = erase_extent(disk_full);
  if (!erased && erased.error().code != errc::disk_full) return erased;
  const auto wrote = write_extent(options_.batch_bytes, UINT64_MAX);
  return wrote ? erased : wrote.error();
}

result<void> value_cache::verify(std::size_t bytes) {
  const std::lock_guard writing{writing_};
  auto intact = std::exchange(unreported_damage_, {});
  if (intact) {
    const auto next = store_->verify(next_verified_, bytes);
    next_verified_ = next ? *next : next_verified_ + value_extent_bytes;
    if (!next) intact = next.error();
  }
  const std::lock_guard lock{mutex_};
  if (!intact && is_disk_in_doubt(intact.error())) ++usage_.failed_reads;
  return intact;
}

void value_cache::limit_cache(std::uint64_t bytes) {
  const std::lock_guard lock{mutex_};
  usage_.cache_limit_bytes = std::min(bytes, options_.cache_bytes);
  evict();
}

value_usage value_cache::usage() const {
  const std::lock_guard lock{mutex_};
  auto now = usage_;
  now.cache_bytes = recent_.bytes() + unwritten_bytes_;
  return now;
}

} // namespace troupe
