// Preloaded into real servers by tests/process: names that end in ".test" are those of this machine, unless
// the file named by SILENT_NAMES_FILE contains them. Then the name servers are silent: looking up takes ten
// seconds and fails, as with the usual /etc/resolv.conf.

#include <cstdio>
#include <cstdlib>
#include <dlfcn.h>
#include <netdb.h>
#include <string>
#include <time.h>

namespace {

bool is_silent(const std::string& name) {
  const char* path = std::getenv("SILENT_NAMES_FILE");
  std::FILE* told = path ? std::fopen(path, "r") : nullptr;
  if (!told) return false;
  char word[64];
  bool found = false;
  while (!found && std::fscanf(told, "%63s", word) == 1)
    found = name == word;
  std::fclose(told);
  return found;
}

} // namespace

extern "C" __attribute__((visibility("default"))) int getaddrinfo(const char* name, const char* service,
                                                                  const addrinfo* hints, addrinfo** found) {
  static auto* const next = reinterpret_cast<decltype(&::getaddrinfo)>(::dlsym(RTLD_NEXT, "getaddrinfo"));
  const std::string asked = name ? name : "";
  if (!asked.ends_with(".test") || (hints && (hints->ai_flags & AI_NUMERICHOST)))
    return next(name, service, hints, found);
  if (!is_silent(asked)) return next("127.0.0.1", service, hints, found);
  const timespec pause{10, 0};
  ::nanosleep(&pause, nullptr);
  return EAI_AGAIN;
}
