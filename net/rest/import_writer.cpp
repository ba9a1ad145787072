#include "net/rest/import_writer.hpp"

#include "command/limits.hpp"
#include "command/request_limits.hpp"
#include "formats/json/json.hpp"
#include "net/http/problems.hpp"
#include "net/rest/responses.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

constexpr std::chrono::milliseconds import_retry_pause{500};

bool may_pass(const refusal& why) {
  return why.kind == refusal_kind::no_leader || why.kind == refusal_kind::overloaded ||
         why.kind == refusal_kind::not_ready;
}

/// A string in a problem document.
std::string member_of_problem(const http_response& response, std::string_view name) {
  const auto document = read_json(response.body.view(), json_depth_any);
  if (!document) return {};
  const auto found = std::ranges::find(document->names, name);
  return found == document->names.end()
             ? ""
             : document->children[static_cast<std::size_t>(found - document->names.begin())].text;
}

} // namespace

import_writer::import_writer(const api_options& options, import_host& host,
                             std::optional<idempotency_stamp> stamp)
    : options_(options), host_(host), stamp_(std::move(stamp)),
      bulk_(std::bind_front(&import_writer::send_bulk, this),
            std::min<std::size_t>(importer::bulk_bytes_max, options.bounds.command_bytes_max / 2)) {}

result<blob> import_writer::encode(decltype(command::body) what, const api_options& options,
                                   std::optional<idempotency_stamp> stamp) {
  command proposed;
  proposed.body = std::move(what);
  proposed.idempotency = std::move(stamp);
  return encode_checked(proposed, options.bounds);
}

/// The first bulk has the client's key, so that its use for another request is noticed before any write.
std::optional<idempotency_stamp> import_writer::next_stamp() {
  auto stamp = stamp_;
  if (stamp && bulks_ > 0) {
    const auto number = "\n" + std::to_string(bulks_); // no header can have this key
    stamp->key = stamp->key.substr(0, limits::idempotency_key_bytes_max - number.size()) + number;
  }
  ++bulks_;
  return stamp;
}

parsed<command_result> import_writer::send(const write_request& write, std::size_t items) {
  for (unsigned attempt = 1;; ++attempt) {
    auto answer = host_.ask(write);
    if (auto* done = std::get_if<command_result>(&answer)) {
      if (done->code != outcome::applied) return api::render_not_applied(*done);
      return std::move(*done);
    }
    const auto* why = std::get_if<refusal>(&answer);
    if (why == nullptr) return api::render_unexpected_answer();
    if (why->kind == refusal_kind::outcome_unknown) uncertain_ = items;
    if (!has_changed() || !may_pass(*why) || attempt == attempts_max || host_.is_stopping())
      return api::render_refusal(*why);
    host_.pause(import_retry_pause);
  }
}

parsed<void> import_writer::create_collection(const std::string& name, const std::string& prefix) {
  const auto listed = host_.ask(collections_request{name});
  if (const auto* why = std::get_if<refusal>(&listed)) return api::render_refusal(*why);
  const auto* listing = std::get_if<collection_listing>(&listed);
  if (listing == nullptr) return api::render_unexpected_answer();
  if (!listing->collections.empty()) {
    if (prefix.starts_with(listing->collections.front().settings.prefix)) return {};
    return problem(problems::not_possible,
                   "the collection " + name + " was created meanwhile, with another prefix");
  }
  auto encoded = encode(collection_change{name, collection_settings{prefix}}, options_);
  if (!encoded) return problem(problems::bad_parameter, encoded.error().detail);
  auto done = send({*std::move(encoded)}, 0);
  if (!done) return std::move(done).response();
  created_collection_ = true;
  return {};
}

parsed<void> import_writer::send_bulk(transaction puts, std::size_t items, command_result& out) {
  auto review = options_.review ? options_.review(puts, {.utf8_checked = true}) : nullptr;
  auto encoded = encode(std::move(puts), options_, next_stamp());
  if (!encoded) return problem(problems::bad_file, encoded.error().detail);
  auto done = send({*std::move(encoded), false, std::move(review)}, items);
  if (!done) return std::move(done).response();
  revision_ = done->revision;
  all_replayed_ = all_replayed_ && done->replayed;
  out = *std::move(done);
  return {};
}

http_response import_writer::stopped(http_response&& cause, std::uint64_t items) const {
  if (!has_changed()) return std::move(cause);
  auto detail = std::to_string(written()) + " of " + std::to_string(items) + " items are written";
  if (uncertain_ > 0) detail += ", and perhaps the next " + std::to_string(uncertain_);
  detail += ". The request may be repeated with the same file. The next write failed: " +
            member_of_problem(cause, "detail");
  return problem(problems::import_incomplete, detail, {}, [&](json_writer& out) {
    out.add("written", written()).add("uncertain", uncertain_).add("items", items);
    out.add("cause", member_of_problem(cause, "type"));
  });
}

std::string import_writer::headers() const {
  if (!revision_) return {};
  auto lines = api::revision_header(revision_);
  command_result last;
  last.replayed = all_replayed_;
  api::append_replayed(lines, last);
  return lines;
}

std::vector<std::string> import_writer::warnings() const {
  auto all = bulk_.warnings();
  if (bulk_.refused_vectors() > 0) all.push_back(importer::refused_vectors_text(bulk_.refused_vectors()));
  return all;
}

} // namespace troupe::net
