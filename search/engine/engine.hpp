#pragma once

// The search engine of a node: text index, vector index and the documents they refer to. The indexer feeds it
// the changes of the key space in order and asks it to answer searches.

#include "base/blob.hpp"
#include "base/file.hpp"
#include "command/collection_table.hpp"
#include "command/key_ranges.hpp"
#include "command/search.hpp"
#include "command/vectors.hpp"
#include "search/documents/document.hpp"
#include "search/documents/index_scope.hpp"
#include "search/text/text_index.hpp"
#include "search/vectors/vector_index.hpp"
#include "search/words/mistyped_word.hpp"
#include "search/words/synonyms.hpp"

#include <experimental/propagate_const>
#include <optional>
#include <span>

namespace troupe::search {

class block_reader;
class block_writer;
class index_reader;
class index_writer;
class workspace;
struct index_requests;
struct engine_indexes;
struct loaded_values;

/// What a text index is for. A node without text search needs one for the rules, boosts and tie-break of a
/// collection, and its words only if a boost asks for some.
enum class text_use : std::uint8_t { searches, ranking_by_words, ranking };

struct engine_settings {
  index_scope scope;
  std::optional<text_settings> text = text_settings{}; ///< none: no text index
  std::optional<vector_settings> vectors;              ///< none: no vector index
  std::vector<std::string> searched = {}; ///< the only fields whose words are indexed; empty: all texts
  std::vector<std::string> embedded = {}; ///< the fields that passages refer to; empty: all texts
  std::optional<sort_key> tie_break = {}; ///< orders hits that are otherwise equal, before their keys do
  std::vector<std::string> html = {};     ///< see html_fields()
  std::vector<std::string> geo = {};
  std::vector<std::string> infix = {}; ///< only if `searched` is empty; see extract()
  text_use use = text_use::searches;
  analyzer_settings rule_words = {}; ///< of a catalog without `text`
  /// A smaller column gets no ordered index, because scanning it takes only some microseconds.
  std::size_t ordered_facts_min = 32'768;

  bool searches_text() const { return text && use == text_use::searches; }
};

/// Bytes of texts in which one answer marks words; hits beyond that have no highlights.
inline constexpr std::size_t highlight_bytes_max = 4 * 1024 * 1024;

enum class index_kind : std::uint8_t { text, vectors };

/// Threads may call const member functions at the same time. Those that take a workspace make one if it is
/// null, and then remember nothing for the next call.
class engine {
public:
  /// errc::invalid_argument: settings of one of the indexes. `words` as for text_index::make().
  static result<engine> make(engine_settings settings, std::shared_ptr<analyzer> words = {});
  engine(engine&&) noexcept;
  engine& operator=(engine&&) noexcept;
  ~engine();

  /// Stores the newest value of a key in place of an older one, and drops the vectors of older revisions.
  /// Shares the blob. The value of the synonyms' key replaces the synonyms. A value that is too large for the
  /// scope is stored only if it `has_vector`, and then without its words. A value that is among the
  /// `loaded` ones is not indexed again.
  void put(std::string_view key, blob value, media_type type, revision_t mod_revision,
           bool has_vector = false, loaded_values* loaded = nullptr);
  void erase(std::string_view key);
  /// Erases up to `most` of the documents whose keys have this prefix. Returns whether some are left.
  bool erase_some(std::string_view prefix, std::size_t most);
  /// Their documents stay.
  void drop_vectors(const key_ranges& keys);
  void drop_vectors_of(std::string_view key);
  /// Whether one of these keys is indexed.
  bool has_any(const key_ranges& keys) const;
  /// For an engine whose scope has no synonyms' key. These rules are for all callers.
  void set_synonyms(std::string_view rules);
  void set_tie_break(std::optional<sort_key> key);
  /// Takes what only concerns searches from a collection: synonyms, tie-break, parts of words, boosts, rules
  /// and collation.
  void configure(std::shared_ptr<const collection> of);
  /// As text_index::use_analyzer(). Precondition: there is a text index.
  void use_analyzer(const std::shared_ptr<analyzer>& words);
  /// Lines of the synonyms that are not used.
  std::span<const synonym_problem> synonym_problems() const;
  /// The mod_revision of the indexed value, or of the synonyms; nothing when the key is not indexed.
  std::optional<revision_t> revision_of(std::string_view key) const;
  /// Adds the vectors of the value with this mod_revision; without effect when the engine holds another
  /// revision of the key or none. `stored` and errc::invalid_argument as vector_index::put; an error changes
  /// nothing.
  result<void> put_embedding(std::string_view key, revision_t mod_revision, std::vector<passage> passages,
                             std::span<const float> vectors, const blob& stored = {});
  /// Takes the vectors from the reserve, without reading a handle. False: put_embedding() is needed.
  bool adopt_embedding(std::string_view key, revision_t mod_revision, const blob& stored);
  /// Drops all vectors and begins an empty vector index with other settings, or removes the vector index.
  /// errc::invalid_argument as check(); nothing is changed then.
  result<void> reset_vectors(std::optional<vector_settings> settings);

