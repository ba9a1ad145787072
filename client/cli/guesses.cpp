#include "client/cli/guesses.hpp"

#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "client/cli/options.hpp"
#include "config/error_text.hpp"

#include <algorithm>
#include <string_view>

namespace troupe::client {

namespace {

using word_list = std::vector<std::string>;

/// Names of commands or options in this and other programs, one list for each meaning. A blank surrounds each
/// name.
constexpr std::string_view same_meaning[]{
    " put set store write insert add create ",
    " get read cat show fetch exists ",
    " del delete remove rm erase unset drop ",
    " scan list ls keys range export dump ",
    " patch merge update ",
    " search find query ",
    " incr increment inc incrby ",
    " bulk import load batch ",
    " txn transaction multi ",
    " touch expire persist ",
    " watch subscribe follow tail observe ",
    " status info stats ",
    " member members node nodes ",
    " collection index indexes ",
    " count dbsize ",
    " health ping ",
    " transfer move-leader ",
    " --revision --rev --from ",
    " --previous --prev-kv ",
    " --output --write-out -w -o ",
    " --collection --index ",
    " --key-field --primary-key ",
    " --if-absent --nx ",
    " --limit -n ",
    " --user --username -u ",
};

/// Commands that differ in more than a name. In the first column, an option may stand anywhere, $ is any
/// argument, # is a number, and * is a prefix with a final star. The second column takes them in their order,
/// with $.
constexpr std::pair<std::string_view, std::string_view> guessed_commands[]{
    {"get --prefix --count-only", "count"},
    {"get --prefix", "scan"},
    {"get --print-value-only", "get"},
    {"scan --prefix", "scan"},
    {"count --prefix", "count"},
    {"watch --prefix", "watch"},
    {"del $ --prefix", "del --prefix $"},
    {"snapshot save", "backup"},
    {"snapshot restore", "restore"},
    {"snapshot status", "backups verify"},
    {"endpoint health", "health"},
    {"endpoint status", "status"},
    {"cluster $", "status"},
    {"lease grant #", "lease grant $s"},
    {"lease timetolive #", "lease list --remaining"},
    {"keys *", "scan $ --keys-only"},
    {"put $ $ ex #", "put $ $ --ttl $s"},
    {"put $ $ nx", "put $ $ --if-absent"},
    {"setnx", "put --if-absent"},
    {"setex $ #", "put $ --ttl $s"},
    {"persist $", "touch $ --ttl never"},
    {"touch $ #", "touch $ --ttl $s"},
    {"decr $", "incr $ -1"},
    {"decrby $ #", "incr $ -$"},
    {"hgetall", "get"},
    {"getset", "put --previous"},
    {"getdel", "del --previous"},
    {"flushall", "del --all"},
    {"search --semantic", "search --mode semantic"},
    {"search --hybrid", "search --mode hybrid"},
    {"login $", "login --user $"},
    {"version", "--version"},
};

/// What no single corrected line can do.
constexpr std::pair<std::string_view, std::string_view> guessed_tasks[]{
    {" hset hmset hget hdel ",
     R"(a hash is a JSON value: change it with troupe patch KEY '{"FIELD": "VALUE"}', )"
     "where null removes a field, and read it with troupe get KEY"},
    {" lpush rpush lpop rpop blpop brpop lrange sadd smembers zadd ",
     "a list or a set is the keys of a prefix, in their order: add with troupe put NAME/ID VALUE, "
     "list with troupe scan NAME/, and take one with troupe del --previous NAME/ID"},
    {" mset ", R"(pipe lines such as {"key": "a", "value": 1} into troupe bulk)"},
    {" mget ", R"(pipe {"success": [{"get": {"key": "a"}}, {"get": {"key": "b"}}]} into troupe txn, )"
               "or use troupe scan PREFIX"},
    {" ttl pttl ", "troupe get --json KEY shows the time that is left, as ttl_ms"},
    {" publish ", "write with troupe put KEY VALUE, and listen with troupe watch PREFIX"},
    {" elect ", "run a program in one place at a time with troupe lock NAME -- COMMAND"},
    {" auth --user --password ", "log in with troupe login --user NAME, which reads the password from "
                                 "standard input; set one with troupe user put NAME --password-file FILE"},
    {" --host --port -p --url ", "name nodes by their peer ports, as in --endpoints localhost:7000"},
};

bool has_name(std::string_view names, const std::string& name) {
  return names.find(" " + CLI::detail::to_lower(name) + " ") != std::string_view::npos;
}

/// Returns the one of `known` that has the same meaning as the word, or a similar spelling, or else an empty
/// string.
std::string meant_name(const std::string& word, const word_list& known) {
  for (const auto names : same_meaning)
    for (const auto& name : known)
      if (has_name(names, word) && has_name(names, name)) return name;
  // Redis makes other commands by adding a letter, so hget is no typo of get. And no typo should lead to a
  // deletion.
  std::vector<std::string_view> names;
  for (const auto& name : known)
    if (!word.empty() && ascii::to_lower(word.front()) == name.front() && name != "del")
      names.emplace_back(name);
  return std::string{config::nearest(word, names)};
}

bool fits_pattern(std::string_view pattern, std::string_view word) {
  if (pattern == "$") return !word.starts_with('-');
  if (pattern == "#") return !word.empty() && std::ranges::all_of(word, ascii::is_digit);
  if (pattern == "*") return word.ends_with('*') && word.find_first_of("*?[") == word.size() - 1;
  return ascii::equal_ignoring_case(pattern, word);
}

/// Applies a row of guessed_commands to words that begin with a command. Returns nothing if it does not fit.
std::optional<word_list> translated(word_list words, std::string_view theirs, std::string_view ours) {
  word_list taken;
  for (const auto& pattern : CLI::detail::split(std::string{theirs}, ' ')) {
    const auto word = pattern.starts_with("--") ? std::ranges::find(words, pattern) : words.begin();
    if (word == words.end() || !fits_pattern(pattern, *word)) return std::nullopt;
    if (pattern == "*") word->pop_back();
    if (pattern.size() == 1) taken.push_back(*word);
    words.erase(word);
  }
  auto meant = CLI::detail::split(std::string{ours}, ' ');
  std::size_t next = 0;
  for (auto& word : meant)
    if (const auto at = word.find('$'); at != std::string::npos) word.replace(at, 1, taken.at(next++));
  meant.insert(meant.end(), words.begin(), words.end());
  return meant;
}

/// Joins the words of a query that lacks its quotation marks.
void join_query(word_list& words, const CLI::App& search, const word_list& extra) {
  auto parts = search.get_option("QUERY")->results();
  parts.insert(parts.end(), extra.begin(), extra.end());
  const auto first = std::search(words.begin() + 1, words.end(), parts.begin(), parts.end());
  if (first == words.end()) return;
  *first = CLI::detail::join(parts, " ");
  words.erase(first + 1, first + std::ssize(parts));
}

word_list option_names(const CLI::App& command) {
  word_list names;
  for (const auto* owner = &command; owner; owner = owner->get_parent())
    for (const auto* option : owner->get_options())
      if (option->nonpositional()) names.push_back(option->get_name());
  return names;
}

/// Corrects one mistake in the words from the command on, which `app` has just failed to parse.
word_list corrected(const CLI::App& app, word_list words) {
  for (const auto& [theirs, ours] : guessed_commands)
    if (auto meant = translated(words, theirs, ours)) return *std::move(meant);
  const auto extra = app.remaining(true);
  if (extra.empty()) return words;
  const auto rename = [&words](const std::string& word, const std::string& meant) {
    if (const auto found = std::ranges::find(words, word); found != words.end() && !meant.empty())
      *found = meant;
  };
  const auto& command = chosen_command(app);
  const auto option = std::ranges::find_if(extra, [](const auto& word) { return word.starts_with('-'); });
  if (option != extra.begin() &&
      (command.get_require_subcommand_min() > 0 || extra.front() == words.front())) {
    rename(extra.front(), meant_command(extra.front() == words.front() ? app : command, extra.front()));
  } else if (option != extra.end()) {
    const auto name = option->substr(0, option->find('='));
    if (const auto meant = meant_name(name, option_names(command)); !meant.empty())
      rename(*option, meant + option->substr(name.size()));
  } else if (command.get_name() == "search") {
    join_query(words, command, extra);
  }
  return words;
}

/// Whether the line that `app` has parsed would do something else than the user thinks, or cannot be printed
/// as it is.
bool would_mislead(const CLI::App& app, const word_list& line) {
  const auto text = CLI::detail::join(line, " ");
  if (!is_utf8(text) || config::printable(text, text.size()) != text) return true;
  // etcdctl takes NAME:PASSWORD.
  const auto* name = app.got_subcommand("user") ? chosen_command(app).get_option_no_throw("NAME") : nullptr;
  return name && CLI::detail::join(name->results()).find(':') != std::string::npos;
}

bool is_valid_line(CLI::App& app, const word_list& line) {
  std::vector<const char*> arguments;
  for (const auto& word : line)
    arguments.push_back(word.c_str());
  app.clear();
  try {
    parse_command_line(app, static_cast<int>(arguments.size()), arguments.data());
    return true;
  } catch (const CLI::ParseError& error) {
    return error.get_exit_code() == 0;
  }
}

} // namespace

std::string meant_command(const CLI::App& parent, const std::string& word) {
  word_list names;
  for (const auto* command : parent.get_subcommands({}))
    names.push_back(command->get_name());
  return meant_name(word, names);
}

std::string advice_for_task(const std::string& word) {
  for (const auto& [names, advice] : guessed_tasks)
    if (has_name(names, word.substr(0, word.find('=')))) return std::string{advice};
  return {};
}

std::optional<word_list> meant_line(CLI::App& app, word_list line) {
  constexpr int mistakes_max = 4;
  for (int mistakes = 0; mistakes < mistakes_max; ++mistakes) {
    const auto command = find_command(app, line.begin() + 1, line.end());
    if (command == line.end()) break;
    const auto meant = corrected(app, {command, line.end()});
    line.erase(command, line.end());
    line.insert(line.end(), meant.begin(), meant.end());
    if (is_valid_line(app, line)) return would_mislead(app, line) ? std::nullopt : std::optional{line};
  }
  return std::nullopt;
}

const CLI::App& chosen_command(const CLI::App& app) {
  const auto chosen = app.get_subcommands();
  return chosen.empty() ? app : chosen_command(*chosen.front());
}

} // namespace troupe::client
