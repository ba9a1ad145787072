#pragma once

// `troupe del --filter` and `troupe patch --filter`.

#include "client/cli/options.hpp"

namespace troupe::client {

/// Adds --filter, which it returns, --collection, --dry-run, --strict, --no-strict and --until-revision.
CLI::Option* add_filter_options(CLI::App& command, filter_selection& selected);
/// Without `patch` it deletes.
exit_code run_where(const cli_options& o, const filter_selection& selected,
                    std::optional<std::string_view> patch);

} // namespace troupe::client
