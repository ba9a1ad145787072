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

} // namespace

bool decode_in_pieces(std::string_view encoded, const std::function<bool(const command&)>& use) {
  const auto use_whole = [&] {
    const auto whole = decode_command(encoded);
    if (whole) use(*whole);
    return whole.has_value();
  };
  if (encoded.size() <= whole_command_bytes_max) return use_whole();
  try {
    command piece;
    input_archive head{encoded};
    format_version version{};
    head& version;
    if (version == command_format_version_author) head& piece.author& version;
    if (version > command_format_version_newest) return false;
    const auto level = level_of_format(version);
    input_archive ar{encoded.substr(encoded.size() - head.remaining()), level};
    ar& piece.session& piece.idempotency;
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
