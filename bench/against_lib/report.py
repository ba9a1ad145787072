"""The report that bench/against prints."""

from statistics import median

import sections


def _row(name, ours, theirs, other):
    shown = sections.figure(median(ours))
    if not theirs:
        return f"| {name} | not in {other.name} | {shown} | | |"
    if min(theirs) == 0:  # a part of the node that had nothing to do
        return f"| {name} | {sections.figure(median(theirs))} | {shown} | | |"
    ratios = [a / b for a, b in zip(ours, theirs)]
    return f"| {name} | {sections.figure(median(theirs))} | {shown} | {median(ratios):.2f} | {min(ratios):.2f} to {max(ratios):.2f} |"


def table(results, ours, other, rates):
    """`results`: {name of a measurement: {build: [one value per round]}}."""
    lines = [f"| {'More' if rates else 'Less'} is better | {other.name} | {ours.name} | Ratio | Lowest to highest |", "|---|--:|--:|--:|--:|"]
    lines += [_row(name, found[ours], found.get(other), other) for name, found in results.items() if name.endswith("/s") == rates]
    return "\n".join(lines)


def document(results, ours, other, options, checkout):
    beside_requests = (
        f" Memory and starts: {options.memory_keys:,} keys."
        f" The text index is on only where texts ({len(options.texts):,} glosses of WordNet) are indexed and searched."
    )
    return "\n".join(
        [
            f"## {'HTTPS against' if options.https else 'Against'} {other.name}{', with access control' * options.access}",
            "",
            *sections.about_the_run(options.command, checkout, options.load_before),
            "",
            f"Both servers were built and measured on this machine, alternately: {options.rounds} rounds, in changing order, {options.seconds} s for each load, after a warm-up in which its connections are made.",
            "Each figure is the median of the rounds. The ratio is computed in each round; the table shows its median and its range.",
            f"Three nodes share the machine with wrk, which talks to the leader. Keys have 16 bytes and values 128, {options.keys:,} of them under load; processor time is that of one",
            "request." + ("" if options.requests else beside_requests),
            "",
            table(results, ours, other, rates=True),
            "",
            table(results, ours, other, rates=False),
        ]
    )
