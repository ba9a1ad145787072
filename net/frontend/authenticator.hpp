#pragma once

#include "net/frontend/guess_limit.hpp"
#include "net/frontend/passwords.hpp"
#include "net/frontend/request_table.hpp"

#include <list>
#include <variant>

namespace troupe::net {

/// A request with a password has three steps: the node lists the user, a worker thread hashes the password,
/// and the node applies the change. Bounds the guesses of all protocols together.
class authenticator {
public:
  using clock = loop_services::clock;
  /// Logins that wait for their hash at a time, and as many changes of passwords.
  static constexpr std::size_t open_max = 64;

  authenticator(loop_services& loop, request_table& requests) : loop_(loop), requests_(requests) {}

  void login(login_request asked, std::string address, std::uint32_t timeout_ms, password_handler reply);
  void set_password(password_change asked, const credentials& from, std::uint32_t timeout_ms,
                    password_handler reply);

  bool empty() const { return open_.empty(); }
  void time_passed(clock::time_point now);
  /// Gives up on all, because the node stops.
  void close();

private:
  using hashed = std::variant<access_change, refusal>;
  struct check {
    std::string login; ///< the user whose password is guessed; empty: a new password is set
    std::string address;
    credentials from;
    std::uint32_t timeout_ms = 0;
    password_handler reply;
    std::function<hashed(const access_listing&)> hash; ///< slow
    /// Programs log in many times at once, so their guesses are charged only when they are checked.
    bool charged_late = false;
    bool local = false; ///< as in login_request
    bool charged = false;
    clock::time_point deadline = {};
    std::uint64_t number = 0;
    std::optional<access_listing> listing = {}; ///< while it waits for a thread

    std::string client() const { return login + ' ' + address; }
  };
  using check_list = std::list<check>;

  /// Its number; none: it has been refused.
  std::optional<std::uint64_t> admit(check&& next);
  /// The refusal of a login that may not guess now.
  std::optional<password_result> over_guess_limit(const check& login) const;
  void charge(check& login);
  void on_listed(std::uint64_t number, answer_body& body);
  void hash_next();
  void on_hashed(std::uint64_t number, hashed&& made);
  void add_locally(const add_token& token, check&& done);
  /// Only a wrong guess stays charged.
  check take(check_list::iterator done, bool wrong_guess = false);
  void give_up(clock::time_point due, bool stopping);

  loop_services& loop_;
  request_table& requests_;
  guess_limit by_client_{10, std::chrono::seconds{10}};
  /// Wider, so that a few clients with an old password do not shut out the others.
  guess_limit by_name_{50, std::chrono::seconds{2}};
  guess_limit by_address_{30, std::chrono::seconds{2}};
  check_list open_; ///< oldest first
  std::uint64_t last_number_ = 0;
  std::size_t hashing_ = 0;
};

} // namespace troupe::net
