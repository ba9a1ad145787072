#include "net/grpc/inflate.hpp"

#include <gtest/gtest.h>
#include <zlib.h>

namespace troupe::net::inflate_tests {

std::string compressed(const std::string& text) {
  auto size = ::compressBound(text.size());
  std::string out(size, '\0');
  EXPECT_EQ(::compress(reinterpret_cast<Bytef*>(out.data()), &size,
                       reinterpret_cast<const Bytef*>(text.data()), text.size()),
            Z_OK);
  return out.substr(0, size);
}

TEST(grpc_inflate, a_message_one_byte_over_the_limit_is_refused) {
  for (const std::size_t size : {0u, 1u, 1'023u, 1'024u, 1'025u, 2'048u, 100'000u}) {
    const std::string text(size, 'a');
    EXPECT_EQ(inflate_message(compressed(text), size).value(), text) << size;
    EXPECT_EQ(inflate_message(compressed(text + "a"), size).error().code, errc::too_large) << size;
  }
}

TEST(grpc_inflate, truncated_messages_and_trailing_bytes_are_refused) {
  const auto whole = compressed("some text");
  for (std::size_t size = 0; size < whole.size(); ++size)
    EXPECT_EQ(inflate_message(whole.substr(0, size), 100).error().code, errc::corrupt) << size;
  EXPECT_EQ(inflate_message(whole + "x", 100).error().code, errc::corrupt);
  EXPECT_EQ(inflate_message("some text", 100).error().code, errc::corrupt);
}

} // namespace troupe::net::inflate_tests
