#pragma once

// All checkers of a history.

#include "tests/checkers/history.hpp"
#include "tests/checkers/report.hpp"

#include <cstddef>
#include <string>

namespace troupe::checkers {

struct check_limits {
  /// Steps of the search for a linearization, for each component (component.hpp).
  std::size_t steps_max = 20'000'000;
  /// States that such a search remembers, about 80 bytes each.
  std::size_t states_max = 4'000'000;
};

/// All states that operations on keys, other than lists, searches and counts, have read are explained by
/// one order of all operations that respects real time (strict serializability). The search is that of Wing
/// and Gong with the remembered states of Lowe, "Testing for linearizability" (2017). Because linearizability
/// is local (Herlihy and Wing 1990), keys that no operation ties together are checked separately. Revisions
/// only guide the search.
report check_linearizability(const history& h, const check_limits& limits = {});

/// Snapshots and final reads that contain all accounts of a group add up to its total.
report check_accounts(const history& h);

/// Increments of one key make different sums, and each finds a number that another one made: none is lost or
/// applied twice. Precondition: with_sums() (counters.hpp).
report check_counters(const history& h);

/// Lists: elements are unique and were appended; every read is a prefix of the longest one; appends and reads
/// are in real-time order; an acknowledged element is in every read called later, and a failed one in none.
/// After Kingsbury and Alvaro, "Elle" (2020): the content of a list shows the order of its appends.
report check_lists(const history& h);

/// Final reads contain the latest acknowledged value of each key, or that of a write which may have taken
/// effect later; all nodes contain the same.
report check_final_reads(const history& h);

/// A search finds every key for which all values that it can have had at that moment match, and no key for
/// which none does.
report check_searches(const history& h);

/// Acknowledged writes have different revisions. Revisions of writes and reads follow real time. A value read
/// with a revision is the one written at that revision. A read at revision R misses no write up to R.
report check_revisions(const history& h);

/// A count at revision R includes every key whose last write up to R is a put, and no other. A write without
/// a known revision may have come at any. check_revisions() sees to it that R is recent enough.
report check_range_counts(const history& h);

/// Runs all of the above on the history with_sums() and with_range_reads(). Also reports, as a violation of
/// the rule "history", what no client can have recorded: a client with two operations at once, or a return
/// before its call.
report check_all(const history& h, const check_limits& limits = {});

/// The report as text: the verdict, the findings, and the operations of each.
std::string describe(const report& r, const history& h);

} // namespace troupe::checkers
