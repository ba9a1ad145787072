#include "client/follow/source.hpp"

#include "client/follow/view_check.hpp"
#include "formats/import/fields.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>

namespace troupe::follow {

namespace {

using importer::in_quotes;
using relation_kind = catalog::relation::kind;

failure unfit_source(std::string why) {
  return {failure_kind::invalid, std::move(why)};
}

result<catalog::column> column_named(const std::vector<catalog::column>& all, const catalog::relation& of,
                                     const std::string& option, const std::string& name) {
  const auto found = std::ranges::find(all, name, &catalog::column::name);
  if (found != all.end()) return *found;
  std::vector<std::string> names(all.size());
  std::ranges::transform(all, names.begin(), &catalog::column::name);
  return unfit_source(option + ": " + of.name + " has no column " + in_quotes(name) + "; it has " +
                      importer::listed_names(names));
}

failure refusal_for(const catalog::stream_obstacle& obstacle, const std::vector<std::string>& columns) {
  const auto& table = obstacle.tables.front();
  const auto alter = [&](const char* how) {
    return absl::StrJoin(obstacle.tables, "; ", [&](std::string* out, const auto& one) {
      absl::StrAppend(out, "ALTER TABLE ", one, " ", how);
    });
  };
  switch (obstacle.is) {
  case catalog::stream_obstacle::kind::unlogged:
    return unfit_source(table + " is not in the write-ahead log. Run: " + alter("SET LOGGED"));
  case catalog::stream_obstacle::kind::no_identity:
    return unfit_source(
        table + " has no replica identity, so a publication would make its updates fail. " +
        "Give it a primary key that is not deferrable, or run: " + alter("REPLICA IDENTITY FULL"));
  case catalog::stream_obstacle::kind::partitioned_without_key:
    return unfit_source(
        table +
        " has no primary key, so a publication would make the updates of a new partition fail. Run: " +
        alter("ADD PRIMARY KEY (...)"));
  case catalog::stream_obstacle::kind::virtual_column:
    return unfit_source(
        table + " has a virtual column and REPLICA IDENTITY FULL, so in a publication its updates fail. " +
        "With a unique index that has the columns of the key or the join, run: " +
        alter("REPLICA IDENTITY USING INDEX ..."));
  case catalog::stream_obstacle::kind::column_outside_identity: break;
  }
  return unfit_source("the replica identity of " + table + " does not have " +
                      importer::listed_names(columns) +
                      ", so its deletions could not be followed. Run: " + alter("REPLICA IDENTITY FULL"));
}

class source_description {
public:
  source_description(connection& db, const options& given) : db_(db), given_(given) {}

  result<source> run() {
    auto found = catalog::find(db_, given_.table);
    if (!found) return found.error();
    out_.relation = *std::move(found);
    if (!out_.relation.is_table() && !is_view()) return no_changes_of(out_.relation);
    auto columns = catalog::columns_of(db_, out_.relation.id);
    if (!columns) return columns.error();
    all_columns_ = *std::move(columns);
    if (auto chosen = choose_key(); !chosen) return chosen.error();
    if (auto chosen = choose_columns(); !chosen) return chosen.error();
    if (auto joined = is_view() ? join_tables_of_view() : join_itself(); !joined) return joined.error();
    return std::move(out_);
  }

private:
  bool is_view() const { return out_.relation.is == relation_kind::view; }
  static failure no_changes_of(const catalog::relation& one) {
    return unfit_source(one.name +
                        " is neither a table nor a plain view, so PostgreSQL does not report its changes");
  }

