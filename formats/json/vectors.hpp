#pragma once

// The members "vector" and "further_vectors".

#include "formats/json/json.hpp"
#include "formats/json/writer.hpp"

namespace troupe::net {

enum class vector_format : std::uint8_t { list, base64 };
std::optional<vector_format> vector_format_named(std::string_view name);

/// Returns them as encode_vectors() does. Each is null if it is missing.
result<blob> read_vectors(const json_node* vector, const json_node* further);
/// Precondition: `encoded` is empty, or decode_vectors() accepts it.
void add_vectors(json_writer& out, std::string_view encoded, vector_format format);

} // namespace troupe::net
