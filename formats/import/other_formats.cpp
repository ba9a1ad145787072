#include "formats/import/other_formats.hpp"

#include "formats/import/fields.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <array>

namespace troupe::importer {

namespace {

struct named_format {
  std::string_view name;
  std::string_view signs; ///< between bars
};

constexpr std::array<named_format, 8> formats_by_extension{{
    {"Markdown", ".md|.markdown|.mdx"},
    {"SQL", ".sql"},
    {"YAML", ".yaml|.yml"},
    {"XML or HTML", ".xml|.html|.htm|.svg|.kml|.gpx|.rss"},
    {"a configuration file", ".toml|.ini|.conf|.cfg|.properties"},
    {"a document", ".rst|.tex|.rtf|.adoc|.org|.bib|.srt|.vtt|.eml"},
    {"a calendar or an address book", ".ics|.vcf"},
    {"source code",
     ".c|.cc|.cpp|.h|.hpp|.cs|.css|.go|.java|.js|.mjs|.kt|.php|.pl|.py|.r|.rb|.rs|.sh|.swift|.ts|.tsx"},
}};

constexpr std::array<named_format, 4> formats_by_beginning{{
    {"a script", "#!/"},
    {"a calendar or an address book", "BEGIN:VCALENDAR|BEGIN:VCARD"},
    {"YAML", "%YAML|---\n"},
    {"subtitles", "WEBVTT"},
}};

constexpr std::string_view sql_statements =
    "create table |insert into |drop table |alter table |create database |pragma |copy public.";
constexpr std::string_view sql_preambles = "--|/*|set |begin|use |start transaction";

bool begins_with_one(std::string_view text, std::string_view signs) {
  for (const absl::string_view sign : absl::StrSplit(absl::string_view{signs.data(), signs.size()}, '|'))
    if (absl::StartsWithIgnoreCase({text.data(), text.size()}, sign)) return true;
  return false;
}

/// As under the header of a table in Markdown, or in the output of a database's shell.
bool is_rule(std::string_view line) {
  return line.find("--") != std::string_view::npos && line.find_first_of("|+") != std::string_view::npos &&
         line.find_first_not_of("|+-: ") == std::string_view::npos;
}

} // namespace

std::optional<std::string_view> other_format_by_extension(std::string_view extension) {
  for (const auto& [name, signs] : formats_by_extension)
    for (const absl::string_view sign : absl::StrSplit(absl::string_view{signs.data(), signs.size()}, '|'))
      if (same_name(extension, {sign.data(), sign.size()})) return name;
  return std::nullopt;
}

std::optional<std::string_view> other_format_by_content(std::string_view head) {
  head = trimmed(head);
  for (const auto& [name, signs] : formats_by_beginning)
    if (begins_with_one(head, signs)) return name;
  const bool may_be_sql = begins_with_one(head, sql_preambles) || begins_with_one(head, sql_statements);
  std::size_t lines = 0;
  for (auto rest = head; !rest.empty(); ++lines) {
    const auto line = rest.substr(0, rest.find('\n'));
    if (may_be_sql && begins_with_one(line, sql_statements)) return "SQL";
    if (lines < 2 && is_rule(line)) return "Markdown or a table drawn with lines";
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  }
  return std::nullopt;
}

bool has_punctuation_of_prose(std::string_view head, char delimiter, bool is_even) {
  const auto times = [head](const std::string& part) {
    std::size_t count = 0;
    for (auto at = head.find(part); at != std::string_view::npos; at = head.find(part, at + 1))
      ++count;
    return count;
  };
  const std::string mark{delimiter};
  if (10 * (times(mark + " ") + times(mark + "\n")) < 9 * times(mark) || times(mark + " \"") > 0)
    return false;
  const auto first = trimmed(head.substr(0, head.find('\n')));
  const bool has_heading = first.starts_with("# ") && head.substr(first.size()).starts_with("\n\n");
  const bool has_sentences = first.find(delimiter) != std::string_view::npos &&
                             (first.ends_with('.') || first.ends_with('?') || first.ends_with('!')) &&
                             times(".\n") + times("?\n") + times("!\n") > 1;
  return !is_even || has_heading || has_sentences;
}

error not_a_table(std::string_view what) {
  return refusal(
      "is " + std::string{what} +
      ", not CSV or JSON. To store it as text, use troupe put KEY --file FILE, or import its directory. "
      "If it is a table with delimiters after all, add --format csv");
}

} // namespace troupe::importer
