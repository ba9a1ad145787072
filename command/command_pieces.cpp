#include "command/command_pieces.hpp"

#include "command/codec.hpp"
#include "command/command_archive.hpp"

namespace troupe {

namespace {

/// So many compares or operations of the usual size stay in the processor's cache.
constexpr std::size_t elements_of_a_piece = 128;

/// The archive stands at the transaction, and `piece` has all that comes before it.
void use_pieces(input_archive& ar, feature_level level, command& piece,
                const std::function<bool(const command&)>& use) {
  auto& some = std::get<transaction>(piece.body);
  tree_budget left{limits::operations_max, level};
  const auto use_all_of = [&]<class Element>(std::vector<Element>& elements) {
    for (auto count = left.take(ar); count > 0; --count) {
      if constexpr (std::same_as<Element, compare>)
        ar& elements.emplace_back();
      else
        load_element<transaction>(ar, elements, left);
      if (elements.size() < elements_of_a_piece && count > 1) continue;
      if (!use(piece)) return false;
      elements.clear();
    }
    return true;
  };
  if (use_all_of(some.compares) && use_all_of(some.success)) use_all_of(some.failure);
}

/// Reads all that comes before the body into `head`. Returns the body's bytes and the level of their
/// encoding.
std::pair<std::string_view, feature_level> read_head(std::string_view encoded, command& head) {
  input_archive start{encoded};
  format_version version{};
  start& version;
  if (version == command_format_version_author) start& head.author& version;
  if (version > command_format_version_newest) throw archive_error("unknown format version");
  const auto level = level_of_format(version);
  input_archive ar{encoded.substr(encoded.size() - start.remaining()), level};
  ar& head.session& head.idempotency;
  return {encoded.substr(encoded.size() - ar.remaining()), level};
}

} // namespace

template <class Body>
bool has_body(std::string_view encoded) {
  try {
    command head;
    return next_holds<Body, decltype(command::body)>(input_archive{read_head(encoded, head).first});
  } catch (const archive_error&) {
    return false;
  }
}
template bool has_body<access_change>(std::string_view);
template bool has_body<collection_change>(std::string_view);
template bool has_body<hold_feature_level>(std::string_view);

bool decode_in_pieces(std::string_view encoded, const std::function<bool(const command&)>& use) {
  const auto use_whole = [&] {
    const auto whole = decode_command(encoded);
    if (whole) use(*whole);
    return whole.has_value();
  };
  if (encoded.size() <= whole_command_bytes_max) return use_whole();
  try {
    command piece;
    const auto [body, level] = read_head(encoded, piece);
    input_archive ar{body, level};
    if (!next_holds<transaction, decltype(command::body)>(ar)) return use_whole();
    std::uint8_t alternative{};
    ar& alternative;
    use_pieces(ar, level, piece, use);
    return true;
  } catch (const archive_error&) {
    return false;
  }
}

} // namespace troupe
