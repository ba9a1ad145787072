// Prints the tables of settings for tests/reference. A line has a table's name and the cells of one row, with
// tabs between them.

#include "config/schema.hpp"
#include "config/text_keys.hpp"

#include <iostream>

namespace troupe::config {
namespace {

std::string shown(const setting& row, std::uint64_t value) {
  const auto text = format_quantity(row.kind, value);
  return is_quoted(row.kind) ? "`\"" + text + "\"`" : "`" + text + "`";
}

std::string default_of(const setting& row) {
  if (!row.fallback.empty()) return std::string{row.fallback};
  const auto value = row.get(settings{});
  return value < row.least ? "none" : shown(row, value);
}

std::string range_of(const setting& row) {
  return shown(row, row.least) + (row.kind == quantity::flag ? " or " : " to ") + shown(row, row.most) +
         (row.may_be_auto ? ", or " + shown(row, automatic_size) : "");
}

void print_tables() {
  for (const auto& row : text_keys())
    std::cout << row.section << "\t`" << row.key << "`\t" << row.fallback << "\t\t" << row.meaning << '\n';
  for (const auto& row : scalar_settings())
    std::cout << row.section << "\t`" << row.key << "`\t" << default_of(row) << '\t' << range_of(row) << '\t'
              << row.meaning << '\n';
}

} // namespace
} // namespace troupe::config

int main() {
  troupe::config::print_tables();
}
