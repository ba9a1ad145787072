// troupe collection put, remove, show and list.

#include "client/cli/collections.hpp"

#include "client/cli/options.hpp"
#include "client/cli/table.hpp"
#include "client/cli/text_input.hpp"
#include "command/key_ranges.hpp"
#include "formats/json/collection_documents.hpp"
#include "formats/json/options.hpp"

#include <sstream>

namespace troupe::client {

namespace {

struct collection_arguments {
  std::string name;
  collection_settings settings; ///< the rest of it is made from the members below
  std::optional<std::string> prefix;
  bool no_index = false;
  bool no_embed = false;
  std::string synonyms_file;
  std::string tie_break;
  std::vector<std::pair<std::string, std::string>> pins; ///< a query and a key
  std::vector<std::pair<std::string, std::string>> hides;
  std::string rules_file;
  std::string model;
  std::optional<std::uint32_t> dimension;
  std::string metric; ///< empty: the one that the collection has
  bool default_model = false;
  bool drop_vectors = false;
  bool expose_keys = false;
  std::vector<std::string> resets;
  const CLI::App* put = nullptr; ///< knows which options were given
};

/// Returns the settings that the options of `put` give a value.
setting_set given_settings(const CLI::App& put) {
  constexpr std::pair<const char*, std::string_view> others[]{
      {"--no-index", "index"}, {"--no-embed", "embed"}, {"--synonyms-file", "synonyms"},
      {"--pin", "rules"},      {"--hide", "rules"},     {"--rules-file", "rules"}};
  setting_set given = 0;
  for (const auto& [option, setting] : others)
    if (put.count(option) > 0) given |= setting_named(setting);
  for (const auto* option : put.parse_order()) {
    auto name = option->get_single_name();
    std::ranges::replace(name, '-', '_');
    given |= setting_named(name);
  }
  return given;
}

/// `rules`: those that stay, except for the pins and the hidden keys of the queries that the options name.
result<std::vector<query_rule>> rules_from(const collection_arguments& a, std::vector<query_rule> rules) {
  if (!a.rules_file.empty()) {
    const auto text = read_text(a.rules_file, "FILE", {});
    if (!text) return text.error();
    auto list = net::read_json(*text, net::json_options{}.json_depth_max);
    if (!list) return failure{failure_kind::invalid, a.rules_file + ": " + list.error().detail};
    if (auto read = net::read_rules(*list, rules); !read)
      return failure{failure_kind::invalid, a.rules_file + ": " + read.error().detail};
  }
  const auto rule_for = [&](const std::string& query) -> query_rule& {
    const auto same =
        std::ranges::find_if(rules, [&](auto& one) { return one.query == query && !one.contains; });
    return same != rules.end() ? *same : rules.emplace_back(query_rule{query});
  };
  if (a.rules_file.empty()) {
    for (const auto& [query, key] : a.pins)
      rule_for(query).pin.clear();
    for (const auto& [query, key] : a.hides)
      rule_for(query).hide.clear();
  }
  for (const auto& [query, key] : a.pins)
    rule_for(query).pin.push_back(key);
  for (const auto& [query, key] : a.hides)
    rule_for(query).hide.push_back(key);
  return rules;
}

bool edits_rules(const collection_arguments& a) {
  return a.rules_file.empty() && !(a.pins.empty() && a.hides.empty()) &&
         !std::ranges::contains(a.resets, "rules");
}

vector_metric metric_from(const collection_arguments& a, const collection_settings& present) {
  if (!a.metric.empty())
    return static_cast<vector_metric>(std::ranges::find(metric_names, a.metric) - metric_names.begin());
  return present.model && present.model->clients_make_vectors() ? present.model->metric
                                                                : vector_metric::cosine;
}

/// `present`: the settings of the collection, as far as options change only a part of one.
result<collection_settings> settings_from(const collection_arguments& a, const collection_settings& present) {
  auto settings = a.settings;
  settings.prefix = a.prefix.value_or(a.name + "/");
  settings.index = !a.no_index;
  settings.embed = !a.no_embed;
  if (a.default_model || std::ranges::count(a.resets, "model") > 0 || !a.model.empty())
    settings.model = named_model(a.model);
  if (a.dimension) settings.model = client_vectors(*a.dimension, metric_from(a, present));
  if (!a.synonyms_file.empty()) {
    const auto text = read_text(a.synonyms_file, "FILE", {});
    if (!text) return text.error();
    std::istringstream lines{*text};
    for (std::string line; std::getline(lines, line);)
      settings.synonyms.push_back(line.ends_with('\r') ? line.substr(0, line.size() - 1) : line);
  }
  auto rules = rules_from(a, edits_rules(a) ? present.rules : std::vector<query_rule>{});
  if (!rules) return rules.error();
  settings.rules = *std::move(rules);
  if (a.tie_break.empty()) return settings;
  const auto key = read_tie_break(a.tie_break);
  if (!key) return failure{failure_kind::invalid, key.error().detail};
  settings.tie_break = *key;
  return settings;
}

exit_code show_collection_change(const cli_options& o, const result<command_result>& done) {
  if (!done) return say(o, done.error());
  return show_change(o, (o.json_output ? net::collection_changed_document(*done) : "done") + "\n");
}

/// Options that change a part of a setting need the rest of it. So that nobody's change is lost, the
/// collection must then be as it was read.
result<command_result> put_collection(client& store, const collection_arguments& a, setting_set kept) {
  collection_change change{a.name, {}, a.drop_vectors, kept, a.expose_keys};
  collection_settings present;
  if (edits_rules(a) || (a.dimension && a.metric.empty())) {
    const auto listing = store.collections(a.name);
    if (!listing) return listing.error();
    bool withholds_rules = false;
    for (const auto& found : listing->collections) {
      present = found.settings;
      if (found.tag != tag_of_absent) change.if_tag = found.tag;
      withholds_rules = std::ranges::any_of(
          found.warnings, [](const std::string& one) { return one.contains("may not read are not shown"); });
    }
    if (edits_rules(a) && withholds_rules)
      return failure{failure_kind::invalid, "you may not see all of the present rules, so they cannot be "
                                            "kept; give all rules with --rules-file, or add --reset rules"};
    if (edits_rules(a) && listing->collections.empty()) change.if_tag = tag_of_absent;
  }
  auto settings = settings_from(a, present);
  if (!settings) return settings.error();
  change.settings = *std::move(settings);
  return store.change_collection(std::move(change));
}

exit_code run_collection_put(const cli_options& o, const collection_arguments& a) {
  const auto given = given_settings(*a.put);
  auto kept = all_settings & ~given;
  for (const auto& name : a.resets) {
    const bool begins_anew = name == "rules" && a.rules_file.empty(); // with the pins that are given
    if (name == "model" ? a.dimension || !a.model.empty()
                        : !begins_anew && (given & setting_named(name)) != 0)
      return say(o, {failure_kind::invalid, "--reset " + name + " contradicts another option"});
    kept &= ~setting_named(name);
  }
  client store{o.endpoints, o.client};
  return show_collection_change(o, put_collection(store, a, kept));
}

exit_code run_collection_remove(const cli_options& o, const collection_arguments& a) {
  return show_collection_change(o, client{o.endpoints, o.client}.change_collection(
                                       {a.name, std::nullopt, a.drop_vectors, 0, a.expose_keys}));
}

std::string collection_line(const collection_status& c) {
  const auto line = c.name + "\t" + quoted_key(c.settings.prefix, c.settings.prefix.size()) + "\t";
  if (!c.settings.index) return line + "not indexed\n";
  const auto state =
      c.ready ? "ready" : "building, " + std::to_string(static_cast<int>(c.progress() * 100)) + " %";
  return line + std::to_string(c.documents) + " values\t" + std::to_string(c.vectors) + " vectors\t" +
         size_of(c.memory_bytes) + "\t" + state + "\n";
}

std::string settings_lines(const collection_settings& s) {
  const auto listed = [](const std::vector<std::string>& fields) {
    std::string out;
    for (const auto& field : fields)
      out.append(out.empty() ? "" : ", ").append(field);
    return out.empty() ? "all texts" : out;
  };
  auto out = "fields:    " + listed(s.fields) +
             "\nembed:     " + (s.embeds() ? listed(s.embedded_fields) : "nothing") + "\n";
  if (const auto& m = s.model)
    out += "vectors:   " + (m->alias.empty() ? "from clients" : "of the model " + m->alias) + ", " +
           std::to_string(m->dimension) + " dimensions, " +
           std::string{metric_names.at(static_cast<std::size_t>(m->metric))} + "\n";
  if (!s.language.empty()) out += "language:  " + s.language + "\n";
  if (s.tie_break) out += "tie-break: " + tie_break_text(*s.tie_break) + "\n";
  for (const auto& rule : s.synonyms)
    out += "synonyms:  " + rule + "\n";
  if (!s.geo.empty()) out += "geo:       " + listed(s.geo) + "\n";
  if (!s.html.empty()) out += "html:      " + listed(s.html) + "\n";
  if (s.html_text) out += "html-text: yes\n";
  if (!s.infix.empty()) out += "infix:     " + listed(s.infix) + "\n";
  if (!s.collation.empty()) out += "collation: " + s.collation + "\n";
  for (const auto& boost : s.boosts)
    out += "boost:     " + boost + "\n";
  const auto whole = [](const std::string& text) { return quoted_key(text, text.size()); };
  for (const auto& rule : s.rules) {
    out += "rule:      " + std::string{rule.contains ? "with " : "for "} + whole(rule.query);
    for (const auto& key : rule.pin)
      out += ", pin " + whole(key);
    for (const auto& key : rule.hide)
      out += ", hide " + whole(key);
    out += "\n";
  }
  return out;
}

exit_code run_collection_show(const cli_options& o, const collection_arguments& a) {
  const auto listing = client{o.endpoints, o.client}.collections(a.name);
  if (!listing) return say(o, listing.error());
  if (listing->collections.empty()) return say(o, {failure_kind::conflict, "there is no such collection"});
  const auto& found = listing->collections.front();
  if (o.json_output) return show(o, net::collection_document(found) + "\n");
  warn(o, found.warnings);
  return show(o, collection_line(found) + (found.settings.index ? settings_lines(found.settings) : ""));
}

exit_code run_collection_list(const cli_options& o, const collection_arguments&) {
  const auto listing = client{o.endpoints, o.client}.collections();
  if (!listing) return say(o, listing.error());
  if (o.json_output) return show(o, net::collections_document(*listing) + "\n");
  std::string lines;
  for (const auto& one : listing->collections) {
    lines += collection_line(one);
    for (const auto& warning : one.warnings)
      if (warning.starts_with("model: ")) report(o, "warning", one.name + ": " + warning);
  }
  return show(o, lines);
}

void add_collection_settings(CLI::App& put, collection_arguments& a) {
  const auto list = [&](const char* name, std::vector<std::string>& into, const char* what) {
    return put.add_option(name, into, what)->type_name("FIELD,...")->delimiter(',')->allow_extra_args(false);
  };
  put.add_option("--prefix", a.prefix, "key prefix of the collection; by default NAME/")->check(not_empty);
  put.add_flag("--no-index", a.no_index, "do not index or embed its values");
  list("--fields", a.settings.fields, "search only these fields, with optional weights: title^3,body");
  auto* embedded = list("--embed", a.settings.embedded_fields, "embed only these fields");
  put.add_flag("--no-embed", a.no_embed, "do not embed its values")->excludes(embedded);
  auto* model = put.add_option("--model", a.model, "embed with this table of [embedding.models]")
                    ->type_name("NAME")
                    ->check(not_empty);
  auto* own = put.add_option("--client-vectors", a.dimension, "take vectors of this dimension from clients")
                  ->type_name("N")
                  ->excludes(model);
  put.add_option("--metric", a.metric, "how those vectors are compared; at first cosine")
      ->check(CLI::IsMember(std::vector<std::string>(metric_names.begin(), metric_names.end())))
      ->needs(own);
  put.add_flag("--default-model", a.default_model, "go back to the cluster's model")
      ->excludes(model)
      ->excludes(own);
  put.add_option("--language", a.settings.language,
                 "language for stemming, such as german, or none; by default that of [search]")
      ->check(not_empty);
  put.add_option("--synonyms", a.settings.synonyms,
                 "a synonym rule, such as 'tv, television'; may be repeated")
      ->type_name("RULE")
      ->allow_extra_args(false);
  put.add_option("--synonyms-file", a.synonyms_file,
                 "file with one synonym rule per line; - is standard input")
      ->type_name("FILE")
      ->check(not_empty);
  put.add_option("--tie-break", a.tie_break, "sort order of hits with equal scores, such as popularity:desc")
      ->type_name("FIELD")
      ->check(not_empty);
  list("--geo", a.settings.geo, "these fields have points, for searches near a place");
  list("--html", a.settings.html, "these fields have HTML, whose markup is neither indexed nor embedded");
  put.add_flag("--html-text", a.settings.html_text, "whole text values are HTML");
  list("--infix", a.settings.infix, "also find parts of words in these fields");
  put.add_option("--boost", a.settings.boosts,
                 "raise or lower scores: rating^1.5, 'in_stock=true^2'; may be repeated")
      ->type_name("BOOST")
      ->allow_extra_args(false);
  put.add_option("--pin", a.pins, "put this key first for this query; may be repeated")
      ->type_name("QUERY KEY")
      ->allow_extra_args(false);
  put.add_option("--hide", a.hides, "hide this key for this query; may be repeated")
      ->type_name("QUERY KEY")
      ->allow_extra_args(false);
  put.add_option("--rules-file", a.rules_file, "file with a JSON array of rules that pin and hide keys")
      ->type_name("FILE")
      ->check(not_empty);
  auto resettable = setting_names();
  resettable.emplace_back("model");
  put.add_option("--reset", a.resets, "give these settings their defaults again, such as index or synonyms")
      ->type_name("SETTING,...")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::IsMember(resettable).description(""))
      ->transform([](std::string name) {
        std::ranges::replace(name, '-', '_');
        return name;
      });
  put.add_option("--collation", a.settings.collation,
                 "sort strings in the alphabetical order of this language: en")
      ->type_name("LANGUAGE")
      ->check(not_empty);
}

} // namespace

