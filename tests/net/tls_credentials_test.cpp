// The files of [tls]: what is refused, and what happens when they are replaced.

#include "tests/net/test_certificates.hpp"

#include <gmock/gmock.h>

#include <ctime>
#include <fstream>

namespace troupe::net::test::tls_credentials_tests {
namespace {

using testing::HasSubstr;

class credential_files : public testing::Test {
protected:
  /// Why these files are refused; empty if they are not.
  std::string refusal() const {
    auto read = tls_credentials::read(folder.files());
    return read ? std::string{} : read.error().detail;
  }
  certificate authority{"authority"};
  certificate_folder folder;
};

TEST_F(credential_files, end_with_the_certificate_or_its_authority) {
  folder.put(certificate{"n1", &authority, {-day, 10 * day}}, authority);
  const auto now = std::time(nullptr);
  EXPECT_NEAR(tls_credentials::read(folder.files()).value()->expires(), now + 10 * day, 10);
  const certificate short_lived{"authority", nullptr, {-day, 5 * day}};
  folder.put(certificate{"n1", &short_lived}, short_lived);
  EXPECT_NEAR(tls_credentials::read(folder.files()).value()->expires(), now + 5 * day, 10);
}

TEST_F(credential_files, of_the_wrong_time_are_refused) {
  folder.put(certificate{"n1", &authority, {-2 * day, -day}}, authority);
  EXPECT_THAT(refusal(), HasSubstr("own.pem cannot be used: it expired at 20"));
  folder.put(certificate{"n1", &authority, {day, 2 * day}}, authority);
  EXPECT_THAT(refusal(), HasSubstr("own.pem cannot be used: it is not valid before 20"));
  const certificate expired{"authority", nullptr, {-2 * day, -day}};
  folder.put(certificate{"n1", &expired}, expired);
  EXPECT_THAT(refusal(), HasSubstr("ca.pem cannot be used: it expired at 20"));
}

TEST_F(credential_files, that_do_not_belong_together_are_refused) {
  folder.put(certificate{"n1", &authority}, authority);
  EXPECT_EQ(refusal(), "");
  authority.write_key(folder.files().key);
  EXPECT_THAT(refusal(), HasSubstr("own-key.pem cannot be used: "));
  std::ofstream(folder.files().authority) << "no certificate";
  certificate{"n1", &authority}.write_key(folder.files().key);
  EXPECT_NE(refusal(), "");
}

TEST_F(credential_files, that_let_clients_pass_for_nodes_are_refused_also_when_they_are_replaced) {
  const certificate_folder client_port;
  const certificate clients{"clients"}, third{"third"};
  auto for_peers = folder.put(certificate{"n1", &authority}, authority);
  auto for_clients = client_port.put(certificate{"n1", &third}, clients);
  for_clients.port = tls_port::client;
  for (auto [own, other] : {std::pair{&for_peers, &for_clients}, {&for_clients, &for_peers}}) {
    own->other_certificate = other->certificate;
    own->other_authority = other->authority;
  }
  const auto ports = {tls_credentials::read(for_peers).value(), tls_credentials::read(for_clients).value()};
  const auto expect_of_both = [&](const std::string& said) {
    for (auto& port : ports) {
      const auto read = port->refresh();
      EXPECT_THAT(read ? "accepted" : read.error().detail, HasSubstr(said)) << table_of(port->port());
    }
  };
  folder.put(certificate{"n1", &clients}, authority);
  expect_of_both("so a client could pose as a node");
  folder.put(certificate{"n1", &authority}, authority);
  expect_of_both("accepted");
  third.write(for_clients.authority);
  expect_of_both("so a client could pose as a node");
  certificate{"clients", &authority, {day, 2 * day}}.write(for_clients.authority); // valid from tomorrow
  expect_of_both("so every client would be a member");
}

/// Nobody is there to type it.
TEST_F(credential_files, with_a_pass_phrase_are_refused) {
  const certificate own{"n1", &authority};
  folder.put(own, authority);
  own.write_key(folder.files().key, "secret");
  EXPECT_THAT(refusal(), HasSubstr("own-key.pem cannot be used: it has a pass phrase"));
}

TEST_F(credential_files, are_replaced_while_they_are_in_use) {
  folder.put(certificate{"n1", &authority, {-day, 10 * day}}, authority);
  const auto credentials = tls_credentials::read(folder.files()).value();
  const auto before = credentials->expires();
  const certificate renewed{"n1", &authority, {-day, 20 * day}};
  renewed.write(folder.files().certificate);
  EXPECT_FALSE(credentials->refresh()) << "the key is still the former one";
  EXPECT_EQ(credentials->expires(), before);
  EXPECT_TRUE(credentials->new_connection());
  renewed.write_key(folder.files().key);
  EXPECT_TRUE(credentials->refresh());
  EXPECT_NEAR(credentials->expires(), before + 10 * day, 10);
}

} // namespace
} // namespace troupe::net::test::tls_credentials_tests
