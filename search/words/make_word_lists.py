"""Writes the C++ source with the word lists of search/words/word_lists.hpp, from Debian's packages.

usage: make_word_lists.py SHARE_DIRECTORY WHOOSH_STOPWORDS_FILE OUTPUT
"""

import html.entities
import runpy
import sys
import unicodedata
from pathlib import Path
from typing import Iterable

# Only lists under permissive licences may become a part of the server. SCOWL has the English words, and the others are
# the vocabularies that Snowball publishes under its own licence.
ENGLISH = ["dict/american-english", "dict/british-english"]
VOCABULARIES = ["catalan", "danish", "dutch", "finnish", "french", "german", "hungarian", "italian", "norwegian",
                "portuguese", "romanian", "russian", "spanish", "swedish"]
STOP_LISTS = {"da": "danish", "de": "german", "es": "spanish", "fi": "finnish", "fr": "french", "hu": "hungarian",
              "it": "italian", "nl": "dutch", "no": "norwegian", "pt": "portuguese", "ru": "russian", "sv": "swedish",
              "tr": "turkish"}
CORRECTED_LETTERS_MIN = 4  # shorter words are never taken for typos
# Stop words that are nouns too, such as French "été".
NOUNS = {"french": "été étés son ton avions aura as", "german": "waren würde weg", "italian": "stato",
         "portuguese": "era são", "spanish": "estado estados era sentido sentidos sed"}
# How American and British spellings differ.
SPELLINGS = [("or", "our"), ("er", "re"), ("iz", "is"), ("yz", "ys"), ("gray", "grey"), ("tire", "tyre"), ("l", "ll"),
             ("ll", "l"), ("mol", "moul"), ("e", "ae"), ("e", "oe"), ("yog", "yogh"), ("num", "nium"), ("paj", "pyj"),
             ("pter", "ptor"), ("nse", "nce"), ("log", "logue"), ("elry", "ellery"), ("gram", "gramme"), ("coz", "cos"),
             ("sulf", "sulph"), ("must", "moust"), ("anes", "anaes"), ("neuver", "noeuvre"), ("plow", "plough"),
             ("donut", "doughnut"), ("airp", "aerop"), ("skep", "scep")]
LIGATURES = str.maketrans({"œ": "oe", "æ": "ae"})


def folded(words: Iterable[str]) -> set[str]:
    return {unicodedata.normalize("NFKC", word).casefold() for word in words}


def bare(words: set[str]) -> set[str]:
    """The further spellings that these words have without their accents."""
    apart = (unicodedata.normalize("NFD", word).translate(LIGATURES) for word in words if not word.isascii())
    stripped = ("".join(c for c in word if not unicodedata.combining(c)) for word in apart)
    return {word for word in stripped if word.isascii()} - words


def variants(american: set[str], british: set[str]) -> set[str]:
    """Lines with a word, a space and its other spelling."""
    lines = set()
    for word in american:
        for old, new in SPELLINGS:
            other = new.join(word.rsplit(old, 1))
            # A short difference also connects unrelated words, such as "for" and "four". Both lists have those.
            if other != word and other in british and (len(old) > 2 or word not in british or other not in american):
                lines |= {f"{word} {other}", f"{other} {word}"}
    return lines


def literal(lines: Iterable[str]) -> str:
    """The order of code points is that of the bytes of UTF-8."""
    return 'R"words(' + "".join(line + "\n" for line in sorted(lines)) + ')words"sv'


def c_string(text: str) -> str:
    return '"' + "".join(f"\\{byte:03o}" for byte in text.encode()) + '"'


def main(share: Path, stop_words_file: str, output: Path) -> None:
    files = {name: [f"snowball/data/{name}/voc.txt"] for name in VOCABULARIES} | {"english": ENGLISH}
    whoosh = runpy.run_path(stop_words_file)["stoplists"]
    stop_lists = {name: folded(whoosh[code]) - set(NOUNS.get(name, "").split())
                  for code, name in STOP_LISTS.items()}
    american, british = ({word for word in (share / file).read_text("utf-8").split() if word.isalpha()}
                         for file in ENGLISH)
    rows = []
    for language in sorted(files.keys() | stop_lists.keys()):
        listed = (word for file in files.get(language, []) for word in (share / file).read_text("utf-8").split())
        words = folded(word for word in listed if word.isalpha() and len(word) >= CORRECTED_LETTERS_MIN)
        stop_words = stop_lists.get(language, set())
        spellings = variants(american, british) if language == "english" else set()
        lists = (words, bare(words), stop_words, bare(stop_words), spellings)
        rows.append(f'{{"{language}", ' + ", ".join(f"{{{literal(each)}}}" for each in lists) + "}")
    entities = sorted((name[:-1], text) for name, text in html.entities.html5.items() if name.endswith(";"))
    languages = ",\n".join(rows)
    named = ",\n".join(f'{{"{name}", {c_string(text)}}}' for name, text in entities)
    output.write_text(f"""#include "search/words/word_lists.hpp"
namespace troupe::search {{
using namespace std::literals;
constexpr language_lists languages[]{{{languages}}};
constexpr html_entity entities[]{{{named}}};
std::span<const language_lists> all_language_lists() {{ return languages; }}
std::span<const html_entity> html_entities() {{ return entities; }}
}}
""", "utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2], Path(sys.argv[3]))
