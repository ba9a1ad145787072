#pragma once

// The forms that the value of a row of config/text_keys.cpp can have, and the functions that make a form from
// a member and its parser.

#include "config/draft.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <variant>
#include <vector>

namespace troupe::config {

template <class Value>
using text_parser = result<Value> (*)(std::string_view text);

/// Parses a text and stores the value. After an error the settings are unchanged.
using text_setter = std::function<result<void>(settings&, std::string_view text)>;

/// A string that sets a member of the settings.
struct single_text {
  text_setter set;
  std::function<std::string(const settings&)> get; ///< returns the text without quotes
};

struct list_rules {
  std::size_t most = 0;
  std::string_view example; ///< of an item, for error messages
  bool may_be_empty = true;
};

/// An array of strings.
struct list_of_texts {
  text_setter append;
  std::function<std::vector<std::string>(const settings&)> get;
  list_rules rules;
};

/// A table with arbitrary keys, which is sent to the endpoint of a model.
struct request_table {
  request_members embedding_settings::*member;
};

/// A path in [tls], [client_tls], [http.tls] or [etcd.tls].
struct tls_path {
  std::string tls_settings::*member;
};

/// A string in a [[node]]. The member `source` remembers where it was given.
struct text_of_node {
  std::function<result<void>(draft_node&, std::string_view text)> set;
  source_location draft_node::*source;
};

/// A nested table, or the cluster's name, which is no member of the settings. config/read_toml.cpp and
/// config/describe.cpp handle each of these keys by its name.
struct read_separately {};

using text_form =
    std::variant<single_text, list_of_texts, request_table, tls_path, text_of_node, read_separately>;

/// Returns a member of the settings. The class of the member tells in which part of them it is.
template <class Settings, class Part, class Value>
auto& member_in(Settings& all, Value Part::*member) {
  const auto parts =
      std::tie(all.raft, all.storage, all.limits, all.gateway, all.search, all.embedding, all.log,
               all.etcd_port, all.backup, all.backup.to, all.read_replicas, all.mcp, all.access);
  return std::get<std::conditional_t<std::is_const_v<Settings>, const Part&, Part&>>(parts).*member;
}

/// Stores a parsed value, or returns its error.
template <class Value, class Into>
result<void> store_parsed(result<Value> parsed, Into& into) {
  if (!parsed) return parsed.error();
  into = *std::move(parsed);
  return {};
}

/// Returns a string as it is, and an enumerator by its name.
template <class Value>
std::string plain_text(const Value& value) {
  if constexpr (std::is_enum_v<Value>)
    return std::string{to_string(value)};
  else
    return value;
}

/// Makes the form of a string that `parse` turns into the value of a member, and `print` turns back.
template <class Part, class Value>
single_text one_text(Value Part::*member, text_parser<Value> parse,
                     std::string (*print)(const Value&) = plain_text<Value>) {
  return {
      [=](settings& all, std::string_view text) { return store_parsed(parse(text), member_in(all, member)); },
      [=](const settings& all) { return print(member_in(all, member)); }};
}

/// Makes the form of an array, each of whose strings `parse` checks.
template <class Part>
list_of_texts text_list(std::vector<std::string> Part::*member, text_parser<std::string> parse,
                        list_rules rules) {
  const auto append = [=](settings& all, std::string_view text) -> result<void> {
    auto item = parse(text);
    if (!item) return item.error();
    member_in(all, member).push_back(*std::move(item));
    return {};
  };
  return {append, [=](const settings& all) { return member_in(all, member); }, rules};
}

/// Makes the form of a string in a [[node]].
template <class Value>
text_of_node node_text(std::optional<Value> draft_node::*member, source_location draft_node::*source,
                       text_parser<Value> parse) {
  return {[=](draft_node& node, std::string_view text) { return store_parsed(parse(text), node.*member); },
          source};
}

} // namespace troupe::config
