#include "formats/import/xml_part.hpp"

#include <expat.h>

#include <algorithm>

namespace troupe::importer {

namespace {

/// Small, because a few bytes can stand for a long shared string.
constexpr std::size_t xml_chunk_bytes = 8 << 10;
/// Expat keeps a whole tag, and scans it again with each chunk.
constexpr std::uint64_t xml_tag_bytes_max = 1 << 20;
constexpr std::size_t xml_depth_max = 100;

std::string_view without_namespace(std::string_view name) {
  return name.substr(name.find(':') + 1);
}

/// Null after a mistake.
xml_handler* working_handler(void* data) {
  auto* handler = static_cast<xml_handler*>(data);
  return handler->mistake().empty() ? handler : nullptr;
}

} // namespace

std::string_view xml_element::operator[](std::string_view attribute) const {
  for (const auto* pair = attributes; *pair != nullptr; pair += 2)
    if (without_namespace(pair[0]) == attribute) return pair[1];
  return {};
}

void xml_part::closer::operator()(XML_ParserStruct* parser) const {
  XML_ParserFree(parser);
}

xml_part::xml_part(files::byte_source from, xml_handler& handler, std::string title)
    : from_(std::move(from)), handler_(handler), title_(std::move(title)),
      parser_(XML_ParserCreate(nullptr)) {
  XML_SetUserData(parser_.get(), &handler);
  XML_SetElementHandler(
      parser_.get(),
      [](void* data, const char* name, const char** attributes) {
        auto* to = working_handler(data);
        if (to == nullptr) return;
        if (++to->depth_ > xml_depth_max)
          return to->fail("it has more than " + std::to_string(xml_depth_max) + " levels");
        to->on_begin({without_namespace(name), attributes});
      },
      [](void* data, const char* name) {
        auto* to = working_handler(data);
        if (to == nullptr) return;
        --to->depth_;
        to->on_end(without_namespace(name));
      });
  XML_SetCharacterDataHandler(parser_.get(), [](void* data, const char* text, int size) {
    if (auto* to = working_handler(data)) to->on_text({text, static_cast<std::size_t>(size)});
  });
  // Its entities could multiply the text.
  XML_SetStartDoctypeDeclHandler(parser_.get(), [](void* data, const char*, const char*, const char*, int) {
    static_cast<xml_handler*>(data)->fail("it has a document type declaration");
  });
}

result<bool> xml_part::parse_some() {
  if (ended_) return false;
  chunk_.clear();
  const auto more = from_.read_some(chunk_, xml_chunk_bytes);
  if (!more) return more.error();
  ended_ = !*more;
  fed_ += chunk_.size();
  const auto status =
      XML_Parse(parser_.get(), chunk_.data(), static_cast<int>(chunk_.size()), ended_ ? 1 : 0);
  const auto parsed = XML_GetCurrentByteIndex(parser_.get());
  if (handler_.mistake().empty() && status != XML_STATUS_OK)
    handler_.fail(std::string{"it is damaged: "} + XML_ErrorString(XML_GetErrorCode(parser_.get())));
  else if (!ended_ && parsed >= 0 && fed_ - static_cast<std::uint64_t>(parsed) > 3 * xml_tag_bytes_max)
    handler_.fail("it has a tag of more than " + std::to_string(xml_tag_bytes_max) + " bytes");
  if (handler_.mistake().empty()) return true;
  return error{errc::invalid_argument,
               from_.name() + ": " + title_ + " cannot be read: " + handler_.mistake()};
}

result<void> xml_part::parse_all() {
  for (;;) {
    const auto more = parse_some();
    if (!more) return more.error();
    if (!*more) return {};
  }
}

} // namespace troupe::importer
