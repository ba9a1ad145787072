#pragma once

// Gets the vectors of several texts from an endpoint, in as few requests as it takes.
//
// An error does not say which input caused it, or whether any did. So after an error that an input may have
// caused, a probe is usually sent: a text that every model can embed. If that fails too, the endpoint has an
// outage, and no text is blamed. Otherwise the inputs are sent in two halves, and so on, until one passage is
// alone. A refused passage of more than http_embedder_halved_bytes_min is halved itself, because the usual
// cause is a limit of tokens, which cannot be counted here.

#include "net/embedding/endpoint_connection.hpp"
#include "net/embedding/endpoint_pace.hpp"
#include "search/model/embedder.hpp"

#include <span>
#include <string>

namespace troupe::net {

/// Splits the texts into passages, embeds them, and returns the vectors or an error for each text, in their
/// order. Blocks, also between attempts. Of a query only the first passage is embedded.
/// A text without words gets errc::invalid_argument, and one that the endpoint refuses errc::io_error. For
/// stored values, the reply kinds `failed` and `unusable` count as refusals. Texts that fail otherwise, or
/// are unfinished at an outage or when the time of `terms` runs out, get errc::unavailable. For a query or a
/// write, so do those that are unfinished when the endpoint fails another text for good. At an outage, which
/// includes a pause for the rate limit, the result also has `outage`, and for such a pause `retry_after_ms`.
/// The caller keeps `size` between calls; it is adjusted to what the endpoint accepts. Precondition: the
/// options have `now_ms` and `pace`.
search::embedded_batch embed_at_endpoint(endpoint_connection& connection,
                                         const http_embedder_options& options, request_size& size,
                                         std::span<const std::string> texts,
                                         const search::embed_terms& terms);

} // namespace troupe::net
