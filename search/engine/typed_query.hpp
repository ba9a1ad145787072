#pragma once

// What a plain query stands for in one index: its words with their synonyms, in parts, joined with the next,
// corrected or completed.

#include "search/text/text_index.hpp"
#include "search/words/mistyped_word.hpp"
#include "search/words/plain_query.hpp"
#include "search/words/synonyms.hpp"

namespace troupe::search {

/// Returns a leaf with this type and text, which covers the same bytes of the query as `place`.
query_node leaf_at(const query_node& place, query_node::type tag, std::string text);
/// Returns group_of() these two nodes.
query_node pair_of(query_node::type tag, query_node first, query_node second);
/// Returns a node with these children, which covers the query from the first child to the last. Precondition:
/// there is a child.
query_node group_of(query_node::type tag, std::vector<query_node> children);

/// What the interpretation of a query depends on, beside the request and the index.
struct query_context {
  const synonyms* rules = nullptr;                 ///< the synonyms; null if there are none
  std::vector<std::string_view> infix_fields = {}; ///< the fields in which parts of words are found
  const known_elsewhere* elsewhere = nullptr;      ///< null: no other index is searched
  bool corrects = true;                            ///< false: mistyped words are not corrected
};

/// A plain query, as somebody has typed it. The constructor does all the interpretation. Its arguments must
/// outlive the object. Below, documents are only those that `view` shows.
class typed_query {
public:
  /// Interprets the query. Without search_request::typos no word is corrected, joined with its neighbours or
  /// split as a compound. In a query of more than eight tokens none is joined, split as a compound or looked
  /// for inside other words.
  typed_query(const search_request& request, const text_index& index, analyzer& words, const index_view& view,
              const query_context& context);

  /// Returns a node for each different word, at most plain_words_max, which also matches the word's
  /// alternatives. Stop words are included, unless analyzer_settings::stop_words is set and the query has
  /// other words. Returns none if the query has no letter, digit or emoji.
  std::vector<query_node> words() const;
  /// Returns whether the query has a word that is not a stop word.
  bool has_content_words() const { return has_other_words_; }
  /// Returns those of words() that are each enough for a partial match; see makes_partial_match().
  std::vector<query_node> content_words() const;
  /// Returns content_words() without the words and synonyms that most documents have, because those do not
  /// tell documents apart. An unfinished word is not checked for that.
  std::vector<query_node> telling_words() const;
  /// Returns a node of type `whole`, which matches values in which a whole text equals the query. Its
  /// children are the ways to read the query: each word as typed if a document has it, and also joined, split
  /// or unfinished, and corrected only if `with_corrections`. It has none if the query has more than
  /// short_texts::words_max words.
  query_node whole_texts(bool with_corrections) const;
  /// Returns the words that were corrected, in the order of the text.
  const std::vector<mistyped_word>& mistyped() const { return mistyped_; }
  /// Returns the byte offsets in the query at which those words begin that need no correction in this index.
  const std::vector<std::uint32_t>& known() const { return known_; }

private:
  struct word {
    query_node node;
    std::string spelling;                ///< as typed, but folded; empty for a phrase
    double count = 1;                    ///< how often it was typed
    bool unfinished = false;             ///< the last word of an as-you-type query, which may go on
    bool guessed = false;                ///< `node` is a correction of what was typed
    std::vector<query_node> joined = {}; ///< alternatives, such as the word joined with a neighbour
    bool is_stop_word = false;
  };
  /// Another way to read the bytes from `begin` to `end` of the query, for whole_texts().
  struct reading {
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
    std::vector<std::string> terms;
    std::string beginning = {}; ///< the prefix of one more word after the terms; may be empty
    double weight = 1;
    bool guessed = false; ///< it is a correction
  };
  /// The readings of the whole query that add_texts() has collected, and the steps that it has taken.
  struct text_list {
    bool with_corrections = false;
    std::vector<query_node> texts = {};
    std::size_t steps = 0;
  };

  /// The weight of a whole text that was typed with other spaces.
  static constexpr double respaced_text_weight = 0.9;

  /// Cuts a query of more than plain_words_max words down to the rarest ones. Words that no document has find
  /// nothing, and so are dropped first.
  void keep_rarest(plain_query& typed) const;
  /// Replaces names that no document has, such as "report_2024.pdf", by their parts. Adds the parts to
  /// `readings_`, and drops the words beyond plain_words_max.
  void split_names();
  /// Returns whether the word needs no correction: a readable document has it or, if it is unfinished, a word
  /// that begins with it; or it has alternatives, or has become a phrase or a group of synonyms.
  bool is_known(const word& w) const;
  bool is_stop_word(const typed_token& one) const;
  /// Returns whether this word alone may make a document a hit. A stop word may not. Neither may an
  /// unfinished word that is very short or begins a stop word, unless the query has nothing better: it would
  /// flood the hits of the words before it, until the next keystroke.
  bool makes_partial_match(const word& w) const;
  /// Returns whether a readable document has the node's term or, for a word, one of its other terms.
  bool has_term_of(const query_node& node) const;
  /// Returns other spellings of this prefix of the last word, including the ways in which an unfinished
  /// Hangul syllable continues in the index.
  std::vector<std::string> other_beginnings(std::string_view beginning) const;
  /// Returns whether a readable document has a word with this prefix, or with one of other_beginnings().
  bool has_beginning(std::string_view beginning) const;
  /// Returns whether any readable document matches the node, regardless of the filter.
  bool has_match(const query_node& node) const;
  /// Returns a prefix node for `beginning` and its other_beginnings(), which covers the same bytes as
  /// `place`.
  query_node beginning_at(const query_node& place, std::string beginning) const;
  /// Returns the word as it was typed, cut to term_bytes_max bytes.
  std::string_view name_of(const word& w) const;
  /// Returns the token as it was typed, whole.
  std::string_view name_of(const typed_token& one) const;
  /// Returns the node that matches the word. It is `w.node`, unless one of these wraps it, in this order. An
  /// unfinished word also matches the completions of its spelling: by a `preferred` node that ranks the word
  /// itself higher if `w.node` is a single word, and otherwise by an `any_of`. Alternatives (`w.joined`) are
  /// added by an `any_of`. In every case the result gets `w.count` as its weight, gets `w.guessed`, and is
  /// `unmarked` if it is a stop word and the query has other words.
  query_node node_of(const word& w) const;
  /// Adds to `out` the readings of the query that begin with `text` and go on at the token `next`, either as
  /// it was typed or by one of `readings_`. The numbers of texts and of steps are bounded.
  void add_texts(std::size_t next, query_node text, text_list& out) const;

