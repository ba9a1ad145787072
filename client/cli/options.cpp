#include "client/cli/options.hpp"

#include <charconv>

namespace troupe::client {

CLI::App* add_command(CLI::App& app, const char* name, const char* what) {
  auto* command = app.add_subcommand(name, what);
  command->fallthrough();
  return command;
}

std::vector<std::string> split_at_commas(const std::string& text) {
  std::vector<std::string> parts;
  std::size_t begin = 0;
  for (auto end = text.find(','); end != std::string::npos; end = text.find(',', begin)) {
    parts.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  parts.push_back(text.substr(begin));
  return parts;
}

void add_wait(CLI::App& command, std::uint64_t& wait_ms, const char* what) {
  wait_ms = 600'000;
  command.add_option("--wait", wait_ms, what)
      ->transform(time_with_unit)
      ->type_name("TIME")
      ->default_str("10m");
}

void add_end(CLI::App& command, expiry_arguments& o, const char* otherwise, bool takes_never) {
  const auto check = [takes_never](std::string& text) {
    return takes_never && text == "never" ? "" : time_or_keep(text);
  };
  auto* ttl =
      command.add_option("--ttl", o.ttl, otherwise)->transform(CLI::Validator{check, ""})->type_name("TIME");
  command.add_option("--lease", o.lease, "attach the key to this lease, so that they expire together")
      ->transform(natural_number)
      ->type_name("ID")
      ->excludes(ttl);
}

key_end end_of(const expiry_arguments& o, key_end otherwise) {
  if (o.lease) return key_end::with(lease_id{*o.lease});
  if (o.ttl == "keep") return key_end::kept();
  if (o.ttl == "never") return {};
  if (o.ttl.empty()) return otherwise;
  std::int64_t ttl_ms = 0; // read_ttl() has checked the digits
  std::from_chars(o.ttl.data(), o.ttl.data() + o.ttl.size(), ttl_ms);
  return key_end::after(ttl_ms);
}

} // namespace troupe::client
