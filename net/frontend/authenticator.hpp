#pragma once

#include "net/frontend/guess_limit.hpp"
#include "net/frontend/passwords.hpp"
#include "net/frontend/request_table.hpp"

#include <list>
#include <variant>

namespace troupe::net {

/// Runs logins and changes of passwords. Each has three steps: the node lists the user, a worker thread
/// hashes the password, and the node applies the change. Limits the rate of password guesses for all
/// protocols together. For the thread of the event loop.
class authenticator {
public:
  using clock = loop_services::clock;
  /// The most logins that may wait for their listing or hash at a time. As many changes of passwords may wait
  /// besides. Further ones are refused as overloaded.
  static constexpr std::size_t open_max = 64;

  authenticator(loop_services& loop, request_table& requests) : loop_(loop), requests_(requests) {}

  /// Checks the password, and makes `asked.token` valid if it is right. An unknown user and a wrong password
  /// both get wrong_login(). Guesses are limited by user, by the client's `address`, and by the pair of both.
  /// Calls `reply` exactly once, perhaps before it returns; the reply does not contain the token.
  /// `timeout_ms` applies to listing and hashing together, and then anew to adding the token.
  void login(login_request asked, std::string address, std::uint32_t timeout_ms, password_handler reply);
  /// Hashes the password, and creates or changes the user on behalf of `from`. A caller who may not manage
  /// users is refused before anything is hashed. Calls `reply` exactly once, perhaps before it returns.
  /// `timeout_ms` applies anew to each of the three steps.
  void set_password(password_change asked, const credentials& from, std::uint32_t timeout_ms,
                    password_handler reply);

  /// Returns whether no check is open. Requests in their last step, and changes of passwords in their first,
  /// count only in the request_table.
  bool empty() const { return open_.empty(); }
  /// Refuses the checks whose deadline has passed, as timed out, and forgets old guesses. Call it
  /// periodically.
  void time_passed(clock::time_point now);
  /// Refuses all open checks, because the node stops.
  void close();

private:
  /// The result of the worker thread: the change for the node to apply, or why there is none.
  using hashed = std::variant<access_change, refusal>;
  /// One login or change of a password, until its hash is done.
  struct check {
    std::string login;   ///< the user whose password is guessed; empty: a new password is set
    std::string address; ///< of the client; only for a login
    credentials from;    ///< the sender of the requests to the node; for a login, the member itself
    std::uint32_t timeout_ms = 0;
    password_handler reply;
    /// Verifies or hashes the password, given the listing of the user. It is slow, and runs on a worker
    /// thread.
    std::function<hashed(const access_listing&)> hash;
    /// The guess is charged just before its hash, and not in admit(). That is for programs
    /// (add_token::evictable), which log in many times at once.
    bool charged_late = false;
    bool local = false;              ///< as in login_request
    bool charged = false;            ///< the guess counts in the three guess limits
    clock::time_point deadline = {}; ///< when time_passed() refuses it: admission + timeout + answer_grace
    std::uint64_t number = 0;        ///< by which callbacks find it in open_
    std::optional<access_listing> listing = {}; ///< set only while it waits for a worker thread

    /// Returns the key for by_client_.
    std::string client() const { return login + ' ' + address; }
  };
  using check_list = std::list<check>;

  /// Adds the check to the open ones and returns its number. If too many are open or a guess limit is
  /// reached, replies with a refusal instead and returns nothing.
  std::optional<std::uint64_t> admit(check&& next);
  /// Returns a refusal with the time to wait if any of the three guess limits is reached, otherwise nothing.
  std::optional<password_result> over_guess_limit(const check& login) const;
  /// Counts the login as a guess in all three guess limits, before it is known to be wrong.
  void charge(check& login);
  /// Takes the node's listing of the user, and queues the check for hashing. Any other answer ends the check
  /// and becomes its reply. Ignores a check that has ended.
  void on_listed(std::uint64_t number, answer_body& body);
  /// Gives the oldest checks that have their listing to the free worker threads. A login that is charged late
  /// is refused here if a guess limit is reached.
  void hash_next();
  /// Ends the check, and replies with the refusal or submits the change, whose answer becomes the reply.
  /// Drops the result if the check has already ended.
  void on_hashed(std::uint64_t number, hashed&& made);
  /// Finishes a local login: gives the token to this node only, without a log entry. On success the reply is
  /// an empty command_result.
  void add_locally(const add_token& token, check&& done);
  /// Removes the check from the open ones and returns it, without replying. Refunds its guess unless it was
  /// wrong.
  check take(check_list::iterator done, bool wrong_guess = false);
  /// Refuses the checks whose deadline is at or before `due`, with lost_answer().
  void give_up(clock::time_point due, bool stopping);

  loop_services& loop_;
  request_table& requests_;
  guess_limit by_client_{10, std::chrono::seconds{10}}; ///< by the pair of user and address
  /// Wider, so that a few clients with an old password do not shut out the others.
  guess_limit by_name_{50, std::chrono::seconds{2}};
  guess_limit by_address_{30, std::chrono::seconds{2}};
  check_list open_; ///< oldest first
  std::uint64_t last_number_ = 0;
  std::size_t hashing_ = 0; ///< checks that are on a worker thread
};

} // namespace troupe::net
