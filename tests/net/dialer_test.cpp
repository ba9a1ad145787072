// The dialer with real sockets: addresses that do not answer, and the reasons of failed connections.

#include "messages/type_ids.hpp"
#include "net/peers/connection.hpp"
#include "net/peers/middleman.hpp"
#include "tests/net/test_certificates.hpp"

#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <gmock/gmock.h>

#include <arpa/inet.h>
#include <poll.h>
#include <unistd.h>

#include <functional>
#include <future>
#include <optional>
#include <thread>
#include <vector>

namespace troupe::net::test::dialer_tests {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class tcp_socket {
public:
  explicit tcp_socket(int flags = 0) : fd(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | flags, 0)) {}
  ~tcp_socket() { ::close(fd); }
  tcp_socket(const tcp_socket&) = delete;
  const int fd;
};

/// A port that drops connections, as a dead machine does: its queue of new connections is full.
class silent_port {
public:
  silent_port() {
    address_.sin_family = AF_INET;
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address_;
    EXPECT_EQ(::bind(listener_.fd, address(), size), 0);
    EXPECT_EQ(::listen(listener_.fd, 0), 0);
    EXPECT_EQ(::getsockname(listener_.fd, address(), &size), 0);
    // The first ones are queued by the kernel, without anybody accepting them.
    for (auto& s : queued_)
      ::connect(s.fd, address(), size);
  }
  std::uint16_t port() const { return ntohs(address_.sin_port); }

private:
  sockaddr* address() { return reinterpret_cast<sockaddr*>(&address_); }

  sockaddr_in address_{};
  tcp_socket listener_;
  tcp_socket queued_[4]{tcp_socket{SOCK_NONBLOCK}, tcp_socket{SOCK_NONBLOCK}, tcp_socket{SOCK_NONBLOCK},
                        tcp_socket{SOCK_NONBLOCK}};
};

/// An actor system with a peer port and a dialer.
class process {
public:
  explicit process(std::optional<tls_files> tls = std::nullopt,
                   const std::function<void(middleman_options&)>& change = {}) {
    if (change) change(options);
    if (tls) options.tls = tls_credentials::read(*tls).value();
    options.connect = 500ms;
    options.dials_members = true;
    config.set("scheduler.max-threads", std::size_t{1});
    announce_network_messages(config);
    configure_middleman(config, options);
    system.emplace(config);
    port_actor = system->spawn(silent_node);
    port = publish_port(*system, port_actor, "127.0.0.1", 0, options).value();
    dialer = spawn_dialer(*system, options);
  }
  ~process() {
    caf::anon_send_exit(port_actor, caf::exit_reason::kill);
    caf::anon_send_exit(dialer, caf::exit_reason::kill);
  }

  /// "connected", or why not.
  std::string dial(std::uint16_t to, const std::string& host = "127.0.0.1") {
    std::string out;
    caf::scoped_actor self{*system};
    self->request(dialer, caf::duration{20s}, dial_request{host, to})
        .receive([&](const caf::strong_actor_ptr&) { out = "connected"; },
                 [&](const caf::error& e) { out = dial_failure(e, *system); });
    return out;
  }

  static node_port_actor::behavior_type silent_node(node_port_actor::pointer) {
    return {[](const client_requests&) {},
            [](const link_hello& h,
               const caf::strong_actor_ptr& p) -> caf::result<link_hello, caf::strong_actor_ptr> {
              return {h, p};
            }};
  }

  middleman_options options;
  caf::actor_system_config config;
  std::optional<caf::actor_system> system;
  node_port_actor port_actor;
  std::uint16_t port = 0;
  dialer_actor dialer;
};

TEST(middleman, tells_when_it_has_ended) {
  std::promise<std::string> ended;
  process here;
  on_middleman_end(*here.system, [&](auto& why) { ended.set_value(why); });
  caf::anon_send_exit(here.system->middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP")),
                      caf::exit_reason::kill);
  EXPECT_EQ(ended.get_future().wait_for(20s), std::future_status::ready);
}

