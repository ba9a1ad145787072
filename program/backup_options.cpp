#include "program/backup_options.hpp"

#include "backup/find_moment.hpp"
#include "base/rfc3339.hpp"
#include "config/units.hpp"
#include "program/spilled_values.hpp"

#include <algorithm>
#include <chrono>
#include <ctime>

namespace troupe::client {

namespace {

struct target_option {
  const char* name;
  const char* type;
  const char* what;
};

/// In the order of config::backup_target_keys, after the target and its key.
constexpr std::array<target_option, 6> target_options{{
    {"--s3-endpoint", "URL", "address of the S3 service; default: AWS_ENDPOINT_URL, or that of AWS"},
    {"--s3-region", "REGION", "region of the bucket; default: AWS_REGION, or us-east-1"},
    {"--s3-addressing", "STYLE", "path or host: where requests name the bucket"},
    {"--s3-credentials-file", "FILE", "a file like ~/.aws/credentials; default: the AWS_* variables"},
    {"--s3-ca-file", "FILE", "the only CAs to trust for the endpoint"},
    {"--s3-role", "KIND", "ask AWS for temporary credentials: web_identity or instance"},
}};

CLI::Option* add_target_key(CLI::App& command, archive_arguments& given, const config::backup_target_key& key,
                            const char* name, const char* what) {
  const auto parse = [&key](std::string& text) {
    auto parsed = key.parse(text);
    if (!parsed) return parsed.error().detail;
    text = *std::move(parsed);
    return std::string{};
  };
  return command.add_option(name, given.where.*key.member, what)->transform(CLI::Validator{parse, ""});
}

/// Converts a date, or "10m ago", into Unix milliseconds.
std::string read_moment(std::string& text) {
  using std::chrono::milliseconds;
  constexpr std::string_view ago = " ago";
  if (text.ends_with(ago)) {
    const auto time = config::parse_duration(std::string_view{text}.substr(0, text.size() - ago.size()));
    if (!time) return time.error().detail;
    const auto now = std::chrono::floor<milliseconds>(std::chrono::system_clock::now().time_since_epoch());
    text = std::to_string((now - std::min(now, *time)).count());
    return {};
  }
  const auto unix_us = parse_rfc3339(text);
  if (!unix_us)
    return "write a time such as 2026-02-28T13:00:00Z or 2026-02-28T14:00:00+01:00, or \"10m ago\"";
  // A text with a zone is no time with a second one.
  const auto seconds = static_cast<std::time_t>(*unix_us / 1'000'000);
  std::tm local{};
  const bool has_zone = !parse_rfc3339(text + "Z") && !parse_rfc3339(text + "T00:00Z");
  if (!has_zone && ::localtime_r(&seconds, &local) != nullptr && local.tm_gmtoff != 0)
    return "the time has no zone, and this machine is not on UTC; add Z or an offset such as +01:00";
  text = std::to_string(std::max<std::int64_t>(*unix_us / 1'000, 0));
  return {};
}

} // namespace

CLI::Option* add_archive_options(CLI::App& command, archive_arguments& given, const char* name,
                                 const char* what) {
  auto* target = add_target_key(command, given, config::backup_target_keys.front(), name, what);
  command
      .add_option("--cluster", given.cluster,
                  "id of the cluster, or its beginning, if the target holds several")
      ->check(CLI::Validator{refuse_empty, ""})
      ->type_name("ID")
      ->needs(target);
  const auto set_keys = [&where = given.where](std::vector<std::string> files) {
    std::ranges::replace(files, std::string{"-"}, std::string{"/dev/stdin"});
    where.key_file = files.front();
    where.more_key_files.assign(files.begin() + 1, files.end());
  };
  command
      .add_option_function<std::vector<std::string>>(
          "--key-file", set_keys, "the key of an encrypted archive; repeat it if the key has changed")
      ->allow_extra_args(false)
      ->check(CLI::Validator{refuse_empty, ""})
      ->type_name("FILE")
      ->needs(target);
  for (std::size_t i = 0; i < target_options.size(); ++i) {
    const auto& option = target_options.at(i);
    add_target_key(command, given, config::backup_target_keys.at(i + 2), option.name, option.what)
        ->type_name(option.type)
        ->needs(target);
  }
  return target;
}

CLI::Option* add_moment_options(CLI::App& command, archive_arguments& given) {
  auto* from = add_archive_options(command, given, "--from",
                                   "the target of a continuous backup: a directory or s3://BUCKET/PREFIX");
  auto* revision =
      command.add_option("--to-revision", given.to_revision, "restore this revision, not the newest")
          ->transform(CLI::Validator{read_natural_number, ""})
          ->type_name("REVISION")
          ->needs(from);
  command
      .add_option("--to-time", given.to_unix_ms, "restore this moment: 2026-02-28T13:00:00Z, or \"10m ago\"")
      ->transform(CLI::Validator{read_moment, ""})
      ->type_name("TIME")
      ->needs(from)
      ->excludes(revision);
  return from->type_name("TARGET");
}

troupe::result<void> check_archive_arguments(const archive_arguments& given) {
  for (std::size_t i = 0; i < target_options.size() && !given.where.is_s3(); ++i) {
    const auto& key = config::backup_target_keys.at(i + 2);
    if (!(given.where.*key.member).empty())
      return error{errc::invalid_argument,
                   std::string{target_options.at(i).name} + " needs a target that begins with s3://"};
  }
  return {};
}

troupe::result<restored_archive> restore_from_archive(const archive_arguments& given,
                                                      std::function<void(std::uint64_t)> progress) {
  if (auto usable = check_archive_arguments(given); !usable) return usable.error();
  auto contents = backup::read_one_cluster(given.where, given.cluster);
  if (!contents) return contents.error();
  auto& archive = contents->clusters.front();
  archive.progress = std::move(progress);
  archive.values = spilled_values();
  backup::replay_goal goal{.unix_ms = given.to_unix_ms};
  if (given.to_revision) goal.revision = revision_t{*given.to_revision};
  auto moment = backup::restore_moment(archive, goal);
  if (!moment) return moment.error();
  // No later date contradicts such an end, so the archive alone cannot show that it is wrong.
  if (goal.unix_ms && (archive.objects.back().unix_ms - backup::usual_skew_ms) / 1'000 > std::time(nullptr))
    moment->warnings.emplace_back(
        "the archive ends in the future, so a clock was wrong and writes may be left out; "
        "check the revision, or choose one with --to-revision");
  return restored_archive{std::move(*moment), contents->highest_number};
}

} // namespace troupe::client
