#include "formats/files/text_reader.hpp"

#include "formats/files/signatures.hpp"

#include <algorithm>
#include <utility>

namespace troupe::files {

namespace {

constexpr const char* encoding_advice =
    ", or name its encoding: --encoding windows-1252 is what Excel writes in Western Europe and the "
    "Americas, "
    "--encoding windows-1250 in Central Europe, and --encoding windows-1251 for Cyrillic";

/// A pipe or a terminal may send a line and then wait.
bool is_enough_to_tell(std::string_view head) {
  constexpr std::size_t signature_bytes = 8;
  return head.size() >= head_bytes || (head.size() >= signature_bytes && head.ends_with('\n'));
}

std::uint64_t characters_in(std::string_view text) {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(text, [](unsigned char c) { return (c & 0xC0) != 0x80; }));
}

} // namespace

text_reader::text_reader(byte_source from, text_options options)
    : from_(std::move(from)), options_(std::move(options)) {}

result<text_reader> text_reader::open(byte_source from, text_options options) {
  text_reader made{std::move(from), std::move(options)};
  if (auto begun = made.begin(); !begun) return begun.error();
  return made;
}

result<text_reader> text_reader::open(const std::string& path, const std::string& missing,
                                      text_options options) {
  auto from = byte_source::open_argument(path, missing);
  if (!from) return from.error();
  return open(std::move(*from), std::move(options));
}

result<void> text_reader::begin() {
  const auto use = [this](const std::string& encoding) -> result<void> {
    auto named = decoder::open(encoding);
    if (!named) return error{errc::invalid_argument, name() + ": " + named.error().detail};
    decoder_ = std::move(*named);
    return {};
  };
  if (!options_.encoding.empty())
    if (auto known = use(options_.encoding); !known) return known;
  while (!ended_ && !is_enough_to_tell(bytes_)) {
    const auto more = from_.read_some(bytes_, chunk_bytes);
    if (!more) return more.error();
    ended_ = !*more;
  }
  if (const auto marked = decoder::marked_encoding(bytes_); !marked.empty()) return use(std::string{marked});
  const auto format = binary_format_of(bytes_);
  if (!format) return {};
  const auto advice = format->unpacker.empty() ? options_.binary_advice
                                               : "unpack it first, with " + std::string{format->unpacker};
  return error{errc::invalid_argument,
               name() + ": is " + std::string{format->name} + ", not text; " + advice};
}

result<void> text_reader::rewind() {
  if (auto back = from_.rewind(); !back) return back;
  *this = text_reader{std::move(from_), std::move(options_)};
  auto begun = begin();
  if (!begun) refusal_ = begun.error();
  return begun;
}

void text_reader::unify_line_ends() {
  if (!after_cr_ && text_.find('\r') == std::string::npos) return;
  auto kept = text_.begin();
  for (const char c : text_) {
    if (c != '\n' || !after_cr_) *kept++ = c == '\r' ? '\n' : c;
    after_cr_ = c == '\r';
  }
  text_.erase(kept, text_.end());
}

/// Files that were joined with cat have one where each of them began.
void text_reader::drop_byte_order_marks() {
  constexpr std::string_view mark = "\xEF\xBB\xBF";
  if (text_.find(mark) == std::string::npos) return;
  std::string kept;
  for (std::string_view left = text_; !left.empty();) {
    const auto next = std::min(left.find(mark), left.size());
    kept += left.substr(0, next);
    const auto found = left.substr(next, mark.size());
    if (kept.empty() ? end_column_ > 1 : kept.back() != '\n') kept += found;
    left.remove_prefix(next + found.size());
  }
  text_ = std::move(kept);
}

void text_reader::count_lines() {
  std::string_view left = text_;
  for (auto end = left.find('\n'); end != std::string_view::npos; end = left.find('\n')) {
    left.remove_prefix(end + 1);
    ++end_line_;
    end_column_ = 1;
  }
  end_column_ += characters_in(left);
}

error text_reader::refusal_here(const std::string& why) const {
  return {errc::invalid_argument, name() + ": line " + std::to_string(end_line_) + ", column " +
                                      std::to_string(end_column_) + ": " + why};
}

void text_reader::decode_chunk() {
  const bool valid = decoder_.decode(bytes_, ended_, text_);
  const auto zero = text_.find('\0');
  // Text in another encoding has no zero byte behind the place either.
  const bool binary =
      zero != std::string::npos || (!valid && bytes_.find('\0') != std::string::npos && decoder_.is_utf8());
  text_.resize(std::min(zero, text_.size()));
  if (!options_.keep_cr) unify_line_ends();
  drop_byte_order_marks();
  count_lines();
  if (binary)
    refusal_ = refusal_here(
        std::string{"binary data, or UTF-16 without a byte order mark"} +
        (options_.has_encoding_option ? ", which needs --encoding utf-16le, or seldom utf-16be; or " : "; ") +
        options_.binary_advice);
  else if (!valid && decoder_.is_utf8())
    refusal_ = refusal_here(std::string{"not UTF-8, perhaps Latin-1 or Windows-1252; save it as UTF-8"} +
                            (options_.has_encoding_option ? encoding_advice : ""));
  else if (!valid)
    refusal_ = refusal_here("not " + encoding() + "; the file is damaged or has another encoding");
}

result<bool> text_reader::fill() {
  while (used_ == text_.size()) {
    if (refusal_) return *refusal_;
    if (ended_ && !head_waits_) return false;
    text_.clear();
    used_ = 0;
    if (!std::exchange(head_waits_, false)) {
      const auto more = from_.read_some(bytes_, chunk_bytes);
      if (!more) return refusal_.emplace(more.error());
      ended_ = !*more;
    }
    decode_chunk();
  }
  return true;
}

result<std::string_view> text_reader::next_chunk() {
  if (const auto more = fill(); !more) return more.error();
  return std::string_view{text_}.substr(std::exchange(used_, text_.size()));
}

result<std::optional<std::string_view>> text_reader::next_line() {
  line_.clear();
  for (;;) {
    const auto more = fill();
    if (!more) return more.error();
    if (!*more && line_.empty()) return std::optional<std::string_view>{};
    const auto left = std::string_view{text_}.substr(used_);
    const auto piece = left.substr(0, left.find('\n'));
    if (line_.size() + piece.size() > options_.line_bytes_max) {
      used_ = text_.size();
      return refusal_.emplace(error{errc::too_large, name() + ": line " + std::to_string(lines_ + 1) +
                                                         " has more than the limit of " +
                                                         std::to_string(options_.line_bytes_max) + " bytes"});
    }
    used_ = std::min(used_ + piece.size() + 1, text_.size());
    const bool whole = !*more || piece.size() < left.size();
    if (!whole || !line_.empty()) line_ += piece;
    if (!whole) continue;
    ++lines_;
    return std::optional{line_.empty() ? piece : std::string_view{line_}};
  }
}

result<std::string> text_reader::read_all(std::size_t bytes_max) {
  std::string all;
  for (;;) {
    const auto chunk = next_chunk();
    if (!chunk) return chunk.error();
    if (chunk->empty()) return all;
    if (all.size() + chunk->size() > bytes_max) return refusal_.emplace(from_.too_large(bytes_max));
    all += *chunk;
  }
}

} // namespace troupe::files
