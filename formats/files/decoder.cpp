#include "formats/files/decoder.hpp"

#include "base/utf8.hpp"

#include <unicode/ucnv.h>
#include <unicode/utf16.h>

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
  if (U_FAILURE(status))
    return error{errc::invalid_argument, "the encoding " + name + " is unknown" + advice};
  return made;
}

bool decoder::append_units(std::u16string_view units, std::string& text) {
  for (const char16_t unit : units) {
    if ((lead_ != 0) != U16_IS_TRAIL(unit)) return false;
    if (lead_ != 0)
      append_utf8(static_cast<char32_t>(U16_GET_SUPPLEMENTARY(lead_, unit)), text);
    else if (!U16_IS_LEAD(unit))
      append_utf8(unit, text);
    lead_ = U16_IS_LEAD(unit) ? unit : u'\0';
  }
  return true;
}

bool decoder::decode(std::string& bytes, bool last, std::string& text) {
  if (is_utf8()) return move_utf8(bytes, last, text);
  std::array<char16_t, 4'096> units{};
  const char* from = bytes.data();
  UErrorCode status = U_BUFFER_OVERFLOW_ERROR;
  while (status == U_BUFFER_OVERFLOW_ERROR) {
    status = U_ZERO_ERROR;
    char16_t* to = units.data();
    ucnv_toUnicode(converter_.get(), &to, units.data() + units.size(), &from, bytes.data() + bytes.size(),
                   nullptr, static_cast<UBool>(last), &status);
    if (!append_units({units.data(), static_cast<std::size_t>(to - units.data())}, text)) return false;
  }
  bytes.clear();
  return U_SUCCESS(status) && !(last && lead_ != 0);
}

} // namespace troupe::files
