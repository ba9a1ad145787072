#include "formats/json/writer.hpp"

namespace troupe::net {

json_writer& json_writer::member(json_name name) {
  separate();
  if (name.is_literal) {
    out_ += '"';
    out_.append(name.text) += '"';
  } else {
    append_json_text(out_, name.text);
  }
  out_ += ':';
  needs_comma_ = false;
  return *this;
}

} // namespace troupe::net
