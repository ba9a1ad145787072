#include "formats/json/transaction.hpp"

#include "base/json_number.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/members.hpp"
#include "formats/json/operations.hpp"
#include "formats/json/text.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace troupe::net {

namespace {

using kind = json_node::kind;

result<void> check_array(const json_node* node, const std::string& where) {
  if (node && node->tag != kind::array) return wrong(where, "must be an array");
  return {};
}

template <class Enum, std::size_t N>
result<Enum> read_name(const json_node* node, const std::array<std::pair<std::string_view, Enum>, N>& names,
                       const std::string& where) {
  if (node && node->tag == kind::string)
    for (auto& [name, value] : names)
      if (name == node->text) return value;
  std::string all;
  for (auto& [name, value] : names)
    all.append(all.empty() ? "" : ", ").append(name);
  return wrong(where, "must be one of " + all);
}

constexpr std::array<std::pair<std::string_view, compare_target>, 5> targets{
    {{"value", compare_target::value},
     {"mod_revision", compare_target::mod_revision},
     {"create_revision", compare_target::create_revision},
     {"version", compare_target::version},
     {"exists", compare_target::exists}}};
constexpr std::array<std::pair<std::string_view, compare_op>, 4> operators{{{"==", compare_op::equal},
                                                                            {"!=", compare_op::not_equal},
                                                                            {"<", compare_op::less},
                                                                            {">", compare_op::greater}}};

result<compare> read_compare(json_node& node, const std::string& where) {
  auto found =
      members(node, std::array<std::string_view, 5>{"key", "target", "op", "value", "prefix"}, where);
  if (!found) return found.error();
  auto [key_node, target_node, op_node, value, prefix] = *found;
  compare condition;
  if (prefix) {
    const auto bytes = read_json_bytes(*prefix);
    if (key_node) return wrong(where, "takes either \"key\" or \"prefix\"");
    if (!bytes) return wrong(where, "\"prefix\" must be a string, or an object with only \"base64\"");
    narrow_to_prefix(condition.key, condition.end.emplace(), *bytes);
  } else {
    auto key = read_key(key_node, where);
    if (!key) return key.error();
    condition.key = std::move(*key);
  }
  auto target = read_name(target_node, targets, where + ".target");
  if (!target) return target.error();
  condition.target = *target;
  auto op = read_name(op_node, operators, where + ".op");
  if (!op) return op.error();
  condition.op = *op;
  if (!value) return wrong(where, "\"value\" is missing");
  if (condition.target == compare_target::value) {
    condition.value = blob{value->text};
    const bool orders = condition.op == compare_op::less || condition.op == compare_op::greater;
    if (orders && value->type == media_type::json && is_json_number(value->text))
      condition.target = compare_target::number;
    return condition;
  }
  const bool json = value->type == media_type::json;
  if (condition.target == compare_target::exists) {
    if (!json || (value->text != "true" && value->text != "false"))
      return wrong(where + ".value", "must be true or false");
    if (condition.op == compare_op::less || condition.op == compare_op::greater)
      return wrong(where + ".op", "must be == or != when the target is exists");
    condition.number = value->text == "true" ? 1 : 0;
    return condition;
  }
  const auto number = json ? parse_u64(without_zero_fraction(value->text)) : std::nullopt;
  if (!number) return wrong(where + ".value", "must be a whole number that is not negative");
  condition.number = *number;
  return condition;
}

template <class Read>
result<void> read_each(json_node* list, const std::string& name, Read&& read) {
  if (auto fine = check_array(list, name); !fine) return fine;
  for (std::size_t i = 0; list && i < list->children.size(); ++i)
    if (auto done = read(list->children[i], name + "[" + std::to_string(i) + "]"); !done) return done;
  return {};
}

/// Bytes of the keys and values that the gets of a transaction read.
std::size_t answer_bytes(const command_result& result) {
  std::size_t bytes = 0;
  for (auto& one : result.results)
    if (auto* get = std::get_if<get_result>(&one); get && get->found)
      bytes += get->found->key.size() + get->found->value.size();
  return bytes;
}

} // namespace

result<transaction> read_bulk(json_node& root, const json_options& options) {
  if (root.tag == kind::array)
    return wrong("the body", R"(must be an object, such as {"items": [{"key": "a", "value": 1}]}; )"
                             "an array of records goes to POST /v1/import?prefix=PREFIX");
  auto found = members(root, std::array<std::string_view, 2>{"items", "delete"}, "the body");
  if (!found) return found.error();
  auto [items, deletes] = *found;
  if (auto fine = check_array(items, "items"); !fine) return fine.error();
  if (auto fine = check_array(deletes, "delete"); !fine) return fine.error();
  transaction write;
  for (std::size_t i = 0; items && i < items->children.size(); ++i) {
    const auto where = "items[" + std::to_string(i) + "]";
    if (auto put = read_put(items->children[i], where, options, write.success); !put) return put.error();
  }
  for (std::size_t i = 0; deletes && i < deletes->children.size(); ++i) {
    auto key = read_key(&deletes->children[i], "delete[" + std::to_string(i) + "]");
    if (!key) return key.error();
    write.success.emplace_back(delete_operation{std::move(*key)});
  }
  return write;
}

std::size_t count_items(const transaction& bulk) {
  const auto counts = [](const operation& one) {
    return !std::holds_alternative<put_embedding_operation>(one);
  };
  return static_cast<std::size_t>(std::ranges::count_if(bulk.success, counts));
}

result<transaction> read_txn(json_node& root, const json_options& options) {
  return read_txn_at(root, {}, options);
}

result<transaction> read_txn_at(json_node& root, const std::string& place, const json_options& options) {
  const auto path = place.empty() ? place : place + ".";
  auto found = members(root, std::array<std::string_view, 3>{"compare", "success", "failure"},
                       place.empty() ? "the body" : place);
  if (!found) return found.error();
  auto [compares, success, failure] = *found;
  transaction write;
  auto read =
      read_each(compares, path + "compare", [&](json_node& node, const std::string& where) -> result<void> {
        auto condition = read_compare(node, where);
        if (!condition)
          return error{condition.error().code,
                       condition.error().detail +
                           R"(; an example: {"key": "a", "target": "value", "op": "==", "value": 1})"};
        write.compares.push_back(std::move(*condition));
        return {};
      });
  if (!read) return read.error();
  const auto into = [&](std::vector<operation>& branch) {
    return [&branch, &options](json_node& node, const std::string& where) {
      return read_operation(node, where, options, branch);
    };
  };
  if (read = read_each(success, path + "success", into(write.success)); !read) return read.error();
  if (read = read_each(failure, path + "failure", into(write.failure)); !read) return read.error();
  return write;
}

bool reads_keys_only(const transaction& asked) {
  return any_operation(asked, []<class Op>(const Op& op) {
    if constexpr (std::same_as<Op, range_operation>)
      return op.keys_only;
    else
      return false;
  });
}

std::string txn_document(const command_result& result, std::size_t bytes_max, const transaction* asked) {
  return json_object([&](json_writer& out) {
    out.add("succeeded", result.succeeded).add("revision", result.revision.value);
    if (!result.warnings.empty()) out.add("warnings", result.warnings);
    // The transaction has been applied, so results that are too large to show are no error.
    if (result.truncated || answer_bytes(result) > bytes_max)
      out.add("results", json_raw{"[]"}).add("truncated", true);
    else
      add_results(out, result.succeeded, result.results, asked);
  });
}

} // namespace troupe::net
