#include "net/etcd/queue_keys.hpp"

#include "command/codec.hpp"
#include "net/etcd/translation/errors.hpp"

namespace troupe::net::etcd {

namespace {

/// A write that times out may still be applied, and then nobody would remove its key.
constexpr std::uint32_t queue_write_timeout_ms = 3'600'000;
constexpr std::chrono::milliseconds removal_retry{200};

write_request removal_of(const key_value& written) {
  compare unchanged{written.key, compare_target::mod_revision, compare_op::equal, {}};
  unchanged.number = written.mod_revision.value;
  return {encode_command({{}, {}, transaction{{std::move(unchanged)}, {delete_operation{written.key}}, {}}})};
}

} // namespace

queue_keys::owner::~owner() {
  entry_->given_up = true;
  if (!entry_->then) all_.remove(entry_);
}

void queue_keys::owner::write(request&& asked, removable_key removable,
                              std::function<void(answer_body&)> then) {
  entry_->then = std::move(then);
  asked.timeout_ms = queue_write_timeout_ms;
  all_.front_.submit(std::move(asked), {.whole_answer = true},
                     [&all = all_, own = entry_, removable](answer_body& body) {
                       const auto* applied = std::get_if<command_result>(&body);
                       if (applied && applied->code == outcome::applied) {
                         const auto* key = removable(*applied);
                         own->removal = key ? std::optional{removal_of(*key)} : std::nullopt;
                       }
                       const auto go_on = std::exchange(own->then, {});
                       if (own->given_up)
                         all.remove(own);
                       else
                         go_on(body);
                     });
}

void queue_keys::remove(std::list<entry>::iterator ended) {
  if (!ended->removal) {
    entries_.erase(ended);
    return;
  }
  front_.submit({0, front_.timeout_ms(), *ended->removal, {member_caller}}, {},
                [this, ended](const answer_body& body) {
                  const auto* why = std::get_if<refusal>(&body);
                  if (why && (is_outage(*why) || why->kind == refusal_kind::disk_full))
                    ended->retry = front_.after(removal_retry, [this, ended] { remove(ended); });
                  else
                    entries_.erase(ended);
                });
}

} // namespace troupe::net::etcd
