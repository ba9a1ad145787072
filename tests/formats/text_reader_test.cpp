#include "formats/files/text_reader.hpp"

#include "base/utf8.hpp"
#include "formats/files/secret_file.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <vector>

namespace troupe::files::text_reader_tests {
namespace {

using namespace std::string_literals;
using testing::HasSubstr;

byte_source file_of(std::string bytes) {
  return byte_source::of_bytes(std::move(bytes), "f");
}

std::string or_error(const result<std::string>& text) {
  return text ? *text : "error: " + text.error().detail;
}

std::string text_of(std::string bytes, std::string encoding = {}) {
  auto from = text_reader::open(file_of(std::move(bytes)), {.encoding = std::move(encoding)});
  return from ? or_error(from->read_all(SIZE_MAX)) : or_error(from.error());
}

std::vector<std::string> lines_in(text_reader& from) {
  std::vector<std::string> lines;
  while (const auto line = from.next_line().value())
    lines.emplace_back(*line);
  return lines;
}

struct unicode_form {
  std::size_t unit_bytes = 1;
  bool big_endian = false;
};
constexpr std::array<unicode_form, 5> forms{{{1, false}, {2, false}, {2, true}, {4, false}, {4, true}}};

std::string encoded(std::u32string_view text, unicode_form form = {}) {
  std::string out;
  const auto put = [&](char32_t unit) {
    for (std::size_t i = 0; i < form.unit_bytes; ++i)
      out += static_cast<char>(unit >> 8 * (form.big_endian ? form.unit_bytes - 1 - i : i));
  };
  for (const auto c : text) {
    if (form.unit_bytes == 1) {
      append_utf8(c, out);
    } else if (form.unit_bytes == 2 && c > 0xFFFF) {
      put(0xD800 + ((c - 0x10000) >> 10));
      put(0xDC00 + (c & 0x3FF));
    } else {
      put(c);
    }
  }
  return out;
}

TEST(text_reader, random_lines_come_back_from_every_encoding_and_line_end) {
  std::mt19937_64 random{test_seed()};
  constexpr std::u32string_view alphabet = U"ab ,\t\"é€語😀";
  for (const auto form : forms) {
    for (const std::u32string_view end : {U"\n", U"\r\n", U"\r"}) {
      std::vector<std::string> lines;
      std::u32string text = U"\uFEFF";
      while (text.size() < chunk_bytes) {
        std::u32string line(random() % 500 == 0 ? chunk_bytes : random() % 30, U' ');
        for (auto& c : line)
          c = alphabet[random() % alphabet.size()];
        lines.push_back(encoded(line));
        text.append(line).append(end);
      }
      auto from = text_reader::open(file_of(encoded(text, form))).value();
      ASSERT_EQ(lines_in(from), lines);
      EXPECT_EQ(from.lines(), lines.size());
      EXPECT_EQ(from.position(), from.size());
      ASSERT_TRUE(from.rewind());
      ASSERT_EQ(lines_in(from), lines);
    }
  }
}

TEST(text_reader, characters_and_line_ends_may_span_two_chunks) {
  for (const auto form : forms) {
    for (std::size_t back = 1; back < 14; ++back) {
      const std::u32string front(chunk_bytes / form.unit_bytes - back, U'a');
      EXPECT_EQ(text_of(encoded(U"\uFEFF" + front + U"😀\r\n\uFEFFb\uFEFF", form)),
                encoded(front + U"😀\nb\uFEFF"));
    }
  }
}

TEST(text_reader, empty_files_and_a_last_line_without_a_line_break_are_read) {
  EXPECT_EQ(text_of(""), "");
  EXPECT_EQ(text_of("\xEF\xBB\xBF"), "");
  EXPECT_EQ(text_of("\xFF\xFE"), "");
  auto from = text_reader::open(file_of("a\n\r\nb")).value();
  EXPECT_THAT(lines_in(from), testing::ElementsAre("a", "", "b"));
  EXPECT_EQ(from.next_chunk().value(), "");
}

TEST(text_reader, a_named_encoding_is_used_unless_the_file_has_a_byte_order_mark) {
  EXPECT_EQ(text_of("caf\xE9 \x80", "latin1"), "café €");
  EXPECT_EQ(text_of("caf\x8E", "macintosh"), "café");
  EXPECT_EQ(text_of("\x8C\xEA", "Shift_JIS"), "語");
  EXPECT_EQ(text_of(encoded(U"語", {2, false}), "utf-16le"), "語");
  EXPECT_EQ(text_of(encoded(U"\uFEFFcafé", {2, false}), "utf-16"), "café");
  EXPECT_EQ(text_of(encoded(U"\uFEFFcafé"), "latin1"), "café");
  EXPECT_THAT(text_of("a", "klingon"), HasSubstr("error: f: the encoding klingon is unknown"));
  EXPECT_THAT(text_of("a", "../x"), HasSubstr("not the name of an encoding"));
}

TEST(text_reader, invalid_bytes_are_refused_with_their_position_after_the_preceding_lines_are_read) {
  auto from = text_reader::open(file_of("one\r\n€ caf\xE9 x\n")).value();
  EXPECT_EQ(from.next_line().value(), "one");
  for (int again = 0; again < 2; ++again)
    EXPECT_THAT(from.next_line().error().detail,
                testing::AllOf(HasSubstr("f: line 2, column 6: not UTF-8"), HasSubstr("--encoding")));
  EXPECT_THAT(text_of(std::string(3 * chunk_bytes, '\n') + "ab\xE2\x82"),
              HasSubstr("line " + std::to_string(3 * chunk_bytes + 1) + ", column 3: not UTF-8"));
  EXPECT_THAT(text_of(encoded(U"\uFEFFa\nb", {2, false}) + "\x00\xD8x\0"s),
              HasSubstr("line 2, column 2: not UTF-16LE"));
  EXPECT_THAT(text_of(encoded(U"\uFEFFab", {2, true}) + "x"), HasSubstr("column 3: not UTF-16BE"));
  EXPECT_THAT(text_of("abc\xE9", "ascii"), HasSubstr("column 4: not ascii"));
  EXPECT_THAT(text_of("abc\0\1"s), HasSubstr("column 4: binary data"));
  EXPECT_THAT(text_of("abc\xFF\0\1"s), HasSubstr("column 4: binary data"));
}

TEST(text_reader, binary_formats_are_named_in_any_encoding) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"PK\3\4\24\0xl/workbook.xml"s, "f: is an Excel workbook, not text; save it as text"},
      {"PK\3\4\24\0films.csv"s, "a ZIP archive, not text; unpack it first, with unzip"},
      {"\xD0\xCF\x11\xE0\xA1\xB1\x1A\xE1", "Excel"},
      {"\x1F\x8B\x08\0"s, "gunzip"},
      {"PAR1\x15\x04", "Parquet"},
      {"%PDF-1.4\n1 0 obj\n", "PDF"},
      {"SQLite format 3\0"s, "SQLite"}};
  for (const auto& [bytes, said] : cases)
    for (const char* encoding : {"", "latin1"})
      EXPECT_THAT(text_of(bytes, encoding), testing::AllOf(HasSubstr("error: "), HasSubstr(said)));
  for (const char* text : {"PAR1,PAR2\n1,2\n", "%PDF-secret", "GIF89a\n"})
    EXPECT_EQ(text_of(text), text);
}

