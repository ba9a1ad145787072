#include "search/model/wordpiece.hpp"

#include "base/assert.hpp"
#include "base/excess.hpp"
#include "base/utf8.hpp"
#include "search/model/model_json.hpp"

#include <unicode/normalizer2.h>
#include <unicode/uchar.h>

#include <algorithm>
#include <array>
#include <utility>

namespace troupe::search {

namespace {

/// The blocks of CJK ideographs that BERT's reference implementation lists.
bool is_bert_ideograph(UChar32 c) {
  static constexpr std::array<std::pair<UChar32, UChar32>, 6> blocks{{{0x3400, 0x4DBF},
                                                                      {0x4E00, 0x9FFF},
                                                                      {0xF900, 0xFAFF},
                                                                      {0x20000, 0x2A6DF},
                                                                      {0x2A700, 0x2CEAF},
                                                                      {0x2F800, 0x2FA1F}}};
  return c >= blocks.front().first && std::ranges::any_of(blocks, [c](const auto& block) {
           return c >= block.first && c <= block.second;
         });
}

/// In ASCII, symbols such as $ count too.
bool is_bert_punctuation(UChar32 c) {
  return c < 0x80 ? c > ' ' && c < 0x7f && u_isalnum(c) == 0 : u_ispunct(c) != 0;
}

bool is_bert_noise(UChar32 c) {
  if (c == '\t' || c == '\n' || c == '\r') return false;
  return c == 0xFFFD || (U_GET_GC_MASK(c) & (U_GC_CC_MASK | U_GC_CF_MASK | U_GC_CO_MASK)) != 0;
}

result<void> check_tokenizer_parts(const boost::json::value& root) {
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 3> parts{
      {{"model", "WordPiece"}, {"normalizer", "BertNormalizer"}, {"pre_tokenizer", "BertPreTokenizer"}}};
  for (const auto& [part, supported] : parts) {
    const auto& type = json_at(root, {part, "type"});
    // Early versions of the format do not name the type of the model.
    if (type.is_null() && !json_at(root, {part, "max_input_chars_per_word"}).is_null()) continue;
    if (json_text(type) != supported)
      return error{errc::invalid_argument, std::string{part} + ".type is " + json_shown(type) + "; only " +
                                               std::string{supported} + " is supported"};
  }
  if (const auto* added = json_at(root, {"added_tokens"}).if_array())
    for (const auto& token : *added)
      if (!json_flag(json_at(token, {"special"}), false))
        return error{errc::invalid_argument, "added_tokens has the word " +
                                                 json_shown(json_at(token, {"content"})) +
                                                 "; only special tokens are supported there"};
  return {};
}

/// Null unless `list` has this position.
const boost::json::value& json_element(const boost::json::value& list, std::size_t at) {
  static const boost::json::value none;
  return list.is_array() && at < list.get_array().size() ? list.get_array()[at] : none;
}

} // namespace

/// Normalises code points, gathers them into words, and encodes each word when it is complete.
class wordpiece_tokenizer::word_reader {
public:
  word_reader(const wordpiece_tokenizer& tokenizer, token_ids& out) : t_(tokenizer), out_(out) {}

  void add(UChar32 c) {
    if (t_.cleans_ && is_bert_noise(c)) return;
    const bool alone = t_.splits_ideographs_ && is_bert_ideograph(c);
    if (alone) end_word();
    if (c >= 0x80 && t_.strips_accents_)
      add_without_marks(c);
    else
      add_in_case(c);
    if (alone) end_word();
  }

  void end_word() {
    if (length_ > t_.word_max_)
      out_.push_back(t_.unknown_);
    else if (length_ > 0)
      t_.encode_word(word_, out_);
    word_.clear();
    length_ = 0;
  }

private:
  void add_without_marks(UChar32 c) {
    UErrorCode status = U_ZERO_ERROR;
    const auto* nfd = icu::Normalizer2::getNFDInstance(status);
    TROUPE_ASSERT(nfd != nullptr, "the data for NFD is linked with ICU");
    icu::UnicodeString parts;
    if (nfd->getDecomposition(c, parts) == 0) parts.setTo(c);
    for (std::int32_t at = 0; at < parts.length(); at = parts.moveIndex32(at, 1))
      if (const auto part = parts.char32At(at); u_charType(part) != U_NON_SPACING_MARK) add_in_case(part);
  }

  void add_in_case(UChar32 c) {
    add_normalised(t_.lowercases_ ? u_tolower(c) : c);
    if (t_.lowercases_ && c == 0x130) add_normalised(0x307); // the small form of İ is two code points
  }

  void add_normalised(UChar32 c) {
    if (u_isUWhiteSpace(c) != 0) return end_word();
    const bool alone = is_bert_punctuation(c);
    if (alone) end_word();
    if (++length_ <= t_.word_max_) append_utf8(static_cast<char32_t>(c), word_);
    if (alone) end_word();
  }

