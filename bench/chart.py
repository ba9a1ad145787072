"""Draws ratios as bars that start at 1, on a logarithmic axis."""

import math
import textwrap
from html import escape
from typing import NamedTuple

WIDTH, LEFT, RIGHT, TOP, STEP = 820, 400, 770, 34, 24
# A title is wrapped, so that it fits to the left of the bars. Each further line makes its row higher.
TITLE_CHARACTERS, LINE = 58, 15
# On a transparent background: each has a contrast of at least 4 to 1 with white and with black.
GREY, AHEAD, BEHIND = "#737b85", "#2f7de1", "#c8641b"


class Bar(NamedTuple):
    title: str
    other: str
    ratio: float
    lowest: float
    highest: float
    label: str


def _text(x: float, y: float, anchor: str, text: str) -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}">{escape(text)}</text>'


def svg(bars: list[Bar]) -> str:
    first = math.floor(math.log2(min([0.5, *(bar.lowest for bar in bars)])))
    last = math.ceil(math.log2(max([2, *(bar.highest for bar in bars)])))
    titles = [textwrap.wrap(f"{bar.title} ({bar.other})", TITLE_CHARACTERS) for bar in bars]
    heights = [STEP + LINE * (len(lines) - 1) for lines in titles]
    bottom = TOP + sum(heights)

    def x(ratio: float) -> int:
        return round(LEFT + (math.log2(ratio) - first) / (last - first) * (RIGHT - LEFT))

    parts = [_text(WIDTH / 2, 18, "middle", "troupe's rate as a multiple of the other's; lines span the rounds")]
    for power in range(first, last + 1):
        opacity = 1 if power == 0 else 0.25
        parts.append(f'<path d="M{x(2**power)} {TOP}V{bottom}" stroke="{GREY}" opacity="{opacity}"/>')
        parts.append(_text(x(2**power), bottom + 16, "middle", f"{2**power:g}×"))
    for number, bar in enumerate(bars):
        top = TOP + sum(heights[:number])
        y, colour = top + heights[number] // 2, AHEAD if bar.ratio >= 1 else BEHIND
        parts += [
            *(_text(LEFT - 10, top + STEP // 2 + 4 + LINE * at, "end", line) for at, line in enumerate(titles[number])),
            f'<path d="M{x(1)} {y}H{x(bar.ratio)}" stroke="{colour}" stroke-width="14" opacity="0.6"/>',
            f'<path d="M{x(bar.lowest)} {y - 4}v8m0-4H{x(bar.highest)}m0-4v8" stroke="{GREY}" stroke-width="1.5"/>',
            _text(x(max(1, bar.highest)) + 6, y + 4, "start", bar.label),
        ]
    head = (f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" viewBox="0 0 {WIDTH} {bottom + 24}" '
            f'font-family="Helvetica, Arial, sans-serif" font-size="13" fill="{GREY}">')
    return "\n".join([head, *parts, "</svg>\n"])
