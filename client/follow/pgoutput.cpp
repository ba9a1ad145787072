#include "client/follow/pgoutput.hpp"

#include <algorithm>
#include <charconv>

namespace troupe::follow {

namespace {

/// PostgreSQL counts microseconds from the year 2000 on.
constexpr std::int64_t postgres_epoch_unix_ms = 946'684'800'000;

/// After it has passed the end, it returns zeros and empty texts.
class message_reader {
public:
  explicit message_reader(std::string_view bytes) : rest_(bytes) {}

  std::string_view bytes(std::size_t size) {
    failed_ = failed_ || size > rest_.size();
    const auto taken = rest_.substr(0, failed_ ? 0 : size);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  /// Numbers are big-endian.
  template <class Number>
  Number number() {
    std::uint64_t value = 0;
    for (const char byte : bytes(sizeof(Number)))
      value = value << 8 | static_cast<unsigned char>(byte);
    return static_cast<Number>(value);
  }
  std::string_view string() {
    const auto text = bytes(rest_.find('\0'));
    bytes(1);
    return text;
  }
  void fail() { failed_ = true; }
  bool failed() const { return failed_; }
  bool at_end() const { return failed_ || rest_.empty(); }

private:
  std::string_view rest_;
  bool failed_ = false;
};

stream::relation read_relation(message_reader& in) {
  stream::relation table{in.number<relation_id>(), {}};
  in.string(); // the schema
  in.string(); // the name
  in.bytes(1); // the kind of the replica identity
  for (auto count = in.number<std::uint16_t>(); count > 0 && !in.failed(); --count) {
    const bool is_identity = (in.number<std::uint8_t>() & 1) != 0;
    table.columns.push_back({std::string{in.string()}, is_identity});
    in.bytes(8); // the type and its modifier
  }
  return table;
}

stream::row_change read_row_change(message_reader& in) {
  using enum stream::field::kind;
  stream::row_change change{in.number<relation_id>(), {}};
  do {
    // These mark the old identity, the whole old row, and the new row.
    if (!std::string_view{"KON"}.contains(in.number<char>())) in.fail();
    auto& row = change.rows.emplace_back();
    for (auto count = in.number<std::uint16_t>(); count > 0 && !in.failed(); --count) {
      const auto kind = in.number<char>();
      if (kind == 't')
        row.push_back({text, in.bytes(in.number<std::uint32_t>())});
      else if (kind == 'n' || kind == 'u')
        row.push_back({kind == 'n' ? null : unchanged, {}});
      else
        in.fail();
    }
  } while (!in.at_end());
  return change;
}

stream::message read_logical_message(message_reader& in) {
  switch (in.number<char>()) {
  case 'B': {
    in.bytes(8); // the position of the commit
    const auto time = in.number<std::int64_t>();
    return stream::begin{in.number<std::uint32_t>(), time / 1'000 + postgres_epoch_unix_ms};
  }
  case 'C':
    in.bytes(9);
    return stream::commit{in.number<log_position>()}; // behind flags and the commit's position
  case 'R': return read_relation(in);
  case 'I':
  case 'U':
  case 'D': return read_row_change(in);
  case 'T': return stream::truncate{};
  case 'O':
  case 'Y': break;
  default: in.fail();
  }
  return stream::remark{};
}

} // namespace

result<stream::message> read_message(std::string_view bytes) {
  message_reader in{bytes};
  stream::message read;
  const auto kind = in.number<char>();
  if (kind == 'k') {
    const auto sent = in.number<log_position>();
    in.bytes(8); // the server's clock
    read = stream::keepalive{sent, in.number<char>() != 0};
  } else if (kind == 'w') {
    in.bytes(24); // two positions and the server's clock
    read = read_logical_message(in);
  } else {
    in.fail();
  }
  if (in.failed()) return failure{failure_kind::invalid, "PostgreSQL has sent a change that cannot be read"};
  return read;
}

std::string status_update(log_position received, log_position stored, std::int64_t unix_ms,
                          bool wants_reply) {
  const auto clock = static_cast<std::uint64_t>((unix_ms - postgres_epoch_unix_ms) * 1'000);
  std::string out = "r";
  // The positions are those that were written, flushed and applied.
  for (const auto number : {received, stored, stored, clock})
    for (int shift = 56; shift >= 0; shift -= 8)
      out += static_cast<char>(number >> shift);
  return out + static_cast<char>(wants_reply);
}

bool are_visible(const std::set<std::uint32_t>& transactions, std::string_view snapshot) {
  // The text is "xmin:xmax:id,id", with the running ones last. The stream has only the lower 32 bits of an
  // id.
  std::vector<std::uint32_t> ids;
  for (const auto* at = snapshot.begin(); at < snapshot.end(); ++at) {
    std::uint64_t id = 0;
    at = std::from_chars(at, snapshot.end(), id).ptr;
    ids.push_back(static_cast<std::uint32_t>(id));
    if (at == snapshot.end()) break;
  }
  return std::ranges::all_of(transactions, [&](std::uint32_t one) {
    const bool has_begun_before = static_cast<std::int32_t>(one - ids.at(1)) < 0;
    return has_begun_before && !std::ranges::contains(std::span{ids}.subspan(2), one);
  });
}

} // namespace troupe::follow