  const wordpiece_tokenizer& t_;
  token_ids& out_;
  std::string word_;
  std::size_t length_ = 0; ///< in code points
};

result<wordpiece_tokenizer> wordpiece_tokenizer::parse(std::string_view json, bool lowercase) {
  const auto root = parse_model_json(json);
  if (!root) return root.error();
  if (auto supported = check_tokenizer_parts(*root); !supported) return supported.error();
  wordpiece_tokenizer made;
  const auto& normalizer = json_at(*root, {"normalizer"});
  made.cleans_ = json_flag(json_at(normalizer, {"clean_text"}), true);
  made.splits_ideographs_ = json_flag(json_at(normalizer, {"handle_chinese_chars"}), true);
  made.lowercases_ = json_flag(json_at(normalizer, {"lowercase"}), true);
  made.strips_accents_ = json_flag(json_at(normalizer, {"strip_accents"}), made.lowercases_);
  made.lowercases_ = made.lowercases_ || lowercase;
  if (auto read = made.read_vocabulary(json_at(*root, {"model"})); !read) return read.error();
  if (auto read = made.read_frame(json_at(*root, {"post_processor"})); !read) return read.error();
  return made;
}

result<void> wordpiece_tokenizer::read_vocabulary(const boost::json::value& model) {
  const auto* vocabulary = json_at(model, {"vocab"}).if_object();
  if (vocabulary == nullptr) return error{errc::corrupt, "model.vocab is missing"};
  const auto& continuation = json_at(model, {"continuing_subword_prefix"});
  continuation_ = continuation.is_string() ? json_text(continuation) : "##";
  word_max_ = json_count(json_at(model, {"max_input_chars_per_word"})).value_or(100);
  if (word_max_ > wordpiece_word_max)
    return error{errc::too_large, describe_excess("model.max_input_chars_per_word", word_max_,
                                                  wordpiece_word_max, "characters")};
  pieces_.reserve(vocabulary->size());
  for (const auto& piece : *vocabulary) {
    const auto id = json_count(piece.value());
    if (!id || *id >= wordpiece_vocabulary_max)
      return error{errc::corrupt, "the id of " + json_shown(piece.key()) + " is not a whole number below " +
                                      std::to_string(wordpiece_vocabulary_max)};
    pieces_.emplace(std::string{piece.key()}, static_cast<std::uint32_t>(*id));
    largest_ = std::max(largest_, static_cast<std::uint32_t>(*id));
    piece_bytes_max_ = std::max(piece_bytes_max_, piece.key().size());
    fingerprint one;
    one.bytes(piece.key());
    one.number(*id);
    pieces_hash_ += one.value(); // a sum does not depend on the order
  }
  const auto& name = json_at(model, {"unk_token"});
  const auto unknown = pieces_.find(std::string{json_text(name)});
  if (unknown == pieces_.end())
    return error{errc::corrupt, "model.unk_token is " + json_shown(name) + ", which is not in model.vocab"};
  unknown_ = unknown->second;
  return {};
}

result<void> wordpiece_tokenizer::read_frame(const boost::json::value& processor) {
  std::optional<std::uint64_t> first;
  std::optional<std::uint64_t> last;
  const auto type = json_text(json_at(processor, {"type"}));
  const auto& single = json_at(processor, {"single"});
  if (type == "BertProcessing") {
    first = json_count(json_element(json_at(processor, {"cls"}), 1));
    last = json_count(json_element(json_at(processor, {"sep"}), 1));
  } else if (type == "TemplateProcessing" && single.is_array() && single.get_array().size() == 3) {
    const auto id_at = [&](std::size_t at) {
      const auto name = json_text(json_at(json_element(single, at), {"SpecialToken", "id"}));
      return json_count(json_element(json_at(processor, {"special_tokens", name, "ids"}), 0));
    };
    first = id_at(0);
    last = id_at(2);
  }
  if (!first || !last || std::max(*first, *last) > largest_)
    return error{errc::invalid_argument,
                 "post_processor does not put one token of the vocabulary before a text and one after it"};
  first_ = static_cast<std::uint32_t>(*first);
  last_ = static_cast<std::uint32_t>(*last);
  return {};
}

void wordpiece_tokenizer::encode(std::string_view text, token_ids& out) const {
  word_reader reader{*this, out};
  for (std::size_t at = 0; at < text.size();) {
    const auto c = decode_utf8(text, at);
    reader.add(c.valid ? static_cast<UChar32>(c.value) : 0xFFFD);
    at += c.size;
  }
  reader.end_word();
}

void wordpiece_tokenizer::encode_word(std::string_view word, token_ids& out) const {
  const auto before = out.size();
  std::string piece;
  for (std::size_t at = 0; at < word.size();) {
    const std::size_t marked = at == 0 ? 0 : continuation_.size();
    piece.assign(continuation_, 0, marked).append(word.substr(at, piece_bytes_max_));
    auto found = pieces_.end();
    while (piece.size() > marked && (found = pieces_.find(piece)) == pieces_.end())
      piece.pop_back();
    if (found == pieces_.end()) {
      out.resize(before);
      out.push_back(unknown_);
      return;
    }
    out.push_back(found->second);
    at += piece.size() - marked;
  }
}

void wordpiece_tokenizer::add_to(fingerprint& identity) const {
  identity.bytes(continuation_);
  for (const auto number :
       std::initializer_list<std::uint64_t>{pieces_hash_, word_max_, unknown_, first_, last_})
    identity.number(number);
  for (const bool flag : {cleans_, splits_ideographs_, strips_accents_, lowercases_})
    identity.number(flag ? 1 : 0);
}

} // namespace troupe::search
