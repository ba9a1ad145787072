// troupe follow: keeps a collection equal to a table of PostgreSQL. client/follow/ does the work.

#include "client/cli/interrupt.hpp"
#include "client/cli/loader.hpp"
#include "client/cli/options.hpp"
#include "client/cli/progress.hpp"
#include "client/follow/follower.hpp"

namespace troupe::client {

namespace {

struct follow_arguments : cli_options {
  follow::options followed;
  bool remove = false;
};

/// The default collection has the name of the table, without its schema.
result<follow::options> with_collection(follow::options given) {
  if (given.collection.empty()) {
    given.collection = given.table.substr(given.table.rfind('.') + 1);
    std::erase(given.collection, '"');
  }
  if (const auto valid = validate_name(given.collection, "a collection"); !valid)
    return failure{failure_kind::invalid, valid.error().detail + "; name one with --collection"};
  return given;
}

exit_code remove_follower(const cli_options& o, const follow::options& given) {
  const auto removed = follow::remove_slot(given);
  if (!removed) return say(o, removed.error());
  const auto& [name, existed] = *removed;
  if (!existed) return say(o, {failure_kind::conflict, "there is no slot and no publication " + name});
  if (!o.json_output) return show_change(o, "removed the slot and the publication " + name + '\n');
  return show_change(o, net::json_object([&](net::json_writer& out) { out.add("removed", name); }) + '\n');
}

exit_code run_follow(const follow_arguments& o) {
  const auto given = with_collection(o.followed);
  if (!given) return say(o, given.error());
  if (o.remove) return remove_follower(o, *given);
  std::optional<progress> line;
  std::string pass;
  const follow::observer user{.note = [&](const std::string& text) { report(o, "note", text); },
                              .progress =
                                  [&](const std::string& what, std::uint64_t done, std::uint64_t total) {
                                    if (what != pass) line.reset();
                                    if (!line && !what.empty()) line.emplace(o, what, progress::unit::keys);
                                    pass = what;
                                    if (line) line->show(done, total);
                                  }};
  // It is set before other threads exist, and outlives them.
  static follow::follower* running = nullptr;
  auto& busy = end_when_interrupted([] {
    if (running != nullptr) running->hand_over();
  });
  std::unique_lock starting{busy};
  client store{o.endpoints, options_for_loading(o)};
  follow::follower follower{store, *given, user};
  running = &follower;
  starting.unlock();
  const auto why = follower.run();
  const std::lock_guard ending{busy};
  running = nullptr;
  return say(o, why);
}

} // namespace

void add_follow_command(CLI::App& app, cli_actions& actions) {
  const auto given = std::make_shared<follow_arguments>();
  auto& o = given->followed;
  auto* command =
      add_command(app, "follow",
                  "keep a collection equal to a table of PostgreSQL\n"
                  "It copies the table, and then applies each committed change until it is stopped.");
  const auto add = [&](const char* name, const char* type, auto& into, const char* what) {
    return command->add_option(name, into, what)->type_name(type)->check(not_empty);
  };
  command->add_option("DATABASE", o.address, "a URL or connection string of libpq: postgresql://app@db/shop")
      ->check(not_empty)
      ->required();
  add("--table", "NAME", o.table, "the table or view")->required();
  add("--collection", "NAME", o.collection, "where its records go; by default the name of the table");
  const std::array of_records{
      add("--key", "TEMPLATE", o.key, "such as '{tenant}/{id}'; by default the primary key, with slashes"),
      add("--columns", "NAME,...", o.columns, "store only these columns")
          ->delimiter(',')
          ->allow_extra_args(false),
      add("--vector", "COLUMN", o.vector,
          "a column of pgvector, or an array of numbers: the vector of the record"),
      add("--join", "TABLE:COLUMN=VIEW_COLUMN", o.joins,
          "a table that the view reads, and the rows that its changes concern; may be repeated")
          ->allow_extra_args(false),
      command->add_option("--max-deletes", o.max_deletes, "records that a repair may delete; by default half")
          ->transform(natural_number)
          ->type_name("NUMBER")};
  add("--slot", "NAME", o.slot,
      "name the slot and the publication troupe_NAME, and not after database and collection");
  auto* remove =
      command->add_flag("--remove", given->remove, "drop the slot and the publication, and keep the records");
  for (auto* one : of_records)
    remove->excludes(one);
  actions[command] = run_with(given, run_follow);
}

} // namespace troupe::client
