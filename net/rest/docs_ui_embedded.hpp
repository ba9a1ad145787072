#pragma once

// The files that docs_ui_embedded.cpp.in embeds: TROUPE_EMBEDDED(page) is a std::string_view of their bytes.

#include "net/rest/embed.hpp"

TROUPE_DECLARE_EMBEDDED(page);
TROUPE_DECLARE_EMBEDDED(start);
TROUPE_DECLARE_EMBEDDED(openapi);
TROUPE_DECLARE_EMBEDDED(css);
TROUPE_DECLARE_EMBEDDED(bundle);
TROUPE_DECLARE_EMBEDDED(icon);
TROUPE_DECLARE_EMBEDDED(license);
TROUPE_DECLARE_EMBEDDED(notice);
