#include "client/follow/catalog.hpp"

#include "formats/import/fields.hpp"

namespace troupe::follow::catalog {

namespace {

/// `ids` is a common table expression that is named "chosen", and has the column "id".
result<std::vector<relation>> relations_in(connection& db, const std::string& ids,
                                           const std::string& parameter) {
  const auto rows = db.rows("WITH RECURSIVE " + ids + R"(
      SELECT c.oid, format('%I.%I', n.nspname, c.relname), c.relkind, greatest(c.reltuples, 0)::bigint,
             concat((SELECT md5(ev_action::text) FROM pg_rewrite
                     WHERE ev_class = c.oid AND rulename = '_RETURN'),
                    ARRAY(SELECT xmin::text FROM pg_inherits WHERE inhrelid = c.oid ORDER BY inhseqno))
      FROM chosen JOIN pg_class c ON c.oid = chosen.id JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE c.relkind NOT IN ('S', 'c') ORDER BY c.oid)",
                            {parameter});
  if (!rows) return rows.error();
  std::vector<relation> all;
  for (const auto& one : *rows)
    all.push_back({static_cast<relation_id>(std::stoul(one[0])), one[1],
                   static_cast<relation::kind>(one[2].at(0)), std::stoull(one[3]), one[4]});
  return all;
}

/// The names of the key columns of the index `i`, in their order.
constexpr std::string_view indexed_names = R"(
    ARRAY(SELECT a.attname::text FROM unnest(i.indkey) WITH ORDINALITY AS k(number, place)
          LEFT JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.number
          WHERE k.place <= i.indnkeyatts ORDER BY k.place))";

} // namespace

result<relation> find(connection& db, const std::string& name) {
  const auto found = relations_in(
      db, "chosen(id) AS (SELECT coalesce(to_regclass(quote_ident($1)), to_regclass($1))::oid)", name);
  if (!found) return found.error();
  if (!found->empty()) return found->front();
  return failure{failure_kind::invalid, "the database " + db.database() + " has no table or view " +
                                            importer::in_quotes(name) +
                                            "; write SCHEMA.NAME for one outside of the search path"};
}

result<std::vector<column>> columns_of(connection& db, relation_id id) {
  const auto rows = db.rows(R"(
      SELECT a.attname, format_type(a.atttypid, a.atttypmod), t.typcategory = 'N' AND t.typname <> 'money',
             t.typcategory IN ('S', 'E') OR t.typname = 'uuid', a.attgenerated <> '',
             CASE WHEN t.typname IN ('vector', 'halfvec') THEN greatest(a.atttypmod, 0) ELSE 0 END,
             concat(a.xmin, ARRAY(SELECT enumlabel FROM pg_enum
                                  WHERE enumtypid IN (base.oid, base.typelem) ORDER BY oid)),
             NOT a.attnotnull,
             CASE WHEN t.typcategory IN ('A', 'C') OR (t.typcategory = 'E' AND t.typtype = 'd') THEN ''
                  WHEN base.typname IN ('int2', 'int4', 'int8') THEN 'integer'
                  WHEN base.typname = 'varchar' THEN 'text' ELSE base.typname::text END,
             base.typname IN ('citext', 'interval')
               OR (base.typname IN ('numeric', 'bpchar') AND greatest(a.atttypmod, t.typtypmod) < 0)
               OR EXISTS (SELECT FROM pg_collation WHERE oid = a.attcollation AND NOT collisdeterministic)
      FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
      JOIN pg_type base ON base.oid = CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.oid END
      WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum)",
                            {std::to_string(id)});
  if (!rows) return rows.error();
  std::vector<column> all;
  for (const auto& one : *rows)
    all.push_back({one[0], one[1], one[2] == "t", one[3] == "t", one[4] == "t",
                   static_cast<std::uint32_t>(std::stoul(one[5])), one[6], one[7] == "t", one[8],
                   one[9] == "t"});
  return all;
}

result<std::vector<relation>> family_of(connection& db, relation_id id) {
  return relations_in(
      db,
      "chosen(id) AS (SELECT $1::oid UNION SELECT inhrelid FROM pg_inherits JOIN chosen ON inhparent = id)",
      std::to_string(id));
}

result<std::vector<relation>> read_by(connection& db, relation_id view) {
  return relations_in(db, R"(
      chosen(id) AS (SELECT $1::oid UNION
        SELECT d.refobjid FROM chosen
        JOIN pg_rewrite r ON r.ev_class = chosen.id AND r.rulename = '_RETURN'
        JOIN pg_depend d ON d.classid = 'pg_rewrite'::regclass AND d.objid = r.oid
                            AND d.refclassid = 'pg_class'::regclass))",
                      std::to_string(view));
}

result<std::vector<std::string>> key_columns_of(connection& db, relation_id id) {
  const auto rows = db.rows("SELECT unnest((SELECT " + std::string{indexed_names} + R"(
      FROM pg_index i WHERE indrelid = $1 AND (indisprimary OR indisreplident)
      ORDER BY indisprimary DESC LIMIT 1)))",
                            {std::to_string(id)});
  if (!rows) return rows.error();
  std::vector<std::string> names;
  for (const auto& one : *rows)
    names.push_back(one[0]);
  return names;
}

result<bool> are_unique(connection& db, relation_id id, const std::vector<std::string>& columns) {
  const auto found = db.row("SELECT EXISTS (SELECT FROM pg_index i WHERE indrelid = $1 AND indisunique AND "
                            "indisvalid AND indpred IS NULL AND " +
                                std::string{indexed_names} + " <@ $2::text[])",
                            {std::to_string(id), sql_array(columns)});
  if (!found) return found.error();
  return found->front() == "t";
}

result<std::optional<stream_obstacle>> obstacle_in(connection& db, const std::vector<relation>& tables,
                                                   const std::vector<std::string>& columns) {
  std::vector<std::string> ids;
  ids.reserve(tables.size());
  for (const auto& one : tables)
    ids.push_back(std::to_string(one.id));
  // The numbers are those of stream_obstacle::kind. A deferrable primary key is no replica identity.
  const auto rows = db.rows(R"(
      SELECT * FROM (SELECT c.oid::regclass, CASE
        WHEN c.relpersistence <> 'p' THEN 0
        WHEN c.relkind = 'p' THEN CASE WHEN NOT EXISTS (
          SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate) THEN 1 END
        WHEN c.relreplident = 'f' THEN CASE WHEN EXISTS (
          SELECT FROM pg_attribute WHERE attrelid = c.oid AND attgenerated = 'v') THEN 3 END
        WHEN i.indrelid IS NULL THEN 2
        WHEN NOT $2::text[] <@ )" +
                                std::string{indexed_names} + R"( THEN 4 END AS kind
      FROM pg_class c LEFT JOIN pg_index i ON i.indrelid = c.oid AND i.indisvalid AND i.indimmediate
           AND CASE c.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident END
      WHERE c.oid = ANY($1::oid[]) AND c.relkind IN ('r', 'p')) tables
      WHERE kind IS NOT NULL ORDER BY kind, 1)",
                            {sql_array(ids), sql_array(columns)});
  if (!rows) return rows.error();
  if (rows->empty()) return std::nullopt;
  stream_obstacle first{{}, static_cast<stream_obstacle::kind>(std::stoi(rows->front()[1]))};
  for (const auto& one : *rows)
    if (one[1] == rows->front()[1]) first.tables.push_back(one[0]);
  return first;
}

} // namespace troupe::follow::catalog
