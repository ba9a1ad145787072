#pragma once

// Entity tags, and the headers If-Match and If-None-Match. For the .cpp files of net/rest only.

#include "command/definition_tag.hpp"
#include "command/outcome.hpp"
#include "command/transaction.hpp"
#include "net/http/parsed.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace troupe::net::api {

/// "42" for the value that revision 42 wrote, "42-json" for the JSON object with this value. A cache that has
/// one of them asks with its tag for the other one too, and would return the wrong one after a 304.
struct entity_tag {
  revision_t revision;
  bool envelope = false; ///< the JSON object

  bool operator==(const entity_tag&) const = default;
};
void append_etag(std::string& headers, entity_tag tag);

/// One of the headers.
struct tag_condition {
  static constexpr std::size_t tags_max = 16;

  bool any = false;             ///< `*`: the key exists
  std::vector<entity_tag> tags; ///< otherwise 1 to tags_max

  /// Whether a value that was written at `revision` matches, in either form.
  bool includes(revision_t revision) const;
  /// Whether this very answer matches.
  bool includes(entity_tag answer) const;
};

struct conditions {
  std::optional<tag_condition> if_match;
  std::optional<tag_condition> if_none_match;
};

/// Null when the request has neither header.
parsed<std::unique_ptr<const conditions>> read_conditions(const http_request& request);

/// The condition of a change of a user, role or collection: one tag or `*` in If-Match, or `*` in
/// If-None-Match.
parsed<std::optional<definition_tag>> read_required_tag(const http_request& request);

/// A write of one key that is applied only if its conditions hold.
struct conditional_write {
  /// Which outcome of the compares (command_result::succeeded) applies the write.
  enum class applied_if : std::uint8_t { always, compares_hold, compares_fail };

  transaction what;
  applied_if outcome = applied_if::always;
};
/// `given` may be null.
conditional_write make_conditional(const std::string& key, operation write, const conditions* given);
bool was_applied(conditional_write::applied_if outcome, const command_result& result);

} // namespace troupe::net::api
