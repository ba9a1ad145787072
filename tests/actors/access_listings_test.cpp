// Large listings of users and roles take turns.

#include "actors/raft/requests/access_listings.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::access_listings_tests {
namespace {

TEST(access_listings, a_large_one_makes_the_next_wait_unless_that_is_about_one_user) {
  raft_group group{"n1"};
  auto& node = group.at("n1");
  for (std::uint64_t i = 1; i <= 10; ++i)
    node.ctx.facts.access.apply(
        {access_role{
            "r" + std::to_string(i), {std::string(access_listings::bytes_per_period / 8, 'k')}, {}, {}}},
        index_t{i});
  access_listings listings{node.ctx};
  const auto ask = [&](std::uint64_t id, const access_request& what) {
    listings.accept({id, 5'000, what}, what, {});
  };
  ask(1, {});
  ask(2, {});
  ask(3, {.user = "ada"});
  EXPECT_TRUE(node.answer_to(1));
  EXPECT_FALSE(node.answer_to(2));
  EXPECT_TRUE(node.answer_to(3));
  listings.time_passed();
  EXPECT_EQ(std::get<access_listing>(node.answer_to(2).value().body).roles.size(), 11U);
}

} // namespace
} // namespace troupe::test::access_listings_tests
