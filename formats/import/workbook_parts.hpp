#pragma once

// What the sheets of an Excel workbook refer to: their names, the shared strings, and the formats of cells.

#include "formats/import/cell_formats.hpp"
#include "formats/import/packed_files.hpp"
#include "formats/import/xml_part.hpp"

#include <deque>

namespace troupe::importer {

struct worksheet {
  std::string name;
  zip_member part;
  bool hidden = false;
};

struct workbook_parts {
  std::vector<worksheet> sheets; ///< at least one
  std::deque<std::string> strings;
  std::vector<cell_format> formats; ///< by the style of a cell
  bool from_1904 = false;
};

bool is_workbook(const std::vector<zip_member>& members);
result<workbook_parts> read_workbook_parts(const packed_file& file, const std::vector<zip_member>& members);

/// Collects the text of a cell or a shared string, without its pronunciation.
class cell_text_handler : public xml_handler {
public:
  /// Excel allows 32,767 characters.
  static constexpr std::size_t cell_bytes_max = std::size_t{1} << 20;

  void on_begin(const xml_element& element) override;
  void on_end(std::string_view name) override;
  void on_text(std::string_view piece) final;

protected:
  /// What was collected since the last call, with escapes such as _x000D_ resolved.
  std::string take_text();

private:
  std::string text_;
  bool in_text_ = false;
  bool in_pronunciation_ = false;
};

} // namespace troupe::importer
