"""The report of bench/relevance."""

from figures import Row

from .engines import HITS, HYBRID


def _group(title, questions, wanted):
    return title, [number for number, question in enumerate(questions) if wanted(question)]


def _groups(questions):
    """Returns (title, numbers of the questions) for each column."""
    found = [
        _group("Package names", questions, lambda question: question.is_name),
        _group("Everyday questions", questions, lambda question: not question.is_name),
        _group("Of these, with a typo", questions, lambda question: question.flaw == "mistyped"),
        _group("Of these, with an extra word", questions, lambda question: question.flaw == "extra word"),
    ]
    return [(title, numbers) for title, numbers in found if numbers]


def _counts(places):
    """How many of the places are the first, among the first three, and among all hits."""
    return [sum(place is not None and place <= last for place in places) for last in (1, 3, HITS)]


def _places(hits, questions):
    return [question.place(keys) for question, keys in zip(questions, hits, strict=True)]


def table(results, questions):
    """A column for each group of questions. `results`: {engine: [keys of the hits, for each question]}."""
    groups = _groups(questions)
    lines = ["| Engine | " + " | ".join(f"{title} ({len(numbers)})" for title, numbers in groups) + " |", "|---|" + "--:|" * len(groups)]
    for engine, hits in results.items():
        places = _places(hits, questions)
        cells = ["/".join(map(str, _counts([places[number] for number in numbers]))) for _, numbers in groups]
        lines.append(f"| {engine} | {' | '.join(cells)} |")
    return "\n".join(lines)


def misses(results, questions):
    """The places of the questions that hybrid search does not answer first, and what it shows instead."""
    ours = [engine for engine in results if engine.startswith("troupe")]
    places = {engine: _places(results[engine], questions) for engine in ours}
    lines = [f"| Question | {' | '.join(ours)} | First hit instead |", "|---|" + "--:|" * len(ours) + "---|"]
    for number, question in enumerate(questions):
        if places[f"troupe, {HYBRID}"][number] != 1:
            cells = [str(places[engine][number] or "none") for engine in ours]
            first = next(iter(results[f"troupe, {HYBRID}"][number]), "nothing")
            lines.append(f"| {question.ask} | {' | '.join(cells)} | `{first}` |")
    return "\n".join(lines)


def rows(results, questions):
    """For docs/reference/benchmarks.md: how often hybrid search, and FTS5 at its best, have a right answer first and among ten."""
    ours, theirs = (_counts(_places(results[engine], questions)) for engine in (f"troupe, {HYBRID}", "FTS5, any word"))
    title = f"of {len(questions)} model-labelled questions, answered first; in ten"
    return [Row(title, f"{ours[0]}; {ours[2]}", "FTS5", f"{theirs[0]}; {theirs[2]}")]
