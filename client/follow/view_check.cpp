#include "client/follow/view_check.hpp"

#include "formats/import/fields.hpp"

#include <algorithm>

namespace troupe::follow {

namespace {

/// The catalogs record only that a view uses a table, and nothing about built-in functions. So these checks
/// also look into the text of its query tree, `ev_action`. They pass if a version writes that otherwise.
class view_check {
public:
  view_check(connection& db, const source& view, const std::vector<catalog::relation>& used)
      : db_(db), view_(view) {
    std::vector<std::string> ids;
    ids.reserve(used.size());
    for (const auto& one : used)
      ids.push_back(std::to_string(one.id));
    used_ = sql_array(ids);
  }

  result<void> run() {
    if (auto checked = check_functions(); !checked) return checked;
    if (auto checked = check_independent_rows(); !checked) return checked;
    for (const auto& one : view_.joins) {
      if (is_compared(one.id)) continue;
      if (auto checked = check_uses(one); !checked) return checked;
      if (auto checked = check_columns(one); !checked) return checked;
    }
    return {};
  }

private:
  static failure stale(std::string why) { return {failure_kind::invalid, std::move(why)}; }

  /// Returns whether each change of the table makes the follower compare all records.
  bool is_compared(relation_id table) const {
    return std::ranges::any_of(view_.joins,
                               [&](const join& one) { return one.id == table && one.own_columns.empty(); });
  }

  result<void> check_functions() {
    // The values 0 to 8 of SQLVALUEFUNCTION are CURRENT_DATE and its like.
    const auto found = db_.rows(R"(
        SELECT p.oid::regprocedure::text, p.pronamespace = 'pg_catalog'::regnamespace
        FROM pg_rewrite r, regexp_matches(ev_action::text, ':funcid (\d+)', 'g') called
        JOIN pg_proc p ON p.oid = called[1]::oid JOIN pg_language l ON l.oid = p.prolang
        WHERE r.ev_class = ANY($1::oid[]) AND r.rulename = '_RETURN' AND p.provolatile <> 'i'
          AND CASE WHEN p.pronamespace = 'pg_catalog'::regnamespace
                   THEN p.proname ~ '^(now|age|timeofday|(clock|statement|transaction)_timestamp)$'
                   ELSE l.lanname NOT IN ('c', 'internal') END
        UNION ALL SELECT 'the current time', true FROM pg_rewrite
        WHERE ev_class = ANY($1::oid[]) AND ev_action::text ~ 'SQLVALUEFUNCTION :op [0-8] ')",
                                {used_});
    if (!found) return found.error();
    if (found->empty()) return {};
    const auto& name = found->front()[0];
    if (found->front()[1] == "t")
      return stale(
          "the view uses " + name +
          ", and nothing reports that time passes. Store the time itself, and compare it with now in "
          "the filters of your searches");
    return stale("the view calls " + name +
                 ", and nothing reports the changes of what that reads. Write its query into the view; or if "
                 "its result depends only on its arguments, run: ALTER FUNCTION " +
                 name + " IMMUTABLE");
  }

  result<void> check_independent_rows() {
    const auto is_by_key = [&](const join& one) { return one.gives_keys && !is_compared(one.id); };
    const auto by_key = std::ranges::find_if(view_.joins, is_by_key);
    if (by_key == view_.joins.end()) return {};
    // The outermost query has the first of these flags, and the last of the limits.
    const auto found = db_.row(R"(
        SELECT (regexp_match(ev_action::text, ':hasWindowFuncs (\w+)'))[1] = 'true'
               OR (regexp_match(ev_action::text, '.*:limitCount (.)'))[1] = '{'
        FROM pg_rewrite WHERE ev_class = $1 AND rulename = '_RETURN')",
                               {std::to_string(view_.relation.id)});
    if (!found) return found.error();
    if (found->front() != "t") return {};
    return stale("the view has a window function or LIMIT, so a change of one row may change others. Join " +
                 by_key->table + " by the columns of PARTITION BY, or write --join '" + by_key->table +
                 ":*'");
  }

  result<void> check_uses(const join& checked) {
    const auto found = db_.row(R"(
        WITH RECURSIVE uses(id) AS (SELECT $1::oid UNION ALL
          SELECT named[1]::oid FROM uses JOIN pg_rewrite r ON r.ev_class = uses.id AND r.rulename = '_RETURN',
                 regexp_matches(ev_action::text, ':rtekind 0 :relid (\d+)', 'g') named
          WHERE named[1]::oid <> uses.id)
        SELECT count(*) FROM uses WHERE id = $2)",
                               {std::to_string(view_.relation.id), std::to_string(checked.id)});
    if (!found) return found.error();
    if (std::ranges::count(view_.joins, checked.id, &join::id) >= std::stol(found->front())) return {};
    return stale("the view reads " + checked.table + " in " + found->front() +
                 " places. Give a --join for each of them, also if they are alike, or write --join '" +
                 checked.table + ":*'");
  }

  /// `comments:id=id` is a usual slip for `comments:ticket_id=id`.
  result<void> check_columns(const join& checked) {
    if (checked.own_columns.size() != 1) return {};
    for (const auto& other : view_.joins) {
      if (other.id == checked.id || other.own_columns.size() != 1 ||
          other.source_columns[0].name != checked.source_columns[0].name)
        continue;
      const auto references = db_.rows(R"(
          SELECT own.attname FROM pg_constraint k
          JOIN pg_attribute own ON own.attrelid = k.conrelid AND ARRAY[own.attnum] = k.conkey
          JOIN pg_attribute target ON target.attrelid = k.confrelid AND ARRAY[target.attnum] = k.confkey
          WHERE k.conrelid = $1 AND k.confrelid = $2 AND target.attname = $3 AND NOT EXISTS (
            SELECT FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY(conkey)
            WHERE conrelid = $1 AND contype = 'f' AND attname = $4))",
                                       {std::to_string(checked.id), std::to_string(other.id),
                                        other.own_columns[0], checked.own_columns[0]});
      if (!references) return references.error();
      if (!references->empty())
        return wrong_column(checked, "its foreign key to " + other.table + " is " +
                                         importer::in_quotes(references->front()[0]));
    }
    const auto unused = db_.row(R"(
        SELECT bool_and(a.attname <> $3) FROM pg_rewrite r
        JOIN pg_depend d ON d.classid = 'pg_rewrite'::regclass AND d.objid = r.oid
                            AND d.refclassid = 'pg_class'::regclass AND d.refobjid = $2
        JOIN pg_attribute a ON a.attrelid = d.refobjid AND a.attnum = d.refobjsubid
        WHERE r.ev_class = ANY($1::oid[]))",
                                {used_, std::to_string(checked.id), checked.own_columns[0]});
    if (!unused) return unused.error();
    return unused->front() == "t" ? wrong_column(checked, "the view does not use that column")
                                  : result<void>{};
  }

  static failure wrong_column(const join& checked, const std::string& why) {
    return stale("--join: " + importer::in_quotes(checked.own_columns[0]) + " of " + checked.table +
                 " does not seem to tell which rows a change concerns, since " + why +
                 ". Name the column that does, or write --join '" + checked.table + ":*'");
  }

  connection& db_;
  const source& view_;
  std::string used_; ///< the ids of the view and of all that it reads, as an array
};

} // namespace

result<void> check_view(connection& db, const source& view, const std::vector<catalog::relation>& used) {
  return view_check{db, view, used}.run();
}

} // namespace troupe::follow
