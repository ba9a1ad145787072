#include "client/follow/source_rows.hpp"

#include "formats/import/fields.hpp"

#include <absl/strings/str_join.h>

#include <ranges>

namespace troupe::follow {

namespace {

/// A list of combinations becomes a condition for each, and planning many takes long.
constexpr std::size_t combinations_at_once_max = 200;

std::string selected(const std::vector<std::string>& columns) {
  return absl::StrJoin(columns, ", ",
                       [](std::string* out, const auto& one) { *out += "s." + sql_name(one); });
}

} // namespace

source_rows::source_rows(connection& db, const source& from) : db_(db), from_(from) {
  const auto keys = "SELECT " + selected(from.key.columns());
  const auto table = " FROM " + from.relation.name + " s";
  keys_query_ = keys + table;
  records_query_ = keys + ", to_jsonb(r.*), " +
                   (from.vector ? selected({from.vector->name}) + "::real[]" : "NULL") + table +
                   ", LATERAL (SELECT " + selected(from.columns) + ") r";
}

result<void> source_rows::check_privileges() {
  auto tried = db_.run(records_query_ + " LIMIT 0");
  if (tried || tried.error().kind != failure_kind::forbidden) return tried;
  const auto role = sql_name(db_.user());
  // The policies under a view apply to its owner.
  const auto facts = db_.row(R"(
      SELECT has_table_privilege(oid, 'SELECT'),
             CASE WHEN relkind = 'v' AND NOT EXISTS (
                    SELECT FROM pg_options_to_table(reloptions)
                    WHERE CASE option_name WHEN 'security_invoker' THEN option_value::bool END)
                  THEN pg_get_userbyid(relowner) ELSE current_user END
      FROM pg_class WHERE oid = $1)",
                             {std::to_string(from_.relation.id)});
  if (!facts) return facts.error();
  return failure{
      failure_kind::forbidden,
      tried.error().detail +
          (facts->front() == "t"
               ? ". If a policy hides rows, run: ALTER ROLE " + sql_name(facts->back()) + " BYPASSRLS"
               : ". Run: GRANT SELECT ON " + from_.relation.name + " TO " + role)};
}

failure source_rows::repeated_key(const std::string& key) const {
  return {failure_kind::invalid, "several rows of " + from_.relation.name + " have the key " +
                                     importer::in_quotes(key) +
                                     "; --key needs columns that tell all rows apart"};
}

result<text_row> source_rows::key_values_in(row_view row) const {
  text_row values;
  for (const auto& name : from_.key.columns()) {
    const auto value = row[values.size()];
    if (!value)
      return failure{failure_kind::invalid, "a row of " + from_.relation.name +
                                                " has no key, because its column " +
                                                importer::in_quotes(name) + " is NULL"};
    values.emplace_back(*value);
  }
  return values;
}

source_rows::row_sink source_rows::as_records(const record_sink& use) const {
  return [this, &use](row_view row) -> result<void> {
    const auto values = key_values_in(row);
    if (!values) return values.error();
    return use({from_.key.key_of(*values), row[values->size()].value(), row.back()});
  };
}

result<void> source_rows::read_all(const record_sink& use) {
  if (from_.may_repeat_keys) {
    const auto repeated =
        keys_query_ + " GROUP BY " + selected(from_.key.columns()) + " HAVING count(*) > 1 LIMIT 1";
    auto checked = db_.each_row(repeated, {}, [&](row_view row) -> result<void> {
      const auto values = key_values_in(row);
      return values ? repeated_key(from_.key.key_of(*values)) : values.error();
    });
    if (!checked) return checked;
  }
  return db_.each_row(records_query_, {}, as_records(use));
}

// The server infers the types of the parameters from the columns. Unlike a join with a list, these conditions
// also reach into a view that groups its rows.
result<void> source_rows::each_with(const std::string& query, const std::vector<std::string>& columns,
                                    const std::set<text_row>& values, const row_sink& use) {
  if (values.empty()) return {};
  if (columns.size() == 1) {
    std::vector<std::string> all;
    all.reserve(values.size());
    for (const auto& one : values)
      all.push_back(one.front());
    return db_.each_row(query + " WHERE " + selected(columns) + " = ANY($1)", {sql_array(all)}, use);
  }
  for (auto next = values.begin(); next != values.end();) {
    std::vector<std::string> alternatives;
    std::vector<std::string> parameters;
    for (; next != values.end() && alternatives.size() < combinations_at_once_max; ++next) {
      std::vector<std::string> marks;
      for (const auto& value : *next) {
        parameters.push_back(value);
        marks.push_back('$' + std::to_string(parameters.size()));
      }
      alternatives.push_back('(' + selected(columns) + ") = (" + absl::StrJoin(marks, ", ") + ')');
    }
    if (auto read = db_.each_row(query + " WHERE " + absl::StrJoin(alternatives, " OR "), parameters, use);
        !read)
      return read;
  }
  return {};
}

result<void> source_rows::read_keys(const std::set<text_row>& keys, const record_sink& use) {
  return each_with(records_query_, from_.key.columns(), keys, as_records(use));
}

result<std::vector<text_row>> source_rows::keys_of(const join& by, const std::set<text_row>& values,
                                                   std::size_t most) {
  std::vector<std::string> columns(by.source_columns.size());
  std::ranges::transform(by.source_columns, columns.begin(), &catalog::column::name);
  std::vector<text_row> keys;
  const auto read = each_with(keys_query_, columns, values, [&](row_view row) -> result<void> {
    auto key = key_values_in(row);
    if (!key) return key.error();
    if (keys.size() < most) keys.push_back(*std::move(key));
    return {};
  });
  if (!read) return read.error();
  return keys;
}

result<std::uint32_t> source_rows::dimension() {
  const auto& vector = from_.vector.value();
  if (vector.dimension != 0) return vector.dimension;
  const auto column = selected({vector.name});
  const auto first = db_.rows("SELECT cardinality(" + column + "::real[]) FROM " + from_.relation.name +
                              " s WHERE " + column + " IS NOT NULL LIMIT 1");
  if (!first) return first.error();
  return first->empty() ? 0 : static_cast<std::uint32_t>(std::stoul(first->front().front()));
}

} // namespace troupe::follow
