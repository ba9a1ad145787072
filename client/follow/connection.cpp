#include "client/follow/connection.hpp"

#include "base/ascii.hpp"

#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <libpq-fe.h>
#include <poll.h>

#include <algorithm>
#include <array>

namespace troupe::follow {

namespace {

using owned_result = std::unique_ptr<PGresult, decltype(&PQclear)>;

/// The first ones fix the text forms of values. Timeouts of the role would end a long copy, and compiling
/// costs more than it saves. A row security policy would hide rows without a word, and so would a stricter
/// isolation, for which a table that is being rewritten is empty.
constexpr const char* session_settings = R"(
    SELECT set_config(name, wanted, false) FROM pg_settings JOIN (VALUES
      ('TimeZone', 'UTC'), ('DateStyle', 'ISO'), ('IntervalStyle', 'postgres'), ('extra_float_digits', '3'),
      ('bytea_output', 'hex'), ('statement_timeout', '0'), ('transaction_timeout', '0'), ('jit', 'off'),
      ('row_security', 'off'), ('default_transaction_isolation', 'read committed'),
      ('client_min_messages', 'error')
    ) AS settings(name, wanted) USING (name))";

std::string on_one_line(std::string_view message) {
  return absl::StrReplaceAll(std::string{ascii::trimmed(message)}, {{"\n\t", " "}, {"\n", " "}});
}

failure failure_of_statement(const PGresult* answer) {
  const auto field = [&](char code) {
    const char* text = PQresultErrorField(answer, code);
    return std::string{text != nullptr ? text : ""};
  };
  const auto state = field(PG_DIAG_SQLSTATE);
  if (state.empty())
    return {failure_kind::unavailable, "PostgreSQL: " + on_one_line(PQresultErrorMessage(answer))};
  // These are failures of the connection, rollbacks, a lack of resources, an object in use, a lock that is
  // not available, and the interventions of an operator.
  constexpr std::array passing{"08", "40", "53", "55006", "55P03", "57"};
  const bool passes = std::ranges::any_of(passing, [&](const char* one) { return state.starts_with(one); });
  auto text = "PostgreSQL: " + field(PG_DIAG_MESSAGE_PRIMARY);
  for (const char code : {PG_DIAG_MESSAGE_DETAIL, PG_DIAG_MESSAGE_HINT})
    if (const auto more = field(code); !more.empty()) text += " (" + more + ")";
  return {passes             ? failure_kind::unavailable
          : state == "42501" ? failure_kind::forbidden
                             : failure_kind::invalid,
          on_one_line(text)};
}

/// libpq would quote the address in its message, or show the rest of a password as the host or the port.
bool may_show_password(std::string_view address) {
  if (const auto scheme = address.find("://"); scheme != std::string_view::npos) {
    const auto rest = address.substr(scheme + 3);
    const auto last = rest.rfind('@');
    const bool is_in_parameter = rest.find('=') < last && rest.find('?') < rest.find('=');
    if (last != std::string_view::npos && !is_in_parameter && rest.find_first_of("@/") < last) return true;
  }
  const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> parsed{
      PQconninfoParse(std::string{address}.c_str(), nullptr), PQconninfoFree};
  if (!parsed) return true;
  for (const auto* one = parsed.get(); one->keyword != nullptr; ++one)
    if (*one->dispchar != '*' && one->val != nullptr && std::string_view{one->val}.contains("password="))
      return true;
  return false;
}

} // namespace

std::string sql_name(std::string_view name) {
  return '"' + absl::StrReplaceAll(std::string{name}, {{"\"", "\"\""}}) + '"';
}

std::string sql_array(std::span<const std::string> elements) {
  const auto append = [](std::string* out, const std::string& one) {
    *out += '"' + absl::StrReplaceAll(one, {{"\\", "\\\\"}, {"\"", "\\\""}}) + '"';
  };
  return '{' + absl::StrJoin(elements.begin(), elements.end(), ",", append) + '}';
}

connection::connection(pg_conn* opened) : server_(opened, PQfinish), message_(nullptr, PQfreemem) {}

result<connection> connection::open(const std::string& address, purpose use) {
  if (may_show_password(address))
    return failure{failure_kind::invalid,
                   "the database is named as in postgresql://user@host/name, with only the parameters that "
                   "libpq knows. In a password, write @ as %40, / as "
                   "%2F and % as %25, or put it into PGPASSWORD or ~/.pgpass"};
  // The address may override the entries before it. They notice a server that has vanished.
  constexpr std::array names{"connect_timeout",
                             "keepalives_idle",
                             "keepalives_interval",
                             "keepalives_count",
                             "tcp_user_timeout",
                             "fallback_application_name",
                             "dbname",
                             "client_encoding",
                             "replication",
                             static_cast<const char*>(nullptr)};
  const std::array values{"10",
                          "10",
                          "5",
                          "4",
                          "30000",
                          "troupe",
                          address.c_str(),
                          "UTF8",
                          use == purpose::replication ? "database" : "false",
                          static_cast<const char*>(nullptr)};
  connection made{PQconnectdbParams(names.data(), values.data(), 1)};
  if (PQstatus(made.server_.get()) != CONNECTION_OK) return made.broken();
  if (made.major_version() < 13)
    return failure{failure_kind::invalid, "following needs PostgreSQL 13 or later"};
  // An error that the server sends between statements shows in the next one.
  PQsetNoticeProcessor(
      made.server_.get(), [](void*, const char*) {}, nullptr);
  if (auto set = made.run(session_settings); !set) return set.error();
  return made;
}