  result<void> choose_key() {
    const auto& name = out_.relation.name;
    if (given_.key.empty()) {
      if (is_view()) return unfit_source("a view has no primary key; name its columns, as in --key '{id}'");
      const auto primary = catalog::key_columns_of(db_, out_.relation.id);
      if (!primary) return primary.error();
      if (primary->empty())
        return unfit_source(name + " has no primary key. Run: ALTER TABLE " + name +
                            " ADD PRIMARY KEY (...)");
      out_.key = key_template::of_columns(*primary);
    } else if (auto parsed = key_template::parse(given_.key)) {
      out_.key = *std::move(parsed);
    } else {
      return parsed.error();
    }
    out_.definition += out_.key.text();
    for (const auto& one : out_.key.columns()) {
      const auto column = column_for_lookups("--key", one);
      if (!column) return column.error();
      if (column->may_be_null && !is_view())
        return unfit_source("--key: a row with NULL would have no key. Run: ALTER TABLE " + name + " ALTER " +
                            sql_name(one) + " SET NOT NULL");
    }
    const auto is_unique = is_view() ? true : catalog::are_unique(db_, out_.relation.id, out_.key.columns());
    if (!is_unique) return is_unique.error();
    if (*is_unique) return {};
    return unfit_source(
        "--key: several rows of " + name +
        " could have the same key. It needs all columns of the primary key, or of another unique index");
  }

  result<catalog::column> column_for_lookups(const std::string& option, const std::string& name) {
    auto found = own_column(option, name);
    if (!found || !found->family.empty()) return found;
    return unfit_source(option + ": rows cannot be looked up by " + in_quotes(name) +
                        ", which has the type " + found->type);
  }

  /// Returns a column of the source, on which the records then depend.
  result<catalog::column> own_column(const std::string& option, const std::string& name) {
    auto found = column_named(all_columns_, out_.relation, option, name);
    if (found) absl::StrAppend(&out_.definition, option, sql_name(name), found->type, found->version);
    return found;
  }

  result<void> choose_columns() {
    out_.columns = given_.columns;
    for (const auto& one : all_columns_)
      if (given_.columns.empty() && one.name != given_.vector) out_.columns.push_back(one.name);
    for (const auto& name : out_.columns)
      if (const auto column = own_column("--columns", name); !column) return column.error();
    if (given_.vector.empty()) return {};
    auto vector = own_column("--vector", given_.vector);
    if (!vector) return vector.error();
    out_.vector = *std::move(vector);
    return {};
  }

  result<void> join_itself() {
    if (!given_.joins.empty())
      return unfit_source("--join belongs to a view. Create one that joins the tables, and follow that");
    return add_join(out_.relation, out_.key.columns(), out_.key.columns());
  }

  result<void> join_tables_of_view() {
    out_.may_repeat_keys = true;
    for (const auto& text : given_.joins)
      if (auto added = add_join(text); !added) return added;
    const auto used = catalog::read_by(db_, out_.relation.id);
    if (!used) return used.error();
    std::vector<std::string> missed;
    for (const auto& one : *used) {
      out_.definition += one.version;
      if (one.is == relation_kind::view || joined_.contains(one.id)) continue;
      if (!one.is_table()) return no_changes_of(one);
      missed.push_back(one.name);
    }
    if (missed.empty()) return check_view(db_, out_, *used);
    return unfit_source(
        "the view reads " + absl::StrJoin(missed, ", ") + ", whose changes would be missed. Add --join " +
        missed.front() +
        ":COLUMN=VIEW_COLUMN for a column that tells which rows of the view a row concerns, " +
        "or --join '" + missed.front() + ":*' to compare all records after each of its changes");
  }

  /// Reads TABLE:COLUMN=VIEW_COLUMN,... or TABLE:*.
  result<void> add_join(const std::string& text) {
    auto malformed =
        unfit_source("--join is written as in comments:ticket_id=id, and not as " + in_quotes(text));
    const auto colon = text.rfind(':');
    if (colon == std::string::npos) return malformed;
    std::vector<std::string> own;
    std::vector<std::string> of_source;
    if (const auto pairs = text.substr(colon + 1); pairs != "*")
      for (const auto one : absl::StrSplit(pairs, ',')) {
        const std::vector<std::string> sides = absl::StrSplit(one, '=');
        if (sides.size() != 2) return malformed;
        own.push_back(sides[0]);
        of_source.push_back(sides[1]);
      }
    const auto table = catalog::find(db_, text.substr(0, colon));
    if (!table) return table.error();
    if (!table->is_table()) return unfit_source("--join: " + table->name + " is no table");
    return add_join(*table, own, of_source);
  }

