// A state and a search engine whose values are behind a value_cache that keeps nothing.

#include "search/vectors/vector_graph.hpp"
#include "storage/snapshots/snapshot_file.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "storage/state/result_values.hpp"
#include "tests/search/engine_support.hpp"
#include "tests/storage/state_driver.hpp"
#include "tests/support/fake_value_store.hpp"
#include "tests/support/fault_file.hpp"
#include "values/value_cache.hpp"

#include <gmock/gmock.h>

namespace troupe::values_on_disk_tests {
namespace {

using namespace storage::testing;

class values_on_disk : public ::testing::Test {
protected:
  void SetUp() override {
    ASSERT_TRUE(disk.make_folder("/snapshots"));
    apply({{}, {}, raise_feature_level{feature_level_newest}});
  }
  std::shared_ptr<value_cache> open() {
    EXPECT_TRUE(disk.make_folder("/values"));
    return std::make_shared<value_cache>(
        fake_value_store::opener(disk)("/values", store_access::read_write).value(), value_cache_options{0});
  }
  void apply(const command& c) { EXPECT_EQ(cold.apply(c), warm.apply(c)); }
  void put(const std::string& key) { apply(putting(key, std::string(300, key[0]))); }
  void purge(const std::string& key) {
    apply(deleting(key));
    apply(compacting(cold.m.revision().value));
    cold.m.compact_some(100);
  }
  storage::snapshot_info snapshot(bool is_sparse = true) {
    auto view = *storage::open_read_view(is_sparse ? cold.m : warm.m, 0);
    auto writer = storage::snapshot_writer::begin(disk, "/snapshots", view.meta(), is_sparse).value();
    if (is_sparse) values->begin_snapshot(view.meta().index);
    while (!view.done()) {
      const auto chunk = view.next_sparse_chunk(500);
      values->name_in_snapshot(chunk.handles);
      EXPECT_TRUE(writer.append(is_sparse ? chunk.encode() : chunk.bytes));
    }
    EXPECT_TRUE(values->flush());
    values->forget_snapshots_before(view.meta().index);
    return writer.finish().value();
  }
  result<void> restart(const storage::snapshot_info& from) {
    values = open();
    EXPECT_TRUE(values->begin_restore(from.meta.index));
    auto loaded = storage::load_snapshot(disk, from.path, feature_level_newest, values);
    values->end_restore();
    if (!loaded) return loaded.error();
    cold.m = *std::move(loaded);
    return {};
  }
  std::size_t stored() {
    EXPECT_TRUE(values->tend(true));
    return disk.list("/values")->size();
  }

