#pragma once

// What a plain query stands for in one index: its words with their synonyms, in parts, joined with the next,
// corrected or completed.

#include "search/text/text_index.hpp"
#include "search/words/mistyped_word.hpp"
#include "search/words/plain_query.hpp"
#include "search/words/synonyms.hpp"

namespace troupe::search {

query_node group_of(query_node::type tag, std::vector<query_node> children);

/// The arguments of the constructor must outlive it.
class typed_query {
public:
  /// `rules`: null without synonyms.
  typed_query(const search_request& request, const text_index& index, analyzer& words, const index_view& view,
              const synonyms* rules);

  /// A node for each word; empty if the query has neither letters nor digits.
  std::vector<query_node> words() const;
  /// The same without the words and synonyms that most documents have: they say nothing about one of them.
  std::vector<query_node> telling_words() const;
  /// A node of type `whole` with the ways to read the query.
  query_node whole_texts(bool with_corrections) const;
  /// In the order of the text.
  const std::vector<mistyped_word>& mistyped() const { return mistyped_; }

private:
  struct word {
    query_node node;
    std::string spelling;
    double count = 1;
    bool unfinished = false;
    bool guessed = false;                ///< corrected
    std::vector<query_node> joined = {}; ///< with a neighbour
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

  void keep_rarest(plain_query& typed) const;
  void split_names();
  void join_neighbours();
  void split_compound(word& w);
  /// The spellings with two neighbours swapped that are a word of a document, or begin one.
  std::vector<std::string> known_swaps(const word& w) const;
  void correct(word& w);
  bool is_known(const word& w) const;
  /// As it was typed.
  std::string_view name_of(const word& w) const;
  query_node node_of(const word& w) const;
  void add_texts(std::size_t next, query_node text, text_list& out) const;

  const search_request& request_;
  const text_index& index_;
  analyzer& analyzer_;
  const index_view* view_;
  std::vector<typed_token> tokens_;
  std::vector<word> words_;
  std::vector<reading> readings_;
  std::vector<mistyped_word> mistyped_;
  std::size_t lookups_ = 0; ///< of similar words
};

} // namespace troupe::search
