#pragma once

// The input of an import as a sequence of items: a table, a sheet, JSON records, dump lines or a directory.

#include "formats/files/byte_source.hpp"
#include "formats/import/fields.hpp"
#include "formats/import/options.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace troupe::importer {

/// The operations on one key: a put, perhaps with its vectors, or a delete.
struct item {
  std::vector<operation> operations;
  place where;

  /// Empty if the record lacks its key.
  const std::string& key() const;
  /// Null for a delete.
  const put_operation* put() const { return std::get_if<put_operation>(&operations.front()); }
  /// The value if it is a JSON object, and else an empty view.
  std::string_view object() const;
};

/// Merged cells of a sheet, counted from 1.
struct cell_span {
  std::uint64_t first_row = 0;
  std::uint64_t last_row = 0;
  std::uint64_t first_column = 0;
  std::uint64_t last_column = 0;
};

/// What lies around the text.
struct file_origin {
  std::string compression{};
  std::string member{}; ///< of a ZIP archive
  std::string sheet{};
  std::vector<std::string> sheets{};   ///< empty unless it is a workbook
  std::vector<std::string> warnings{}; ///< become those of the description
  std::vector<std::string> members{};  ///< the tables of a ZIP archive that has several
  std::vector<cell_span> spans{};      ///< those of several columns, where the header may be
};

/// What was detected.
struct description {
  format form = format::dump;
  std::string encoding{};        ///< empty for a directory
  char delimiter = 0;            ///< of a table
  std::uint64_t header_line = 0; ///< 0: there is no header
  /// Of a table or JSON records; nothing: the row number is the key.
  std::optional<std::string> key_field{};
  std::vector<std::pair<std::string, column_type>> columns{};
  std::vector<std::string> warnings{};
  std::string records{}; ///< the path of their array
  file_origin origin{};
  std::vector<choice> suggestions{}; ///< for a preview
  /// Of a table: a JSON object with all the fields that its records can have.
  std::string shape{};
  // What a sync has to know before it deletes.
  std::uint64_t record_count = 0; ///< of a table or JSON records
  std::string damage{};           ///< a sign that records are missing; empty: there is none
  bool ends_within_line = false;  ///< of a table
};

/// Is told the bytes that are read, and all of them, or 0 if that is not known.
using progress_sink = std::function<void(std::uint64_t done, std::uint64_t total)>;

/// Call analyse() once, then read the items any number of times: rewind(), next(). Holds one item at a time.
/// After an error it is of no further use.
class source {
public:
  source() = default;
  source(const source&) = delete;
  source& operator=(const source&) = delete;
  virtual ~source() = default;

  /// Reads all of the input if types or the key depend on that.
  virtual result<void> analyse(const progress_sink&) { return {}; }
  virtual result<void> rewind() = 0;
  /// False at the end.
  virtual result<bool> next(item& into) = 0;

  virtual const std::string& name() const = 0;
  /// As for a progress_sink.
  virtual std::uint64_t position() const = 0;
  virtual std::uint64_t size() const = 0;
  /// Complete after analyse().
  const description& about() const { return about_; }
  /// The same error, beginning with name().
  error named(error why) const;
  /// Before analyse().
  void set_origin(file_origin origin);

protected:
  description& describe() { return about_; }

private:
  description about_;
};

/// `path`: a file or a directory, or as for byte_source::open_argument. A pipe is copied to a temporary file.
result<std::unique_ptr<source>> open_source(const std::string& path, const options& given);
result<std::unique_ptr<source>> open_source(files::byte_source bytes, const options& given);

} // namespace troupe::importer
