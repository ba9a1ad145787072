#pragma once

// The interface of an embedding model: text to vectors. Implemented by the built-in model and by remote
// providers.

#include "base/result.hpp"
#include "command/limits.hpp"
#include "command/vectors.hpp"

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// The most urgent one first.
enum class text_role : std::uint8_t {
  query,  ///< of a search, which needs the first passage only
  write,  ///< values of one write whose caller waits, and which needs all of them or none
  stored, ///< committed values, each with an outcome of its own
};

/// The texts that are put in front of each query and each passage of a document, for models that were trained
/// so.
struct text_prefixes {
  std::string query;
  std::string document;
};

struct embed_terms {
  text_role role = text_role::write;
  /// Milliseconds for which the vectors are still wanted. May fall to 0 at any time.
  std::function<std::int64_t()> time_left_ms = [] { return std::numeric_limits<std::int64_t>::max(); };
  /// Until then a request may outlive its time: a server may stop loading its model if the caller hangs up.
  std::function<bool()> is_stopping = [] { return false; };
  std::uint32_t passages_max = limits::passages_max; ///< of each text; the rest of it is left out
  /// For a built-in model, in place of those that it was made with.
  std::optional<text_prefixes> prefixes = {};
};

struct embedded_batch {
  /// For each text, with the errors of embedder::embed_all. errc::io_error of a stored text means that it
  /// was tried alone, and that the model took another text right afterwards.
  std::vector<result<passage_vectors>> texts;
  std::string outage;              ///< why the model takes no text at present; empty: it does
  std::int64_t retry_after_ms = 0; ///< how long the provider has asked to be left alone
};

/// A text that every model can embed. It shows whether an error is caused by the model or by another text.
inline constexpr std::string_view probe_text = "hello";

/// In an error, this precedes the response of a provider.
inline constexpr const char* quote_marker = ", saying: ";
/// For other callers: a response may repeat the text that was sent.
inline std::string without_quote(const std::string& why) {
  return why.substr(0, why.find(quote_marker));
}

/// A model with its state. Used by one thread at a time.
class embedder {
public:
  virtual ~embedder() = default;

  virtual std::uint32_t dimension() const = 0;
  /// Splits long texts into passages. A text may fail with errc::invalid_argument: there is nothing to embed,
  /// and it counts as "skipped"; errc::unavailable: try again later; errc::io_error: it cannot be embedded.
  virtual embedded_batch embed_all(std::span<const std::string> texts, const embed_terms& terms) = 0;
  /// Embeds one text as the value of a write, without a time limit.
  result<passage_vectors> embed(std::string_view text) {
    const std::string one{text};
    return std::move(embed_all({&one, 1}, {}).texts.front());
  }
  /// In how many pieces of its vocabulary the model reads a text; 0: not known. A mistyped word has more than
  /// the correct one.
  virtual std::size_t pieces(std::string_view /*text*/) { return 0; }
};

} // namespace troupe::search
