#include "net/rest/import_call.hpp"

#include "formats/import/target.hpp"
#include "formats/json/media_types.hpp"
#include "formats/json/text.hpp"
#include "net/http/problems.hpp"
#include "net/rest/charset.hpp"
#include "net/rest/import_advice.hpp"
#include "net/rest/parameters.hpp"

#include <algorithm>
#include <array>

namespace troupe::net {

namespace {

using namespace api;

/// Bodies have no name, so the Content-Type stands for its extension.
constexpr std::array<std::pair<std::string_view, std::string_view>, 10> extensions_of_types{{
    {"text/csv", ".csv"},
    {"text/tab-separated-values", ".tsv"},
    {"application/json", ".json"},
    {"application/x-ndjson", ".jsonl"},
    {"application/jsonl", ".jsonl"},
    {"text/markdown", ".md"},
    {"application/sql", ".sql"},
    {"application/yaml", ".yaml"},
    {"text/html", ".html"},
    {"text/calendar", ".ics"},
}};

http_response bad_import_parameter(const std::string& detail) {
  return problem(problems::bad_parameter, as_parameters(detail).text);
}

parsed<void> read_import_headers(const http_request& http, importer::options& reading) {
  if (!http.length_known)
    return problem(problems::length_required,
                   "the request needs a body with Content-Length or chunked encoding");
  if (http.if_match || http.if_none_match)
    return problem(problems::bad_header, "If-Match and If-None-Match are for one key, not for an import");
  // The reader knows these by their first bytes.
  if (const auto coding = essence(http.content_encoding.value_or("identity"));
      coding != "identity" && coding != "gzip" && coding != "zstd")
    return problem(problems::unsupported_media_type, "Content-Encoding must be gzip or zstd");
  if (!http.content_type) return {};
  const auto type = essence(*http.content_type);
  if (type.starts_with("multipart/"))
    return problem(problems::unsupported_media_type,
                   "send the file itself as the body, as curl --data-binary @FILE does");
  for (const auto& [known, extension] : extensions_of_types)
    if (known == type && reading.extension.empty()) reading.extension = extension;
  // Libraries add a charset by default, so only an unusual one is believed.
  if (reading.encoding.empty() && charset_of(*http.content_type) == charset::other)
    reading.encoding = charset_label(*http.content_type);
  return {};
}

template <class T, class Into>
parsed<void> take_option(result<T> read, Into&& into) {
  if (!read) return bad_import_parameter(read.error().detail);
  into = *std::move(read);
  return {};
}

parsed<void> read_import_parameter(const std::string& name, const std::string& value,
                                   importer::options& reading) {
  if (value.empty() && name != "prefix") return problem(problems::bad_parameter, name + " must not be empty");
  if (name == "format") return take_option(importer::parse_format(value), reading.form);
  if (name == "delimiter") return take_option(importer::parse_delimiter(value), reading.delimiter);
  if (name == "type") return take_option(importer::parse_type_option(value), reading.types.emplace_back());
  if (name == "point") return take_option(importer::parse_point_option(value), reading.points.emplace_back());
  if (name == "vector") {
    if (value != "keep" && value != "drop")
      return problem(problems::bad_parameter, "vector must be keep or drop");
    reading.vector = value == "keep" ? importer::former_vector::keep : importer::former_vector::drop;
  }
  if (name == "member") reading.member = value;
  if (name == "prefix") reading.prefix = value;
  if (name == "encoding") reading.encoding = value;
  if (name == "extension") reading.extension = value.starts_with('.') ? value : "." + value;
  if (name == "key_field") reading.key_field = value;
  if (name == "records") reading.records = value;
  if (name == "sheet") reading.sheet = value;
  if (name == "columns")
    each_part(value, [&](std::string_view one) { reading.columns.emplace_back(importer::trimmed(one)); });
  if (name == "header_rows") {
    reading.header_rows = parse_u64(value).value_or(0);
    if (reading.header_rows == 0 || reading.header_rows > importer::header_rows_max)
      return problem(problems::bad_parameter,
                     "header_rows must be a number from 1 to " + std::to_string(importer::header_rows_max));
  }
  if (name == "header_line") {
    reading.header_line = parse_u64(value).value_or(0);
    if (reading.header_line == 0)
      return problem(problems::bad_parameter, "header_line must be a number from 1 on");
  }
  return {};
}

parsed<void> read_sync_parameters(const http_target& target, import_call& call) {
  auto sync = read_flag(target, "sync");
  if (!sync) return std::move(sync).response();
  call.sync = *sync;
  if (call.sync && call.reading.row_numbers)
    return problem(problems::bad_parameter, "sync cannot be combined with row_numbers");
  if (call.sync && call.reading.prefix.empty() && call.collection.empty())
    return problem(problems::bad_parameter, "sync needs a prefix that is not empty, or a collection");
  if (const auto until = target.parameter("until_revision")) {
    call.until_revision = revision_t{parse_u64(*until).value_or(0)};
    if (!call.sync || call.until_revision->value == 0)
      return problem(problems::bad_parameter, "until_revision must be a revision, and needs sync=true");
  }
  const auto most = target.parameter("max_deletes");
  if (!most) return {};
  call.max_deletes = parse_u64(*most);
  if (!call.max_deletes || !call.sync)
    return problem(problems::bad_parameter, "max_deletes must be a number, and needs sync=true");
  return {};
}

parsed<void> read_overwrite_parameters(const http_target& target, import_call& call) {
  auto replace = read_flag(target, "replace");
  if (!replace) return std::move(replace).response();
  auto merge = read_flag(target, "merge");
  if (!merge) return std::move(merge).response();
  auto& reading = call.reading;
  if (call.sync) reading.existing = importer::existing_records::sync;
  if (*replace) reading.existing = importer::existing_records::replace;
  if (!*merge) return {};
  if (*replace || call.sync || reading.row_numbers || reading.vector == importer::former_vector::drop)
    return problem(problems::bad_parameter,
                   "merge cannot be combined with replace, sync, row_numbers or vector=drop");
  reading.existing = importer::existing_records::merge;
  return {};
}

parsed<void> read_import_parameters(const http_target& target, import_call& call) {
  auto once = target;
  std::erase_if(once.parameters, [](const auto& one) { return one.first == "type" || one.first == "point"; });
  if (auto valid = check_parameters(
          once,
          {"prefix",    "collection",  "dry_run",     "format",  "encoding", "key_field", "row_numbers",
           "delimiter", "header_line", "columns",     "records", "sheet",    "extension", "header_rows",
           "member",    "sync",        "max_deletes", "vector",  "replace",  "merge",     "until_revision"});
      !valid)
    return valid;
  auto dry_run = read_flag(target, "dry_run");
  if (!dry_run) return std::move(dry_run).response();
  auto row_numbers = read_flag(target, "row_numbers");
  if (!row_numbers) return std::move(row_numbers).response();
  auto& reading = call.reading;
  call.dry_run = *dry_run;
  reading.row_numbers = *row_numbers;
  for (const auto& [name, value] : target.parameters)
    if (name != "dry_run" && name != "row_numbers" && name != "sync" && name != "replace" && name != "merge")
      if (auto read = read_import_parameter(name, value, reading); !read) return read;
  if (reading.row_numbers && !reading.key_field.empty())
    return problem(problems::bad_parameter, "row_numbers cannot be combined with key_field");
  if ((reading.header_line != 0 || reading.header_rows != 0) && !reading.columns.empty())
    return problem(problems::bad_parameter, "columns cannot be combined with header_line or header_rows");
  call.collection = target.parameter("collection").value_or("");
  if (call.collection.empty()) return {};
  if (auto valid = validate_name(call.collection, "a collection"); !valid)
    return problem(problems::bad_parameter, valid.error().detail);
  return {};
}

parsed<http_call> post_import(route_request& request) {
  auto call = std::make_shared<import_call>();
  if (auto read = read_import_parameters(request.target, *call); !read) return std::move(read).response();
  if (auto read = read_sync_parameters(request.target, *call); !read) return std::move(read).response();
  if (auto read = read_overwrite_parameters(request.target, *call); !read) return std::move(read).response();
  if (auto read = read_import_headers(request.http, call->reading); !read) return std::move(read).response();
  call->target = request.target;
  // The caller still reads the headers.
  auto body = std::move(request.http.body);
  request.http.body.clear();
  call->http = request.http;
  call->http.body = std::move(body);
  return http_call{
      .body = {}, .timeout_ms = request.options.timeout_ms, .renderer = {}, .file = std::move(call)};
}

constexpr route import_table[]{{http_method::post, "/v1/import", route_family::imports, post_import}};

} // namespace

constinit const route_table import_routes{import_table};

parsed<import_permit> permit_import(const import_call& call, const access_listing& own,
                                    const collection_listing& named) {
  const auto rights = importer::rights_in(own);
  import_permit permit{rights.user,         rights.read, rights.write,
                       call.reading.prefix, false,       rights.collections};
  if (!call.collection.empty()) {
    permit.creates_collection = named.collections.empty();
    const auto usual =
        permit.creates_collection ? call.collection + "/" : named.collections.front().settings.prefix;
    if (permit.prefix.empty()) permit.prefix = usual;
    if (!permit.creates_collection && !permit.prefix.starts_with(usual))
      return problem(problems::bad_parameter, "the keys of the collection " + call.collection +
                                                  " begin with " + quoted_key(usual) +
                                                  ", and prefix does not");
  }
  if (call.sync)
    if (const auto may = importer::check_sync_rights(rights, permit.prefix); !may)
      return problem(problems::forbidden, may.error().detail);
  if (permit.write.with_prefix(permit.prefix).empty())
    return problem(problems::forbidden,
                   "the user " + permit.user + " may not write any key" +
                       (permit.prefix.empty() ? "" : " with the prefix " + quoted_key(permit.prefix)));
  if (permit.creates_collection && !rights.collections)
    return problem(problems::forbidden, "the user " + permit.user +
                                            " lacks the permission collections, and sees no collection " +
                                            call.collection + "; import with prefix instead");
  return permit;
}

} // namespace troupe::net
