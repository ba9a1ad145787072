#pragma once

// The small XML documents of S3. Attributes and namespace prefixes are dropped.

#include <string>
#include <string_view>
#include <vector>

namespace troupe::backup {

struct s3_element {
  std::string name;
  std::string text;
  std::vector<s3_element> children;

  /// The first child with this name; empty if there is none.
  s3_element child(std::string_view wanted) const;
  std::string operator[](std::string_view wanted) const { return child(wanted).text; }
};

/// The root. It has no name if the text is not well-formed, has a document type declaration, or is deeper or
/// has more elements than any answer of S3.
s3_element parse_s3_document(std::string_view text);

/// For the text of an element.
std::string xml_escaped(std::string_view text);

} // namespace troupe::backup
