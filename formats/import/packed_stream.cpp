#include "formats/import/packed_stream.hpp"

#include <algorithm>
#include <utility>

namespace troupe::importer {

namespace {

class plain_stream final : public packed_stream {
public:
  using packed_stream::packed_stream;

private:
  result<void> begin() override { return {}; }
  result<bool> produce(std::string& into, std::size_t bytes) override {
    const auto chunk = next_packed(bytes);
    if (!chunk) return chunk.error();
    into += *chunk;
    return !chunk->empty();
  }
};

} // namespace

result<bool> packed_stream::read_some(std::string& into, std::size_t bytes) {
  const auto& bounds = file_.bounds;
  if (bounds.may_go_on)
    if (auto allowed = bounds.may_go_on(); !allowed) return allowed.error();
  if (!begun_) {
    if (auto begun = begin(); !begun) return begun.error();
    begun_ = true;
  }
  const auto before = into.size();
  auto more = produce(into, bytes);
  produced_ += into.size() - before;
  if (more && produced_ > std::max(bounds.unpacked_bytes_max, file_.bytes->size()))
    return file_.refusal("unpacks to more than the limit of " + std::to_string(bounds.unpacked_bytes_max) +
                             " bytes",
                         errc::too_large);
  return more;
}

result<void> packed_stream::rewind() {
  offset_ = produced_ = 0;
  begun_ = false;
  return {};
}

result<std::string_view> packed_stream::next_packed(std::size_t bytes) {
  if (auto read = file_.bytes->read_at(offset_, chunk_, bytes); !read) return read.error();
  offset_ += chunk_.size();
  return std::string_view{chunk_};
}

files::byte_source plain_bytes(const packed_file& file) {
  return source_of<plain_stream>(file);
}

} // namespace troupe::importer
