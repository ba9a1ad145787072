#include "client/cli/commands.hpp"

#include "client/cli/input.hpp"
#include "client/cli/json.hpp"
#include "client/cli/table.hpp"
#include "command/health.hpp"
#include "config/member.hpp"

#include <unistd.h>

#include <algorithm>

namespace troupe::client {

namespace {

constexpr std::uint32_t page_items = 1'000;

/// `path` as for input::open.
result<std::string> read_input(const std::string& path, const std::string& missing) {
  auto from = input::open(path, missing);
  if (!from) return from.error();
  return from->read_all();
}

/// The value for put: from --file, otherwise the argument, otherwise standard input.
result<std::string> value_to_put(const cli_options& o) {
  if (o.file.empty() && o.value && *o.value != "-") return *o.value;
  return read_input(o.file.empty() ? o.value.value_or("") : o.file, "VALUE");
}

std::string at_revision(revision_t revision) {
  return "revision " + std::to_string(revision.value);
}

condition condition_of(const cli_options& o) {
  condition when;
  when.absent = o.if_absent;
  if (o.if_revision) when.mod_revision = revision_t{*o.if_revision};
  return when;
}

consistency mode_of(const cli_options& o) {
  return o.stale ? consistency::stale : consistency::linearizable;
}

} // namespace

exit_code run_put(const cli_options& o) {
  auto value = value_to_put(o);
  if (!value) return say(o, value.error());
  auto type = o.value_is_bytes ? media_type::bytes : guess_media_type(*value);
  if (o.value_is_json) {
    if (auto fine = check_json_value(*value); !fine) return say(o, fine.error());
    type = media_type::json;
  }
  client store{o.endpoints, o.client};
  auto done = store.put(o.key, *value, type, condition_of(o), o.embed, end_of(o));
  if (!done) return say(o, done.error());
  if (o.json_output) return show_change(o, put_json(o.key, *done, end_of(o)));
  return show_change(o, at_revision(done->revision) + (done->withheld  ? ", written\n"
                                                       : done->created ? ", created\n"
                                                                       : ", replaced\n"));
}

exit_code run_get(const cli_options& o) {
  client store{o.endpoints, o.client};
  read_options how{mode_of(o), std::nullopt};
  if (o.revision) how.at = revision_t{*o.revision};
  auto read = store.get(o.key, how);
  if (!read) return say(o, read.error());
  if (!read->found) {
    report(o, "key-not-found", "\"" + o.key + "\" does not exist at " + at_revision(read->revision));
    return exit_code::no;
  }
  if (o.json_output) return show(o, get_json(*read->found, read->end));
  std::string out{read->found->value.view()};
  // Print exactly the stored bytes. On a terminal add a line feed, so that the prompt begins on a new line.
  if (::isatty(STDOUT_FILENO) && !out.ends_with('\n')) out += '\n';
  return show(o, out);
}

exit_code run_del(const cli_options& o) {
  const auto& range = o.range;
  const bool names_range = range.prefix || range.start || range.end || range.all;
  if (!names_range && o.key.empty())
    return say(o, {failure_kind::invalid,
                   "KEY is missing; for many keys use --prefix, --start and --end, or --all"});
  client store{o.endpoints, o.client};
  if (names_range) {
    auto done = store.erase_range(range);
    if (!done) return say(o, done.error());
    const auto code = done->deleted > 0 ? exit_code::ok : exit_code::no;
    if (o.json_output) return show_change(o, erase_range_json(*done), code);
    return show_change(o, at_revision(done->revision) + ", " + std::to_string(done->deleted) + " deleted\n",
                       code);
  }
  auto done = store.erase(o.key, condition_of(o));
  if (!done) return say(o, done.error());
  const auto code = done->deleted ? exit_code::ok : exit_code::no;
  if (o.json_output) return show_change(o, erase_json(o.key, *done), code);
  return show_change(o, at_revision(done->revision) + (done->deleted ? ", deleted\n" : ", was not there\n"),
                     code);
}

exit_code run_incr(const cli_options& o) {
  client store{o.endpoints, o.client};
  auto done = store.increment(o.key, o.by, end_of(o, key_end::kept()));
  if (!done) return say(o, done.error());
  return show_change(o, o.json_output ? increment_json(o.key, *done) : std::to_string(done->value) + "\n");
}

exit_code run_bulk(const cli_options& o) {
  auto text = read_input(o.file, "FILE");
  if (!text) return say(o, text.error());
  auto write = bulk_from_json(std::move(*text));
  if (!write) return say(o, write.error());
  const auto is_item = [](const operation& one) {
    return !std::holds_alternative<put_embedding_operation>(one);
  };
  const auto count = static_cast<std::size_t>(std::ranges::count_if(write->success, is_item));
  client store{o.endpoints, o.client};
  auto done = store.transact(std::move(*write), o.embed);
  if (!done) return say(o, done.error());
  if (o.json_output) return show_change(o, bulk_json(count, done->revision));
  return show_change(o, at_revision(done->revision) + ", " + std::to_string(count) + " items\n");
}

exit_code run_txn(const cli_options& o) {
  auto text = read_input(o.file, "FILE");
  if (!text) return say(o, text.error());
  auto write = transaction_from_json(std::move(*text));
  if (!write) return say(o, write.error());
  client store{o.endpoints, o.client};
  auto done = store.transact(std::move(*write), o.embed);
  if (!done) return say(o, done.error());
  return show_change(o, transaction_json(*done), done->succeeded ? exit_code::ok : exit_code::no);
}

exit_code run_scan(const cli_options& o) {
  client store{o.endpoints, o.client};
  auto left = o.limit.value_or(UINT64_MAX);
  range_query first;
  first.start = o.prefix;
  first.end = prefix_end(o.prefix);
  first.keys_only = o.keys_only;
  first.reverse = o.reverse;
  if (o.revision) first.at = revision_t{*o.revision};
  for (std::optional<range_query> range = first; range && left > 0;) {
    range->limit = static_cast<std::uint32_t>(std::min<std::uint64_t>(page_items, left));
    auto page = store.scan(*range, mode_of(o));
    if (!page) return say(o, page.error());
    std::string out;
    for (std::size_t i = 0; i < page->items.size(); ++i) {
      const auto& item = page->items[i];
      if (o.json_output)
        out += scan_item_json(item, o.keys_only, page->end_of(i));
      else
        out += o.keys_only ? item.key + "\n" : item.key + "\t" + std::string{item.value.view()} + "\n";
    }
    if (const auto code = show(o, out); code != exit_code::ok) return code;
    left -= std::min<std::uint64_t>(left, page->items.size());
    range = next_page(std::move(*range), *page);
  }
  return exit_code::ok;
}

result<node_id> node_of(const cli_options& o) {
  auto id = config::parse_node_id(o.node);
  if (!id) return failure{failure_kind::invalid, id.error().detail};
  return *std::move(id);
}

exit_code run_status(const cli_options& o) {
  auto status = status_of_leader(o);
  if (!status) return say(o, status.error());
  auto shown = show(o, o.json_output ? status_json(*status) : status_table(*status));
  if (shown != exit_code::ok) return shown;
  // A follower does not know everything; an unknown state must not raise an alarm.
  auto state = assess(*status).state;
  return state == cluster_state::healthy || state == cluster_state::unknown ? exit_code::ok : exit_code::no;
}

exit_code run_embeddings_retry(const cli_options& o) {
  client store{o.endpoints, o.client};
  const auto done = store.retry_embeddings();
  if (!done) return say(o, done.error());
  return show_change(o, o.json_output ? retry_embeddings_json(*done)
                                      : "the values that have failed wait to be embedded again\n");
}

exit_code run_snapshot(const cli_options& o) {
  client store{o.endpoints, o.client};
  auto done = store.snapshot();
  if (!done) return say(o, done.error());
  return show(o, o.json_output ? snapshot_json(*done) : snapshot_text(*done));
}

exit_code run_transfer(const cli_options& o) {
  node_id to;
  if (!o.node.empty()) {
    auto named = node_of(o);
    if (!named) return say(o, named.error());
    to = *std::move(named);
  }
  client store{o.endpoints, o.client};
  auto done = store.transfer(std::move(to));
  if (!done) return say(o, done.error());
  if (o.json_output) return show_change(o, transfer_json(*done));
  return show_change(o, done->leader.name + " leads, in term " + std::to_string(done->term.value) + "\n");
}

exit_code run_upgrade(const cli_options& o) {
  auto status = status_of_leader(o);
  if (!status) return say(o, status.error());
  const auto before = status->level;
  if (o.hold_level) {
    client store{o.endpoints, o.client};
    if (auto done = store.hold_level(*o.hold_level); !done) return say(o, done.error());
    status = status_of_leader(o);
    if (!status) return say(o, status.error());
  }
  if (o.hold_level == true && status->level > before)
    return say(o, {failure_kind::conflict, "the feature level rose to " + std::to_string(status->level) +
                                               " just before it was held: there is no way back"});
  const auto text = o.json_output ? status_json(*status) : upgrade_table(*status);
  return o.hold_level ? show_change(o, text) : show(o, text);
}

} // namespace troupe::client
