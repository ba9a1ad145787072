"""What several tests store."""

from langchain_core.embeddings import Embeddings

#: Texts that mean something in a key, a URL or a filter.
AWKWARD = [
    "a", "a/b", "a/bc", "a%2Fb", "a%", "a/", "/", "*", "a b", " a", 'say "hi"', "it's", "back\\slash\\", "x\" OR *",
    "-a", "42", "true", "null", "now", "2024-06-01", "a?b=c&d#e", "line\nbreak", "nul\0", "Ünï 日本 🎭", "“a”", "[a, b]",
]


class Letters(Embeddings):
    """Counts some letters."""

    def __init__(self, letters: str = "xyz"):
        self.letters = letters

    def embed_documents(self, texts: list[str]) -> list[list[float]]:
        return [self.embed_query(text) for text in texts]

    def embed_query(self, text: str) -> list[float]:
        return [text.count(letter) + 0.001 for letter in self.letters]
