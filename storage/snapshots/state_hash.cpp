#include "storage/snapshots/state_hash.hpp"

#include "base/archive.hpp"
#include "base/assert.hpp"
#include "storage/state/state_machine.hpp"

#include <xxhash.h>

#include <utility>

namespace troupe::storage {

namespace {

/// Independent of how the bytes are divided into calls.
class running_hash {
public:
  running_hash() {
    const auto begun = XXH3_128bits_reset(state_.get());
    TROUPE_ASSERT(begun == XXH_OK, "there is memory for a hash");
  }
  void add(std::string_view bytes) { XXH3_128bits_update(state_.get(), bytes.data(), bytes.size()); }
  std::string text() const {
    const auto hash = XXH3_128bits_digest(state_.get());
    return hex128(hash.high64, hash.low64);
  }

private:
  std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> state_{XXH3_createState(), &XXH3_freeState};
};

} // namespace

struct state_hasher::impl {
  read_view view;
  std::optional<range_query> next_keys; ///< none: the whole state is hashed
  running_hash hash = {};

  bool add_state(std::size_t bytes) {
    hash.add(view.next_chunk(bytes));
    return view.done();
  }

  bool add_keys(std::size_t bytes) {
    next_keys->bytes_max = static_cast<std::uint32_t>(bytes);
    const auto page = view.run(*next_keys);
    TROUPE_ASSERT(page.code == query_outcome::ok, "the view can read the revision");
    std::string encoded;
    output_archive archive{encoded};
    for (const auto& item : page.items)
      archive << item.key << item.value.loaded() << item.create_revision << item.mod_revision << item.version;
    hash.add(encoded);
    if (page.more) next_keys->start = page.items.back().key + '\0';
    return !page.more;
  }
};

state_hasher::state_hasher(std::unique_ptr<impl> parts) : impl_(std::move(parts)) {}
state_hasher::state_hasher(state_hasher&&) noexcept = default;
state_hasher& state_hasher::operator=(state_hasher&&) noexcept = default;
state_hasher::~state_hasher() = default;

state_hasher state_hasher::of_state(read_view view) {
  view.reduce_for_hash();
  return state_hasher{std::make_unique<impl>(impl{std::move(view), std::nullopt})};
}

state_hasher state_hasher::of_keys(read_view view, revision_t at) {
  range_query all;
  all.at = at;
  all.limit = 2'000;
  return state_hasher{std::make_unique<impl>(impl{std::move(view), std::move(all)})};
}

std::optional<std::string> state_hasher::step(std::size_t bytes) {
  const bool done = impl_->next_keys ? impl_->add_keys(bytes) : impl_->add_state(bytes);
  return done ? std::optional{impl_->hash.text()} : std::nullopt;
}

std::string hash_of_state(state_machine& machine) {
  auto view = open_read_view(machine, 0);
  TROUPE_ASSERT(view, "a read view can be opened");
  auto hasher = state_hasher::of_state(*std::move(view));
  for (;;)
    if (auto hash = hasher.step(chunk_bytes)) return *std::move(hash);
}

std::string digest_of(const state_machine& machine) {
  // Not limited by read_views_max, which bounds the memory that open views hold: this view is closed on
  // return.
  read_view everything{machine.parts(), 0};
  running_hash hash;
  while (!everything.done())
    hash.add(everything.next_chunk());
  return hash.text();
}

} // namespace troupe::storage