  result<void> add_join(const catalog::relation& table, const std::vector<std::string>& own,
                        const std::vector<std::string>& of_source) {
    join made{.table = table.name, .id = table.id, .members = {}, .own_columns = {}, .source_columns = {}};
    const auto is_joined = [&](const std::string& name) { return std::ranges::contains(of_source, name); };
    made.gives_keys = std::ranges::all_of(out_.key.columns(), is_joined);
    const auto table_columns = catalog::columns_of(db_, table.id);
    if (!table_columns) return table_columns.error();
    for (const auto& name : made.gives_keys ? out_.key.columns() : of_source) {
      const auto& own_name =
          own.at(static_cast<std::size_t>(std::ranges::find(of_source, name) - of_source.begin()));
      const auto from = column_named(*table_columns, table, "--join", own_name);
      const auto to = column_for_lookups("--join", name);
      if (!from || !to) return from ? to.error() : from.error();
      if (from->family != to->family)
        return unfit_source("--join: " + in_quotes(own_name) + " is " + from->type + ", but " +
                            in_quotes(name) + " is " + to->type +
                            "; join columns of one type, or write --join '" + table.name + ":*'");
      if (from->is_generated)
        return unfit_source("PostgreSQL does not report the generated column " + in_quotes(own_name) +
                            " of " + table.name);
      // The records that such a change removes from the view are found by a search.
      if (!made.gives_keys && !((to->is_number || to->is_text) && std::ranges::contains(out_.columns, name)))
        return unfit_source("--join: " + in_quotes(name) +
                            " is not the whole key, so it has to be a number, a text " +
                            "or a UUID, and among the stored columns");
      const bool is_padded = to->family == "numeric" || to->family == "bpchar";
      if (is_view() && (from->has_spellings || to->has_spellings || (is_padded && from->type != to->type))) {
        // That search compares numbers by their values, but texts by their bytes.
        if (!made.gives_keys && to->is_text)
          return unfit_source("--join: equal values of " + in_quotes(name) +
                              " may be spelt differently; write --join '" + table.name + ":*'");
        made.has_spellings = made.gives_keys;
      }
      made.own_columns.push_back(own_name);
      made.source_columns.push_back(*to);
    }
    if (auto found = find_members(table, made); !found) return found;
    out_.joins.push_back(std::move(made));
    return {};
  }

  result<void> find_members(const catalog::relation& table, join& made) {
    const auto family = catalog::family_of(db_, table.id);
    if (!family) return family.error();
    const auto obstacle = catalog::obstacle_in(db_, *family, made.own_columns);
    if (!obstacle) return obstacle.error();
    if (*obstacle) return refusal_for(**obstacle, made.own_columns);
    for (const auto& one : *family) {
      if (!one.is_table()) return no_changes_of(one);
      joined_.insert(one.id);
      absl::StrAppend(&out_.definition, " ", one.id, one.version);
      if (one.is == relation_kind::table) made.members.insert(one.id);
    }
    for (const auto& name : made.own_columns)
      out_.definition += sql_name(name);
    // The constraints of a table do not cover those that inherit from it.
    if (table.is == relation_kind::table && family->size() > 1) out_.may_repeat_keys = true;
    return {};
  }

  connection& db_;
  const options& given_;
  std::vector<catalog::column> all_columns_;
  std::set<relation_id> joined_;
  source out_;
};

} // namespace

result<source> describe_source(connection& db, const options& given) {
  return source_description{db, given}.run();
}

} // namespace troupe::follow
