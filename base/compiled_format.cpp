#include "base/compiled_format.hpp"

#ifdef TROUPE_FORMATTER_OF
TROUPE_FORMATTER_OF(char);
#endif