result<import_target> find_import_target(const load_arguments& o, const std::string& collection) {
  if (auto valid = validate_name(collection, "a collection"); !valid)
    return failure{failure_kind::invalid, valid.error().detail};
  const auto listing = client{o.endpoints, o.client}.collections(collection);
  if (!listing) return listing.error();
  if (listing->collections.empty())
    return import_target{o.prefix.empty() ? collection + "/" : o.prefix, false};
  const auto& prefix = listing->collections.front().settings.prefix;
  if (!o.prefix.empty() && !o.prefix.starts_with(prefix))
    return failure{failure_kind::invalid, "the keys of the collection " + collection + " begin with " +
                                              quoted_key(prefix) + ", and --prefix does not"};
  return import_target{o.prefix.empty() ? prefix : o.prefix, true};
}

void add_collection_commands(CLI::App& app, cli_actions& actions) {
  const auto a = std::make_shared<collection_arguments>();
  auto* group =
      add_command(app, "collection", "manage collections: key prefixes with their own search settings");
  group->require_subcommand(1);
  const auto add = [&](const char* name, bool named, const char* what, auto run) {
    auto* added = add_command(*group, name, what);
    if (named) added->add_option("NAME", a->name)->required()->check(not_empty);
    actions[added] = [a, run](const cli_options& o) { return run(o, *a); };
    return added;
  };
  auto* put =
      add("put", true, "create a collection, or change the settings that are given", run_collection_put);
  add_collection_settings(*put, *a);
  a->put = put;
  auto* remove = add("remove", true, "remove a collection; its keys stay, and are indexed like others",
                     run_collection_remove);
  for (auto* one : {put, remove}) {
    one->add_flag("--drop-vectors", a->drop_vectors, "confirm that keys may lose the vectors of clients");
    one->add_flag("--expose-keys", a->expose_keys,
                  "confirm that keys which leave the collection are indexed");
  }
  add("show", true, "show the settings of a collection", run_collection_show);
  add("list", false, "list all collections, with counts and indexing progress", run_collection_list);
}

} // namespace troupe::client
