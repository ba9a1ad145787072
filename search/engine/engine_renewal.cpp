// Frees the memory of documents that are gone. Reclaiming frees their postings and strings, but tables that
// are indexed by the numbers of documents, words, fields and keywords keep the largest size that they have
// had. So when little of the former content is left, the text index is built again, beside the one that
// answers.

#include "search/engine/engine_impl.hpp"

namespace troupe::search {

namespace {

/// A renewal begins when less than one in so many bytes of content are left, and is given up when twice as
/// many are there again. So it costs a small part of the time and the memory that the content has cost.
constexpr std::uint64_t renewed_share = 8;
/// Bytes of values that one step indexes, which takes a few milliseconds.
constexpr std::size_t renewal_work = std::size_t{32} * 1024;
constexpr std::size_t renewal_document_work = 64;

} // namespace

void engine::impl::index_text(doc_id d, const blob& replaced) {
  const auto one = document_of(d);
  const auto content = content_of(one);
  text->put(d, content, docs.at(d).value, replaced);
  if (renewal && d < renewal->next) renewal->index.put(d, content, docs.at(d).value, replaced);
}

/// Returns whether it is complete.
bool engine::impl::fill_renewal() {
  auto& [index, next] = *renewal;
  if (index.reclaim_some(renewal_work)) return false;
  for (std::size_t work = 0; next < docs.limit(); ++next, ++work) {
    if (work > renewal_work) return false;
    if (!docs.contains(next)) continue;
    index.put(next, content_of(document_of(next)), docs.at(next).value);
    work += renewal_document_work + docs.at(next).value.size();
  }
  return true;
}

bool engine::impl::renew_some() {
  if (renewal && docs.content_bytes() * renewed_share / 2 >= docs.content_peak()) renewal.reset();
  if (!renewal && docs.content_bytes() * renewed_share >= docs.content_peak()) return false;
  if (text) {
    // Filling is left to the next step, so that a step after a small change never indexes a large value.
    const bool begins = !renewal;
    if (begins) renewal = std::make_unique<renewed_text>(renewed_text{text->empty_like()});
    if (begins || !fill_renewal()) return true;
    forget_caches();
    text = std::move(renewal->index);
    renewal.reset();
  }
  docs.shrink();
  value_embeddings.truncate(docs.limit());
  if (vectors && vectors->documents() == 0 && reserve.empty()) {
    vectors.emplace(*settings.vectors, by_key());
    value_embeddings = {};
  }
  return true;
}

} // namespace troupe::search
