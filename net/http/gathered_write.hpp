#pragma once

#include "net/http/message.hpp"

#include <boost/asio/buffer.hpp>

#include <vector>

namespace troupe::net {

/// Collects the bytes of one vectored write: a text, interrupted by bodies that are too large to copy.
class gathered_write {
public:
  static constexpr std::size_t copy_bytes_max = std::size_t{16} * 1024;

  /// Returns the text, for the caller to append to. What is appended follows all bodies so far.
  std::string& text() { return text_; }
  /// Appends a body. Copies it into the text if `may_copy` is true and it has at most copy_bytes_max;
  /// otherwise keeps it as a buffer of its own until clear().
  void append(http_body&& body, bool may_copy = true) {
    if (body.size() <= (may_copy ? copy_bytes_max : 0)) {
      text_ += body.view();
      return;
    }
    body_bytes_ += body.size();
    bodies_.emplace_back(text_.size(), std::move(body));
  }
  std::size_t bytes() const { return text_.size() + body_bytes_; }

  /// Returns all bytes in their order, as buffers of which none is empty. They are valid until the next
  /// change.
  const std::vector<boost::asio::const_buffer>& buffers() {
    buffers_.clear();
    std::size_t begin = 0;
    for (const auto& [end, body] : bodies_) {
      if (begin < end) buffers_.emplace_back(text_.data() + begin, end - begin);
      buffers_.emplace_back(body.view().data(), body.size());
      begin = end;
    }
    if (begin < text_.size()) buffers_.emplace_back(text_.data() + begin, text_.size() - begin);
    return buffers_;
  }

  /// Drops all bytes. With `keep_memory` the text keeps its capacity, unless that exceeds twice
  /// copy_bytes_max.
  void clear(bool keep_memory) {
    if (!keep_memory || text_.capacity() > 2 * copy_bytes_max) std::string{}.swap(text_);
    text_.clear();
    bodies_.clear();
    body_bytes_ = 0;
  }

private:
  std::string text_;
  std::vector<std::pair<std::size_t, http_body>> bodies_; ///< each with its offset in the text
  std::size_t body_bytes_ = 0;
  std::vector<boost::asio::const_buffer> buffers_;
};

} // namespace troupe::net
