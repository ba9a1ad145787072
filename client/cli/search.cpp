#include "client/cli/commands.hpp"

#include "client/cli/json.hpp"
#include "client/cli/options.hpp"
#include "client/cli/table.hpp"
#include "client/cli/text_input.hpp"
#include "command/several_searches.hpp"
#include "formats/json/writer.hpp"

#include <unistd.h>

namespace troupe::client {

namespace {

/// By way of the body of POST /v1/search, whose parser checks it.
result<search_request> search_of(const cli_options& o) {
  search_request faceted;
  for (const auto& facet : o.facets)
    faceted.facets.push_back(net::read_facet(facet));
  for (const auto& text : o.facet_queries)
    if (auto read = net::read_facet_query(text, faceted); !read)
      return failure{failure_kind::invalid, read.error().detail};
  return search_from_json(net::json_object([&](net::json_writer& body) {
    const auto add_given = [&](net::json_name name, const auto& value) {
      if (value) body.add(name, value);
    };
    add_given("q", o.query);
    add_given("mode", o.mode);
    add_given("syntax", o.syntax);
    add_given("sort", o.sort);
    if (double least = 0; o.min_similarity && CLI::detail::lexical_cast(*o.min_similarity, least))
      body.add("min_similarity", least);
    else
      add_given("min_similarity", o.min_similarity);
    if (o.exact) body.add("typos", "0");
    add_given("limit", o.limit);
    add_given("offset", o.offset);
    add_given("prefix", net::or_null(o.prefix));
    add_given("filter", o.filter);
    body.add("fields", o.fields).objects("facets", faceted.facets, [&](const facet_request& facet) {
      body.add("field", facet.field).add("limit", facet.limit).add("query", facet.query);
    });
    if (o.stale) body.add("consistency", "stale");
    add_given("min_revision", o.min_revision);
    if (o.wait_vectors) body.add("vectors", "wait");
    add_given("explain", o.explain);
    add_given("paged", o.paged);
    add_given("cursor", o.cursor);
    add_given("collection", o.search_collection);
    add_given("distinct", o.distinct);
    body.add("select", o.select);
    add_given("relevant", o.relevant);
    add_given("as_you_type", o.as_you_type);
    add_given("fill", o.fill);
    add_given("near", o.near);
    add_given("box", o.box);
    add_given("collation", o.collation);
    body.add("boost", o.boosts);
  }));
}

exit_code run_searches(const cli_options& o) {
  const auto text = read_text(*o.searches_file, "--many", o.encoding);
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
  for (const auto& found : split_results(*joined)) {
    for (const auto& warning : found.warnings)
      report(o, "warning", warning);
    if (!found.hits.empty()) code = exit_code::ok;
    tables += (tables.empty() ? "" : "\n") + search_table(found, ::isatty(STDOUT_FILENO) != 0);
  }
  return o.json_output ? show(o, searches_json(*asked, *joined), code) : show_as_is(o, tables, code);
}

void add_page_options(CLI::App& search, cli_options& o) {
  search.add_option("--collection", o.search_collection, "search only this collection, with its settings")
      ->type_name("NAME");
  search.add_option("--distinct", o.distinct, "return one hit for each distinct value of this field")
      ->type_name("FIELD");
  search
      .add_option("--select", o.select,
                  "return only these fields of JSON values; if the query has words, add --json to see them")
      ->type_name("FIELDS")
      ->delimiter(',')
      ->allow_extra_args(false);
  search.add_flag("--relevant", o.relevant,
                  "in semantic and hybrid mode, return and count only close matches");
  search.add_flag("--as-you-type", o.as_you_type, "match the last word as a prefix");
  search
      .add_option("--fill", o.fill,
                  "add partial matches if fewer than this many values have all words; 0: never")
      ->transform(natural_number);
}

void add_place_and_ranking_options(CLI::App& search, cli_options& o) {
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
      .add_option("--collation", o.collation, "sort strings in the alphabetical order of this language: en")
      ->type_name("LANGUAGE");
  search
      .add_option("--facet-query", o.facet_queries, "count only the values of this field that match the text")
      ->type_name("FIELD:TEXT")
      ->allow_extra_args(false);
}

} // namespace

exit_code run_search(const cli_options& o) {
  if (o.searches_file) return run_searches(o);
  auto asked = search_of(o);
  if (!asked) return say(o, asked.error());
  client store{o.endpoints, o.client};
  auto found = store.search(*asked);
  if (!found) return say(o, found.error());
  for (const auto& warning : found->warnings)
    report(o, "warning", warning);
  const auto code = found->hits.empty() ? exit_code::no : exit_code::ok;
  if (o.json_output) return show(o, search_json(*asked, *found, o.html), code);
  return show_as_is(o, search_table(*found, ::isatty(STDOUT_FILENO) != 0), code);
}

void add_search_command(CLI::App& app, cli_options& o, raw_options& raw, cli_actions& actions) {
  auto* search = add_command(app, "search", "search values: full-text, semantic or hybrid");
  auto* query =
      search->add_option("QUERY", o.query, "the query; * matches all values, as does no query with --filter");
  auto* cursor =
      search->add_option("--cursor", o.cursor, "continue an earlier paged search, on the same node");
  cursor->excludes(query);
  search->add_option("--mode", o.mode, "search by words (text), by meaning (semantic), or by both (hybrid)")
      ->check(CLI::IsMember({"text", "semantic", "hybrid"}));
  search
      ->add_option("--syntax", o.syntax,
                   "plain, or query: \"phrases\", prefix*, fuzzy~1, -without, OR, field:word")
      ->type_name("NAME");
  search->add_flag("--exact", o.exact, "turn typo tolerance off");
  search
      ->add_option("--sort", o.sort,
                   "sort by up to four fields: price:desc,name; @revision:desc is newest first")
      ->type_name("FIELDS")
      ->join(',');
  search
      ->add_option("--min-similarity", o.min_similarity,
                   "minimum similarity, on the scale of the scores of --mode semantic, or auto")
      ->type_name("NUMBER");
  search->add_option("--limit", o.limit, "maximum number of results")
      ->transform(natural_number)
      ->default_str("10");
  search->add_option("--offset", o.offset, "skip this many hits")->transform(natural_number);
  search->add_option("--prefix", o.prefix, "only keys with this prefix");
  search->add_option("--filter", o.filter,
                     "conditions that hits must meet, without effect on the ranking: 'price<20 tags=blue'");
  search->add_option("--fields", o.fields, "search only these fields, unless a word names its own")
      ->delimiter(',')
      ->allow_extra_args(false);
  search->add_option("--facet", o.facets, "count the values of this field")
      ->type_name("FIELD[:LIMIT]")
      ->allow_extra_args(false);
  search->add_flag("--stale", o.stale, "search the node's index as it is: faster, but possibly stale");
  search->add_option("--min-revision", o.min_revision, "wait until the index includes this revision")
      ->transform(natural_number);
  search->add_flag("--wait-vectors", o.wait_vectors,
                   "wait until the vector index has caught up with the text index");
  search->add_flag("--explain", o.explain, "show the parts of each score");
  search->add_flag("--paged", o.paged, "print a cursor for the next page, if there is one");
  add_page_options(*search, o);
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
  actions[search] = run_search;
}

} // namespace troupe::client
