#pragma once

// Reads the rows of a source as records. Each statement sees the newest commits, so a record that is read
// again is never older than before. There is no transaction around them: its snapshot would find a table
// empty that is rewritten or truncated meanwhile.

#include "client/follow/source.hpp"

namespace troupe::follow {

struct record {
  std::string key;                        ///< without the prefix of the collection
  std::string_view json;                  ///< as to_jsonb() writes it
  std::optional<std::string_view> vector; ///< the text of an array of floats
};
/// The views of a record last until it returns. Its failure ends the reading, and the use of the connection.
using record_sink = std::function<result<void>(const record&)>;

/// The connection and the source must outlive it.
class source_rows {
public:
  source_rows(connection& db, const source& from);

  /// Fails unless the role may read all that is needed.
  result<void> check_privileges();
  /// Also fails if two rows have the same key.
  result<void> read_all(const record_sink& use);
  /// Reads the rows with these values in the columns of the key.
  result<void> read_keys(const std::set<text_row>& keys, const record_sink& use);
  /// Returns the keys of the rows that have some of these values in the source columns of a join, but no more
  /// than `most`.
  result<std::vector<text_row>> keys_of(const join& by, const std::set<text_row>& values, std::size_t most);
  /// Returns the size of the vectors, or 0 if neither their type nor a row tells it.
  result<std::uint32_t> dimension();

  failure repeated_key(const std::string& key) const;

private:
  using row_sink = std::function<result<void>(row_view)>;

  /// Runs a query for the rows whose columns have one of these combinations of values.
  result<void> each_with(const std::string& query, const std::vector<std::string>& columns,
                         const std::set<text_row>& values, const row_sink& use);
  /// Returns the values of the key, with which each row of a query begins.
  result<text_row> key_values_in(row_view row) const;
  row_sink as_records(const record_sink& use) const;

  connection& db_;
  const source& from_;
  std::string keys_query_;
  std::string records_query_;
};

} // namespace troupe::follow
