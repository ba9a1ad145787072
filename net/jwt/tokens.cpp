#include "net/jwt/tokens.hpp"

#include "base/ascii.hpp"
#include "base/excess.hpp"
#include "base/key_prefix.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "formats/json/text.hpp"
#include "formats/json/writer.hpp"
#include "net/jwt/keys.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <mutex>

namespace troupe::net {

namespace {

/// The parts of a token that its verification needs.
struct signed_parts {
  std::string algorithm; ///< as its header names it
  std::string message;
  std::string signature;
};

class parsed_token final : public signed_token {
public:
  parsed_token(token_claims read, signed_parts parts)
      : signed_token(std::move(read)), parts_(std::move(parts)) {}

  std::optional<bool> is_signed_by(const signing_key& key) const override {
    if (!claims.problem.empty() || !names(key.algorithm)) return false;
    const std::scoped_lock lock{mutex_};
    if (signer_) return signer_.get() == &key || *signer_ == key;
    if (refuted_ && *refuted_ == key) return false;
    return std::nullopt;
  }
  bool verify(const shared_signing_key& key) const override {
    if (const auto known = is_signed_by(*key)) return *known;
    const bool is_signed = is_signature_of(*key, parts_.message, parts_.signature);
    const std::scoped_lock lock{mutex_};
    (is_signed ? signer_ : refuted_) = key;
    return is_signed;
  }
  std::string mismatch_with(const signing_key& key) const override {
    if (names(key.algorithm))
      return "the token's signature is wrong: it was altered, or not signed with the key " +
             quoted_key(key.id);
    return "the token's alg is " + quoted_key(parts_.algorithm) + ", but the key " + quoted_key(key.id) +
           " is for " + std::string{to_string(key.algorithm)};
  }

private:
  /// RFC 9864 has given EdDSA with Ed25519 a second name.
  bool names(signature_algorithm algorithm) const {
    return parts_.algorithm == to_string(algorithm) ||
           (algorithm == signature_algorithm::eddsa && parts_.algorithm == "Ed25519");
  }

  const signed_parts parts_;
  mutable std::mutex mutex_;
  mutable shared_signing_key signer_;
  mutable shared_signing_key refuted_; ///< the last key that was found not to be the signer
};

/// Refuses the other spellings of the same bytes, so that a token that was altered is never valid.
std::optional<std::string> bytes_of_part(std::string_view part) {
  auto bytes = from_base64url(part);
  return bytes && to_base64url(*bytes) == part ? bytes : std::nullopt;
}

/// Reads a token. Of several problems, it keeps the first.
class token_reader {
public:
  void read(std::string_view text, const token_filter_check& check, std::string_view cluster_name) {
    if (text.size() > limits::signed_token_bytes_max)
      return refuse(describe_excess("the token", text.size(), limits::signed_token_bytes_max));
    const auto first_dot = text.find('.');
    const auto last_dot = text.rfind('.');
    const auto header = object_in(text.substr(0, first_dot), "header");
    const auto payload = object_in(text.substr(first_dot + 1, last_dot - first_dot - 1), "payload");
    read_header(header);
    if (const auto* audience = payload.if_contains("aud")) check_audience(*audience, cluster_name);
    read_payload(payload, check);
    parts.message = text.substr(0, last_dot);
    parts.signature = bytes_of_part(text.substr(last_dot + 1)).value_or("");
    if (parts.signature.empty()) refuse("the token's signature is missing, or is not in base64url");
  }

  token_claims claims;
  signed_parts parts;

private:
  void refuse(std::string why) {
    if (claims.problem.empty()) claims.problem = std::move(why);
  }

  boost::json::object object_in(std::string_view part, const std::string& name) {
    boost::json::error_code failed;
    auto read = boost::json::parse(bytes_of_part(part).value_or(""), failed);
    if (auto* object = read.if_object()) return std::move(*object);
    refuse("the token is not known, and is no JSON Web Token: its " + name +
           " is no JSON object in base64url");
    return {};
  }

  /// `meaning` ends the refusal of a member that is missing or empty.
  std::string text_in(const boost::json::object& from, const std::string& name, const std::string& meaning) {
    const auto* found = from.if_contains(name);
    const auto* text = found != nullptr ? found->if_string() : nullptr;
    if (text == nullptr || text->empty()) refuse("the token needs " + name + ", " + meaning);
    return text != nullptr ? std::string{text->data(), text->size()} : std::string{};
  }

