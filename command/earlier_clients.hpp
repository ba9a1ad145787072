#pragma once

#include "command/request.hpp"

namespace troupe {

/// Rewrites an answer so that a client of feature level 24 can decode it. An outcome that it does not know
/// becomes a refusal with the same text, and vectors are cut to limits::few_passages_max passages.
void fit_to_level_24(answer& a);

} // namespace troupe