  /// Writes the vector graph with the key and mod_revision of each document, so that the next start need not
  /// build it again. The file is written under a temporary name, synced and renamed. errc::not_found: there
  /// is no vector index.
  result<void> save_vectors(file_system& disk, const std::string& path) const;
  /// Reads saved vectors as a reserve that searches do not see: adopt_embedding() shows them, and so does
  /// put_embedding() with equal vectors if the file has their floats. Call it before the first of these.
  /// Errors as vector_index::load; errc::invalid_argument without a vector index or when it holds vectors.
  /// Nothing is changed then.
  result<void> load_vectors(file_system& disk, const std::string& path);
  /// The same as a part of another file. Precondition: there is a vector index. `last`: the file ends here.
  void write_vectors(block_writer& out) const;
  /// Unless it is the last part, vectors of another model are passed over.
  result<void> read_vectors(block_reader& in, bool last);
  /// Drops the rest of the reserve: the indexer has read every change that could adopt vectors.
  void drop_unadopted();
  /// The newest mod_revision in the file that load_vectors() read; 0 when none was read.
  revision_t loaded_revision() const;

  // engine_save_text.cpp: see save_text() and catalog_loader. Precondition: there is a text index.
  /// Something that decides what is indexed of a value.
  struct text_dependency {
    std::string_view name;
    std::string value;
  };
  std::vector<text_dependency> text_dependencies() const;
  void write_text(index_writer& out) const;
  /// For an empty engine, which can only be destroyed if the reader fails. It must not be searched or merged
  /// until drop_some_unconfirmed() has returned false.
  loaded_values read_text(index_reader& in);
  /// Erases some of the loaded documents that were not put. Returns whether there is more to do.
  bool drop_some_unconfirmed(loaded_values& loaded);

  // engine_save.cpp: see begin_save() in catalog_files.hpp.
  std::uint64_t unsaved(index_kind of) const;
  void begin_save(index_kind of);
  void end_save(bool saved);

  /// Does a bounded part of the background work (merging, linking, rebuilding). Returns whether there is
  /// more.
  bool merge_some();
  /// Has merge_some() build these ordered indexes, if they are for this engine. Returns whether they are.
  /// Searches may run meanwhile.
  bool accept(const index_requests& requests);
  /// Vectors that are not linked into the graph yet; each search compares them one by one.
  std::size_t unlinked() const;

  /// What the stages of a search read (stages.hpp). The next three functions use nothing else.
  const engine_indexes& indexes() const;
  /// Answers a request that check_search (command/check_search.hpp) accepts; its limit may be as large as
  /// limits::search_results_max. The outcome is ok, or bad_request with `part` "q", "filter" or "vector", or
  /// with "mode", "filter" or "facets" when they need an index that this engine lacks. Paging, freshness and
  /// the revisions of the result are up to the caller. So is the vector of `like`. With `passages`, hits have
  /// their whole values and need add_passage_texts().
  ///
  /// With `readable`, here and below, the answer is that of an engine which has only these keys.
  search_result search(const search_request& request, const key_ranges* readable = nullptr,
                       workspace* space = nullptr) const;

  /// In the order of the text; empty unless the query is plain.
  std::vector<mistyped_word> mistyped_words(const search_request& request,
                                            const key_ranges* readable = nullptr,
                                            workspace* space = nullptr) const;

  /// Fills in the highlights of a hit that was found without them: marks the words of the request's query in
  /// the value that the hit holds, even if the engine holds a newer one by now. `bytes_left` is the number of
  /// bytes of texts that may still be read; the call reduces it.
  void add_highlights(const search_request& request, search_hit& hit, std::size_t& bytes_left,
                      const key_ranges* readable = nullptr, workspace* space = nullptr,
                      const known_elsewhere* elsewhere = nullptr) const;

  struct sizes {
    std::uint64_t documents = 0;
    std::uint64_t terms = 0;
    /// Memory of the text index, the synonyms and the keys. With `vector_bytes` all that is allocated, but
    /// for the analyzer and for the values and vectors that are shared with the key space.
    std::uint64_t text_bytes = 0;
    std::uint64_t synonym_rules = 0;
    std::uint64_t synonym_problems = 0;
    std::uint64_t vector_documents = 0;
    std::uint64_t vectors = 0;
    std::uint64_t vector_bytes = 0;    ///< also the keys if there is no text index
    std::uint64_t vectors_waiting = 0; ///< not in the graph yet
    std::uint64_t waiting_bytes = 0;   ///< of their floats, which a saved graph has too
  };
  /// Its time does not depend on the content.
  sizes size() const;
  /// Only `documents` and `vector_documents`, of these keys. Takes time for each of them.
  sizes size_of(const key_ranges& keys) const;

  /// Equal for engines that hold the same documents and the same (key, mod_revision, vectors): 32 hexadecimal
  /// digits. Takes time proportional to the content.
  std::string digest() const;

private:
  struct impl;
  explicit engine(std::unique_ptr<impl> parts);
  std::experimental::propagate_const<std::unique_ptr<impl>> impl_;
};

} // namespace troupe::search
