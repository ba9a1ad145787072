// bin/trouped, bin/troupe and bin/troupe-recover of the archive. A program names its loader by an absolute
// path, so one that brings its own C library cannot be started directly from any directory. This static
// program replaces itself with the bundled loader, which loads the real one from lib/.
//
// libexec/ has a copy of the loader under each program's name, which is the name that ps and pkill see.

#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstring>
#include <string>
#include <vector>

namespace {

/// As a shell reports a program that it cannot run.
constexpr int cannot_run = 126;

int cannot_start(const std::string& what) {
  std::fprintf(stderr, "troupe: %s: %s\n", what.c_str(), std::strerror(errno));
  return cannot_run;
}

} // namespace

int main(int argc, char** argv) {
  std::array<char, PATH_MAX> path{};
  if (::readlink("/proc/self/exe", path.data(), path.size() - 1) < 0)
    return cannot_start("/proc must be mounted; cannot read /proc/self/exe");
  const std::string self = path.data();
  const auto slash = self.rfind('/');
  const auto name = self.substr(slash + 1);
  const auto root = self.substr(0, slash) + "/..";
  const auto loader = root + "/libexec/" + name;
  const auto program = root + "/lib/" + name;

  // $ORIGIN is the directory of the program. Its path may have a colon, which would end an entry of the list.
  std::vector<const char*> arguments{name.c_str(),   "--inhibit-cache", "--library-path",
                                     "$ORIGIN",      "--argv0",         argc > 0 ? argv[0] : name.c_str(),
                                     program.c_str()};
  for (int i = 1; i < argc; ++i)
    arguments.push_back(argv[i]);
  arguments.push_back(nullptr);
  ::execv(loader.c_str(), const_cast<char**>(arguments.data()));
  return cannot_start(
      "this program works only inside the unpacked archive, or through a symbolic link to it there; "
      "cannot run " +
      loader);
}
