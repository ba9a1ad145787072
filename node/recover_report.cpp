#include "node/recover_report.hpp"

#include "base/utf8.hpp"

#include <cstdio>

namespace troupe {

namespace {

/// Writes backslashes, control characters and bytes that are not UTF-8 as \xNN, so that a key takes one line.
std::string key_on_one_line(std::string_view key) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (std::size_t at = 0; at < key.size();) {
    const auto c = decode_utf8(key, at);
    const bool is_plain = c.valid && c.value >= ' ' && c.value != '\\' && (c.value < 0x7F || c.value > 0x9F);
    for (const auto byte : key.substr(at, c.size)) {
      const auto bits = static_cast<unsigned char>(byte);
      out += is_plain ? std::string{byte} : std::string{'\\', 'x', digits[bits / 16], digits[bits % 16]};
    }
    at += c.size;
  }
  return out;
}

void show_keys_of(const value_losses& losses) {
  for (const auto& key : losses.keys)
    std::printf("  LOST KEY  %s\n", key_on_one_line(key).c_str());
  for (const auto& key : losses.vectors)
    std::printf("  NO VECTOR %s\n", key_on_one_line(key).c_str());
  for (const auto& keys : losses.uncertain.ranges())
    std::printf("  UNCERTAIN %s\n",
                (keys.is_one_key() ? key_on_one_line(keys.start) : range_text(keys)).c_str());
}

void show_losses(const value_losses& losses) {
  for (const auto& why : losses.damage)
    std::printf("  DAMAGED   %s\n", why.c_str());
  if (losses.stops_at)
    std::printf("  DAMAGED   the node stops at log entry %llu, which needs a lost value\n",
                static_cast<unsigned long long>(losses.stops_at.value));
  show_keys_of(losses);
}

void show_effect_of(const surveyed_folder& best) {
  const auto& losses = best.losses;
  if (!losses.keys.empty())
    std::printf("KEYS ARE LOST: the values of %zu cannot be read. All other keys can be saved.\n",
                losses.keys.size());
  else if (losses.any() && best.missing.empty())
    std::printf("Its files are damaged, but the value of every key can be saved.\n");
  if (!losses.vectors.empty())
    std::printf(
        "VECTORS ARE LOST: those of %zu keys cannot be read. A model makes them again; vectors of clients\n"
        "have to be written again.\n",
        losses.vectors.size());
  if (losses.first_guessed)
    std::printf(
        "Log entry %llu needs a lost value, and is applied as if that were an empty JSON object. If it had\n"
        "another outcome, the UNCERTAIN keys are wrong, and so may be any conditional write after it. The\n"
        "log ends with entry %llu.\n",
        static_cast<unsigned long long>(losses.first_guessed.value),
        static_cast<unsigned long long>(best.last.value));
}

} // namespace

void show(const surveyed_folder& f) {
  std::printf("%s\n", f.path.c_str());
  std::printf("  node      %s, storage %s\n", f.node.name.c_str(), f.storage.to_string().c_str());
  std::printf("  cluster   %s\n", f.members().cluster.to_string().c_str());
  std::printf("  log       %llu..%llu, last of term %llu; term %llu; snapshot at %llu\n",
              static_cast<unsigned long long>(f.first.value), static_cast<unsigned long long>(f.last.value),
              static_cast<unsigned long long>(f.last_term.value),
              static_cast<unsigned long long>(f.state.term.value),
              static_cast<unsigned long long>(f.snapshot.index.value));
  std::printf(
      "  committed up to %llu for certain; what is behind it may be or not, the log alone does not say\n",
      static_cast<unsigned long long>(f.commit.value));
  std::string members;
  for (auto& m : f.members().members)
    members += (members.empty() ? "" : ", ") + m.id.name + (m.voter ? "" : " (learner)");
  std::printf("  members   %s\n", members.c_str());
  if (!f.missing.empty()) std::printf("  DAMAGED   %s\n", f.missing.c_str());
  show_losses(f.losses);
  if ((f.missing.empty() && !f.losses.any()) || !f.notes.empty())
    std::printf("  state     %s\n", f.notes.empty() ? "clean" : f.notes.c_str());
}

void show(const recovery_plan& plan, const surveyed_folder& best, bool copied) {
  std::printf("\n%zu of %zu voters are here; a majority is %zu.\n", plan.voters_found, plan.voters,
              plan.voters / 2 + 1);
  if (best.losses.any()) std::printf("A damaged directory does not count.\n");
  std::printf("The most complete log is that of %s in %s.\n", best.node.name.c_str(), best.path.c_str());
  if (!best.missing.empty())
    std::printf("WRITES ARE MISSING: its end is damaged, and a new cluster gets the entries up to %llu.\n",
                static_cast<unsigned long long>(best.last.value));
  if (copied) {
    std::printf("Its lost values are taken from the other directories, where these have them.\n");
    show_keys_of(best.losses);
  }
  show_effect_of(best);
  if (plan.omits_entries)
    std::printf("WRITES MAY BE LOST: a quarantined node has later entries, which are not used.\n");
  if (plan.has_all_logs || plan.has_majority()) return;
  std::printf(
      "WRITES MAY BE LOST: what was acknowledged by the lost nodes alone is in none of these logs, and\n"
      "nobody can tell what that was. Writes whose answer was an error or never came may appear.\n");
}

} // namespace troupe
