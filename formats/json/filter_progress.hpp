#pragma once

#include "command/filter_change.hpp"
#include "formats/json/writer.hpp"

namespace troupe::net {

/// For HTTP and the command line: adds how far a change by filter has come to the object that is open.
inline void add_filter_progress(json_writer& out, const filter_progress& p) {
  out.add("matched", p.matched).add("changed", p.changed).add("conflicts", p.conflicts);
  out.add("skipped", p.skipped).add("revision", p.revision.value).add("done", p.done);
  if (!p.first_keys.empty())
    out.member("first_keys").array([&] {
      for (const auto& key : p.first_keys)
        out.add(json_bytes{key});
    });
  if (!p.warnings.empty()) out.add("warnings", p.warnings);
}

} // namespace troupe::net