TEST(dialer, an_address_that_does_not_answer_keeps_no_other_one_waiting) {
  const silent_port dead;
  process here;
  process there;
  std::vector<std::string> answers;
  caf::scoped_actor self{*here.system};
  auto first = self->spawn([&, to = here.dialer](caf::event_based_actor* a) {
    const auto ended = [&answers](const char* which) { answers.emplace_back(which); };
    a->request(to, caf::infinite, dial_request{"127.0.0.1", dead.port()})
        .then([=](const caf::strong_actor_ptr&) { ended("dead: connected"); },
              [=](const caf::error& e) { ended(e.context().get_as<std::string>(0).c_str()); });
    a->request(to, caf::infinite, dial_request{"127.0.0.1", there.port})
        .then([=](const caf::strong_actor_ptr&) { ended("connected"); },
              [=](const caf::error&) { ended("failed"); });
  });
  self->wait_for(first);
  EXPECT_EQ(answers, (std::vector<std::string>{"connected", ": Connection timed out"}));
}

/// Passes the bytes of one connection on, as a slow network does.
class slow_way {
public:
  explicit slow_way(std::uint16_t to) : to_(to) {
    address_.sin_family = AF_INET;
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address_;
    EXPECT_EQ(::bind(listener_.fd, address(), size), 0);
    EXPECT_EQ(::listen(listener_.fd, 1), 0);
    EXPECT_EQ(::getsockname(listener_.fd, address(), &size), 0);
    port = ntohs(address_.sin_port);
    thread_ = std::thread{[this] { pass_on(); }};
  }
  ~slow_way() { thread_.join(); }

  std::uint16_t port = 0;

private:
  sockaddr* address() { return reinterpret_cast<sockaddr*>(&address_); }

  void pass_on() {
    const int client = ::accept(listener_.fd, nullptr, nullptr);
    const tcp_socket server;
    address_.sin_port = htons(to_);
    EXPECT_EQ(::connect(server.fd, address(), sizeof address_), 0);
    pollfd ends[] = {{client, POLLIN, 0}, {server.fd, POLLIN, 0}};
    std::vector<char> bytes(64 * 1024);
    for (bool open = true; open;) {
      ::poll(ends, 2, -1);
      for (const int from : {0, 1}) {
        if (ends[from].revents == 0) continue;
        const auto size = ::recv(ends[from].fd, bytes.data(), bytes.size(), 0);
        if (size <= 0 ||
            ::send(ends[1 - from].fd, bytes.data(), static_cast<std::size_t>(size), MSG_NOSIGNAL) != size)
          open = false;
        std::this_thread::sleep_for(10ms); // at most 6.5 MB/s
      }
    }
    ::close(client);
  }

  const std::uint16_t to_;
  sockaddr_in address_{};
  tcp_socket listener_;
  std::thread thread_;
};

/// CAF counts only complete messages as a sign of life.
TEST(dialer, a_large_message_may_take_longer_than_a_silence) {
  const auto impatient = [](middleman_options& o) {
    o.heartbeat = 50ms;
    o.silence = 300ms;
  };
  process there{std::nullopt, impatient};
  const slow_way between{there.port};
  process here{std::nullopt, impatient};
  std::string out;
  caf::scoped_actor self{*here.system};
  self->request(here.dialer, caf::duration{20s}, dial_request{"127.0.0.1", between.port})
      .receive(
          [&](const caf::strong_actor_ptr& port) {
            const auto node = caf::actor_cast<node_port_actor>(port);
            self->send(node, client_requests{.payload = std::string(6'000'000, 'x')}); // about a second
            self->request(node, caf::duration{20s}, link_hello{},
                          caf::actor_cast<caf::strong_actor_ptr>(self))
                .receive([&](const link_hello&, const caf::strong_actor_ptr&) { out = "received"; },
                         [&](const caf::error& e) { out = here.system->render(e); });
          },
          [&](const caf::error& e) { out = dial_failure(e, *here.system); });
  EXPECT_EQ(out, "received");
}