  std::int64_t milliseconds_in(const boost::json::value* seconds, const std::string& name) {
    constexpr double seconds_max = 1e15;
    if (seconds != nullptr && seconds->is_number())
      return static_cast<std::int64_t>(std::clamp(seconds->to_number<double>(), 0.0, seconds_max) * 1'000);
    refuse("the token needs " + name + " as a number: a Unix time in seconds");
    return 0;
  }

  void read_header(const boost::json::object& header) {
    parts.algorithm = text_in(header, "alg", "the algorithm, in its header");
    if (ascii::equal_ignoring_case(parts.algorithm, "none"))
      refuse("the token is not signed: its alg must be EdDSA, ES256 or RS256");
    claims.key_id = text_in(header, "kid", "the id of its signing key, in its header");
    if (header.contains("crit")) refuse("the token's header has crit, and no extension is supported");
  }

  /// RFC 7519, section 4.1.3. The same key may sign tokens for other services.
  void check_audience(const boost::json::value& claim, std::string_view cluster_name) {
    const auto is_ours = [&](const boost::json::value& one) {
      const auto* name = one.if_string();
      return name != nullptr && !name->empty() &&
             (*name == "troupe" || std::string_view{name->data(), name->size()} == cluster_name);
    };
    if (claim.is_array() ? std::ranges::any_of(claim.get_array(), is_ours) : is_ours(claim)) return;
    refuse(R"(the token is for another audience: its aud must have "troupe" or the name of the cluster)");
  }

  void read_prefixes(const boost::json::value* claim) {
    const auto* list = claim != nullptr ? claim->if_array() : nullptr;
    if (list == nullptr || !std::ranges::all_of(*list, &boost::json::value::is_string))
      return refuse(
          R"(the token needs read, an array of the prefixes that it may read, such as ["tickets/acme/"])");
    std::vector<std::string> prefixes;
    for (const auto& one : *list)
      prefixes.emplace_back(one.get_string().data(), one.get_string().size());
    if (const auto open = std::ranges::find_if(prefixes, ends_within_word); open != prefixes.end())
      return refuse(
          "the token's prefix " + quoted_key(*open) +
          " ends in a letter or digit, so it would also open the keys of a longer name; end it with "
          "a delimiter such as /");
    claims.read = key_ranges{std::move(prefixes)};
  }

  void read_payload(const boost::json::object& payload, const token_filter_check& check) {
    claims.user = text_in(payload, "iss", "a string that names the user");
    if (payload.contains("sub"))
      claims.subject = text_in(payload, "sub", "if it has one, as a string that is not empty");
    claims.expires_ms = milliseconds_in(payload.if_contains("exp"), "exp");
    if (const auto* since = payload.if_contains("nbf")) claims.not_before_ms = milliseconds_in(since, "nbf");
    read_prefixes(payload.if_contains("read"));
    claims.filter = text_in(payload, "filter", R"(a string with a filter, or "*" for none)");
    if (claims.filter == "*") claims.filter.clear();
    if (claims.filter.empty() || !claims.problem.empty() || !check) return;
    if (const auto problem = check(claims.filter); !problem.empty())
      refuse("the token's filter is invalid: " + problem);
  }
};

} // namespace

bool looks_signed(std::string_view text) {
  return std::ranges::count(text, '.') == 2;
}

std::shared_ptr<const signed_token> read_signed_token(std::string_view text, const token_filter_check& check,
                                                      std::string_view cluster_name) {
  token_reader reader;
  reader.read(text, check, cluster_name);
  return std::make_shared<const parsed_token>(std::move(reader.claims), std::move(reader.parts));
}

result<std::string> sign_token(const token_to_sign& claims, std::string_view private_key) {
  const auto algorithm = algorithm_of_private_key(private_key);
  if (!algorithm) return algorithm.error();
  const auto header = json_object([&](json_writer& out) {
    out.add("alg", to_string(*algorithm)).add("kid", claims.key_id).add("typ", "JWT");
  });
  const auto payload = json_object([&](json_writer& out) {
    out.add("iss", claims.user);
    if (!claims.subject.empty()) out.add("sub", claims.subject);
    out.add("exp", claims.expires_s).add("read", claims.read).add("filter", claims.filter);
  });
  const auto message = to_base64url(header) + '.' + to_base64url(payload);
  const auto signature = signature_by(private_key, message);
  if (!signature) return signature.error();
  return message + '.' + to_base64url(*signature);
}

} // namespace troupe::net
