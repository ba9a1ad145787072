#include "base/blob.hpp"

#include "base/assert.hpp"
#include "base/checksum.hpp"
#include "base/value_pool.hpp"

#include <cstring>
#include <new>
#include <stdexcept>

namespace troupe {

blob::blob(std::string_view bytes) {
  if (bytes.empty()) return;
  if (bytes.size() > bytes_max) throw std::length_error("a blob holds at most 4 GiB");
  void* memory = ::operator new(sizeof(header) + bytes.size());
  head_ = ::new (memory) header{1, static_cast<std::uint32_t>(bytes.size())};
  std::memcpy(static_cast<char*>(memory) + sizeof(header), bytes.data(), bytes.size());
}

void blob::release() noexcept {
  if (!head_ || (head_->references.fetch_sub(1, std::memory_order_acq_rel) & ~handle_bit) != 1) return;
  if (is_handle()) {
    const std::unique_ptr<value_handle> handle{&value_handle::of(*this)};
    return handle->pool->release(*handle);
  }
  head_->~header();
  ::operator delete(head_);
}

blob blob::read() const {
  const auto& handle = value_handle::of(*this);
  auto bytes = handle.pool->read(handle.reference(), value_use::repeated);
  if (!bytes) throw unreadable_value{bytes.error().detail};
  return *std::move(bytes);
}

std::uint32_t blob::checksum() const {
  return is_handle() ? value_handle::of(*this).checksum : crc32c(view());
}

bool blob::has_bytes_of(const blob& other) const {
  if (!is_handle() && !other.is_handle()) return view() == other.view();
  return checksum() == other.checksum() && loaded().view() == other.loaded().view();
}

void blob::viewed_a_handle() {
  assertion_failed("!is_handle()", "a handle is loaded before it is read", __FILE__, __LINE__);
}

} // namespace troupe
