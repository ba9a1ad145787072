#pragma once

// A connection to PostgreSQL, on libpq. A failure that may pass by itself, such as a restart of the server,
// has the kind `unavailable`; a missing privilege is `forbidden`, and any other refusal `invalid`.

#include "client/failure.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

struct pg_conn;

namespace troupe::follow {

using client::failure;
using client::failure_kind;
using client::result;

/// The fields of a row in their text form; none stands for NULL.
using row_view = std::span<const std::optional<std::string_view>>;
/// A row in which NULL has become an empty text.
using text_row = std::vector<std::string>;

/// Returns a name in double quotation marks, as SQL takes any identifier.
std::string sql_name(std::string_view name);
/// Returns the text form of an array, for a parameter.
std::string sql_array(std::span<const std::string> elements);

/// Belongs to one thread.
class connection {
public:
  enum class purpose : std::uint8_t { queries, replication };

  /// `address` is a URL or a connection string of libpq. No failure shows its password. Both purposes get the
  /// same settings, so that a value has one text form.
  static result<connection> open(const std::string& address, purpose use);

  /// Runs a statement, and gives each row to `use` as it arrives. If that fails, the connection is of no
  /// further use.
  result<void> each_row(const std::string& statement, const std::vector<std::string>& parameters,
                        const std::function<result<void>(row_view)>& use);
  result<std::vector<text_row>> rows(const std::string& statement,
                                     const std::vector<std::string>& parameters = {});
  /// Precondition: the statement returns exactly one row.
  result<text_row> row(const std::string& statement, const std::vector<std::string>& parameters = {});
  result<void> run(const std::string& statement, const std::vector<std::string>& parameters = {});

  /// Returns whether the last statement has failed for a value, such as a parameter that its type lacks.
  bool has_refused_data() const { return has_refused_data_; }

  // These are for a replication connection, whose statements take no parameters.
  /// Runs START_REPLICATION.
  result<void> start_stream(const std::string& statement);
  /// Returns the next message of the stream, or an empty text if none comes in time. It is valid until the
  /// next call.
  result<std::string_view> receive(std::chrono::milliseconds wait);
  result<void> send(std::string_view message);

  int major_version() const;
  std::string user() const;
  std::string database() const;
  /// Returns application_name, by which the server may choose its synchronous standbys.
  std::string application() const;

private:
  explicit connection(pg_conn* opened);
  failure broken() const;

  std::unique_ptr<pg_conn, void (*)(pg_conn*)> server_;
  std::unique_ptr<char, void (*)(void*)> message_;
  bool has_refused_data_ = false;
};

} // namespace troupe::follow
