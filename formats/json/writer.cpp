#include "formats/json/writer.hpp"

#include <algorithm>

namespace troupe::net {

json_writer& json_writer::member(json_name name) {
  separate();
  if (name.is_literal) {
    // Names are most of a large answer, and one change of the string is quicker than four.
    out_.resize_and_overwrite(out_.size() + name.text.size() + 3,
                              [&, at = out_.size()](char* text, std::size_t) {
                                text[at] = '"';
                                auto* end = std::ranges::copy(name.text, text + at + 1).out;
                                *end++ = '"';
                                *end++ = ':';
                                return end - text;
                              });
  } else {
    append_json_text(out_, name.text);
    out_ += ':';
  }
  needs_comma_ = false;
  return *this;
}

} // namespace troupe::net