/// A connection that CAF still cleans up must not take another one with it.
TEST(dialer, connections_do_not_share_a_handle) {
  process here;
  auto& backend = here.system->middleman().backend();
  const auto handle_of = [&](int socket) { return new_scribe(backend, socket, nullptr, nullptr)->hdl(); };
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const auto first = handle_of(socket);
  const int again = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  EXPECT_EQ(again, socket) << "the first scribe has closed it";
  EXPECT_NE(handle_of(again), first);
}

TEST(dialer, says_why_there_is_no_connection) {
  process here;
  std::uint16_t closed = 0;
  {
    const process gone;
    closed = gone.port;
  }
  EXPECT_EQ(here.dial(closed), ": Connection refused");
  EXPECT_THAT(here.dial(closed, "no-such-name.invalid"), HasSubstr("no-such-name.invalid"));
}

class dialing_with_tls : public testing::Test {
protected:
  certificate authority{"authority"};
  certificate_folder ours, theirs;
  tls_files usual = ours.put(certificate{"n1", &authority}, authority);
};

TEST_F(dialing_with_tls, connects_both_ways) {
  process here{usual};
  process there{theirs.put(certificate{"n2", &authority}, authority)};
  EXPECT_EQ(here.dial(there.port), "connected");
  EXPECT_EQ(there.dial(here.port), "connected");
}

TEST_F(dialing_with_tls, names_another_authority_from_both_sides) {
  const certificate other{"other authority"};
  process here{usual};
  process there{theirs.put(certificate{"n2", &other}, other)};
  EXPECT_THAT(here.dial(there.port), HasSubstr("its certificate is not signed by a CA in tls.ca"));
  // It trusts this node, and is not trusted.
  process trusting{theirs.put(certificate{"n2", &other}, authority)};
  EXPECT_THAT(trusting.dial(here.port), HasSubstr("it refuses the certificate here"));
}

/// The node that refuses a certificate closes the connection at once, perhaps while the other side still
/// writes.
TEST_F(dialing_with_tls, names_the_refusal_each_time) {
  const certificate other{"other authority"};
  process here{usual};
  process refused{theirs.put(certificate{"n2", &other}, authority)};
  for (int i = 0; i < 200; ++i)
    EXPECT_THAT(refused.dial(here.port), HasSubstr("it refuses the certificate here")) << "at attempt " << i;
}

TEST_F(dialing_with_tls, takes_renewed_files_without_a_restart) {
  const certificate next{"next authority"};
  process here{usual};
  process there{theirs.put(certificate{"n2", &next}, next)};
  EXPECT_NE(here.dial(there.port), "connected");
  ours.put(certificate{"n1", &next}, next);
  EXPECT_EQ(here.dial(there.port), "connected");
}

TEST_F(dialing_with_tls, tells_a_port_without_tls) {
  process here{usual};
  const process plain;
  EXPECT_THAT(here.dial(plain.port), HasSubstr(" is a peer port without TLS"));
  process plain_too;
  EXPECT_THAT(plain_too.dial(here.port), HasSubstr(" is a port with TLS"));
}

/// A TLS connection to a certificate of the wrong time fails at the side that dials.
TEST_F(dialing_with_tls, names_an_expired_certificate) {
  process here{usual};
  // Read while it was valid.
  process there{theirs.put(certificate{"n2", &authority, {-day, 2}}, authority)};
  std::string why;
  for (const auto until = std::chrono::steady_clock::now() + 20s;
       why.find("expired") == std::string::npos && std::chrono::steady_clock::now() < until;) {
    process again{usual}; // connected systems keep their connection
    why = again.dial(there.port);
  }
  EXPECT_THAT(why, HasSubstr("its certificate, or that of its CA, has expired"));
  EXPECT_THAT(there.dial(here.port), HasSubstr("it refuses the certificate here, which has expired"));
}

} // namespace
} // namespace troupe::net::test::dialer_tests
