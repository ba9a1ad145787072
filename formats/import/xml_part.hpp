#pragma once

// An XML file, parsed piece by piece with Expat. Names come without their namespace prefixes.

#include "formats/files/byte_source.hpp"

#include <memory>
#include <string_view>

struct XML_ParserStruct;

namespace troupe::importer {

struct xml_element {
  std::string_view name;
  const char** attributes; ///< names and values in turn, then null

  /// Empty if it has no such attribute.
  std::string_view operator[](std::string_view attribute) const;
};

class xml_handler {
public:
  virtual ~xml_handler() = default;
  virtual void on_begin(const xml_element& element) = 0;
  virtual void on_end(std::string_view /*name*/) {}
  virtual void on_text(std::string_view /*piece*/) {}

  /// Empty unless a handler has called fail(). No handler is called after that.
  const std::string& mistake() const { return mistake_; }
  void fail(std::string why) { mistake_ = std::move(why); }

private:
  friend class xml_part;
  std::string mistake_;
  std::size_t depth_ = 0;
};

/// Errors begin with the name of the source.
class xml_part {
public:
  /// `handler` has to live as long. `title`: for errors.
  xml_part(files::byte_source from, xml_handler& handler, std::string title);

  /// False at the end.
  result<bool> parse_some();
  result<void> parse_all();
  std::uint64_t position() const { return from_.position(); }

private:
  struct closer {
    void operator()(XML_ParserStruct* parser) const;
  };

  files::byte_source from_;
  xml_handler& handler_;
  std::string title_;
  std::unique_ptr<XML_ParserStruct, closer> parser_;
  std::string chunk_;
  std::uint64_t fed_ = 0;
  bool ended_ = false;
};

} // namespace troupe::importer
