#pragma once

// With fmt 9, each translation unit that logs would compile the whole formatter, although libfmt has it.

#include <spdlog/spdlog.h>

#if FMT_VERSION / 10000 == 9
extern template void fmt::detail::vformat_to(buffer<char>&, string_view, format_args, locale_ref);
#endif
