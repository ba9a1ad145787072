#include "node/main_thread.hpp"

#include "base/process.hpp"
#include "config/read_file.hpp"
#include "messages/type_ids.hpp"
#include "node/container.hpp"
#include "node/node.hpp"

#include <caf/all.hpp>
#include <spdlog/spdlog.h>

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <thread>

/// Writes the profile, which _exit() does not. Only deploy/package --optimize links it, for the training.
extern "C" [[gnu::weak]] void write_profile() asm("__gcov_dump");

namespace troupe {

namespace {

/// How long to wait for the rest of the actor system after the actors have ended, before exiting anyway.
constexpr auto exit_timeout = std::chrono::milliseconds(700);

void configure(caf::actor_system_config& system, net::middleman_options middleman, const char* program) {
  // /dev/null: CAF would otherwise read an INI file from the working directory.
  std::string name{program};
  std::array<char*, 2> argv{name.data(), nullptr};
  if (auto e = system.parse(1, argv.data(), "/dev/null"))
    spdlog::warn("caf: {}", caf::actor_system_config::render(e));
  announce_network_messages(system);
  middleman.actor_loop = true;
  net::configure_middleman(system, middleman);
}

/// Blocks these signals in this thread and all that it starts.
sigset_t block(std::initializer_list<int> numbers) {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : numbers)
    sigaddset(&set, number);
  ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
  return set;
}

/// Returns a descriptor from which the signals are read from now on.
int signals_as_descriptor() {
  const auto set = block({SIGTERM, SIGINT, SIGHUP});
  return ::signalfd(-1, &set, SFD_CLOEXEC);
}

/// The exit code and reason, written once, and an event that wakes the main thread.
struct node_end {
  int event = ::eventfd(0, EFD_CLOEXEC);
  std::atomic<bool> announced = false;
  exit_code code = exit_code::clean;
  std::string why;
  bool actors_ended = true; ///< false: the supervisor has left the other actors running

