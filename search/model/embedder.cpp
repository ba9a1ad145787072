#include "search/model/embedder.hpp"

namespace troupe::search {

embedded_batch embedder::embed_all(std::span<const std::string> texts, const embed_terms& terms) {
  embedded_batch out;
  const auto one = [&](std::string_view text) -> result<passage_vectors> {
    if (!out.outage.empty()) return error{errc::unavailable, out.outage};
    if (terms.time_left_ms() <= 0) return error{errc::unavailable, "the time for it was over"};
    auto made = embed(text);
    if (made || made.error().code == errc::invalid_argument) return made;
    const auto probe = embed(probe_text);
    if (probe) return made;
    out.outage = "the model embeds no text: " + probe.error().detail;
    return error{errc::unavailable, out.outage};
  };
  for (const auto& text : texts)
    out.texts.push_back(one(text));
  return out;
}

} // namespace troupe::search
