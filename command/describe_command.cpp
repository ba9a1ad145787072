#include "command/describe_command.hpp"

#include "command/codec.hpp"
#include "command/key_ranges.hpp"

namespace troupe {

namespace {

std::string describe_operations(const transaction& t) {
  std::size_t operations = 0;
  std::string first;
  for_each_operation(t, [&](const auto& op) {
    if (operations++ == 0) first = ", the first on " + quoted_key(op.footprint().keys.start);
  });
  return "a transaction of " + std::to_string(operations) + (operations == 1 ? " operation" : " operations") +
         first;
}

} // namespace

std::string describe_briefly(std::string_view command) {
  const auto decoded = decode_command(command);
  if (!decoded) return "a malformed command";
  const auto& body = decoded->body;
  if (const auto* t = std::get_if<transaction>(&body))
    return describe_operations(*t) + ", of " + std::to_string(command.size()) + " bytes";
  if (const auto* change = std::get_if<collection_change>(&body))
    return "a change of the collection " + quoted_key(change->name);
  if (const auto* revoke = std::get_if<revoke_lease>(&body))
    return "the revocation of lease " + std::to_string(revoke->id.value);
  if (std::holds_alternative<expire_keys>(body)) return "an expiry of keys";
  if (std::holds_alternative<set_embedding>(body)) return "a change of the embedding model";
  if (std::holds_alternative<retry_embeddings>(body)) return "a retry of embeddings";
  if (std::holds_alternative<access_change>(body)) return "a change of users, roles or tokens";
  return "a command that writes no key";
}

} // namespace troupe
