#include "search/documents/block_file.hpp"
#include "search/engine/engine_impl.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

constexpr block_file_kind saved_vectors_file{"troupeVK", 3};

/// One document in the file. The vector index follows, with its documents in the same order.
struct saved_document {
  std::string key;
  revision_t mod_revision;
  std::uint32_t checksum = 0;
  std::vector<passage> passages;
};

std::vector<saved_document> read_documents(block_reader& in) {
  constexpr std::size_t least_bytes = 8 + 4;
  std::vector<saved_document> documents;
  auto count = in.value<std::uint32_t>();
  if (count > in.remaining_max() / least_bytes) in.refuse("the number of documents is impossible");
  for (std::uint32_t n = 0; n < count && !in.failed(); ++n) {
    saved_document d;
    d.mod_revision = revision_t{in.value<std::uint64_t>()};
    auto length = in.value<std::uint32_t>();
    if (length > in.remaining_max()) {
      in.refuse("a key is longer than the file");
      break;
    }
    d.key.resize(length);
    in.bytes(d.key.data(), length);
    d.checksum = in.value<std::uint32_t>();
    d.passages.resize(in.small_count());
    for (auto& p : d.passages) {
      p = {in.value<std::uint32_t>(), in.value<std::uint32_t>()};
      if (p.begin > p.end) in.refuse("a passage is impossible");
    }
    documents.push_back(std::move(d));
  }
  return documents;
}

} // namespace

result<void> engine::save_vectors(file_system& disk, const std::string& path) const {
  if (!impl_->vectors) return error{errc::not_found, "there is no vector index to save"};
  block_writer out{disk, path, saved_vectors_file};
  write_vectors(out);
  return out.finish();
}

void engine::write_vectors(block_writer& out) const {
  auto& i = *impl_;
  auto all = i.vectors->contained();
  all.unite(i.reserve);
  out.value(static_cast<std::uint32_t>(all.size()));
  all.each([&](doc_id d) {
    const auto key = i.docs.at(d).key;
    const auto& embedding = i.value_embeddings[d];
    out.value(embedding.revision.value);
    out.value(static_cast<std::uint32_t>(key.size()));
    out.bytes(key.data(), key.size());
    out.value(embedding.checksum);
    out.small_count(embedding.passages.size());
    for (const auto& p : embedding.passages) {
      out.value(p.begin);
      out.value(p.end);
    }
  });
  i.vectors->write(out);
}

result<void> engine::load_vectors(file_system& disk, const std::string& path) {
  auto& i = *impl_;
  if (!i.vectors || i.vectors->documents() != 0 || !i.reserve.empty())
    return error{errc::invalid_argument, "vectors are loaded into an empty vector index only"};
  auto in = block_reader::open(disk, path, saved_vectors_file);
  if (!in) return in.error();
  return read_vectors(*in, true);
}

result<void> engine::read_vectors(block_reader& in, bool last) {
  auto& i = *impl_;
  auto documents = read_documents(in);
  if (in.failed()) return in.finish();

  std::vector<doc_id> ids;
  std::vector<doc_id> reserved;
  for (auto& d : documents) {
    auto known = i.docs.place_of(d.key).has_value();
    ids.push_back(i.docs.reserve(d.key));
    if (!known) reserved.push_back(ids.back());
  }
  auto give_up = [&](result<void> e) {
    for (auto d : reserved)
      i.docs.release(d);
    return e;
  };
  const auto own = i.vectors->settings();
  auto wanted = own;
  if (!last) wanted.dimension = 0;
  auto index = vector_index::read(in, wanted, i.by_key(), ids);
  if (!index) return give_up(index.error());
  if (index->settings().dimension != own.dimension || index->settings().distance != own.distance)
    return give_up({});
  if (last || in.failed())
    if (auto done = in.finish(); !done) return give_up(done.error());
  if (index->documents() != documents.size()) {
    in.refuse("documents without vectors");
    return give_up(in.finish().error());
  }

  i.vectors = std::move(*index);
  for (std::size_t n = 0; n < documents.size(); ++n) {
    auto d = ids[n];
    i.vectors->hide(d);
    i.reserve.insert(d);
    i.loaded = std::max(i.loaded, documents[n].mod_revision);
    i.set_embedding(d, {documents[n].mod_revision, std::move(documents[n].passages), documents[n].checksum});
    if (i.docs.contains(d) && documents[n].mod_revision < i.docs.at(d).mod_revision) i.drop_vectors(d);
  }
  i.vector_changes += unlinked(); // the file lacks their links
  return {};
}

std::uint64_t engine::unsaved(index_kind of) const {
  return of == index_kind::text ? impl_->text_changes : impl_->vector_changes;
}

void engine::begin_save(index_kind of) {
  impl_->saving = {of, unsaved(of)};
}

void engine::end_save(bool saved) {
  const auto ended = std::exchange(impl_->saving, std::nullopt);
  if (ended && saved) impl_->changes(ended->of) -= ended->changes;
}

revision_t engine::loaded_revision() const {
  return impl_->loaded;
}

} // namespace troupe::search
