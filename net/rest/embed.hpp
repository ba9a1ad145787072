#pragma once

// Files in the program. The assembler copies them, which needs no generated source of several megabytes and
// no files at run time. One source file defines a symbol with TROUPE_EMBED; where it is declared,
// TROUPE_EMBEDDED(symbol) is a std::string_view of its bytes.

#include <string_view>

#define TROUPE_EMBED(symbol, path)                                                                           \
  __asm__(".section .rodata\n"                                                                               \
          ".global troupe_embedded_" symbol "\n"                                                             \
          ".global troupe_embedded_" symbol "_end\n"                                                         \
          "troupe_embedded_" symbol ":\n"                                                                    \
          ".incbin \"" path "\"\n"                                                                           \
          "troupe_embedded_" symbol "_end:\n"                                                                \
          ".byte 0\n"                                                                                        \
          ".previous\n")

#define TROUPE_DECLARE_EMBEDDED(symbol)                                                                      \
  extern "C" const char troupe_embedded_##symbol[];                                                          \
  extern "C" const char troupe_embedded_##symbol##_end[]

#define TROUPE_EMBEDDED(symbol)                                                                              \
  (std::string_view{troupe_embedded_##symbol,                                                                \
                    static_cast<std::size_t>(troupe_embedded_##symbol##_end - troupe_embedded_##symbol)})
