// troupe, the command line client. docs/cli.md describes it.

#include "base/process.hpp"
#include "client/cli/access.hpp"
#include "client/cli/usage.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <exception>
#include <functional>
#include <map>
#include <string_view>

namespace {

using namespace troupe::client;

constexpr const char* footer =
    "Exit codes: 0 done; 1 not found, or a condition did not hold; 2 wrong use or input, nothing was "
    "changed;\n"
    "3 unavailable, certainly nothing was changed; 4 a write that may or may not have been applied;\n"
    "5 not allowed, nothing was changed.";

const CLI::Validator natural_number{read_natural_number, ""};
const CLI::Validator whole_number{read_whole_number, ""};
const CLI::Validator time_with_unit{read_time, ""};
const CLI::Validator time_or_keep{read_ttl, ""};
const CLI::Validator not_empty{refuse_empty, ""};

/// Options that have to be converted before they fit into cli_options.
struct raw_options {
  /// One node only: further ports of this machine may belong to another cluster, which a client would use as
  /// soon as the first node is slow.
  std::string endpoints = "127.0.0.1:7000";
  std::uint64_t timeout_ms = 10'000;
  tls_files tls;
  std::string token_file;
  std::string source_token_file;
  std::string output = "text";
  bool json = false;  ///< for commands that print text by default
  std::string source; ///< empty: not given
};

std::vector<std::string> split_at_commas(const std::string& text) {
  std::vector<std::string> parts;
  std::size_t begin = 0;
  for (auto end = text.find(','); end != std::string::npos; end = text.find(',', begin)) {
    parts.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  parts.push_back(text.substr(begin));
  return parts;
}

void add_global(CLI::App& app, raw_options& raw) {
  app.add_option("--endpoints", raw.endpoints, "peer or client ports of nodes, tried in this order")
      ->type_name("HOST:PORT,...")
      ->envname("TROUPE_ENDPOINTS")
      ->capture_default_str();
  app.add_option("--timeout", raw.timeout_ms, "for each request, such as 500ms or 10s")
      ->transform(time_with_unit)
      ->type_name("TIME")
      ->default_str("10s");
  auto* certificate = app.add_option("--certificate", raw.tls.certificate, "PEM file: TLS certificate")
                          ->check(not_empty)
                          ->envname("TROUPE_CERTIFICATE");
  auto* key = app.add_option("--key", raw.tls.key, "PEM file: private key of the certificate")
                  ->check(not_empty)
                  ->envname("TROUPE_KEY");
  auto* ca = app.add_option("--ca", raw.tls.authority, "PEM file: the cluster's authority")
                 ->check(not_empty)
                 ->envname("TROUPE_CA");
  certificate->needs(key)->needs(ca);
  key->needs(certificate)->needs(ca);
  ca->needs(certificate)->needs(key);
  app.add_option("--token-file", raw.token_file, "act as the user of this token; or set TROUPE_TOKEN")
      ->check(not_empty)
      ->type_name("FILE");
  app.add_option("--output", raw.output, "text, or json: one document on a line, errors too")
      ->check(CLI::IsMember({"text", "json"}))
      ->type_name("FORM")
      ->default_str("text");
}

CLI::App* add_command(CLI::App& app, const char* name, const char* what) {
  auto* command = app.add_subcommand(name, what);
  command->fallthrough();
  return command;
}

void add_conditions(CLI::App& command, cli_options& o) {
  command.add_option("--if-revision", o.if_revision, "only if the key was last written at this revision")
      ->transform(natural_number);
}

void add_read_options(CLI::App& command, cli_options& o) {
  command.add_option("--revision", o.revision, "as it was at this revision")
      ->check(CLI::PositiveNumber)
      ->transform(natural_number);
  command.add_flag("--stale", o.stale, "whatever the node that is asked has; faster, perhaps old");
}

void add_embed(CLI::App& command, cli_options& o) {
  command.add_flag("--embed", o.embed, "answer when a search by meaning finds it");
}

void add_wait(CLI::App& command, cli_options& o, const char* what) {
  command.add_option("--wait", o.wait_ms, what)
      ->transform(time_with_unit)
      ->type_name("TIME")
      ->default_str("10m");
}

void add_loading(CLI::App& command, cli_options& o) {
  command.add_option("--prefix", o.prefix, "of a backup or another cluster: only keys that begin so")
      ->check(not_empty);
  command.add_flag("--replace", o.replace, "of a backup or another cluster: overwrite keys that exist");
}

void add_end(CLI::App& command, cli_options& o, const char* otherwise) {
  auto* ttl = command.add_option("--ttl", o.ttl, otherwise)->transform(time_or_keep)->type_name("TIME");
  command.add_option("--lease", o.lease, "the key ends with this lease")
      ->transform(natural_number)
      ->type_name("ID")
      ->excludes(ttl);
}

CLI::App* add_search(CLI::App& app, cli_options& o, raw_options& raw) {
  auto* search = add_command(app, "search", "find values by words, by meaning, or by both");
  auto* query = search->add_option("QUERY", o.query, "what to look for; every sign is text");
  auto* cursor =
      search->add_option("--cursor", o.cursor, "go on in the results of an earlier search, on the same node");
  cursor->excludes(query);
  search->add_option("--mode", o.mode, "text, semantic or hybrid")
      ->check(CLI::IsMember({"text", "semantic", "hybrid"}));
  search
      ->add_option("--syntax", o.syntax,
                   "plain, or query: \"phrases\", prefix*, fuzzy~1, -without, OR, field:word")
      ->type_name("NAME");
  search->add_flag("--exact", o.exact,
                   "look only for the words as they are, without correcting typing mistakes");
  search
      ->add_option("--sort", o.sort,
                   "by a field and not by score: price, price:desc; @revision:desc is newest first")
      ->type_name("FIELD");
  search
      ->add_option("--min-similarity", o.min_similarity,
                   "of the meaning, in the scale of the scores of --mode semantic")
      ->type_name("NUMBER");
  search->add_option("--limit", o.limit, "at most so many")->transform(natural_number)->default_str("10");
  search->add_option("--offset", o.offset, "leave out the first so many")->transform(natural_number);
  search->add_option("--prefix", o.prefix, "only keys that begin so");
  search->add_option("--filter", o.filter, "also has to match, and does not rank: 'price<20 tags=blue'");
  search->add_option("--fields", o.fields, "words without a field look only in these")
      ->delimiter(',')
      ->allow_extra_args(false);
  search->add_option("--facet", o.facets, "count the values of this field")
      ->type_name("FIELD[:LIMIT]")
      ->allow_extra_args(false);
  search->add_flag("--stale", o.stale, "whatever the node that is asked has indexed");
  search->add_option("--min-revision", o.min_revision, "the index has to hold this revision")
      ->transform(natural_number);
  search->add_flag("--wait-vectors", o.wait_vectors, "the vectors have to be as fresh as the words");
  search->add_flag("--explain", o.explain, "show the parts of each score");
  search->add_flag("--paged", o.paged, "end with a cursor while there is more");
  search->add_flag("--json", raw.json, "as JSON");
  return search;
}

CLI::App* add_del(CLI::App& app, cli_options& o) {
  auto* del = add_command(app, "del", "delete a key, or all keys of a range at one revision");
  auto* key = del->add_option("KEY", o.key);
  add_conditions(*del, o);
  auto* prefix = del->add_option("--prefix", o.range.prefix, "all keys that begin so");
  auto* start = del->add_option("--start", o.range.start, "all keys from this one on");
  auto* end = del->add_option("--end", o.range.end, "all keys before this one");
  auto* all = del->add_flag("--all", o.range.all, "all keys; or --prefix, --start and --end may be empty");
  prefix->excludes(start)->excludes(end);
  for (auto* of_range : {prefix, start, end, all})
    of_range->excludes(key)->excludes("--if-revision");
  return del;
}

/// `restore` makes a data folder if it is told where; otherwise it writes into a running cluster.
bool makes_folder(int argc, char* const* argv) {
  return std::any_of(argv, argv + argc, [](std::string_view argument) {
    return argument.starts_with("--new-dir") || argument.starts_with("--snapshot");
  });
}

/// Runs `troupe recover`, or `restore` with --new-dir, with troupe-recover, a program beside this one,
/// because the client does not contain the code that reads data folders.
int run_recover(char* const* argv) {
  const auto folder = troupe::program_folder();
  const auto program = folder ? *folder / "troupe-recover" : "troupe-recover";
  if (folder) ::execv(program.c_str(), argv + 1);
  const auto why = folder ? std::strerror(errno) : folder.error().detail;
  std::fprintf(stderr, "troupe: cannot run %s: %s\n", program.c_str(), why.c_str());
  return static_cast<int>(exit_code::invalid);
}

using action = cli_action;

void add_lease_commands(CLI::App& app, cli_options& o, std::map<CLI::App*, action>& actions) {
  auto* lease = add_command(app, "lease", "let keys end together, when nobody renews their lease");
  lease->require_subcommand(1);
  auto* grant = add_command(*lease, "grant", "create a lease, and print its number");
  grant->add_option("TTL", o.lease_ttl_ms, "how long it lives without a renewal, such as 30s")
      ->transform(time_with_unit)
      ->required();
  grant->add_option("--id", o.lease, "its number; the cluster chooses one otherwise")
      ->transform(natural_number);
  actions[grant] = run_lease_grant;
  const auto about_lease = [&](const char* name, const char* what, action run) {
    auto* command = add_command(*lease, name, what);
    actions[command] = std::move(run);
    return command->add_option("ID", o.leases, "the number of the lease")
        ->transform(natural_number)
        ->required();
  };
  about_lease("renew", "give leases their full time again", run_lease_renew);
  about_lease("revoke", "end a lease now, and delete its keys", run_lease_revoke)->expected(1);
  about_lease("keep-alive", "renew a lease until interrupted", run_lease_keep_alive)->expected(1);
  auto* list = add_command(*lease, "list", "show all leases: number, TTL, keys");
  list->add_flag("--remaining", o.remaining, "also the time that is left; a terminal always shows it");
  actions[list] = run_lease_list;
}

CLI::App* add_watch(CLI::App& app, cli_options& o) {
  auto* watch = add_command(app, "watch", "print what happens to keys, a JSON document on each line");
  auto* prefix = watch->add_option("PREFIX", o.prefix, "only keys that begin so");
  watch->add_option("--only", o.key, "this key alone")->check(not_empty)->type_name("KEY")->excludes(prefix);
  watch->add_option("--from", o.from, "begin with the changes of this revision")->transform(natural_number);
  watch->add_option("--filter", o.filter,
                    "only values that match before or after the change: 'price<20 tags=blue'");
  watch->add_flag("--previous", o.previous, "also what the key was before");
  watch->add_flag("--keys-only", o.keys_only, "without values");
  // take_command() removes what follows it.
  watch
      ->add_option("--exec", o.exec,
                   "the last option: run this command for each revision, with the JSON as its input")
      ->type_name("COMMAND");
  return watch;
}

/// Cuts off what follows --exec of a watch, because its options are not ours.
std::vector<std::string> take_command(int& argc, char** argv) {
  const auto end = argv + argc;
  const auto watch = std::find(argv + 1, end, std::string_view{"watch"});
  const auto exec =
      std::find_if(watch, end, [](std::string_view word) { return word == "--exec" || word == "--"; });
  if (end - exec < 2 || std::string_view{*exec} != "--exec") return {};
  argc = static_cast<int>(exec - argv);
  return {exec + 1, end};
}

void add_member_commands(CLI::App& app, cli_options& o, std::map<CLI::App*, action>& actions) {
  auto* member = add_command(app, "member", "add, remove and list the members of the cluster");
  member->require_subcommand(1);
  const auto about_node = [&](const char* name, const char* what, action run) {
    auto* command = add_command(*member, name, what);
    command->add_option("NODE", o.node, "its id")->required();
    actions[command] = std::move(run);
    return command;
  };
  const auto brings_in = [&](CLI::App* command) {
    command->add_option("--peer", o.peer, "only the node at this peer address")
        ->check(not_empty)
        ->type_name("HOST:PORT");
    command->add_flag("--learner", o.as_learner, "do not wait for it to catch up and vote");
    add_wait(*command, o, "how long it may take to catch up, such as 10m");
  };
  brings_in(about_node("add", "add the node that was started with --join", run_member_add));
  brings_in(about_node("replace", "put the node that was started with --join in the place of a lost one",
                       run_member_replace));
  about_node("promote", "let a learner vote", run_member_promote);
  about_node("remove", "take a node out; it stops by itself", run_member_remove);
  actions[add_command(*member, "list", "show the members, and who waits to be added")] = run_member_list;
}

std::map<CLI::App*, action> add_commands(CLI::App& app, cli_options& o, raw_options& raw) {
  std::map<CLI::App*, action> actions;
  auto* put = add_command(app, "put", "store a value");
  put->add_option("KEY", o.key)->required();
  auto* value =
      put->add_option("VALUE", o.value, "the value; standard input if it is -, or missing and piped in");
  put->add_option("--file", o.file, "take the value from this file")->check(not_empty)->excludes(value);
  auto* json = put->add_flag("--json", o.value_is_json, "the value is JSON, and must parse");
  put->add_flag("--bytes", o.value_is_bytes, "the value is bytes; else it is text if it is UTF-8")
      ->excludes(json);
  add_conditions(*put, o);
  add_end(*put, o, "the key ends after this time; or keep: when it would have ended");
  add_embed(*put, o);
  put->add_flag("--if-absent", o.if_absent, "only if the key does not exist")->excludes("--if-revision");
  actions[put] = run_put;

  auto* get = add_command(app, "get", "print a value, exactly as it was put");
  get->add_option("KEY", o.key)->required();
  add_read_options(*get, o);
  get->add_flag("--json", raw.json, "with revisions and media type, as JSON");
  actions[get] = run_get;

  actions[add_del(app, o)] = run_del;

  auto* incr = add_command(app, "incr", "add to the whole number in a value, and print the sum");
  incr->add_option("KEY", o.key)->required();
  incr->add_option("BY", o.by, "what to add; may be negative")
      ->transform(whole_number)
      ->capture_default_str();
  add_end(*incr, o, "the key ends after this time; otherwise as before");
  actions[incr] = run_incr;

  auto* touch = add_command(app, "touch", "let a key end at another time, or, without options, never");
  touch->add_option("KEY", o.key)->required();
  add_end(*touch, o, "the key ends after this time");
  actions[touch] = run_touch;

  add_lease_commands(app, o, actions);

  auto* bulk = add_command(app, "bulk",
                           "write many keys at one revision, all or nothing:\n"
                           "lines of {\"key\":..,\"value\":..} and {\"delete\":\"key\"}, or one\n"
                           "{\"items\":[..],\"delete\":[..]}");
  bulk->add_option("FILE", o.file, "standard input if it is -, or missing and piped in")->check(not_empty);
  add_embed(*bulk, o);
  actions[bulk] = run_bulk;

  auto* txn = add_command(app, "txn",
                          "run a transaction:\n"
                          "{\"compare\":[..],\"success\":[..],\"failure\":[..]}");
  txn->add_option("FILE", o.file, "standard input if it is -, or missing and piped in")->check(not_empty);
  add_embed(*txn, o);
  actions[txn] = run_txn;

  auto* scan = add_command(app, "scan", "list keys in order, key<TAB>value on a line");
  scan->add_option("PREFIX", o.prefix, "only keys that begin so");
  scan->add_option("--limit", o.limit, "at most so many")->transform(natural_number);
  scan->add_flag("--keys-only", o.keys_only, "without values");
  scan->add_flag("--reverse", o.reverse, "from the last key down");
  add_read_options(*scan, o);
  scan->add_flag("--json", raw.json, "a JSON document on each line");
  actions[scan] = run_scan;

  actions[add_watch(app, o)] = run_watch;

  actions[add_search(app, o, raw)] = run_search;

  auto* embeddings = add_command(app, "embeddings", "the vectors that the nodes make of values");
  embeddings->require_subcommand(1);
  actions[add_command(*embeddings, "retry", "embed the values that have failed again")] =
      run_embeddings_retry;

  auto* status = add_command(app, "status", "show the cluster and its nodes");
  status->add_flag("--json", raw.json, "as JSON");
  actions[status] = run_status;

  actions[add_command(app, "snapshot", "make the first node that answers write a snapshot now")] =
      run_snapshot;

  auto* backup = add_command(app, "backup", "copy the whole state from a node into a file on this machine");
  backup->add_option("FILE", o.file, "gets its name when it is complete and checked")
      ->required()
      ->check(not_empty);
  backup->add_flag("--force", o.force, "replace FILE if it exists");
  add_wait(*backup, o, "how long the node may take to write its snapshot");
  actions[backup] = run_backup;

  auto* restore = add_command(app, "restore",
                              "load a backup into the running cluster, which has to be empty;\n"
                              "or, with --snapshot and --new-dir, make a data folder out of it\n"
                              "(troupe restore --new-dir --help shows how)");
  restore->add_option("FILE", o.file, "made by troupe backup")->required()->check(not_empty);
  add_loading(*restore, o);
  actions[restore] = run_restore;

  auto* loading = add_command(app, "import",
                              "write lines of {\"key\":..,\"value\":..}, as scan --json prints them,\n"
                              "of any number; or the keys of another cluster");
  auto* lines = loading->add_option("FILE", o.file, "standard input if it is -, or missing and piped in");
  lines->check(not_empty);
  loading->add_option("--from", raw.source, "peer ports of the other cluster, as it is at one revision")
      ->type_name("HOST:PORT,...")
      ->check(not_empty)
      ->excludes(lines);
  loading->add_option("--from-token-file", raw.source_token_file, "for the other cluster")->check(not_empty);
  add_loading(*loading, o);
  for (const char* of_cluster : {"--prefix", "--replace", "--from-token-file"})
    loading->get_option(of_cluster)->needs("--from");
  add_wait(*loading, o, "how long the other cluster may take to write its snapshot");
  actions[loading] = run_import;

  // Only for the list of commands: main() has already run them, unless an option precedes the command.
  const auto elsewhere = [](const cli_options& given) {
    return say(given, {failure_kind::invalid, "recover comes first on the line"});
  };
  actions[add_command(app, "recover", "rebuild from the folders that are left of a lost cluster")] =
      elsewhere;

  auto* transfer = add_command(app, "transfer", "hand the leadership to another node");
  transfer->add_option("NODE", o.node, "its id; if missing, the voter that holds most of the log")
      ->check(not_empty);
  actions[transfer] = run_transfer;

  auto* upgrade =
      add_command(app, "upgrade", "show versions and the feature level, and hold it during an upgrade");
  auto* hold = upgrade->add_flag_callback(
      "--hold", [&o] { o.hold_level = true; },
      "keep the level: every node can go back to the version before");
  upgrade
      ->add_flag_callback(
          "--release", [&o] { o.hold_level = false; }, "let it rise when every member knows the next")
      ->excludes(hold);
  actions[upgrade] = run_upgrade;

  add_member_commands(app, o, actions);
  add_access_commands(app, actions);

  auto* help = add_command(app, "help", "show the options of a command");
  help->add_option("COMMAND", o.words, "such as put, or member add");
  actions[help] = [&app](const cli_options& given) {
    auto text = help_for(app, given.words);
    return text ? show(given, *text) : say(given, text.error());
  };
  return actions;
}

} // namespace

int main(int argc, char** argv) {
  // Nobody knows how far a write has come.
  std::set_terminate([] { troupe::end_by_exception("troupe", static_cast<int>(exit_code::unknown)); });
  troupe::let_signals_end_process_1();
  const auto is_recover = [&](int at) {
    return argc > at && (std::string_view{argv[at]} == "recover" ||
                         (std::string_view{argv[at]} == "restore" && makes_folder(argc, argv)));
  };
  if (is_recover(1)) return run_recover(argv);
  if (is_recover(2) && std::string_view{argv[1]} == "help") {
    std::string option = "--help";
    char* const arguments[]{argv[0], argv[2], option.data(), nullptr};
    return run_recover(arguments);
  }
  // Ignore SIGPIPE: when the reader ends early, the write fails.
  std::signal(SIGPIPE, SIG_IGN);
  cli_options o;
  raw_options raw;
  CLI::App app{"Reads and writes a troupe, a replicated key-value store.", "troupe"};
  app.footer(footer);
  app.set_version_flag("--version", TROUPE_VERSION);
  app.require_subcommand(1);
  add_global(app, raw);
  const auto actions = add_commands(app, o, raw);
  const auto command = take_command(argc, argv);
  try {
    parse_command_line(app, argc, argv);
  } catch (const CLI::ParseError& e) {
    if (e.get_exit_code() == 0) return app.exit(e); // prints the help or the version
    o.json_output = asks_for_json(argc, argv);
    return static_cast<int>(say(o, {failure_kind::invalid, explain(app, e)}));
  }
  o.endpoints = split_at_commas(raw.endpoints);
  o.exec = command;
  if (!raw.source.empty()) o.source = split_at_commas(raw.source);
  o.client.timeout = std::chrono::milliseconds(raw.timeout_ms);
  if (!raw.tls.certificate.empty()) o.client.tls = raw.tls;
  o.client.in_order = true;
  // Connecting to the leader does not pay off for a single request.
  o.client.prefer_leader = false;
  o.json_output = raw.json || raw.output == "json";
  const auto token = read_token(raw.token_file);
  if (!token) return static_cast<int>(say(o, token.error()));
  o.client.token = *token;
  const auto source_token = raw.source_token_file.empty() ? std::string{} : read_token(raw.source_token_file);
  if (!source_token) return static_cast<int>(say(o, source_token.error()));
  o.source_token = *source_token;
  auto* chosen = app.get_subcommands().front();
  if (auto nested = chosen->get_subcommands(); !nested.empty()) chosen = nested.front();
  return static_cast<int>(actions.at(chosen)(o));
}
