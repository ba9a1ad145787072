#include "backup/s3/s3_xml.hpp"

#include "base/ascii.hpp"

#include <expat.h>

#include <memory>

namespace troupe::backup {

namespace {

constexpr std::size_t s3_levels_max = 16;
/// A page of a listing has 1,000 entries of about ten elements.
constexpr std::size_t s3_elements_max = 100'000;

struct s3_tree_builder {
  XML_Parser parser;
  std::vector<s3_element> open{1}; ///< the first is the parent of the root
  std::size_t elements = 0;

  static s3_tree_builder& of(void* data) { return *static_cast<s3_tree_builder*>(data); }

  void begin(std::string_view name) {
    open.emplace_back().name = name.substr(name.find(':') + 1);
    if (open.size() > s3_levels_max || ++elements > s3_elements_max) XML_StopParser(parser, XML_FALSE);
  }

  void end() {
    open[open.size() - 2].children.push_back(std::move(open.back()));
    open.pop_back();
  }
};

} // namespace

s3_element s3_element::child(std::string_view wanted) const {
  for (const auto& one : children)
    if (one.name == wanted) return one;
  return {};
}

s3_element parse_s3_document(std::string_view text) {
  const std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser{XML_ParserCreate(nullptr),
                                                                            &XML_ParserFree};
  if (!parser) return {};
  s3_tree_builder tree{parser.get()};
  XML_SetUserData(parser.get(), &tree);
  XML_SetElementHandler(
      parser.get(), [](void* data, const char* name, const char**) { s3_tree_builder::of(data).begin(name); },
      [](void* data, const char*) { s3_tree_builder::of(data).end(); });
  XML_SetCharacterDataHandler(parser.get(), [](void* data, const char* piece, int size) {
    s3_tree_builder::of(data).open.back().text.append(piece, static_cast<std::size_t>(size));
  });
  // Its entities could multiply the text.
  XML_SetStartDoctypeDeclHandler(parser.get(), [](void* data, const char*, const char*, const char*, int) {
    XML_StopParser(s3_tree_builder::of(data).parser, XML_FALSE);
  });
  // While it completes an upload, a server may send blanks, also before the XML declaration.
  text = ascii::trimmed(text);
  if (XML_Parse(parser.get(), text.data(), static_cast<int>(text.size()), 1) != XML_STATUS_OK) return {};
  return std::move(tree.open.front().children.front());
}

std::string xml_escaped(std::string_view text) {
  std::string out;
  for (const char c : text)
    out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string_view{&c, 1};
  return out;
}

} // namespace troupe::backup
