#pragma once

// The table or view that is followed, and the tables whose changes concern it.

#include "client/follow/catalog.hpp"
#include "client/follow/key_template.hpp"
#include "client/follow/options.hpp"

#include <set>

namespace troupe::follow {

/// Says which rows of the source a changed row of a table concerns: those that have its `own_columns` in
/// their `source_columns`. Without any columns, it may concern all of them.
struct join {
  std::string table; ///< as SQL takes it
  relation_id id = 0;
  std::set<relation_id> members; ///< that table, or its partitions: those whose changes are in the stream
  std::vector<std::string> own_columns;
  std::vector<catalog::column> source_columns;
  bool gives_keys = false;    ///< The source columns are those of the key, in their order.
  bool has_spellings = false; ///< Equal values may be spelt differently on the two sides, as with citext.
};

struct source {
  catalog::relation relation;
  key_template key;
  bool may_repeat_keys = false;     ///< No constraint prevents that.
  std::vector<std::string> columns; ///< of the records
  std::optional<catalog::column> vector;
  std::vector<join> joins; ///< A table has one, with itself.
  /// Changes whenever records may have changed without a word in the stream, as by ALTER TABLE.
  std::string definition;
};

/// Reads the catalogs. Refuses a source whose changes cannot all be followed, or whose tables a publication
/// would harm, with the statement that mends it.
result<source> describe_source(connection& db, const options& given);

} // namespace troupe::follow