failure connection::broken() const {
  return {failure_kind::unavailable, "PostgreSQL: " + on_one_line(PQerrorMessage(server_.get()))};
}

result<void> connection::each_row(const std::string& statement, const std::vector<std::string>& parameters,
                                  const std::function<result<void>(row_view)>& use) {
  auto* server = server_.get();
  has_refused_data_ = false;
  std::vector<const char*> values;
  values.reserve(parameters.size());
  for (const auto& one : parameters)
    values.push_back(one.c_str());
  const int sent = values.empty()
                       ? PQsendQuery(server, statement.c_str())
                       : PQsendQueryParams(server, statement.c_str(), static_cast<int>(values.size()),
                                           nullptr, values.data(), nullptr, nullptr, 0);
  if (sent == 0 || PQsetSingleRowMode(server) == 0) return broken();
  result<void> outcome;
  std::vector<std::optional<std::string_view>> fields;
  while (const owned_result answer{PQgetResult(server), PQclear}) {
    if (PQresultStatus(answer.get()) == PGRES_FATAL_ERROR && outcome) {
      outcome = failure_of_statement(answer.get());
      const char* state = PQresultErrorField(answer.get(), PG_DIAG_SQLSTATE);
      has_refused_data_ = state != nullptr && std::string_view{state}.starts_with("22");
    }
    for (int row = 0; row < PQntuples(answer.get()); ++row) {
      fields.assign(static_cast<std::size_t>(PQnfields(answer.get())), std::nullopt);
      for (int column = 0; auto& field : fields) {
        if (PQgetisnull(answer.get(), row, column) == 0)
          field.emplace(PQgetvalue(answer.get(), row, column),
                        static_cast<std::size_t>(PQgetlength(answer.get(), row, column)));
        ++column;
      }
      if (auto used = use(fields); !used) return used;
    }
  }
  return outcome;
}

result<std::vector<text_row>> connection::rows(const std::string& statement,
                                               const std::vector<std::string>& parameters) {
  std::vector<text_row> all;
  const auto read = each_row(statement, parameters, [&](row_view fields) {
    auto& one = all.emplace_back();
    for (const auto field : fields)
      one.emplace_back(field.value_or(""));
    return result<void>{};
  });
  if (!read) return read.error();
  return all;
}

result<text_row> connection::row(const std::string& statement, const std::vector<std::string>& parameters) {
  auto all = rows(statement, parameters);
  if (!all) return all.error();
  return std::move(all->at(0));
}

result<void> connection::run(const std::string& statement, const std::vector<std::string>& parameters) {
  return each_row(statement, parameters, [](row_view) { return result<void>{}; });
}

result<void> connection::start_stream(const std::string& statement) {
  const owned_result answer{PQexec(server_.get(), statement.c_str()), PQclear};
  if (!answer) return broken();
  if (PQresultStatus(answer.get()) != PGRES_COPY_BOTH) return failure_of_statement(answer.get());
  return {};
}

result<std::string_view> connection::receive(std::chrono::milliseconds wait) {
  auto* server = server_.get();
  char* bytes = nullptr;
  int size = PQgetCopyData(server, &bytes, 1);
  if (size == 0) {
    // A signal only shortens the wait, and reading tells of all other failures.
    pollfd readable{PQsocket(server), POLLIN, 0};
    ::poll(&readable, 1, static_cast<int>(wait.count()));
    if (PQconsumeInput(server) == 0) return broken();
    size = PQgetCopyData(server, &bytes, 1);
  }
  message_.reset(bytes);
  if (size >= 0) return std::string_view{bytes, static_cast<std::size_t>(size)};
  const owned_result end{PQgetResult(server), PQclear};
  if (end && PQresultStatus(end.get()) == PGRES_FATAL_ERROR) return failure_of_statement(end.get());
  return failure{failure_kind::unavailable, "PostgreSQL has ended the stream of changes"};
}

result<void> connection::send(std::string_view message) {
  if (PQputCopyData(server_.get(), message.data(), static_cast<int>(message.size())) != 1 ||
      PQflush(server_.get()) != 0)
    return broken();
  return {};
}

int connection::major_version() const {
  return PQserverVersion(server_.get()) / 10'000;
}

std::string connection::user() const {
  return PQuser(server_.get());
}

std::string connection::database() const {
  return PQdb(server_.get());
}

std::string connection::application() const {
  const char* name = PQparameterStatus(server_.get(), "application_name");
  return name != nullptr ? name : "";
}

} // namespace troupe::follow
