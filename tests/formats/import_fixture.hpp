#pragma once

// Reads an input as `troupe import` does, and keeps what would be written.

#include "formats/import/check.hpp"

#include <string>
#include <utility>
#include <vector>

namespace troupe::importer {

struct read_input {
  std::vector<std::string> records; ///< "key value"
  description about;
  checked_input checked;
  std::string warnings; ///< one on each line
  std::string refusal;  ///< empty if it was read
};

inline read_input read_all_of(result<std::unique_ptr<source>> opened) {
  read_input read;
  const auto failed = [&read](const auto& step) {
    if (!step) read.refusal = step.error().detail;
    return !step;
  };
  if (failed(opened)) return read;
  auto& from = **opened;
  const auto unseen = [](std::uint64_t, std::uint64_t) {};
  if (failed(from.analyse(unseen))) return read;
  const auto checked = check_items(from, unseen, {}, true);
  if (failed(checked) || failed(from.rewind())) return read;
  read.checked = *checked;
  for (item one;;) {
    const auto more = from.next(one);
    if (failed(more) || !*more) break;
    read.records.push_back(one.key() + " " + std::string{one.put()->value.view()});
  }
  read.about = from.about();
  for (const auto& warning : read.about.warnings)
    read.warnings += warning + "\n";
  return read;
}

inline read_input read_text(std::string bytes, const options& given = {}, std::string name = "input") {
  return read_all_of(open_source(files::byte_source::of_bytes(std::move(bytes), std::move(name)), given));
}

} // namespace troupe::importer
