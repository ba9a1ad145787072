#include "net/rest/conditions.hpp"

#include "formats/json/media_types.hpp"
#include "formats/json/text.hpp"
#include "net/http/append.hpp"
#include "net/http/problems.hpp"

#include <algorithm>
#include <utility>

namespace troupe::net::api {

namespace {

constexpr std::string_view envelope_mark = "-json";

/// A proxy that compresses an answer marks its tag: nginx makes W/"42" of "42", Apache "42-gzip". It names
/// the same value, so it is good for writes too.
std::optional<entity_tag> read_tag(std::string_view tag) {
  if (tag.starts_with("W/")) tag.remove_prefix(2);
  if (tag.size() < 3 || tag.front() != '"' || tag.back() != '"') return std::nullopt;
  tag = tag.substr(1, tag.size() - 2);
  for (std::string_view encoding : {"-gzip", "-br", "-zstd"})
    if (tag.ends_with(encoding)) {
      tag.remove_suffix(encoding.size());
      break;
    }
  const bool envelope = tag.ends_with(envelope_mark);
  if (envelope) tag.remove_suffix(envelope_mark.size());
  const auto revision = parse_u64(tag);
  return revision ? std::optional{entity_tag{revision_t{*revision}, envelope}} : std::nullopt;
}

parsed<std::optional<tag_condition>> read_condition(const std::optional<std::string>& header,
                                                    std::string_view name) {
  if (!header) return std::nullopt;
  tag_condition condition;
  if (*header == "*") {
    condition.any = true;
    return condition;
  }
  bool valid = true;
  each_part(*header, [&](std::string_view part) {
    const auto text = trim(part);
    if (text.empty()) return; // allowed in lists (RFC 9110 §5.6.1)
    const auto tag = read_tag(text);
    valid = valid && tag && condition.tags.size() < tag_condition::tags_max;
    if (valid) condition.tags.push_back(*tag);
  });
  if (valid && !condition.tags.empty()) return condition;
  return problem(problems::bad_header,
                 std::string{name} + " must be * or a revision in quotes, like \"42\", or up to " +
                     std::to_string(tag_condition::tags_max) + " of them separated by commas");
}

} // namespace

void append_etag(std::string& headers, entity_tag tag) {
  append_all(headers, "ETag: \"", decimal_digits{tag.revision.value}, tag.envelope ? envelope_mark : "",
             "\"\r\n");
}

bool tag_condition::includes(revision_t revision) const {
  return any || std::ranges::find(tags, revision, &entity_tag::revision) != tags.end();
}

bool tag_condition::includes(entity_tag answer) const {
  return any || std::ranges::find(tags, answer) != tags.end();
}

parsed<std::unique_ptr<const conditions>> read_conditions(const http_request& request) {
  if (!request.if_match && !request.if_none_match) return nullptr;
  auto match = read_condition(request.if_match, "If-Match");
  if (!match) return std::move(match).response();
  auto none_match = read_condition(request.if_none_match, "If-None-Match");
  if (!none_match) return std::move(none_match).response();
  return std::make_unique<const conditions>(conditions{*std::move(match), *std::move(none_match)});
}

parsed<std::optional<definition_tag>> read_required_tag(const http_request& request) {
  const auto& match = request.if_match;
  if (!match && !request.if_none_match) return std::nullopt;
  if (!match && request.if_none_match == "*") return std::optional{tag_of_absent};
  if (match == "*" && !request.if_none_match) return std::optional{tag_of_any};
  const auto tag = match && !request.if_none_match ? read_tag(trim(*match)) : std::nullopt;
  if (tag && tag->revision.value > tag_of_any) return std::optional{tag->revision.value};
  return problem(
      problems::bad_header,
      "this takes either If-Match with the etag that was read, in quotes, or with *, or If-None-Match: *");
}

conditional_write make_conditional(const std::string& key, operation write, const conditions* given) {
  using enum conditional_write::applied_if;
  conditional_write made;
  auto& [what, outcome] = made;
  if (!given) {
    what.success.push_back(std::move(write));
    return made;
  }
  const auto require = [&](compare_target target, compare_op op, std::uint64_t number) {
    made.what.compares.push_back({key, target, op, {}, number});
  };
  const auto& match = given->if_match;
  const auto& none_match = given->if_none_match;
  if (match && match->tags.size() > 1) {
    // All compares of a transaction must hold, so they cannot say "one of these revisions". They can say
    // "none of them", and the write is what happens if that is false. A tag that If-None-Match excludes does
    // not count.
    for (auto tag : match->tags)
      if (!none_match || !none_match->includes(tag.revision))
        require(compare_target::mod_revision, compare_op::not_equal, tag.revision.value);
    what.failure.push_back(std::move(write));
    outcome = compares_fail;
    return made;
  }
  if (match && match->any) require(compare_target::exists, compare_op::equal, 1);
  if (match && !match->any)
    require(compare_target::mod_revision, compare_op::equal, match->tags.front().revision.value);
  if (none_match && none_match->any) require(compare_target::exists, compare_op::equal, 0);
  if (none_match)
    for (auto tag : none_match->tags)
      require(compare_target::mod_revision, compare_op::not_equal, tag.revision.value);
  what.success.push_back(std::move(write));
  outcome = compares_hold;
  return made;
}

bool was_applied(conditional_write::applied_if outcome, const command_result& result) {
  using enum conditional_write::applied_if;
  return outcome == always || result.succeeded == (outcome == compares_hold);
}

} // namespace troupe::net::api