  /// Only the first call counts.
  void announce(exit_code c, const std::string& reason, bool all_ended) {
    if (announced.exchange(true)) return;
    actors_ended = all_ended;
    code = c;
    why = reason;
    std::uint64_t one = 1;
    [[maybe_unused]] auto n = ::write(event, &one, sizeof one);
  }
};

/// The supervisor watches all other actors. If it ends without having announced the end of the node, as after
/// an exception, the node ends too.
void watch(const supervisor_actor& supervisor, node_end& end) {
  supervisor->attach_functor([&end](const caf::error& reason) {
    end.announce(exit_code::internal, "the supervisor exited: " + caf::to_string(reason), false);
  });
}

/// A node whose ports no longer answer must not go on as if it were ready.
void watch(caf::actor_system& system, node_end& end) {
  net::on_middleman_end(system, [&end](const std::string& why) {
    end.announce(exit_code::internal, "CAF's network actor exited: " + why, false);
  });
}

/// Waits until the supervisor has ended, and looks at the certificates and the threads meanwhile. SIGHUP
/// opens the log anew; the other signals make the supervisor stop the node. Returns whether one came.
bool wait_for_end(int signals, node_end& end, const supervisor_actor& supervisor, const node_parts& parts,
                  log_writer& log, certificate_watches& certificates) {
  using std::chrono::steady_clock;
  std::array<pollfd, 3> fds{
      {{signals, POLLIN, 0}, {end.event, POLLIN, 0}, {open_health_socket(), POLLIN, 0}}};
  bool stops = false;
  for (auto next_look = steady_clock::now(), next_reading = next_look;;) {
    const auto now = steady_clock::now();
    if (now >= next_reading) {
      next_reading = now + std::chrono::seconds{certificate_watch::period};
      certificates.look(std::time(nullptr));
    }
    if (now >= next_look) {
      next_look = now + liveness::period;
      const bool was_alive = parts.alive->problem().empty();
      parts.alive->look();
      if (const auto why = parts.alive->problem(); was_alive && !why.empty())
        spdlog::error("frozen: {}", why);
      // No write waits for a read replica, so nothing else keeps it within its limit.
      if (auto& memory = *parts.memory;
          parts.config->is_read_replica && !memory.fits(0) && memory.resident() > memory.limit())
        caf::anon_send(supervisor,
                       fatal_failure{exit_code::refused,
                                     "the data does not fit the memory limit of this read replica: "
                                     "give it more memory, or set [storage] values = \"disk\". If the data "
                                     "has shrunk since, delete its directory"});
      parts.loop->front().post([alive = parts.alive] { alive->watch_this_thread("the front end"); });
    }
    // The supervisor may be what is frozen.
    if (const auto why = parts.alive->problem(); stops && !why.empty())
      end.announce(exit_code::internal, why, false);
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(std::min(next_look, next_reading) - now);
    if (::poll(fds.data(), fds.size(), static_cast<int>(left.count())) <= 0) continue;
    if (fds[1].revents & POLLIN) return stops;
    if (fds[2].revents & POLLIN) answer_health_check(fds[2].fd, parts.alive->problem());
    if (!(fds[0].revents & POLLIN)) continue;
    signalfd_siginfo info;
    if (::read(signals, &info, sizeof info) != sizeof info) continue;
    if (info.ssi_signo == SIGHUP) {
      log.reopen();
      next_reading = now;
    } else {
      stops = true;
      caf::anon_send(supervisor, stop_node{});
    }
  }
}

/// Replaces this process, as the kernel started it: in the archive that is the loader. Returns why not.
std::string start_again() {
  std::error_code failed;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", failed);
  auto line = config::read_file("/proc/self/cmdline");
  if (failed) return "/proc/self/exe: " + failed.message();
  if (!line) return line.error().detail;
  std::vector<char*> arguments;
  for (std::size_t at = 0; at < line->size(); at += std::strlen(arguments.back()) + 1)
    arguments.push_back(line->data() + at);
  arguments.push_back(nullptr);
  spdlog::default_logger()->flush();
  if (::close_range(STDERR_FILENO + 1, UINT_MAX, CLOSE_RANGE_CLOEXEC) == 0)
    ::execv(program.c_str(), arguments.data());
  return std::generic_category().message(errno);
}

[[noreturn]] void end_process(const node_end& end, caf::actor_system& system,
                              std::shared_ptr<node_parts> parts) {
  if (end.actors_ended) parts->loop->join();
  if (end.code != exit_code::clean) print_last_line("trouped: " + end.why, static_cast<int>(end.code));
  spdlog::info("ended: code={}", static_cast<int>(end.code));
  spdlog::default_logger()->flush();
  if (!end.actors_ended) ::_exit(static_cast<int>(end.code));
  // All acknowledged writes are on disk and every actor has been told to end. The actor system may still
  // wait for a socket of a silent peer or a thread inside a sync, longer than an operator should have to
  // wait; so exit after a deadline.
  auto deadline = std::chrono::steady_clock::now() + exit_timeout;
  parts.reset();
  while (system.registry().running() > 0 && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  if (write_profile) write_profile();
  ::_exit(static_cast<int>(end.code));
}

} // namespace

void run_actors(std::shared_ptr<node_parts> parts, const char* program, log_writer& log,
                certificate_watches& certificates) {
  const auto& config = *parts->config;
  caf::actor_system_config client_config;
  if (config.client) configure(client_config, parts->client_middleman, program);
  caf::actor_system_config system_config;
  configure(system_config, parts->middleman, program);
  const int signals = signals_as_descriptor();
  node_end end;
  caf::actor_system system{system_config};
  const auto client_system = config.client ? std::make_unique<caf::actor_system>(client_config) : nullptr;
  parts->system = &system;
  parts->client_system = client_system.get();
  supervisor_options options;
  options.children = actor_specs(parts);
  options.prepare_stop = [parts](const supervisor_actor& supervisor) {
    caf::anon_send(parts->raft, prepare_stop{supervisor});
  };
  options.ended = [&end](exit_code code, const std::string& why) { end.announce(code, why, true); };
  {
    auto handle = system.spawn(supervisor_behavior, std::move(options));
    watch(handle, end);
    watch(system, end);
    if (client_system) watch(*client_system, end);
    const bool was_stopped = wait_for_end(signals, end, handle, *parts, log, certificates);
    if (!was_stopped && end.code == exit_code::not_yet) {
      const auto why_not = start_again();
      spdlog::error("cannot start again: {}", why_not);
    }
  }
  end_process(end, system, std::move(parts));
}

void prepare_signals() {
  ::signal(SIGPIPE, SIG_IGN);
  block({SIGHUP});
  for (const int number : {SIGTERM, SIGINT})
    ::signal(number, [](int) { ::_exit(static_cast<int>(exit_code::clean)); });
}

} // namespace troupe
