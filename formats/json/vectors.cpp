#include "formats/json/vectors.hpp"

#include "command/vectors.hpp"

namespace troupe::net {

std::optional<vector_format> vector_format_named(std::string_view name) {
  if (name == "list") return vector_format::list;
  if (name == "base64") return vector_format::base64;
  return std::nullopt;
}

result<blob> read_vectors(const json_node* vector, const json_node* further) {
  const auto bad = [](const std::string& why) {
    return error{errc::invalid_argument, "\"further_vectors\" " + why};
  };
  if (!vector || vector->tag != json_node::kind::vector) return bad("needs the first vector in \"vector\"");
  passage_vectors all{{{}}, vector->numbers};
  if (!further) return encode_vectors(all);
  if (further->tag != json_node::kind::array || further->children.size() >= limits::passages_max)
    return bad("must be an array of up to " + std::to_string(limits::passages_max - 1) + " vectors");
  for (const auto& row : further->children) {
    if (row.numbers.size() != vector->numbers.size())
      return bad("must all have the same length as \"vector\"");
    all.passages.emplace_back();
    all.vectors.insert(all.vectors.end(), row.numbers.begin(), row.numbers.end());
  }
  return encode_vectors(all);
}

void add_vectors(json_writer& out, std::string_view encoded, vector_format format) {
  out.member("vector");
  if (encoded.empty()) {
    out.add(nullptr);
    return;
  }
  const auto dimension = dimension_of(encoded);
  const auto all = decode_vectors(encoded, dimension).value().vectors;
  const auto add_from = [&](std::size_t at) {
    const auto one = std::span{all}.subspan(at, dimension);
    if (format == vector_format::list)
      out.add(one);
    else
      out.add(json_stored{{reinterpret_cast<const char*>(one.data()), one.size_bytes()}, media_type::bytes});
  };
  add_from(0);
  if (all.size() > dimension)
    out.member("further_vectors").array([&] {
      for (std::size_t at = dimension; at < all.size(); at += dimension)
        add_from(at);
    });
}

} // namespace troupe::net
