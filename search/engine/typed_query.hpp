#pragma once

// What a plain query stands for in one index: its words with their synonyms, in parts, joined with the next,
// corrected or completed.

#include "search/text/text_index.hpp"
#include "search/words/mistyped_word.hpp"
#include "search/words/plain_query.hpp"
#include "search/words/synonyms.hpp"

namespace troupe::search {

/// It stands for the same bytes of the query as `place`.
query_node leaf_at(const query_node& place, query_node::type tag, std::string text);
query_node pair_of(query_node::type tag, query_node first, query_node second);
query_node group_of(query_node::type tag, std::vector<query_node> children);

struct query_context {
  const synonyms* rules = nullptr;                 ///< null: there are none
  std::vector<std::string_view> infix_fields = {}; ///< in which parts of words are found
  const known_elsewhere* elsewhere = nullptr;      ///< null: no other index is searched
  bool corrects = true;
};

/// The arguments of the constructor must outlive it.
class typed_query {
public:
  typed_query(const search_request& request, const text_index& index, analyzer& words, const index_view& view,
              const query_context& context);

  /// A node for each word; empty if the query has neither letters nor digits.
  std::vector<query_node> words() const;
  bool has_content_words() const { return has_other_words_; }
  /// As words(), without stop words and beginnings that say as little.
  std::vector<query_node> content_words() const;
  /// Also without the words and synonyms that most documents have: they say nothing about one of them.
  std::vector<query_node> telling_words() const;
  /// A node of type `whole` with the ways to read the query.
  query_node whole_texts(bool with_corrections) const;
  /// In the order of the text.
  const std::vector<mistyped_word>& mistyped() const { return mistyped_; }
  /// Where the words begin that need no correction in this index.
  const std::vector<std::uint32_t>& known() const { return known_; }

private:
  struct word {
    query_node node;
    std::string spelling;
    double count = 1;
    bool unfinished = false;
    bool guessed = false;                ///< corrected
    std::vector<query_node> joined = {}; ///< what else finds it, such as the word joined with a neighbour
    bool is_stop_word = false;
  };
  /// Another way to read some bytes of the query.
  struct reading {
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
    std::vector<std::string> terms;
    std::string beginning = {}; ///< of a word after the terms; empty: there is none
    double weight = 1;
    bool guessed = false;
  };
  struct text_list {
    bool with_corrections = false;
    std::vector<query_node> texts = {};
    std::size_t steps = 0;
  };

  /// The weight of a whole text that was typed with other spaces.
  static constexpr double respaced_text_weight = 0.9;

  void keep_rarest(plain_query& typed) const;
  void split_names();
  bool is_known(const word& w) const;
  bool is_stop_word(const typed_token& one) const;
  bool makes_partial_match(const word& w) const;
  bool has_term_of(const query_node& node) const;
  /// What else the last word may begin with.
  std::vector<std::string> other_beginnings(std::string_view beginning) const;
  bool has_beginning(std::string_view beginning) const;
  bool has_match(const query_node& node) const;
  query_node beginning_at(const query_node& place, std::string beginning) const;
  /// As it was typed.
  std::string_view name_of(const word& w) const;
  std::string_view name_of(const typed_token& one) const;
  query_node node_of(const word& w) const;
  void add_texts(std::size_t next, query_node text, text_list& out) const;

  // typed_compounds.cpp
  struct split;
  void join_neighbours();
  void join(std::span<const typed_token> run, bool unfinished);
  void join_digits();
  void add_joined(std::span<const typed_token> run, const std::string& spelling, bool unfinished);
  /// Lets this node stand for each of these words.
  void add_alternative(std::span<const typed_token> run, const query_node& node);
  void split_compound(word& w);
  void find_splits(std::string_view spelling, bool is_open, split& so_far, std::vector<split>& out) const;
  void find_inside_words();
  std::vector<std::string> other_forms_inside(std::string_view part, const typed_token& one) const;
  void find_inside(std::span<const typed_token> run);

  // typed_corrections.cpp
  void complete_unknown(word& w);
  /// The spellings with two neighbours swapped that are a word of a document, or begin one.
  std::vector<std::string> known_swaps(const word& w) const;
  bool is_confirmed(const word& w, std::string_view meant) const;
  void correct(word& w);

  const search_request& request_;
  const text_index& index_;
  analyzer& analyzer_;
  const index_view* view_;
  query_context context_;
  bool has_other_words_ = false; ///< than stop words
  std::vector<std::uint32_t> known_;
  std::vector<typed_token> tokens_;
  std::vector<word> words_;
  std::vector<reading> readings_;
  std::vector<mistyped_word> mistyped_;
  std::size_t lookups_ = 0;             ///< of similar words
  mutable std::size_t split_steps_ = 0; ///< for the current word
};

} // namespace troupe::search
