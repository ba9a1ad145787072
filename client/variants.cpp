#include "base/compiled_variant_definitions.hpp"
#include "client/call.hpp"

namespace troupe {

template struct compiled<client::call_body::plain>;
template struct compiled<client::call_result::plain>;

} // namespace troupe
