#include "program/command_line.hpp"

#include "config/units.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <string_view>
#include <vector>

namespace troupe::client {

namespace {

/// The option with this long name, of the program or of any command.
const CLI::Option* find_option(const CLI::App& app, const std::string& name) {
  if (const auto* found = app.get_option_no_throw(name)) return found;
  for (const auto* command : app.get_subcommands({}))
    if (const auto* found = find_option(*command, name)) return found;
  return nullptr;
}

bool takes_value(const CLI::Option* option) {
  return option != nullptr && option->get_items_expected_max() > 0;
}

/// "-5" is a number, "-" standard input.
bool is_short_option(std::string_view argument) {
  return argument.size() > 1 && argument[0] == '-' && !(argument[1] >= '0' && argument[1] <= '9');
}

/// The arguments in a form that CLI11 understands. Throws CLI::ParseError if a value is missing.
class argument_list {
public:
  argument_list(const CLI::App& app, int argc, const char* const* argv)
      : app_(app), given_(argv + 1, argv + std::max(argc, 1)) {
    while (next_ < given_.size() && given_[next_] != "--")
      take(given_[next_++]);
    const bool has_mark = next_ < given_.size();
    for (next_ += has_mark ? 1 : 0; next_ < given_.size(); ++next_)
      behind_mark_.push_back(given_[next_]);
    if (has_mark || !behind_mark_.empty()) arguments_.emplace_back("--");
    arguments_.insert(arguments_.end(), behind_mark_.begin(), behind_mark_.end());
  }

  const std::vector<std::string>& arguments() const { return arguments_; }

private:
  void take(const std::string& argument) {
    if (argument.starts_with("--")) return take_option(argument);
    // Behind "--" CLI11 leaves "++" alone. The arguments after it have to stay after it.
    const bool moves = argument == "++" || (!behind_mark_.empty() && !is_short_option(argument));
    (moves ? behind_mark_ : arguments_).push_back(argument);
  }

  void take_option(const std::string& argument) {
    const auto equals = argument.find('=');
    const auto name = argument.substr(0, equals);
    const auto* option = find_option(app_, name);
    if (equals != std::string::npos) {
      const bool is_empty = option != nullptr && equals + 1 == argument.size();
      if (is_empty && !takes_value(option)) throw CLI::ArgumentMismatch(name + " takes no value");
      arguments_.push_back(is_empty ? name : argument);
      if (is_empty) arguments_.emplace_back();
      return;
    }
    arguments_.push_back(argument);
    if (!takes_value(option) || next_ == given_.size()) return;
    const auto& value = given_[next_++];
    if (value.starts_with("--"))
      throw CLI::ArgumentMismatch(name + " has no value; if " + value + " is the value, write " + name + "=" +
                                  value);
    arguments_.push_back(value);
  }

  const CLI::App& app_;
  std::vector<std::string> given_;
  std::size_t next_ = 0;
  std::vector<std::string> arguments_;
  std::vector<std::string> behind_mark_;
};

template <class Number>
std::string read_decimal(std::string& text) {
  Number number{};
  const auto end = text.data() + text.size();
  const auto [rest, code] = std::from_chars(text.data(), end, number);
  if (code == std::errc::result_out_of_range) return text + " is too large";
  if (code != std::errc{} || rest != end) return "\"" + text + "\" is not an integer";
  text = std::to_string(number);
  return {};
}

} // namespace

void parse_command_line(CLI::App& app, int argc, const char* const* argv) {
  const argument_list list{app, argc, argv};
  std::vector<const char*> arguments{argc > 0 ? argv[0] : ""};
  for (const auto& argument : list.arguments())
    arguments.push_back(argument.c_str());
  app.parse(static_cast<int>(arguments.size()), arguments.data());
}

std::string read_natural_number(std::string& text) {
  return read_decimal<std::uint64_t>(text);
}

std::string read_whole_number(std::string& text) {
  return read_decimal<std::int64_t>(text);
}

std::string read_time(std::string& text) {
  // About 31 years: no clock overflows when this is added to its time.
  constexpr std::chrono::milliseconds longest{1'000'000'000'000};
  const auto time = config::parse_duration(text);
  if (!time) return time.error().detail;
  if (*time > longest) return text + " is too large";
  text = std::to_string(time->count());
  return {};
}

std::string read_ttl(std::string& text) {
  return text == "keep" ? std::string{} : read_time(text);
}

std::string refuse_empty(const std::string& text) {
  return text.empty() ? "must not be empty" : "";
}

} // namespace troupe::client
