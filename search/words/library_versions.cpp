#include "search/words/library_versions.hpp"

#include "base/fingerprint.hpp"

#include <algorithm>
#include <libstemmer.h>
#include <link.h>
#include <span>
#include <unicode/uchar.h>
#include <unicode/uversion.h>

namespace troupe::search {

namespace {

std::string icu_version_text(void (*get)(UVersionInfo)) {
  UVersionInfo version;
  char text[U_MAX_VERSION_STRING_LENGTH];
  get(version);
  u_versionToString(version, text);
  return text;
}

/// For dl_iterate_phdr(): describes the loaded object if the list of stemmers is in it.
int describe_stemmer_object(dl_phdr_info* object, std::size_t, void* description) {
  const std::span segments{object->dlpi_phdr, object->dlpi_phnum};
  const auto offset = reinterpret_cast<std::uintptr_t>(sb_stemmer_list()) - object->dlpi_addr;
  const auto has_list = [&](const auto& s) { return s.p_type == PT_LOAD && offset - s.p_vaddr < s.p_memsz; };
  if (std::ranges::none_of(segments, has_list)) return 0;
  auto& print = *static_cast<fingerprint*>(description);
  for (const auto& s : segments) {
    print.number(s.p_memsz);
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives addresses as numbers
    const auto* content = reinterpret_cast<const char*>(object->dlpi_addr + s.p_vaddr);
    if (s.p_type == PT_NOTE) print.bytes({content, s.p_memsz});
  }
  return 1;
}

} // namespace

std::string unicode_library_version() {
  return "ICU " + icu_version_text(u_getVersion) + ", Unicode " + icu_version_text(u_getUnicodeVersion);
}

std::string stemmer_library_version() {
  fingerprint print;
  dl_iterate_phdr(describe_stemmer_object, &print);
  return print.digits();
}

} // namespace troupe::search
