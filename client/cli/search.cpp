#include "client/cli/commands.hpp"

#include "client/cli/json.hpp"
#include "client/cli/options.hpp"
#include "client/cli/table.hpp"
#include "client/cli/text_input.hpp"
#include "command/several_searches.hpp"
#include "formats/json/writer.hpp"

#include <unistd.h>

#include <sstream>

namespace troupe::client {

namespace {

/// The server's defaults apply to what is not given.
struct search_arguments : cli_options {
  struct given_member {
    std::optional<std::string> text;
    std::optional<std::uint64_t> number;
    std::optional<bool> flag;
  };
  std::map<std::string, given_member> members; ///< of net::search_options()
  std::optional<std::string> query, min_similarity, near, box, keys, keys_file;
  std::vector<std::string> fields, select, facets, facet_queries, boosts;
  bool exact = false, stale = false, wait_vectors = false, html = false;
  std::optional<std::string> searches_file; ///< with the body of POST /v1/searches
};

/// Those of --keys or --keys-file.
result<std::vector<std::string>> listed_keys(const search_arguments& o) {
  std::vector<std::string> keys;
  if (!o.keys_file) return o.keys.value_or("").empty() ? keys : split_at_commas(*o.keys);
  const auto text = read_text(*o.keys_file, "--keys-file", {}, "one key per line is expected");
  if (!text) return text.error();
  std::istringstream lines{*text};
  for (std::string key; std::getline(lines, key);) {
    if (key.ends_with('\r')) key.pop_back();
    if (!key.empty()) keys.push_back(key);
  }
  return keys;
}

/// By way of the body of POST /v1/search, whose parser checks it.
result<net::search_call> search_of(const search_arguments& o) {
  const auto keys = listed_keys(o);
  if (!keys) return keys.error();
  if (const auto snapshot = o.members.find("snapshot");
      snapshot != o.members.end() && snapshot->second.flag == true && o.query == "false")
    return failure{failure_kind::invalid, "write --snapshot=false; after a space, false is the query"};
  auto call = search_from_json(net::json_object([&](net::json_writer& body) {
    const auto add_given = [&](net::json_name name, const auto& value) {
      if (value) body.add(name, value);
    };
    for (const auto& [name, given] : o.members) {
      if (name == "like" && given.text)
        body.add(name, net::json_bytes{*given.text});
      else
        add_given(name, given.text);
      add_given(name, given.number);
      add_given(name, given.flag);
    }
    add_given("q", o.query);
    if (double least = 0; o.min_similarity && CLI::detail::lexical_cast(*o.min_similarity, least))
      body.add("min_similarity", least);
    else
      add_given("min_similarity", o.min_similarity);
    if (o.exact) body.add("typos", "0");
    body.add("fields", o.fields).add("facets", o.facets);
    if (o.stale) body.add("consistency", "stale");
    if (o.wait_vectors) body.add("vectors", "wait");
    body.add("select", o.select);
    add_given("near", o.near);
    add_given("box", o.box);
    body.add("boost", o.boosts);
    if (o.html) body.add("highlights", "html");
    if (o.keys || o.keys_file)
      body.member("keys").array([&] {
        for (const auto& key : *keys)
          body.add(net::json_bytes{key});
      });
  }));
  for (const auto& text : o.facet_queries)
    if (const auto read = call ? net::read_facet_query(text, call->search) : troupe::result<void>{}; !read)
      return failure{failure_kind::invalid, read.error().detail};
  return call;
}

bool has_found(const search_request& asked, const search_result& found) {
  return asked.limit == 0 ? found.total > 0 : !found.hits.empty();
}

exit_code run_searches(const search_arguments& o) {
  const auto text = read_text(*o.searches_file, "--many", {});
  if (!text) return say(o, text.error());
  const auto asked = searches_from_json(*text);
  if (!asked) return say(o, asked.error());
  std::vector<search_request> searches;
  for (const auto& call : *asked)
    searches.push_back(call.search);
  client store{o.endpoints, o.client};
  const auto joined = store.search(join_searches(std::move(searches)));
  if (!joined) return say(o, joined.error());
  auto code = exit_code::no;
  std::string tables;
  for (std::size_t i = 0; const auto& found : split_results(*joined)) {
    for (const auto& warning : found.warnings)
      report(o, "warning", warning);
    if (has_found(asked->at(i).search, found)) code = exit_code::ok;
    tables += (tables.empty() ? "" : "\n") +
              search_table(found, ::isatty(STDOUT_FILENO) != 0, asked->at(i++).format);
  }
  return o.json_output ? show(o, searches_json(*asked, *joined), code) : show_as_is(o, tables, code);
}

void add_member_options(CLI::App& search, search_arguments& o) {
  for (const auto& one : net::search_options()) {
    auto& given = o.members[std::string{one.name}];
    auto name = "--" + std::string{one.name};
    std::ranges::replace(name, '_', '-');
    const std::string help{one.help};
    // Given the optional itself, CLI11 would take it for a count, and set it to false at once.
    const auto set_flag = [&given](std::int64_t count) { given.flag = count > 0; };
    if (one.type == net::json_node::kind::boolean)
      search.add_flag_function(name, set_flag, help);
    else if (one.type == net::json_node::kind::number)
      search.add_option(name, given.number, help)->transform(natural_number);
    else if (auto* text = search.add_option(name, given.text, help); !one.value_name.empty())
      text->type_name(std::string{one.value_name});
  }
}

void add_place_and_ranking_options(CLI::App& search, search_arguments& o) {
  search.add_option("--near", o.near, "show distances from this point; with a radius, only values within it")
      ->type_name("[FIELD:]LAT,LNG[,RADIUS]");
  search.add_option("--box", o.box, "only values within this box")
      ->type_name("[FIELD:]SOUTH,WEST,NORTH,EAST");
  search
      .add_option("--boost", o.boosts,
                  "raise or lower scores: rating^1.5, 'in_stock=true^2'; may be repeated")
      ->type_name("BOOST")
      ->allow_extra_args(false);
  search
      .add_option("--facet-query", o.facet_queries, "count only the values of this field that match the text")
      ->type_name("FIELD:TEXT")
      ->allow_extra_args(false);
}

void add_key_list_options(CLI::App& search, search_arguments& o) {
  // CLI11 would take an empty list for none, and all keys would be searched.
  const auto set = [&o](const std::string& list) { o.keys = list; };
  auto* keys =
      search.add_option_function<std::string>("--keys", set, "search only these keys")->type_name("KEY,...");
  search
      .add_option("--keys-file", o.keys_file,
                  "search only the keys in this file, one per line; - is standard input")
      ->check(not_empty)
      ->type_name("FILE")
      ->excludes(keys);
}

exit_code run_search(const search_arguments& o) {
  if (o.searches_file) return run_searches(o);
  auto asked = search_of(o);
  if (!asked) return say(o, asked.error());
  client store{o.endpoints, o.client};
  auto found = store.search(asked->search);
  if (!found) return say(o, found.error());
  for (const auto& warning : found->warnings)
    report(o, "warning", warning);
  const auto code = has_found(asked->search, *found) ? exit_code::ok : exit_code::no;
  if (o.json_output) return show(o, search_json(*asked, *found), code);
  return show_as_is(o, search_table(*found, ::isatty(STDOUT_FILENO) != 0, asked->format), code);
}

} // namespace

void add_search_command(CLI::App& app, raw_options& raw, cli_actions& actions) {
  const auto given = std::make_shared<search_arguments>();
  auto& o = *given;
  auto* search = add_command(app, "search", "search values: full-text, semantic or hybrid");
  auto* query =
      search->add_option("QUERY", o.query, "the query; * matches all values, as does no query with --filter");
  add_member_options(*search, o);
  add_key_list_options(*search, o);
  search->get_option("--like")->check(not_empty);
  search->get_option("--cursor")->excludes(query);
  search->get_option("--mode")->check(CLI::IsMember({"text", "semantic", "hybrid"}));
  search->get_option("--sort")->join(',');
  search->get_option("--limit")->default_str("10");
  search->add_flag("--exact", o.exact, "turn typo tolerance off");
  search
      ->add_option("--min-similarity", o.min_similarity,
                   "minimum similarity, on the scale of the scores of --mode semantic, or auto")
      ->type_name("NUMBER");
  search->add_option("--fields", o.fields, "search only these fields, unless a word names its own")
      ->delimiter(',')
      ->allow_extra_args(false);
  search
      ->add_option("--facet", o.facets,
                   "count the values of this field, or its buckets: created:by=month:stats=cents")
      ->type_name("FIELD[:LIMIT][:OPTION=VALUE]...")
      ->allow_extra_args(false);
  search->add_flag("--stale", o.stale, "search the node's index as it is: faster, but possibly stale");
  search->add_flag("--wait-vectors", o.wait_vectors,
                   "wait until the vector index has caught up with the text index");
  search
      ->add_option("--select", o.select,
                   "return only these fields of JSON values; if the query has words, add --json to see them")
      ->type_name("FIELDS")
      ->delimiter(',')
      ->allow_extra_args(false);
  add_place_and_ranking_options(*search, o);
  auto* html = search->add_flag("--html", o.html, "with --json: also return highlights as escaped HTML");
  auto* many = search
                   ->add_option("--many", o.searches_file,
                                "in place of the other options: a file with several searches, as for POST "
                                "/v1/searches; - is standard input")
                   ->type_name("FILE");
  for (auto* of_one_search : search->get_options())
    if (of_one_search != many && of_one_search != search->get_help_ptr()) many->excludes(of_one_search);
  html->needs(search->add_flag("--json", raw.json, "print JSON"));
  actions[search] = run_with(given, run_search);
}

} // namespace troupe::client