TEST(text_reader, a_line_or_file_that_is_too_large_is_refused_with_the_limit) {
  auto lines = text_reader::open(file_of("1234\n12345\nx\n"), {.line_bytes_max = 4}).value();
  EXPECT_EQ(lines.next_line().value(), "1234");
  for (int again = 0; again < 2; ++again)
    EXPECT_EQ(lines.next_line().error().detail, "f: line 2 has more than the limit of 4 bytes");
  EXPECT_EQ(text_reader::open(file_of("12345"))->read_all(4).error().detail,
            "f: has 5 bytes, more than the limit of 4 bytes");
  EXPECT_EQ(file_of("12345").read_all(4).error().code, errc::too_large);
  EXPECT_EQ(file_of("1234").read_all(4).value(), "1234");
}

TEST(text_reader, a_pipe_gives_a_line_before_it_ends_and_is_read_twice_from_a_copy) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe(ends.data()), 0);
  const auto path = "/dev/fd/" + std::to_string(ends[0]);
  ASSERT_EQ(::write(ends[1], "the first\n", 10), 10);
  EXPECT_EQ(text_reader::open(path, "FILE")->next_line().value(), "the first");

  auto source = byte_source::open(path).value();
  ASSERT_EQ(::write(ends[1], "a\nb\n", 4), 4);
  ::close(ends[1]);
  ::close(ends[0]);
  EXPECT_FALSE(source.can_rewind());
  ASSERT_TRUE(source.make_rewindable());
  auto from = text_reader::open(std::move(source)).value();
  EXPECT_EQ(from.size(), 4U);
  EXPECT_EQ(from.read_all(4).value(), "a\nb\n");
  ASSERT_TRUE(from.rewind());
  EXPECT_EQ(from.read_all(4).value(), "a\nb\n");
}

TEST(text_reader, errors_of_the_system_name_the_file) {
  EXPECT_EQ(text_reader::open("/no/such", "FILE").error().detail, "/no/such: No such file or directory");
  EXPECT_EQ(text_reader::open("/", "FILE").error().detail, "/: Is a directory");
}

TEST(secret_file, a_password_keeps_its_blanks_and_a_token_does_not) {
  for (const auto form : forms) {
    const auto bytes = encoded(U"\uFEFF sé\rcret\t\r\n \r\n", form);
    EXPECT_EQ(or_error(read_password(file_of(bytes))), " sé\rcret\t");
    EXPECT_EQ(or_error(read_token(file_of(bytes))), "sé\rcret");
    EXPECT_EQ(or_error(read_sole_token(file_of(bytes))), "sé\rcret");
  }
}

TEST(secret_file, only_the_first_line_counts) {
  EXPECT_EQ(or_error(read_password(file_of("secret\ncaf\xE9\n"))), "secret");
  EXPECT_EQ(or_error(read_password(file_of("\nsecret"))), "error: f: the first line is empty");
  EXPECT_EQ(or_error(read_token(file_of("\xEF\xBB\xBF \r\n"))), "error: f: the first line is empty");
  EXPECT_EQ(or_error(read_sole_token(file_of("a\n\nb"))), "error: f: has more than one line");
  EXPECT_THAT(or_error(read_password(file_of("caf\xE9 noir"))), HasSubstr("column 4: not UTF-8"));
}

} // namespace
} // namespace troupe::files::text_reader_tests
