#pragma once

// Questions to PostgreSQL's system catalogs.

#include "client/follow/pgoutput.hpp"

namespace troupe::follow::catalog {

struct relation {
  enum class kind : char { table = 'r', partitioned = 'p', view = 'v' }; ///< or another of pg_class.relkind

  relation_id id = 0;
  std::string name; ///< with its schema, as SQL takes it
  kind is = kind::table;
  std::uint64_t rows = 0; ///< an estimate; 0: unknown
  std::string version;    ///< changes with the query of a view, and when a partition is attached

  bool is_table() const { return is == kind::table || is == kind::partitioned; }
};

struct column {
  std::string name;
  std::string type;
  bool is_number = false;
  bool is_text = false; ///< JSON has its text form as a string
  bool is_generated = false;
  std::uint32_t dimension = 0; ///< of a vector of pgvector; 0: not declared
  std::string version;         ///< changes whenever the column or the labels of its enum are altered
  bool may_be_null = true;
  /// Types with the same one write a value in the same way. Empty: a list of values cannot be looked up.
  std::string family;
  bool has_spellings = false; ///< Equal values may have different text forms, as with citext.
};

/// Takes a name exactly as it is, or else as SQL does.
result<relation> find(connection& db, const std::string& name);
result<std::vector<column>> columns_of(connection& db, relation_id id);
/// Returns the table, and all its partitions and inheriting tables.
result<std::vector<relation>> family_of(connection& db, relation_id id);
/// Returns the view, and the tables and views that it reads, also through other views.
result<std::vector<relation>> read_by(connection& db, relation_id view);
/// Returns the columns of the primary key, or else of the replica identity's index. There may be none.
result<std::vector<std::string>> key_columns_of(connection& db, relation_id id);
/// Returns whether a unique index has no other columns than these.
result<bool> are_unique(connection& db, relation_id id, const std::vector<std::string>& columns);

struct stream_obstacle {
  std::vector<std::string> tables; ///< all that have it
  enum class kind : std::uint8_t {
    unlogged,
    partitioned_without_key,
    no_identity,
    virtual_column,
    column_outside_identity
  } is;
};
/// Returns why the changes of one of these tables would not all come with these columns, or why a publication
/// would harm it.
result<std::optional<stream_obstacle>> obstacle_in(connection& db, const std::vector<relation>& tables,
                                                   const std::vector<std::string>& columns);

} // namespace troupe::follow::catalog
