#include "net/rest/import_writer.hpp"

#include "command/check_vectors.hpp"
#include "command/limits.hpp"
#include "command/request_limits.hpp"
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

std::optional<idempotency_stamp> import_writer::next_stamp() {
  auto stamp = stamp_;
  if (stamp && bulks_ > 0) {
    const auto number = "\n" + std::to_string(bulks_); // no header can have this key
    stamp->key = stamp->key.substr(0, limits::idempotency_key_bytes_max - number.size()) + number;
  }
  ++bulks_;
  return stamp;
}

template <class Answer>
parsed<Answer> import_writer::ask(const decltype(request::body)& body, std::size_t items) {
  for (unsigned attempt = 1;; ++attempt) {
    auto answer = host_.ask(body);
    if (auto* done = std::get_if<Answer>(&answer)) return std::move(*done);
    const auto* why = std::get_if<refusal>(&answer);
    if (why == nullptr) return api::render_unexpected_answer();
    if (why->kind == refusal_kind::outcome_unknown) uncertain_ = items;
    if (!has_changed() || !may_pass(*why) || attempt == attempts_max || host_.is_stopping())
      return api::render_refusal(*why);
    host_.pause(import_retry_pause);
  }
}

parsed<command_result> import_writer::send(const write_request& write, std::size_t items) {
  auto done = ask<command_result>(write, items);
  if (done && done->code != outcome::applied) return api::render_not_applied(*done);
  return done;
}

parsed<collection_listing> import_writer::collections(const std::string& name) {
  return ask<collection_listing>(collections_request{name});
}

parsed<void> import_writer::change_collection(collection_change change) {
  auto encoded = encode(std::move(change), options_);
  if (!encoded) return problem(problems::bad_parameter, encoded.error().detail);
  auto done = send({*std::move(encoded)}, 0);
  if (!done) return std::move(done).response();
  changed_collection_ = true;
  return {};
}

parsed<query_result> import_writer::scan(const range_query& range) {
  return ask<query_result>(read_request{range});
}

parsed<std::optional<revision_t>> import_writer::spend_stamp(const std::string& key) {
  if (!stamp_) return std::nullopt;
  const transaction look{{{key, compare_target::exists, compare_op::equal, {}, 0}}, {}, {}};
  auto encoded = encode(look, options_, std::exchange(stamp_, std::nullopt));
  if (!encoded) return problem(problems::bad_parameter, encoded.error().detail);
  auto done = send({*std::move(encoded)}, 0);
  if (!done) return std::move(done).response();
  return done->replayed ? std::optional{done->revision} : std::nullopt;
}

parsed<command_result> import_writer::apply(transaction deletions) {
  command_result done;
  const auto count = deletions.success.size();
  if (auto sent = send_bulk(std::move(deletions), count, done); !sent) return std::move(sent).response();
  return done;
}

parsed<void> import_writer::send_bulk(transaction puts, std::size_t items, command_result& out) {
  auto review = options_.review ? options_.review(puts, {.utf8_checked = true}) : nullptr;
  const auto checks = has_client_vectors(puts) ? checked_vectors::of_clients : checked_vectors::none;
  auto encoded = encode(std::move(puts), options_, next_stamp());
  if (!encoded) return problem(problems::bad_file, encoded.error().detail);
  auto done = send({*std::move(encoded), false, std::move(review), checks}, items);
  if (!done) return std::move(done).response();
  revision_ = done->revision;
  all_replayed_ = all_replayed_ && done->replayed;
  out = *std::move(done);
  return {};
}

http_response import_writer::stopped(http_response&& cause, std::uint64_t items,
                                     std::optional<std::uint64_t> deleted_by_sync) const {
  if (!has_changed()) return std::move(cause);
  auto detail = std::to_string(written()) + " of " + std::to_string(items) + " items are written";
  if (deleted_by_sync) detail += ", " + std::to_string(*deleted_by_sync) + " keys are deleted";
  if (uncertain_ > 0) detail += ", and perhaps the next " + std::to_string(uncertain_);
  detail += ". The request may be repeated with the same file. The next write failed: " +
            api::problem_member(cause, "detail");
  return problem(problems::import_incomplete, detail, {}, [&](json_writer& out) {
    out.add("written", written()).add("uncertain", uncertain_).add("items", items);
    if (deleted_by_sync) out.add("deleted", *deleted_by_sync);
    out.add("cause", api::problem_member(cause, "type"));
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