  fault_file_system disk;
  std::shared_ptr<value_cache> values = open();
  driver cold{storage::state_machine{feature_level_newest, values}}, warm;
};

TEST_F(values_on_disk, a_snapshot_is_sent_with_its_values_and_can_be_read_from_any_offset) {
  for (const auto* key : {"a", "b", "c", "a", "d"})
    put(key);
  const auto sparse = snapshot();
  auto source = storage::snapshot_source::open(disk, sparse.path, values).value();
  const auto tail = source.read(1'000, SIZE_MAX).value();
  disk.set_content("/copy", source.read(0, 1'000).value() + tail);
  EXPECT_EQ(disk.content("/copy").size(), source.info().bytes);
  EXPECT_EQ(storage::digest_of(storage::load_snapshot(disk, "/copy").value()), storage::digest_of(warm.m));
  EXPECT_LT(sparse.bytes + 1'000, snapshot(false).bytes);
  EXPECT_THAT(storage::load_snapshot(disk, sparse.path).error().detail, ::testing::HasSubstr("is no backup"));
}

TEST_F(values_on_disk, are_erased_when_no_snapshot_and_no_reader_needs_them) {
  put("a");
  put("b");
  std::optional reader{storage::snapshot_source::open(disk, snapshot().path, values).value()};
  put("c");
  EXPECT_EQ(stored(), 3U);
  purge("a");
  purge("c");
  EXPECT_EQ(stored(), 2U);
  snapshot();
  EXPECT_EQ(stored(), 2U);
  reader.reset();
  EXPECT_EQ(stored(), 1U);
}

TEST_F(values_on_disk, a_restart_keeps_shared_values_once_and_erases_those_newer_than_the_snapshot) {
  put("a");
  apply(command_of({{}, {touch_operation{"a", key_end::after(1'000)}}, {}}));
  const auto from = snapshot();
  cold.apply(putting("later", std::string(300, 'l')));
  EXPECT_EQ(stored(), 2U);
  ASSERT_TRUE(restart(from));
  purge("none");
  snapshot();
  EXPECT_EQ(stored(), 1U);
  EXPECT_EQ(storage::digest_of(cold.m), storage::digest_of(warm.m));
}

TEST_F(values_on_disk, a_damaged_value_fails_its_reads_and_a_missing_one_fails_the_restart) {
  put("a");
  const auto from = snapshot();
  disk.flip_bit("/values/0", 7, 1);
  ASSERT_TRUE(restart(from)) << "a start reads no value";
  EXPECT_EQ(storage::hash_of_state(cold.m), storage::hash_of_state(warm.m)) << "nor does a comparison";
  auto got = cold.apply(command_of({{}, {get_operation{"a"}}, {}}));
  EXPECT_THROW(storage::for_each_value(got, [](blob& value) { value = value.loaded(); }), unreadable_value);
  EXPECT_THROW(cold.apply(command_of({{}, {increment_operation{"a", 1}}, {}})), unreadable_value);
  ASSERT_TRUE(disk.remove("/values/0"));
  EXPECT_EQ(restart(from).error().code, errc::corrupt);
}

TEST_F(values_on_disk, stay_in_memory_until_they_are_written) {
  disk.set_capacity(100);
  put("a");
  EXPECT_EQ(values->tend(false).error().code, errc::disk_full);
  apply(command_of({{}, {get_operation{"a"}}, {}}));
  disk.set_capacity(fault_file_system::unlimited);
  EXPECT_EQ(stored(), 1U);
  EXPECT_EQ(values->usage().cache_bytes, 0U);
}

TEST_F(values_on_disk, flushes_keep_failing_after_a_failed_sync) {
  put("a");
  disk.fail(file_op::sync, 1, errc::io_error);
  ASSERT_FALSE(values->tend(false));
  disk.heal();
  EXPECT_FALSE(values->flush());
  EXPECT_FALSE(values->tend(false));
}

TEST_F(values_on_disk, new_values_are_written_even_if_damage_prevents_erasing_garbage) {
  for (const auto* key : {"a", "b"})
    put(key);
  EXPECT_EQ(stored(), 2U);
  disk.flip_bit("/values/0", 7, 1);
  EXPECT_FALSE(values->verify(1'000));
  purge("b");
  put("c");
  EXPECT_EQ(stored(), 3U);
  EXPECT_FALSE(values->has_work(true)) << "the erasure is not repeated in vain";
  purge("a");
  EXPECT_EQ(stored(), 1U);
}

TEST(value_garbage, an_extent_whose_erasure_failed_is_retried_after_the_other_extents) {
  value_garbage garbage;
  garbage.add({0, 900}, 0);
  garbage.add({value_extent_bytes, 300}, 0);
  ASSERT_EQ(garbage.erasable_bytes(), 1'200U);
  auto largest = garbage.take();
  ++largest.failures;
  garbage.give_back(largest);
  EXPECT_EQ(garbage.take().bytes, 300U);
}

TEST_F(values_on_disk, building_a_vector_graph_reads_few_values_with_cosine_and_inner_product) {
  constexpr std::uint32_t dimension = 256, count = 400;
  for (const auto metric : {vector_metric::cosine, vector_metric::inner_product}) {
    search::vector_settings settings;
    settings.dimension = dimension;
    settings.distance = metric;
    search::vector_graph graph{settings};
    search::clusters source{search::given_seed(), count, dimension};
    const auto misses = values->usage().misses;
    for (std::uint32_t n = 0; n < count; ++n) {
      const auto floats = source.draw();
      auto handle =
          values->keep(blob{{reinterpret_cast<const char*>(floats.data()), dimension * sizeof(float)}});
      ASSERT_TRUE(values->flush());
      graph.add({std::move(handle), 0, 0});
    }
    EXPECT_LE(values->usage().misses - misses, 5 * count);
  }
}

TEST_F(values_on_disk, a_saved_graph_loads_without_reading_vectors_and_searches_read_only_a_few) {
  constexpr std::uint32_t dimension = 64, count = 2'500;
  search::clusters source{search::given_seed(), 10, dimension};
  const auto make = [] { return search::make_engine(search::plain_settings(dimension)); };
  auto saved = make(), loaded = make();
  std::vector<blob> handles;
  for (std::uint32_t n = 0; n < count; ++n) {
    const passage_vectors one{{{0, 1}}, source.draw()};
    const auto bytes = encode_vectors(one);
    handles.push_back(values->keep(bytes));
    search::put_text(saved, std::to_string(n), "text", 1);
    search::put_text(loaded, std::to_string(n), "text", 1);
    ASSERT_TRUE(saved.put_embedding(std::to_string(n), revision_t{1}, one.passages, one.vectors, bytes));
  }
  while (saved.merge_some()) {
  }
  ASSERT_TRUE(values->flush() && saved.save_vectors(disk, "/snapshots/graph") &&
              loaded.load_vectors(disk, "/snapshots/graph"));
  EXPECT_LT(loaded.size().vector_bytes, saved.size().vector_bytes + std::size_t{count} * dimension)
      << "it has no floats";
  EXPECT_FALSE(loaded.adopt_embedding("0", revision_t{1}, handles[1]));
  for (std::uint32_t n = 0; n < count; ++n)
    ASSERT_TRUE(loaded.adopt_embedding(std::to_string(n), revision_t{1}, handles[n]));
  EXPECT_EQ(values->usage().misses, 0U);
  for (int n = 0; n < 20; ++n) {
    const auto asked = search::semantic_ask_of(source.draw());
    EXPECT_EQ(loaded.search(asked).hits, saved.search(asked).hits);
  }
  EXPECT_LE(values->usage().misses, 20U * 30);

  // Vectors that nobody adopts stay without floats, through searches and a rebuild.
  auto third = make();
  ASSERT_TRUE(third.load_vectors(disk, "/snapshots/graph"));
  search::put_text(third, "7", "text", 1);
  ASSERT_TRUE(third.adopt_embedding("7", revision_t{1}, handles[7]));
  third.drop_unadopted();
  do {
    EXPECT_EQ(third.search(search::semantic_ask_of(source.draw())).hits.at(0).key, "7");
  } while (third.merge_some());
}

} // namespace
} // namespace troupe::values_on_disk_tests
