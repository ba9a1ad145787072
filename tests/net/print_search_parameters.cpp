// Prints the table of search parameters for tests/reference, as one JSON object on each line.

#include "formats/json/search_parameters.hpp"
#include "formats/json/writer.hpp"

#include <iostream>

namespace troupe::net::search_schema {
namespace {

void print_row(const parameter& row) {
  std::cout << json_object([&](json_writer& out) {
    out.add("name", row.name)
        .add("in_query", row.only_in != form::body)
        .add("in_body", row.only_in != form::query);
    out.add("schema", row.schema).add("query_schema", row.query_schema).add("limit", row.limit);
    out.add("meaning", row.meaning).add("details", row.details);
    out.add("has_option", !row.option.help.empty()).add("other_options", row.other_options);
  }) << '\n';
}

} // namespace
} // namespace troupe::net::search_schema

int main() {
  namespace schema = troupe::net::search_schema;
  for (const auto& row : schema::scalars)
    schema::print_row(row);
  for (const auto& row : schema::lists)
    schema::print_row(row);
}
