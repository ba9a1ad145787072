#pragma once

// Splits a long text into passages that fit a model's input.

#include "command/limits.hpp"
#include "command/vectors.hpp"

#include <functional>
#include <string_view>
#include <vector>

namespace troupe::search {

struct passage_limits {
  std::size_t size_max = 0;  ///< of one passage, in the unit of `size_of`
  std::size_t bytes_max = 0; ///< of one passage; also limits the length of the arguments of
                             ///< `size_of`
  std::size_t count_max = limits::passages_max; ///< most passages; the text after them is left out
  /// No further passage is begun once `size_of` has been given so many bytes.
  std::size_t measured_bytes_max = SIZE_MAX;
};

/// Returns the size of a part of the text in the model's unit (for example pieces or bytes). The size of a
/// single code point must not exceed size_max.
using passage_measure = std::function<std::size_t(std::string_view)>;

/// A text within the limits becomes one passage. A longer one is split after the last sentence or paragraph
/// that ends in the second half of what fits, otherwise between words; a word that is too long is split
/// between code points. White space between passages belongs to none of them, and a text of white space has
/// no passages. `text` should be UTF-8; each invalid byte counts as a character. Calls size_of at most a few
/// times for each word.
std::vector<passage> split_passages(std::string_view text, const passage_limits& limits,
                                    const passage_measure& size_of);

/// Splits the text of a value as a certain model does, within two of the passage_limits. Any thread may call
/// it.
using passage_splitter = std::function<std::vector<passage>(std::string_view text, std::size_t count_max,
                                                            std::size_t measured_bytes_max)>;

/// The two halves of a passage of `text`, split at the white space that is nearest to its middle, or between
/// code points if its middle half has none. A half that is only white space is left out. Precondition: the
/// passage has at least 16 bytes.
std::vector<passage> halve_passage(std::string_view text, passage whole);

} // namespace troupe::search
