#pragma once

// In C++23, each translation unit that includes <chrono> or <ostream> would instantiate the whole of
// std::format. The precompiled headers have this declaration, so that compiled_format.cpp alone does.

#include <format>

#if _GLIBCXX_RELEASE == 16
#define TROUPE_FORMATTER_OF(character)                                                                       \
  template std::__format::_Sink_iter<character> std::__format::__do_vformat_to<character, 1>(                \
      _Sink_iter<character>, basic_string_view<character>, __format_context<character>&)
extern TROUPE_FORMATTER_OF(char);
extern TROUPE_FORMATTER_OF(wchar_t); // No source uses it.
#endif
