#include "base/compiled_variant_definitions.hpp"
#include "command/request.hpp"

namespace troupe {

template struct compiled<operation::plain>;
template struct compiled<operation_result::plain>;
template struct compiled<query::plain>;
template struct compiled<decltype(access_change::what)::plain>;
template struct compiled<decltype(command::body)::plain>;
template struct compiled<decltype(request::body)::plain>;
template struct compiled<decltype(answer::body)::plain>;

template bool operator==(const operation&, const operation&);
template bool operator==(const operation_result&, const operation_result&);
template bool operator==(const query&, const query&);
template bool operator==(const decltype(access_change::what)&, const decltype(access_change::what)&);
template bool operator==(const decltype(command::body)&, const decltype(command::body)&);
template bool operator==(const decltype(request::body)&, const decltype(request::body)&);
template bool operator==(const decltype(answer::body)&, const decltype(answer::body)&);

} // namespace troupe
