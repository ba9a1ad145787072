#include "client/cli/commands.hpp"

#include "client/cli/bulk_file.hpp"
#include "client/cli/json.hpp"
#include "client/cli/loader.hpp"
#include "client/cli/options.hpp"
#include "client/cli/text_input.hpp"
#include "client/cli/vector_check.hpp"
#include "client/cli/where.hpp"
#include "command/json_patch_steps.hpp"
#include "formats/json/json.hpp"
#include "formats/json/transaction.hpp"

#include <unistd.h>

#include <algorithm>

namespace troupe::client {

namespace {

struct read_arguments : cli_options {
  std::optional<std::uint64_t> revision;
  bool stale = false;
  bool vectors = false; ///< print them with the values
  net::vector_format format = {};
};

struct key_arguments : read_arguments {
  std::string key;
  std::optional<std::string> value; ///< nullopt or "-": standard input
  std::string file;                 ///< empty: not given; "-": standard input
  std::string encoding;
  bool value_is_json = false;
  bool value_is_bytes = false;
  bool if_absent = false;
  std::optional<std::uint64_t> if_revision;
  bool previous = false;
  bool embed = false;
  bool keep_vector = false;
  bool drop_vector = false;
  expiry_arguments expiry;
  std::int64_t by = 1;
  range_to_delete range;
  filter_selection where;
};

struct batch_arguments : cli_options {
  std::string file;
  std::string encoding;
  bool embed = false;
  bool keep_vector = false;
  bool drop_vector = false;
};

struct scan_arguments : read_arguments {
  std::string prefix;
  std::optional<std::uint64_t> limit;
  bool keys_only = false;
  bool reverse = false;
};

constexpr std::uint32_t page_items = 1'000;

/// The value for put: from --file, otherwise the argument, otherwise standard input.
result<std::string> value_to_put(const key_arguments& o) {
  if (o.file.empty() && o.value && *o.value != "-") return *o.value;
  return read_bytes(o.file.empty() ? o.value.value_or("") : o.file, "VALUE");
}

std::string at_revision(revision_t revision) {
  return "revision " + std::to_string(revision.value);
}

condition condition_of(const key_arguments& o) {
  condition when;
  when.absent = o.if_absent;
  if (o.if_revision) when.mod_revision = revision_t{*o.if_revision};
  return when;
}

consistency mode_of(const read_arguments& o) {
  return o.stale ? consistency::stale : consistency::linearizable;
}

void add_read_options(CLI::App& command, read_arguments& o) {
  command.add_option("--revision", o.revision, "read as of this revision")
      ->check(CLI::PositiveNumber)
      ->transform(natural_number);
  command.add_flag("--stale", o.stale, "read the node's local copy: faster, but possibly stale");
}

void add_vector_format(CLI::App& command, read_arguments& o) {
  const auto set = [&o](const std::string& name) { o.format = net::vector_format_named(name).value(); };
  command.add_option_function<std::string>("--vector-format", set, "base64 is that of little-endian float32")
      ->check(CLI::IsMember({"list", "base64"}))
      ->needs("--vectors");
}

void add_embed(CLI::App& command, bool& embed) {
  command.add_flag("--embed", embed, "return only once semantic search can find the written values");
}

void add_conditions(CLI::App& command, key_arguments& o) {
  command.add_option("--if-revision", o.if_revision, "only if the key was last modified at this revision")
      ->transform(natural_number);
}

void add_previous(CLI::App& command, key_arguments& o) {
  command.add_flag("--previous,--prev", o.previous,
                   "print the previous value, in the format of get and scan");
}

/// Exactly the stored bytes. On a terminal with a line feed, so that the prompt begins on a new line.
std::string as_output(const key_value& item) {
  std::string out{item.value.view()};
  if (::isatty(STDOUT_FILENO) && !out.ends_with('\n')) out += '\n';
  return out;
}

std::string as_scan_line(const key_value& item) {
  return item.key + "\t" + std::string{item.value.view()} + "\n";
}

/// What --previous prints as text. An empty output must not pass for an absent key.
exit_code show_previous(const cli_options& o, const std::string& text, bool withheld, exit_code code) {
  if (!withheld) return show_change(o, text, code);
  report(o, "truncated",
         "the write was applied, but its response was lost, and the previous value is no longer known");
  return exit_code::unknown;
}

exit_code delete_range(const key_arguments& o, client& store) {
  const auto done = o.previous ? store.get_and_erase_range(o.range) : store.erase_range(o.range);
  if (!done) return say(o, done.error());
  const auto code = done->deleted > 0 || done->withheld ? exit_code::ok : exit_code::no;
  if (o.json_output) return show_change(o, erase_range_json(*done), code);
  if (!o.previous)
    return show_change(o, at_revision(done->revision) + ", " + std::to_string(done->deleted) + " deleted\n",
                       code);
  std::string lines;
  for (const auto& item : done->previous)
    lines += as_scan_line(item);
  return show_previous(o, lines, done->withheld, code);
}

exit_code run_patch(const key_arguments& o) {
  const bool by_filter = !o.where.filter.empty();
  if (!by_filter && o.key.empty())
    return say(o, {failure_kind::invalid, "KEY is missing; for many keys use --filter"});
  if (by_filter && (o.value || (!o.file.empty() && !o.key.empty())))
    return say(o, {failure_kind::invalid, "--filter takes one patch, and no KEY"});
  // Without KEY the first argument is the patch.
  const auto argument = by_filter && !o.key.empty() ? o.key : o.value.value_or("-");
  const auto patch = argument != "-" ? result<std::string>{argument} : read_text(o.file, "PATCH", o.encoding);
  if (!patch) return say(o, patch.error());
  if (auto fine = check_json_value(*patch); !fine) return say(o, fine.error());
  if (by_filter) return run_where(o, o.where, *patch);
  client store{o.endpoints, o.client};
  const auto done = is_json_patch(*patch) ? store.json_patch(o.key, *patch, condition_of(o))
                                          : store.patch(o.key, *patch, condition_of(o));
  if (!done) return say(o, done.error());
  warn(o, done->warnings);
  if (o.json_output)
    return show_change(o, put_json(o.key, {done->revision, done->created, false, done->warnings}));
  return show_change(o, at_revision(done->revision) + (done->created ? ", created\n" : ", patched\n"));
}

CLI::App* add_patch(CLI::App& app, key_arguments& o) {
  auto* patch =
      add_command(app, "patch",
                  "change a part of a JSON value\n"
                  "An object is a JSON Merge Patch, in which null removes a field. An array is a JSON "
                  "Patch, with the operations add, remove, replace, move, copy, test and incr.");
  patch->add_option("KEY", o.key, "left out with --filter");
  auto* text = patch->add_option("PATCH", o.value,
                                 "an object or an array; standard input if it is -, or missing and piped in");
  patch->add_option("--file", o.file, "read the patch from this file")->check(not_empty)->excludes(text);
  add_encoding_option(patch, o.encoding);
  add_conditions(*patch, o);
  auto* filter = add_filter_options(*patch, o.where);
  patch->add_option("--prefix", o.where.prefix, "with --filter: the keys with this prefix")
      ->check(not_empty)
      ->needs(filter);
  return patch;
}

CLI::App* add_del(CLI::App& app, key_arguments& o) {
  auto* del = add_command(app, "del", "delete a key, a range of keys atomically, or by a filter");
  auto* key = del->add_option("KEY", o.key);
  add_conditions(*del, o);
  add_previous(*del, o);
  auto* prefix = del->add_option("--prefix", o.range.prefix, "delete all keys with this prefix");
  auto* start = del->add_option("--start", o.range.start, "first key of the range (inclusive)");
  auto* end = del->add_option("--end", o.range.end, "end of the range (exclusive)");
  auto* all =
      del->add_flag("--all", o.range.all, "delete all keys, or allow an empty --prefix, --start or --end");
  prefix->excludes(start)->excludes(end);
  for (auto* of_range : {prefix, start, end, all})
    of_range->excludes(key)->excludes("--if-revision");
  add_filter_options(*del, o.where)->excludes(key, start, end, all, "--previous");
  return del;
}

exit_code run_put(const key_arguments& o) {
  auto value = value_to_put(o);
  if (!value) return say(o, value.error());
  auto type = o.value_is_bytes ? media_type::bytes : guess_media_type(*value);
  if (o.value_is_json) {
    value->erase(0, value->size() - net::without_byte_order_mark(*value).size());
    if (auto fine = check_json_value(*value); !fine) return say(o, fine.error());
    type = media_type::json;
  }
  client store{o.endpoints, o.client};
  auto done = store.put_with({o.key, blob{*value}, type, condition_of(o), o.embed, end_of(o.expiry),
                              o.previous, o.keep_vector, o.drop_vector});
  if (!done) return say(o, done.error());
  warn(o, done->warnings);
  if (o.json_output) return show_change(o, put_json(o.key, *done, end_of(o.expiry), o.previous));
  if (o.previous)
    return show_previous(o, done->previous ? as_output(*done->previous) : "", done->withheld, exit_code::ok);
  return show_change(o, at_revision(done->revision) + (done->withheld  ? ", written\n"
                                                       : done->created ? ", created\n"
                                                                       : ", replaced\n"));
}

exit_code run_get(const key_arguments& o) {
  client store{o.endpoints, o.client};
  read_options how{mode_of(o), std::nullopt, o.vectors};
  if (o.revision) how.at = revision_t{*o.revision};
  auto read = store.get(o.key, how);
  if (!read) return say(o, read.error());
  if (!read->found) {
    report(o, "key-not-found", "\"" + o.key + "\" does not exist at " + at_revision(read->revision));
    return exit_code::no;
  }
  if (o.json_output || o.vectors) return show(o, get_json(*read->found, read->end, read->vectors, o.format));
  return show(o, as_output(*read->found));
}

exit_code run_del(const key_arguments& o) {
  const auto& range = o.range;
  if (auto where = o.where; !where.filter.empty()) {
    if (range.prefix == "") return say(o, {failure_kind::invalid, "--prefix must not be empty"});
    where.prefix = range.prefix.value_or("");
    return run_where(o, where, std::nullopt);
  }
  const bool names_range = range.prefix || range.start || range.end || range.all;
  if (!names_range && o.key.empty())
    return say(o, {failure_kind::invalid,
                   "KEY is missing; for many keys use --prefix, --start and --end, or --all"});
  client store{o.endpoints, o.client};
  if (names_range) return delete_range(o, store);
  auto done = o.previous ? store.get_and_erase(o.key, condition_of(o)) : store.erase(o.key, condition_of(o));
  if (!done) return say(o, done.error());
  const auto code = done->deleted || done->withheld ? exit_code::ok : exit_code::no;
  if (o.json_output) return show_change(o, erase_json(o.key, *done), code);
  if (o.previous)
    return show_previous(o, done->previous ? as_output(*done->previous) : "", done->withheld, code);
  return show_change(o, at_revision(done->revision) + (done->deleted ? ", deleted\n" : ", was not there\n"),
                     code);
}

exit_code run_incr(const key_arguments& o) {
  client store{o.endpoints, o.client};
  auto done = store.increment(o.key, o.by, end_of(o.expiry, key_end::kept()));
  if (!done) return say(o, done.error());
  return show_change(o, o.json_output ? increment_json(o.key, *done) : std::to_string(done->value) + "\n");
}

exit_code run_bulk(const batch_arguments& o) {
  auto text = read_text(o.file, "FILE", o.encoding);
  if (!text) return say(o, text.error());
  auto file = read_bulk_file(*text);
  if (!file) return say(o, file.error());
  client store{o.endpoints, o.client};
  const bool may_drop = o.drop_vector || file->has_only_model_vectors;
  if (const auto fits = vector_check{store}.check(file->write, may_drop); !fits) return say(o, fits.error());
  auto& operations = file->write.success;
  for (auto one = operations.begin(); one != operations.end(); ++one) {
    auto* put = std::get_if<put_operation>(&*one);
    const bool has_vector =
        one + 1 != operations.end() && std::holds_alternative<put_embedding_operation>(one[1]);
    if (put == nullptr || has_vector || put->keep_vector || put->drop_vector) continue;
    put->keep_vector = o.keep_vector;
    put->drop_vector = o.drop_vector;
  }
  report_superseded_vectors(o, file->superseded_vectors);
  const auto count = net::count_items(file->write);
  auto done = store.transact(std::move(file->write), o.embed);
  if (!done) return say(o, done.error());
  warn(o, done->warnings);
  const auto code = report_refused_vectors(o, importer::count_refused_vectors(done->results), may_drop);
  if (o.json_output) return show_change(o, bulk_json(count, *done), code);
  return show_change(o, at_revision(done->revision) + ", " + std::to_string(count) + " items\n", code);
}

exit_code run_txn(const batch_arguments& o) {
  auto text = read_text(o.file, "FILE", o.encoding);
  if (!text) return say(o, text.error());
  auto write = transaction_from_json(*text);
  if (!write) return say(o, write.error());
  client store{o.endpoints, o.client};
  if (const auto fits = vector_check{store}.check(*write, false); !fits) return say(o, fits.error());
  auto done = store.transact(*write, o.embed);
  if (!done) return say(o, done.error());
  warn(o, done->warnings);
  const auto code = report_refused_vectors(o, importer::count_refused_vectors(done->results), false);
  return show_change(o, transaction_json(*write, *done), done->succeeded ? code : exit_code::no);
}

/// Call when no key has the prefix.
void note_pattern(const scan_arguments& o) {
  if (o.prefix.find('*') != std::string::npos)
    report(o, "note", "PREFIX is literal, and * is no wildcard; give only the beginning of the keys");
}

exit_code run_scan(const scan_arguments& o) {
  client store{o.endpoints, o.client};
  auto left = o.limit.value_or(UINT64_MAX);
  range_query first;
  first.start = o.prefix;
  first.end = prefix_end(o.prefix);
  first.keys_only = o.keys_only;
  first.reverse = o.reverse;
  // A dump needs the vectors that only clients can make again.
  first.only_client_vectors = o.json_output && !o.vectors && !o.keys_only;
  first.vectors = o.vectors || first.only_client_vectors;
  std::uint64_t superseded = 0;
  if (o.revision) first.at = revision_t{*o.revision};
  for (std::optional<range_query> range = first; range && left > 0;) {
    range->limit = static_cast<std::uint32_t>(std::min<std::uint64_t>(page_items, left));
    auto page = store.scan(*range, mode_of(o));
    if (!page) return say(o, page.error());
    std::string out;
    for (std::size_t i = 0; i < page->items.size(); ++i) {
      const auto& item = page->items[i];
      const auto* vectors = page->vectors_of(i);
      if (vectors && !o.vectors && !vectors->from_client && !vectors->superseded) vectors = nullptr;
      if (o.json_output || o.vectors)
        out += scan_item_json(item, o.keys_only, page->end_of(i), vectors, o.format);
      else
        out += o.keys_only ? item.key + "\n" : as_scan_line(item);
    }
    if (const auto code = show(o, out); code != exit_code::ok) return code;
    left -= std::min<std::uint64_t>(left, page->items.size());
    superseded += static_cast<std::uint64_t>(std::ranges::count_if(page->vectors, &item_vectors::superseded));
    range = next_page(std::move(*range), *page);
  }
  if (left > 0 && left == o.limit.value_or(UINT64_MAX)) note_pattern(o);
  if (superseded == 0) return exit_code::ok;
  report(o, "vectors-superseded",
         std::to_string(superseded) + " keys were written after the revision of this scan, so their lines "
                                      "have no vector; `troupe backup` copies all while clients write");
  return exit_code::no;
}

exit_code run_count(const scan_arguments& o) {
  client store{o.endpoints, o.client};
  read_options how;
  how.mode = mode_of(o);
  if (o.revision) how.at = revision_t{*o.revision};
  const auto done = store.count(o.prefix, how);
  if (!done) return say(o, done.error());
  if (done->count == 0) note_pattern(o);
  return show(o,
              o.json_output ? count_json(done->count, done->revision) : std::to_string(done->count) + "\n");
}

} // namespace

void add_key_commands(CLI::App& app, raw_options& raw, cli_actions& actions) {
  const auto given = std::make_shared<key_arguments>();
  auto& o = *given;
  auto* put = add_command(app, "put", "set the value of a key");
  put->add_option("KEY", o.key)->required();
  auto* value =
      put->add_option("VALUE", o.value, "the value; standard input if it is -, or missing and piped in");
  put->add_option("--file", o.file, "read the value from this file")->check(not_empty)->excludes(value);
  auto* json = put->add_flag("--json", o.value_is_json, "store the value as JSON; it must be valid");
  put->add_flag("--bytes", o.value_is_bytes,
                "store the value as bytes; by default valid UTF-8 is stored as text")
      ->excludes(json);
  add_conditions(*put, o);
  add_previous(*put, o);
  add_end(*put, o.expiry, "expire the key after this time, such as 30s; keep preserves the current expiry");
  add_embed(*put, o.embed);
  put->add_flag("--keep-vector", o.keep_vector, "keep the vector that a client stored for the key");
  put->add_flag("--drop-vector", o.drop_vector, "drop that vector")->excludes("--keep-vector");
  put->add_flag("--if-absent", o.if_absent, "only if the key does not exist")->excludes("--if-revision");
  actions[put] = run_with(given, run_put);

  auto* get = add_command(app, "get", "print the value of a key, exactly as it was stored");
  get->add_option("KEY", o.key)->required();
  add_read_options(*get, o);
  get->add_flag("--json", raw.json, "print JSON, with revisions and media type");
  get->add_flag("--vectors", o.vectors, "like --json, and include the vector");
  add_vector_format(*get, o);
  actions[get] = run_with(given, run_get);

  actions[add_patch(app, o)] = run_with(given, run_patch);
  actions[add_del(app, o)] = run_with(given, run_del);

  auto* incr = add_command(app, "incr", "increment an integer value atomically, and print the result");
  incr->add_option("KEY", o.key)->required();
  incr->add_option("BY", o.by, "amount to add; may be negative")
      ->transform(whole_number)
      ->capture_default_str();
  add_end(*incr, o.expiry, "expire the key after this time; by default its expiry is unchanged");
  actions[incr] = run_with(given, run_incr);
}

void add_batch_commands(CLI::App& app, cli_actions& actions) {
  const auto given = std::make_shared<batch_arguments>();
  auto& o = *given;
  auto* bulk = add_command(app, "bulk",
                           "write and delete many keys atomically\n"
                           "The input is lines of {\"key\":..,\"value\":..} and {\"delete\":\"key\"},\n"
                           "or one document {\"items\":[..],\"delete\":[..]}.");
  bulk->add_option("FILE", o.file, "standard input if it is -, or missing and piped in")->check(not_empty);
  add_encoding_option(bulk, o.encoding);
  add_embed(*bulk, o.embed);
  bulk->add_flag("--drop-vector", o.drop_vector,
                 "written values lose the vectors of clients, unless they bring one that fits");
  bulk->add_flag("--keep-vector", o.keep_vector,
                 "written values keep the vectors that clients stored for them")
      ->excludes("--drop-vector");
  actions[bulk] = run_with(given, run_bulk);

  auto* txn = add_command(app, "txn",
                          "run a transaction: compare, then read and write atomically\n"
                          "The input is {\"compare\":[..],\"success\":[..],\"failure\":[..]}.");
  txn->add_option("FILE", o.file, "standard input if it is -, or missing and piped in")->check(not_empty);
  add_encoding_option(txn, o.encoding);
  add_embed(*txn, o.embed);
  actions[txn] = run_with(given, run_txn);
}

void add_scan_commands(CLI::App& app, raw_options& raw, cli_actions& actions) {
  const auto given = std::make_shared<scan_arguments>();
  auto& o = *given;
  auto* scan = add_command(app, "scan", "list keys in order, one key<TAB>value per line");
  scan->add_option("PREFIX", o.prefix, "only keys with this prefix");
  scan->add_option("--limit", o.limit, "maximum number of results")->transform(natural_number);
  scan->add_flag("--keys-only", o.keys_only, "omit the values");
  scan->add_flag("--reverse", o.reverse, "list in descending order");
  add_read_options(*scan, o);
  scan->add_flag("--json", raw.json, "print one JSON document per line, with the vectors of clients");
  scan->add_flag("--vectors", o.vectors, "like --json, and also include the vectors that a model has made")
      ->excludes("--keys-only");
  add_vector_format(*scan, o);
  actions[scan] = run_with(given, run_scan);

  auto* count = add_command(app, "count", "print the number of keys");
  count->add_option("PREFIX", o.prefix, "only keys with this prefix");
  add_read_options(*count, o);
  count->add_flag("--json", raw.json, "print JSON, with the revision");
  actions[count] = run_with(given, run_count);
}

} // namespace troupe::client
