"""Measures several systems in turns, so that changes of the machine's speed meet all of them."""

from collections.abc import Callable, Mapping


def take(title: str, rounds: int, measures: Mapping[str, Callable[[], float]]) -> dict[str, list[float]]:
    """Every second round has the reverse order. Returns each one's results, by round."""
    results: dict[str, list[float]] = {name: [] for name in measures}
    for number in range(rounds):
        for name in list(measures)[::-1] if number % 2 else measures:
            results[name].append(measures[name]())
        print(f"{title}:", ", ".join(f"{name} {values[-1]:,.1f}" for name, values in results.items()), flush=True)
    return results
