#pragma once

// Embeds files in the executable. The assembler copies them, which needs no generated source of several
// megabytes and no files at run time.

#include <string_view>

/// Defines `symbol` as the bytes of the file at `path`. Both are string literals. Use it in one source file.
#define TROUPE_EMBED(symbol, path)                                                                           \
  __asm__(".section .rodata\n"                                                                               \
          ".global troupe_embedded_" symbol "\n"                                                             \
          ".global troupe_embedded_" symbol "_size\n"                                                        \
          "troupe_embedded_" symbol ":\n"                                                                    \
          ".incbin \"" path "\"\n"                                                                           \
          "troupe_embedded_" symbol "_end:\n"                                                                \
          ".byte 0\n"                                                                                        \
          ".balign 8\n"                                                                                      \
          "troupe_embedded_" symbol "_size:\n"                                                               \
          ".quad troupe_embedded_" symbol "_end - troupe_embedded_" symbol "\n"                              \
          ".previous\n")

/// Declares a symbol that TROUPE_EMBED defines. Here and in TROUPE_EMBEDDED, `symbol` has no quotes.
#define TROUPE_DECLARE_EMBEDDED(symbol)                                                                      \
  extern "C" const char troupe_embedded_##symbol[];                                                          \
  extern "C" const std::size_t troupe_embedded_##symbol##_size

/// Gives a std::string_view of the bytes of a declared symbol.
#define TROUPE_EMBEDDED(symbol) (std::string_view{troupe_embedded_##symbol, troupe_embedded_##symbol##_size})
