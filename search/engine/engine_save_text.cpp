// The text index of one engine as a part of a file, and its comparison with the key space after loading.

#include "base/checksum.hpp"
#include "base/fingerprint.hpp"
#include "command/limits.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/text/inverted_index.hpp"
#include "search/text/saved/saved_stream.hpp"
#include "search/words/library_versions.hpp"

namespace troupe::search {

namespace {

/// Of one drop_some_unconfirmed(), which takes a few milliseconds.
constexpr std::size_t dropped_at_once = 1'000;
constexpr std::size_t keywords_at_once = 32'768;

/// A handle's is another one, so a node that moves its values indexes them again.
std::uint32_t checksum_of(const corpus::entry& d) {
  const auto type = static_cast<std::uint32_t>(d.type);
  if (d.type == media_type::bytes && !d.value.is_handle() && !begins_like_record(d.value.view())) return 0;
  return d.value.is_handle() ? ~d.value.checksum() + type : crc32c(d.value.view(), type);
}

/// Changes with most rules of extraction and analysis. For the others the file gets a new version.
std::string analysis_of_sample(analyzer& words) {
  constexpr std::string_view sample =
      R"({"title":"The runners' CAFÉS, naïvely: don't e-mail O'Neil@example.org/report.pdf",)"
      R"("code":["camelCase snake_case C++ 3.14 1,000 v2.0 4070ti TVs .NET 3,4,5 2×4 ½ ۴ Go를",)"
      R"("ﬁ Ａ İı Straße Häuser ёлки Σοφός"],)"
      R"("decomposed":"Zu\u0308rich",)"
      R"("other":{"scripts":"東京都 한국어 ภาษาไทย الكتاب שָׁלוֹם हिन्दी 👍🏽","n":4070,"x":-1.5,"b":true}})";
  const auto content = extract({"", sample, media_type::json, {}});
  fingerprint print;
  std::vector<token> tokens;
  for (const auto& part : content.texts) {
    print.bytes(part.field.view());
    words.split(part.text, tokens);
    for (const auto& t : tokens) {
      print.number(t.position);
      print.bytes(t.word);
      print.bytes(words.stem(t.word));
    }
  }
  // Only the indexes of the languages that have these are built again.
  words.analyze("habitación qualité informações città pàgina ştiinţă aistíocht", tokens);
  for (const auto& t : tokens)
    if (!t.second_term.empty()) print.bytes(t.second_term);
  for (const auto& fact : content.facts)
    print.bytes(std::string{fact.field.view()} + fact.keyword + to_text(fact.number));
  for (const auto limit : {term_bytes_max, word_bytes_max, keyword_bytes_max, field_bytes_max,
                           short_texts::words_max, short_texts::texts_max})
    print.number(limit);
  return print.digits();
}

std::uint32_t saved_checksum(const corpus::entry& one, const index_scope& scope) {
  // A value that is too large to have its words indexed is marked, so that another limit has it indexed
  // again.
  const std::uint32_t size_mark = one.value.size() > scope.value_bytes_max ? 0x10000 : 0;
  // Likewise, this setting decides whether text and bytes are read as JSON.
  const std::uint32_t type_mark = scope.json_values ? 0 : 0x20000;
  return checksum_of(one) + size_mark + type_mark;
}

} // namespace

std::vector<engine::text_dependency> engine::text_dependencies() const {
  const auto& settings = impl_->settings;
  auto words = analyzer::make(settings.text->words).value();
  std::string fields;
  for (const auto& name : settings.searched)
    fields += (fields.empty() ? "" : ",") + std::to_string(name.size()) + ":" + name;
  for (const auto& [kind, names] :
       {std::pair{";html ", &settings.html}, {";geo ", &settings.geo}, {";infix ", &settings.infix}})
    for (const auto& name : *names)
      fields += kind + std::to_string(name.size()) + ":" + name;
  return {{"language", settings.text->words.language},
          {"fold_accents", settings.text->words.fold_accents ? "true" : "false"},
          {"fields", std::move(fields)},
          {"the Unicode library", unicode_library_version()},
          {"the stemmer library", stemmer_library_version()},
          {"the analyzer", analysis_of_sample(words)}};
}

void engine::write_text(index_writer& out) const {
  const auto& i = *impl_;
  i.text->inverted().write(out, i.values(), [&](slot_t end) {
    std::vector<doc_id> by_key;
    by_key.reserve(i.docs.size());
    i.docs.each([&](doc_id d) { by_key.push_back(d); });
    out.number(by_key.size());
    std::string before;
    for (const auto d : by_key) {
      // A document that was written since, or a new one with this number, has a later slot.
      const auto slot = i.slots().slot_of(d);
      if (!slot || *slot >= end) continue;
      const auto one = i.docs.at(d);
      const auto shared =
          static_cast<std::size_t>(std::ranges::mismatch(before, one.key).in1 - before.begin());
      out.number(*slot + 1);
      out.number(shared);
      out.text(one.key.substr(shared));
      out.number(one.mod_revision.value);
      out.value(saved_checksum(one, i.settings.scope));
      before = one.key;
      out.may_pause(200 + one.value.size() / 4);
    }
    out.number(0);
  });
}

loaded_values engine::read_text(index_reader& in) {
  loaded_values loaded;
  auto& i = *impl_;
  auto& index = i.text->inverted();
  index.read(in);
  if (in.failed()) return loaded;
  const auto most = std::min(in.number(), std::uint64_t{index.slots().end()});
  i.docs.make_room(most);
  constexpr std::uint64_t least_bytes = 8; // of content, for each of these
  i.docs.raise_content_peak(least_bytes *
                            (index.slots().end() + index.words().limit() + index.fields().limit()));
  loaded.unconfirmed.reserve(most);
  std::string key;
  while (const auto slot = in.number(index.slots().end())) {
    const auto shared = in.number(key.size());
    const auto rest = in.text();
    in.require(loaded.unconfirmed.empty() || std::string_view{key}.substr(shared) < rest,
               "keys are out of order");
    key.resize(shared);
    key += rest;
    const revision_t mod_revision{in.number()};
    const auto checksum = in.value<std::uint32_t>();
    if (in.failed() || !in.require(key.size() <= limits::key_bytes_max, "a key is too long")) return loaded;
    const auto d = i.docs.reserve(key);
    if (!in.require(index.restore(static_cast<slot_t>(slot - 1), d), "two keys have one slot")) return loaded;
    loaded.unconfirmed.resize(std::size_t{d} + 1);
    loaded.unconfirmed[d] = {mod_revision, checksum, true};
    in.pacing().spend(300);
  }
  if (!in.failed()) index.recount(in);
  return loaded;
}

/// The loaded documents are numbered in the order of their keys, in which a read view brings them too.
doc_id engine::impl::number_for(std::string_view key, const loaded_values& saved) {
  const auto& unconfirmed = saved.unconfirmed;
  const auto d = saved.next;
  return d < unconfirmed.size() && unconfirmed[d].is_loaded && docs.at(d).key == key ? d : docs.reserve(key);
}

bool engine::impl::confirm(doc_id d, loaded_values& saved) {
  if (d >= saved.unconfirmed.size()) return false;
  saved.next = d + 1;
  const auto former = std::exchange(saved.unconfirmed[d], {});
  const auto now = docs.at(d);
  if (!former.is_loaded || former.mod_revision != now.mod_revision) return false;
  const bool same = former.checksum == saved_checksum(now, settings.scope);
  saved.confirmed += same ? 1 : 0;
  return same;
}

void engine::impl::erase_text(doc_id d) {
  // By its size, so that much deleted text does not stay in the file.
  constexpr std::uint64_t word_bytes = 8;
  if (const auto slot = slots().slot_of(d))
    text_changes += text_change_bytes + slots().length(*slot) * word_bytes;
  text->erase(d);
  if (renewal) renewal->index.erase(d);
}

bool engine::drop_some_unconfirmed(loaded_values& loaded) {
  auto& i = *impl_;
  if (!loaded.unconfirmed.empty()) {
    std::size_t dropped = 0;
    for (auto& d = loaded.dropped_until; d < loaded.unconfirmed.size(); ++d) {
      if (!loaded.unconfirmed[d].is_loaded) continue;
      if (dropped++ == dropped_at_once) return true;
      i.erase_text(d);
      if (!i.reserve.contains(d)) i.docs.release(d);
    }
    loaded.unconfirmed = std::vector<loaded_values::value>{};
  } else if (i.text->inverted().awaits_values()) {
    i.text->inverted().read_keywords_in_values(i.values(), keywords_at_once);
  } else {
    return false;
  }
  // A view that was made meanwhile would never learn of the documents in older slots.
  i.forget_caches();
  return true;
}

} // namespace troupe::search