  // typed_compounds.cpp
  /// One way to split a word into words that documents have.
  struct split;
  /// Calls join() for each run of two to four tokens, so that "libre office" also finds "libreoffice": (libre
  /// OR libreoffice) AND (office OR libreoffice).
  void join_neighbours();
  /// Calls add_joined() for these tokens without spaces, unless they are unlikely to be one word, as "1 2"
  /// is, have nothing between them already, or are longer than term_bytes_max together. `unfinished` says
  /// that the last of them may go on.
  void join(std::span<const typed_token> run, bool unfinished);
  /// Joins groups of digits, so that "7041 2358" and "704.123.58" also find 70412358.
  void join_digits();
  /// Makes `spelling` an alternative for each token of the run, if a readable document has that word or, with
  /// `unfinished`, one that begins with it. Adds it to `readings_` too. Does nothing if its stem is that of
  /// the run's first token.
  void add_joined(std::span<const typed_token> run, const std::string& spelling, bool unfinished);
  /// Adds the node to word::joined of each word in the run, so that a match of the node counts for all of
  /// them.
  void add_alternative(std::span<const typed_token> run, const query_node& node);
  /// Lets the word also match phrases of its parts that documents have: "spiderman" finds "Spider-Man", as if
  /// that were its synonym. So does "spiderm" while it is typed. Changes `w.node`, which the first phrase
  /// replaces if no document has the word, and adds to `readings_`. Leaves an unknown name with several parts
  /// to split_names(), and a likely swap of letters to correct().
  void split_compound(word& w);
  /// Adds to `out` the ways to split the rest of `spelling`, after `so_far`, into words that documents have.
  /// `is_open` says that the last part may be unfinished. It gives up after a bounded number of steps, so
  /// reset `split_steps_` for each word.
  void find_splits(std::string_view spelling, bool is_open, split& so_far, std::vector<split>& out) const;
  /// Calls find_inside() for each run of tokens that single signs connect, such as "234-x". Such a run has to
  /// be in one piece in the document too. Every other token is a run by itself.
  void find_inside_words();
  /// Returns other spellings of `part` to look for inside words. For example, an English stem has i for a
  /// final y, so neither "berry" nor the stem of "berries" is inside both words.
  std::vector<std::string> other_forms_inside(std::string_view part, const typed_token& one) const;
  /// Adds alternatives that find the run inside longer words of the infix fields, with a lower weight. Skips
  /// a stop word, and a run of fewer than three bytes.
  void find_inside(std::span<const typed_token> run);

  // typed_corrections.cpp
  /// Adds alternatives for an unfinished word that begins no word of a document, by completing it from the
  /// language's word list and the synonyms. So "runni" finds "run", as "running" does. Does nothing for fewer
  /// than three bytes.
  void complete_unknown(word& w);
  /// Returns the spellings with two adjacent ASCII letters swapped that are a word of a document or, if the
  /// word is unfinished, begin one.
  std::vector<std::string> known_swaps(const word& w) const;
  /// Returns whether a document has `meant` next to a word that was typed next to `w`, as "Harry Potter" has
  /// for "carry potter". Stop words between them in the query are passed over. That both are somewhere in a
  /// document would be no evidence.
  bool is_confirmed(const word& w, std::string_view meant) const;
  /// Replaces a word that no document has by those that were probably meant, and adds it to mistyped().
  /// Leaves alone stop words, words that another searched index has, words that resemble none, and all words
  /// after four corrections or 64 attempts. A correct word of the language is replaced only by a variant
  /// spelling, or if is_confirmed(). A corrected word is `guessed` and no longer `unfinished`, and its
  /// corrections are added to `readings_`.
  void correct(word& w);

  const search_request& request_;
  const text_index& index_;
  analyzer& analyzer_;
  const index_view* view_;
  query_context context_;
  bool has_other_words_ = false; ///< some word is not a stop word
  std::vector<std::uint32_t> known_;
  std::vector<typed_token> tokens_;
  std::vector<word> words_;
  std::vector<reading> readings_;
  std::vector<mistyped_word> mistyped_;
  std::size_t lookups_ = 0;             ///< how many words correct() has looked up
  mutable std::size_t split_steps_ = 0; ///< the steps of find_splits() for the current word
};

} // namespace troupe::search
