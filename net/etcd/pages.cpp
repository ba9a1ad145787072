#include "net/etcd/pages.hpp"

#include "formats/json/writer.hpp"
#include "net/etcd/json_call.hpp"
#include "net/http/refusal.hpp"
#include "net/http/target.hpp"

#include <algorithm>
#include <array>

namespace troupe::net::etcd {

namespace {

/// Why a check fails. None: it passes.
using verdict = std::optional<std::string>;
using verdict_handler = std::function<void(verdict)>;

http_response text_page(unsigned status, std::string text) {
  return {status, "text/plain; charset=utf-8", {}, std::move(text)};
}

bool has_parameter(const http_target& target, std::string_view name, std::string_view value) {
  return std::ranges::any_of(target.parameters,
                             [&](const auto& one) { return one.first == name && one.second == value; });
}

void check_read(frontend& front, consistency mode, verdict_handler then) {
  const credentials probe{.caller = member_caller, .readiness_probe = mode == consistency::linearizable};
  front.submit({0, front.timeout_ms(), revision_query(mode), probe}, {},
               [then = std::move(then)](const answer_body& body) {
                 const auto* why = std::get_if<refusal>(&body);
                 then(why ? verdict{why->detail} : std::nullopt);
               });
}

void check_status(frontend& front, std::function<verdict(const cluster_status&)> judge,
                  verdict_handler then) {
  front.submit({0, front.timeout_ms(), status_request{}, {member_caller}}, {.whole_answer = true},
               [judge = std::move(judge), then = std::move(then)](const answer_body& body) {
                 const auto* why = std::get_if<refusal>(&body);
                 then(why ? verdict{why->detail} : judge(std::get<cluster_status>(body)));
               });
}

http_response health_page(const verdict& failure) {
  if (!failure) return json_response(200, R"({"health":"true"})");
  return json_response(
      503, json_object([&](json_writer& out) { out.add("health", "false").add("reason", *failure); }));
}

void show_health(frontend& front, const http_target& target, bool at_http_port, page_reply reply) {
  const bool serializable = has_parameter(target, "serializable", "true");
  const bool needs_space = !at_http_port && !has_parameter(target, "exclude", "NOSPACE");
  // A read outlasts an election.
  const bool needs_leader = !serializable && front.leader() == leader_state::missing;
  const auto judge = [=](const cluster_status& status) -> verdict {
    const bool full =
        status.memory_alarm || status.disk_full ||
        std::ranges::any_of(status.members, [](auto& m) { return m.disk_full && !m.read_replica; });
    if (needs_space && full) return "ALARM NOSPACE";
    return needs_leader ? verdict{"RAFT NO LEADER"} : std::nullopt;
  };
  check_status(front, judge, [&front, serializable, reply = std::move(reply)](const verdict& failure) {
    if (failure) return reply(health_page(failure));
    check_read(front, serializable ? consistency::stale : consistency::linearizable,
               [reply](const verdict& unread) {
                 reply(health_page(unread ? verdict{"RANGE ERROR:" + *unread} : std::nullopt));
               });
  });
}

struct probe_check {
  std::string_view name;
  void (*run)(frontend&, verdict_handler);
};

void check_own_copy(frontend& front, verdict_handler then) {
  check_read(front, consistency::stale, std::move(then));
}

constexpr std::array<probe_check, 1> liveness_checks{{{"serializable_read", check_own_copy}}};
constexpr std::array<probe_check, 4> readiness_checks{{
    // A node that cannot trust its data stops, so one that can read has found no such damage.
    {"data_corruption", check_own_copy},
    {"serializable_read", check_own_copy},
    {"linearizable_read",
     [](frontend& front, verdict_handler then) {
       check_read(front, consistency::linearizable, std::move(then));
     }},
    {"non_learner",
     [](frontend& front, verdict_handler then) {
       const auto judge = [](const cluster_status& status) {
         return status.role == node_role::learner ? verdict{"not supported for learner"} : std::nullopt;
       };
       check_status(front, judge, std::move(then));
     }},
}};

/// The checks of one request run at the same time.
struct probe_run {
  std::vector<std::string> lines;
  std::size_t open = 1;
  bool failed = false;
  bool verbose = false;
  page_reply reply;

  void one_ended() {
    if (--open > 0) return;
    std::string text;
    if (failed || verbose)
      for (const auto& line : lines)
        text += line;
    reply(failed ? text_page(503, text) : text_page(200, text + "ok\n"));
  }
};

void run_probe(frontend& front, const http_target& target, std::span<const probe_check> checks,
               page_reply reply) {
  if (target.segments.size() > 1) {
    const auto named = std::ranges::find(checks, target.segments[1], &probe_check::name);
    if (named == checks.end() || target.segments.size() > 2) return reply(text_page(404, "Not Found\n"));
    checks = {named, 1};
  }
  const auto run = std::make_shared<probe_run>();
  run->verbose = target.parameter("verbose").has_value();
  run->reply = std::move(reply);
  for (const auto& check : checks) {
    if (has_parameter(target, "exclude", check.name)) continue;
    ++run->open;
    run->lines.emplace_back();
    check.run(front,
              [run, place = run->lines.size() - 1, name = std::string{check.name}](const verdict& why) {
                run->lines[place] = why ? "[-]" + name + " failed: " + *why + "\n" : "[+]" + name + " ok\n";
                run->failed = run->failed || why;
                run->one_ended();
              });
  }
  run->one_ended();
}

/// The status is asked for because it needs the same permission.
void show_metrics(frontend& front, const credentials& from, page_reply reply) {
  front.submit({0, front.timeout_ms(), status_request{}, from}, {.whole_answer = true},
               [&front, reply = std::move(reply)](const answer_body& body) {
                 if (const auto* why = std::get_if<refusal>(&body)) return reply(api::render_refusal(*why));
                 reply({200, "text/plain; version=0.0.4; charset=utf-8", {}, front.metrics_text()});
               });
}

} // namespace

bool is_public_page(std::string_view path) {
  const auto first = path.substr(0, path.find('/', 1));
  return path == "/version" || path == "/health" || first == "/livez" || first == "/readyz";
}

void get_page(frontend& front, const page_request& asked, page_reply reply) {
  const auto path = asked.target.substr(0, asked.target.find('?'));
  if (path == "/metrics") return show_metrics(front, asked.from, std::move(reply));
  if (!is_public_page(path))
    return reply(text_page(404, "this port has etcd's protocol; troupe's own routes are on the HTTP port\n"));
  if (path == "/version")
    return reply(json_response(200, json_object([](json_writer& out) {
                                 out.add("etcdserver", server_version).add("etcdcluster", cluster_version);
                               })));
  const auto target = parse_target(asked.target);
  if (!target) return reply(text_page(400, target.error().detail + "\n"));
  if (path == "/health") return show_health(front, *target, asked.at_http_port, std::move(reply));
  if (path.starts_with("/livez")) return run_probe(front, *target, liveness_checks, std::move(reply));
  run_probe(front, *target, readiness_checks, std::move(reply));
}

} // namespace troupe::net::etcd
