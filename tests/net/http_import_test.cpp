// POST /v1/import against a scripted node. tests/process/test_http_import.py tests it with a real one.

#include "net/rest/import_advice.hpp"
#include "net/rest/import_writer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace troupe::net::http_import_tests {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

/// Applies each write, except those whose numbers, from 0 on, have a refusal.
struct scripted_node final : import_host {
  std::map<std::size_t, refusal_kind> refusals;
  std::size_t writes = 0;
  std::size_t stops_after = SIZE_MAX;
  query_result stored;

  answer_body ask(decltype(request::body) body) override {
    if (std::holds_alternative<collections_request>(body)) return collection_listing{};
    if (std::holds_alternative<read_request>(body)) return stored;
    if (const auto refused = refusals.find(writes++); refused != refusals.end())
      return refusal{refused->second, 0, "as scripted"};
    command_result applied;
    applied.revision = revision_t{writes};
    return applied;
  }
  void pause(std::chrono::milliseconds) override {}
  bool is_stopping() const override { return writes >= stops_after; }
};

/// The status and the body of an import of three bulks.
std::string imported(scripted_node& node, const api_options& options = {}, bool creates_collection = false) {
  import_call call;
  call.collection = "c";
  call.http.body = "a,b\n";
  for (std::size_t row = 0; row <= 2 * importer::bulk_items_max; ++row)
    call.http.body += "some words,1\n";
  const auto response =
      run_import(call, {"", key_ranges{{""}}, key_ranges{{""}}, "c/", creates_collection}, options, node);
  return std::to_string(response.status) + " " + std::string{response.body.view()};
}

std::string imported_with(std::map<std::size_t, refusal_kind> refusals, bool creates_collection = false) {
  scripted_node node;
  node.refusals = std::move(refusals);
  return imported(node, {}, creates_collection);
}

TEST(http_import, only_an_import_that_changed_nothing_is_refused_as_not_applied) {
  using enum refusal_kind;
  EXPECT_THAT(imported_with({}), HasSubstr(R"(200 {"written":20001,)"));
  EXPECT_THAT(imported_with({{0, memory_full}}), HasSubstr("507 {"));
  EXPECT_THAT(imported_with({{0, no_leader}}), HasSubstr("503 {"));
  EXPECT_THAT(imported_with({{0, outcome_unknown}}), HasSubstr("504 {"));
  for (const auto why : {memory_full, disk_full, stopping, forbidden})
    EXPECT_THAT(imported_with({{1, why}}),
                AllOf(HasSubstr("500 {"), HasSubstr(R"("written":10000,"uncertain":0,"items":20001)"),
                      HasSubstr("as scripted")));
  EXPECT_THAT(imported_with({{2, outcome_unknown}}), HasSubstr(R"("written":20000,"uncertain":1,)"));
  EXPECT_THAT(imported_with({{1, memory_full}}, true),
              AllOf(HasSubstr("500 {"), HasSubstr(R"("written":0,)")));
}

TEST(http_import, a_started_import_retries_a_bounded_number_of_times_without_a_leader) {
  EXPECT_THAT(imported_with({{1, refusal_kind::no_leader}, {2, refusal_kind::overloaded}}),
              HasSubstr("200 {"));
  std::map<std::size_t, refusal_kind> lasting;
  for (std::size_t write = 1; write <= import_writer::attempts_max; ++write)
    lasting[write] = refusal_kind::no_leader;
  EXPECT_THAT(imported_with(lasting), AllOf(HasSubstr("500 {"), HasSubstr("problem:no-leader")));
}

TEST(http_import, ends_when_the_node_stops_or_lacks_memory) {
  for (const std::size_t writes : {0U, 1U}) {
    scripted_node node;
    node.stops_after = writes;
    EXPECT_THAT(imported(node),
                AllOf(HasSubstr(writes == 0 ? "503 {" : "500 {"), HasSubstr("problem:stopping")));
  }
  scripted_node node;
  api_options full;
  full.memory_fits = [](std::size_t) { return false; };
  EXPECT_THAT(imported(node, full), HasSubstr("507 {"));
  EXPECT_EQ(node.writes, 0U);
}

TEST(http_import, a_sync_deletes_after_writing_and_reports_its_progress_on_failure) {
  for (const std::size_t failing : {0U, 2U}) {
    scripted_node node;
    node.stored.items.resize(201, {"c/old", {}, {}, {}, {}});
    node.refusals[failing] = refusal_kind::outcome_unknown;
    import_call call;
    call.sync = true;
    call.max_deletes = 201;
    call.http.body = "id,v\n1,a\n";
    const auto response = run_import(call, {"", key_ranges{{""}}, key_ranges{{""}}, "c/"}, {}, node);
    EXPECT_THAT(std::string{response.body.view()},
                HasSubstr(failing == 0 ? "504" : R"("written":1,"uncertain":1,"items":1,"deleted":200)"));
    EXPECT_EQ(node.writes, failing + 1);
  }
}

TEST(http_import, advice_names_http_parameters_instead_of_command_line_flags) {
  const auto advice =
      as_parameters(R"("a \" --type x=y": add --type 'it'\''s due=date-dmy', or --row-numbers; )"
                    "--sheet names another, or --format csv.");
  EXPECT_EQ(advice.text, R"("a \" --type x=y": add type=it's due=date-dmy, or row_numbers=true; )"
                         "sheet names another, or format=csv.");
  EXPECT_THAT(advice.suggestions, ElementsAre(Pair("type", "it's due=date-dmy"), Pair("row_numbers", "true"),
                                              Pair("format", "csv")));
}

} // namespace
} // namespace troupe::net::http_import_tests
