// Transactions of etcd's protocol: a body of the JSON gateway or, if it is none, one encoded message.

#include "command/codec.hpp"
#include "formats/json/json.hpp"
#include "net/etcd/translation/errors.hpp"
#include "net/etcd/translation/json_messages.hpp"
#include "net/etcd/translation/operations.hpp"
#include "storage/state/state_machine.hpp"
#include "tests/fuzzing/fuzz_target.hpp"

#include <google/protobuf/stubs/logging.h>

namespace troupe::fuzzing {

namespace etcd_messages_target {
namespace {

namespace etcd = net::etcd;

command_result apply_command(storage::state_machine& machine, const command& proposed) {
  entry next;
  next.term = term_t{1};
  next.index = machine.applied() + 1;
  next.kind = entry_kind::command;
  next.payload = encode_command(proposed);
  return machine.apply(next);
}

std::optional<command> command_of(const etcd::pb::TxnRequest& asked) try {
  return command{{}, {}, etcd::transaction_of(asked, 0, 128)};
} catch (const etcd::bad_request&) {
  return std::nullopt;
}

void run_message(storage::state_machine& machine, const std::string& encoded) {
  etcd::pb::TxnRequest asked;
  if (!asked.ParseFromString(encoded)) return;
  const auto proposed = command_of(asked);
  if (!proposed || !validate(*proposed, {4'096, 1U << 20, 2U << 20})) return;
  const auto applied = apply_command(machine, *proposed);
  if (applied.code != outcome::applied)
    return require(etcd::status_of(applied.code).code != net::rpc_code::internal, "a refusal has a status");
  etcd::pb::TxnResponse response;
  etcd::fill(response, asked, applied);
  require(response.responses_size() == (response.succeeded() ? asked.success_size() : asked.failure_size()),
          "each operation has a response");
  const auto json = etcd::json_of_message(response.SerializeAsString(), response);
  require(json && net::check_json(*json, 1'000), "the response has a JSON form");
}

void run(std::string_view input) {
  google::protobuf::SetLogHandler(nullptr);
  storage::state_machine machine;
  apply_command(machine, {{}, {}, raise_feature_level{feature_level_newest}});
  const auto messages = etcd::read_json_messages(input, etcd::pb::TxnRequest::default_instance());
  if (!messages) return run_message(machine, std::string{input});
  for (const auto& message : *messages)
    run_message(machine, message);
}

} // namespace
} // namespace etcd_messages_target

constinit const target etcd_messages{"etcd_messages", etcd_messages_target::run};

} // namespace troupe::fuzzing
