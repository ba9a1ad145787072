#include "formats/files/decoder.hpp"

#include "base/utf8.hpp"

#include <unicode/ucnv.h>

#include <algorithm>
#include <array>
#include <cctype>

namespace troupe::files {

namespace {

/// ICU takes other characters for paths and options.
bool is_plain_name(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view{"-_.: "}.find(static_cast<char>(c)) != std::string::npos;
  });
}

bool move_utf8(std::string& bytes, bool last, std::string& text) {
  constexpr std::size_t character_bytes_max = 4;
  const auto valid = valid_utf8_prefix(bytes);
  text.append(bytes, 0, valid);
  bytes.erase(0, valid);
  return bytes.empty() || (!last && bytes.size() < character_bytes_max);
}

} // namespace

void decoder::closer::operator()(UConverter* converter) const {
  ucnv_close(converter);
}

result<decoder> decoder::open(const std::string& name) {
  const std::string advice = "; common ones are windows-1252, latin1, macintosh, shift_jis and utf-16le";
  if (!is_plain_name(name))
    return error{errc::invalid_argument, "that is not the name of an encoding" + advice};
  decoder made;
  if (ucnv_compareNames(name.c_str(), "utf-8") == 0 || ucnv_compareNames(name.c_str(), "utf-8-sig") == 0)
    return made;
  UErrorCode status = U_ZERO_ERROR;
  made.name_ = name;
  made.converter_.reset(ucnv_open(name.c_str(), &status));
  if (made.converter_ && ucnv_getType(made.converter_.get()) == UCNV_LATIN_1)
    made.converter_.reset(ucnv_open("windows-1252", &status));
  ucnv_setToUCallBack(made.converter_.get(), UCNV_TO_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &status);
  made.utf8_.reset(ucnv_open("UTF-8", &status));
  ucnv_setFromUCallBack(made.utf8_.get(), UCNV_FROM_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &status);
  made.pivot_ = std::make_unique<pivot>();
  if (U_FAILURE(status))
    return error{errc::invalid_argument, "the encoding " + name + " is unknown" + advice};
  return made;
}

std::string_view decoder::marked_encoding(std::string_view head) {
  UErrorCode status = U_ZERO_ERROR;
  const char* name =
      ucnv_detectUnicodeSignature(head.data(), static_cast<std::int32_t>(head.size()), nullptr, &status);
  return name != nullptr ? name : "";
}

bool decoder::decode(std::string& bytes, bool last, std::string& text) {
  if (is_utf8()) return move_utf8(bytes, last, text);
  const bool valid = convert(bytes, last, text);
  // The characters before invalid bytes are still in the pivot. They tell the caller where the fault is.
  if (!valid) convert("", false, text);
  bytes.clear();
  return valid;
}

bool decoder::convert(std::string_view bytes, bool last, std::string& text) {
  const char* from = bytes.data();
  UErrorCode status = U_BUFFER_OVERFLOW_ERROR;
  while (status == U_BUFFER_OVERFLOW_ERROR) {
    status = U_ZERO_ERROR;
    std::array<char, 4'096> converted{};
    char* to = converted.data();
    ucnv_convertEx(utf8_.get(), converter_.get(), &to, converted.data() + converted.size(), &from,
                   bytes.data() + bytes.size(), pivot_->units.data(), &pivot_->source, &pivot_->target,
                   pivot_->units.data() + pivot_->units.size(), 0, static_cast<UBool>(last), &status);
    text.append(converted.data(), to);
  }
  return U_SUCCESS(status) != 0;
}

} // namespace troupe::files
