// Queries as people type them.

#include "engine_support.hpp"

#include <gmock/gmock.h>

#include <functional>

namespace troupe::search::engine_plain_tests {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

class plain_queries : public testing::Test {
protected:
  void put(const std::string& key, const std::string& text) { put_text(engine_, key, text, ++revision_); }
  void put(const std::string& key, const std::string& name, const std::string& text) {
    put_json(engine_, key, R"({"name":")" + name + R"(","text":")" + text + "\"}", ++revision_);
  }
  /// Values that have nothing to do with the queries.
  void put_others(int count) {
    for (int i = 0; i < count; ++i)
      put("other" + std::to_string(i), "something else entirely, number " + std::to_string(i));
  }
  search_result ask(const std::string& query, const std::function<void(search_request&)>& change = {}) {
    search_request request;
    request.query = query;
    request.limit = 100;
    if (change) change(request);
    return answer_of(engine_, request);
  }
  std::vector<std::string> keys(const std::string& query,
                                const std::function<void(search_request&)>& change = {}) {
    std::vector<std::string> out;
    for (auto& hit : ask(query, change).hits)
      out.push_back(hit.key);
    return out;
  }

  engine engine_ = make_engine({});
  std::uint64_t revision_ = 0;
};

TEST_F(plain_queries, find_all_words_first_and_then_any_of_them) {
  put_others(30);
  put("both", "the long story of a blue whale, and of the shoes that it never wore, told on a hundred pages");
  put("one", "blue");
  put("other", "shoes, shoes, shoes");
  EXPECT_THAT(keys("blue shoes"), ElementsAre("both", "other", "one"));
  EXPECT_EQ(ask("blue shoes").total, 3U);
  put("both", "a pair of blue shoes");
  EXPECT_THAT(keys("blue shoes online"), ElementsAre("both", "other", "one")) << "a word too many";
}

TEST_F(plain_queries, find_only_all_words_where_ten_values_have_them) {
  put_others(30);
  for (int i = 0; i < 10; ++i)
    put("both" + std::to_string(i), "blue shoes");
  put("one", "blue");
  EXPECT_EQ(ask("blue shoes", [](auto& r) { r.limit = 10; }).total, 10U);
  EXPECT_EQ(ask("blue shoes", [](auto& r) { r.limit = r.offset = 10; }).total, 10U) << "as on the first page";
  EXPECT_EQ(ask("blue shoes", [](auto& r) { r.limit = 20; }).total, 10U);
  EXPECT_EQ(keys("blue shoes", [](auto& r) { r.fill = r.limit = 11; }).back(), "one");
  EXPECT_EQ(ask("blue shoes", [](auto& r) { r.sort = "price"; }).total, 10U)
      << "it would stand among the others";
  EXPECT_EQ(ask("blue shoes", [](auto& r) { r.fill = 0; }).total, 10U);
  EXPECT_EQ(ask("blue boots", [](auto& r) { r.fill = 0; }).total, 0U);
  EXPECT_EQ(ask("blue shoes", [](auto& r) { r.prefix = "both1"; }).total, 1U);
  EXPECT_EQ(ask("blue shoes", [](auto& r) { r.prefix = "one"; }).total, 1U)
      << "there only one word can be found";
}

TEST_F(plain_queries, have_the_thing_itself_first) {
  put_others(200);
  put("pkg/vim", "vim", "Vi IMproved - enhanced vi editor, of which every system has one version or another");
  for (int i = 0; i < 30; ++i)
    put("pkg/vim-" + std::to_string(i), "vim-addon" + std::to_string(i), "vim vim");
  EXPECT_EQ(keys("vim").front(), "pkg/vim");
  EXPECT_EQ(keys("Vim ").front(), "pkg/vim");
  EXPECT_EQ(ask("vim", [](auto& r) { r.limit = 1; }).hits.front().key, "pkg/vim");
}

TEST_F(plain_queries, correct_words_that_nobody_has_written) {
  put_others(30);
  put("a", "We receive mail every day");
  put("b", "The calendar of the year");
  put("c", "installed automatically");
  for (auto [typed, key] :
       {std::pair{"recieve", "a"}, {"calender", "b"}, {"automaticaly", "c"}, {"receved mail", "a"}})
    EXPECT_THAT(keys(typed), ElementsAre(key)) << typed;
  const auto found = ask("recieve");
  EXPECT_THAT(found.corrections, ElementsAre(search_correction{"recieve", {"receive"}}));
  EXPECT_EQ(found.hits.at(0).highlights.at(0).marks.size(), 1U);
  EXPECT_THAT(keys("recieve", [](auto& r) { r.typos = false; }), IsEmpty());
  EXPECT_THAT(ask("receive").corrections, IsEmpty());
  EXPECT_THAT(keys("dai"), IsEmpty()) << "too short to guess";
}

TEST_F(plain_queries, weigh_a_word_by_how_often_it_is_typed) {
  put_others(30);
  put("a", "indexing");
  put("b", "libraries");
  EXPECT_THAT(keys("library indexing of libraries"), ElementsAre("b", "a"));
  EXPECT_THAT(keys("indexing libraries by an index"), ElementsAre("a", "b"));
  const auto hits = ask("library indexing of libraries").hits;
  EXPECT_DOUBLE_EQ(hits.at(0).score, 2 * hits.at(1).score);
}

TEST_F(plain_queries, keep_the_rarest_words_of_a_long_text) {
  std::string frequent, unknown;
  for (int i = 0; i < 70; ++i) {
    frequent += "often" + std::to_string(i) + " ";
    unknown += "never" + std::to_string(i) + " ";
  }
  put_others(30);
  put("a", frequent);
  put("b", frequent);
  put("rare", "zeppelin");
  EXPECT_THAT(keys(frequent + unknown + "zeppelin"), UnorderedElementsAre("a", "b", "rare"));
}

TEST_F(plain_queries, put_what_only_a_correction_finds_last) {
  put_others(30);
  put("city", "berlin");
  put("both", "a wizard who went to berlin");
  for (const auto* key : {"w1", "w2", "w3"})
    put(key, "the long tale of a wizard, told over and over again to all those who would listen to it");
  EXPECT_THAT(keys("berlim wizard"), ElementsAre("both", "w1", "w2", "w3", "city"));
  EXPECT_EQ(keys("berlim something").front().substr(0, 5), "other") << "even a word that most values have";
}

TEST_F(plain_queries, have_the_thing_itself_first_when_corrected_or_completed) {
  put_others(200);
  put("pkg/wireshark", "wireshark",
      "network traffic analyzer, of which there are several other parts and pieces");
  put("pkg/wireshark-common", "wireshark-common",
      "files that all of the other parts and pieces have in common");
  for (int i = 0; i < 30; ++i)
    put("pkg/" + std::to_string(i), "wireshark-common-addon" + std::to_string(i),
        "wireshark wireshark common");
  for (const bool with_fields : {false, true}) {
    const auto typing = [&](search_request& r) {
      r.as_you_type = true;
      if (with_fields) r.fields = {"name", "text"};
    };
    for (const auto* typed : {"wiresha", "wirehsark", "wirsha", "wriesha", "wi", "wirehsark "})
      EXPECT_EQ(keys(typed, typing).at(0), "pkg/wireshark") << typed;
    for (const auto* typed : {"wireshark-comm", "wirehsark-comm", "wireshark ocmmo"})
      EXPECT_EQ(keys(typed, typing).at(0), "pkg/wireshark-common") << typed;
    const auto found = ask("wirsha", typing);
    EXPECT_THAT(found.corrections, ElementsAre(search_correction{"wirsha", {"wireshark"}}));
    EXPECT_EQ(html_of(found.hits.at(0).highlights.at(0)), "<mark>wireshark</mark>");
  }
  EXPECT_THAT(keys("wirsha"), IsEmpty()) << "a finished word";
}

TEST_F(plain_queries, rank_a_frequent_beginning_as_a_full_list_would) {
  for (int i = 0; i < 3'000; ++i) {
    std::string text = i % 3 == 0 ? "other" : "s" + std::to_string(i % 700) + "x";
    for (int more = 0; more <= i * 7 % 23; ++more)
      text += " word";
    put("k" + std::to_string(i), text);
  }
  const auto first = [&](std::uint32_t limit) {
    return keys("s", [&](auto& r) {
      r.as_you_type = true;
      r.limit = limit;
    });
  };
  auto all = first(3'000);
  EXPECT_EQ(all.size(), 2'000U);
  all.resize(150);
  EXPECT_EQ(first(150), all);
}

TEST_F(plain_queries, find_a_frequent_beginning_while_values_change) {
  std::vector<bool> has_it(3'000);
  const auto write = [&](std::size_t i, std::size_t kind) {
    has_it[i] = kind % 3 != 0;
    put("k" + std::to_string(i), (has_it[i] ? "s" : "t") + std::to_string(kind % 2 == 0 ? revision_ : 7));
  };
  for (std::size_t i = 0; i < has_it.size(); ++i)
    write(i, i);
  const auto total = [&](const char* typed) {
    return ask(typed, [](auto& r) { r.as_you_type = true; }).total;
  };
  for (std::size_t round = 0; round < 400; ++round) {
    for (std::size_t i = 0; i < 25; ++i)
      write((round * 25 + i) % has_it.size(), round + i * i);
    if (round % 3 == 0) engine_.merge_some();
    ASSERT_EQ(total("s"), static_cast<std::uint64_t>(std::ranges::count(has_it, true))) << round;
  }
  for (int i = 0; i < 1'100; ++i)
    put("die" + std::to_string(i), "die");
  put("dying", "dying");
  EXPECT_EQ(total("dy"), 1'101U) << "all forms of the word that begins so";
  for (int i = 0; i < 1'100; ++i)
    put("dye" + std::to_string(i), "dynamo");
  EXPECT_EQ(total("dy"), 2'201U);
  engine_.erase("dying");
  EXPECT_EQ(total("dy"), 1'100U);
}

TEST_F(plain_queries, with_a_mistyped_part_of_a_name_are_read_to_their_end) {
  for (const auto* word : {"report", "libreoffice", "officesuite"})
    put(word, word);
  EXPECT_THAT(keys("reprot_2024 libre office suite"),
              UnorderedElementsAre("report", "libreoffice", "officesuite"));
  EXPECT_THAT(keys("reprot_2024"), ElementsAre("report"));
}

TEST_F(plain_queries, prefer_the_likelier_typo) {
  put_others(30);
  for (const auto* name : {"dlocate", "doscan", "lolcat", "netdiag", "net id"})
    put(name, name);
  const auto typing = [](search_request& r) { r.as_you_type = true; };
  EXPECT_THAT(keys("dolca", typing), ElementsAre("dlocate", "doscan", "lolcat"));
  EXPECT_EQ(keys("netid", typing).at(0), "netdiag");
}

TEST_F(plain_queries, find_words_whether_they_are_joined_or_not) {
  put_others(14);
  const std::pair<std::string, std::string> spellings[]{{"Spider-Man", "spiderman"},
                                                        {"Wi-Fi", "wifi"},
                                                        {"iPhone 15", "iphone15"},
                                                        {"libre office", "libreoffice"},
                                                        {"T-shirt", "tshirt"}};
  for (const auto& [apart, joined] : spellings) {
    put("apart", "the new " + apart);
    put("joined", "nothing");
    EXPECT_THAT(keys(joined), ElementsAre("apart")) << joined;
    EXPECT_THAT(ask(joined).corrections, IsEmpty());
    EXPECT_THAT(keys(joined, [](auto& r) { r.typos = false; }), IsEmpty());
    put("joined", "the new " + joined);
    EXPECT_THAT(keys(joined), ElementsAre("joined", "apart")) << joined;
    EXPECT_THAT(keys("new " + apart, [](auto& r) { r.fill = 0; }), ElementsAre("apart", "joined")) << apart;
    put("apart", "nothing");
    EXPECT_THAT(keys(apart), ElementsAre("joined")) << apart;
    EXPECT_EQ(html_of(ask(apart).hits.at(0).highlights.at(0)), "the new <mark>" + joined + "</mark>");
  }
  put("phone", "iPhone 15");
  EXPECT_THAT(keys("iPhone15"), ElementsAre("phone"));
  put("office", "libreoffice");
  EXPECT_THAT(keys("libre off", [](auto& r) { r.as_you_type = true; }), ElementsAre("office"));
  put("a", "a part of 1234");
  EXPECT_THAT(keys("apart"), IsEmpty());
  put("b", "apart");
  EXPECT_THAT(keys("apart"), ElementsAre("b"));
  EXPECT_THAT(keys("123 4", [](auto& r) { r.prefix = "a"; }), IsEmpty());
}

TEST_F(plain_queries, of_stop_words_only_keep_them) {
  engine_settings settings;
  settings.text->words.stop_words = true;
  engine_ = make_engine(settings);
  put("a", "The Who");
  put("b", "Status Quo");
  EXPECT_THAT(keys("the who"), ElementsAre("a"));
  EXPECT_THAT(keys("the status"), ElementsAre("b"));
  put("c", "who");
  for (int i = 0; i < 5; ++i)
    put("d" + std::to_string(i), "who are the others, and who are you");
  EXPECT_EQ(keys("the who").front(), "a") << "the text as it is";
}

TEST_F(plain_queries, correct_letters_and_nothing_else) {
  for (int i = 0; i < 10; ++i)
    put("n" + std::to_string(i), std::to_string(i) + " \U0001F600 \u65E5\u672C\u8A9E");
  put("k", "\uD55C\uBCF5");
  for (auto* typed : {"\U0001F355", "\U00020BB7", "\uD55C\uAD6D", "\u4E2D"})
    EXPECT_THAT(ask(typed).corrections, IsEmpty()) << typed;
}

/// One thread answers all searches of a node.
TEST_F(plain_queries, of_any_kind_take_bounded_time) {
  for (int i = 0; i < 3'000; ++i)
    put("v" + std::to_string(i),
        "value" + std::string(1, static_cast<char>('a' + i % 26)) + " text" + std::to_string(i));
  std::string name = "x", many;
  for (int i = 0; name.size() < 8'000; ++i)
    name += "_unknown" + std::string(1, static_cast<char>('a' + i % 26)) + "name";
  for (int i = 0; many.size() < 8'000; ++i)
    many += "nothing" + std::string(1, static_cast<char>('a' + i % 26)) +
            std::string(1, static_cast<char>('a' + i / 26 % 26)) + " ";
  EXPECT_LE(ask(name).corrections.size(), 4U);
  EXPECT_LE(ask(many).corrections.size(), 4U);
  std::string signs;
  for (int i = 0; i < 2'700; ++i)
    signs += "\u65E5";
  put("signs", signs + signs + signs + signs);
  EXPECT_THAT(keys(signs), ElementsAre("signs"));
}

TEST_F(plain_queries, keep_a_common_word_if_there_is_no_other) {
  put("a", "black cats");
  put("b", "white cats");
  EXPECT_THAT(keys("cats xyzzyq"), UnorderedElementsAre("a", "b"));
}

TEST_F(plain_queries, do_not_take_one_number_for_another) {
  put_others(30);
  put("a", "rtx 4070");
  EXPECT_THAT(keys("4080"), IsEmpty());
  EXPECT_THAT(keys("4070"), ElementsAre("a"));
}

TEST_F(plain_queries, are_never_wrong) {
  put_others(3);
  for (auto* typed : {"monitor 27\" curved", "AC/DC (live", "smiley :)", "https://example.com/a?b=c&d",
                      "Re:Zero", "HOTELS IN PORTLAND OR", "tar -xzf", "-40 degrees", "E=mc2", "node:fs", "~",
                      "*", "((", "\"", "a AND", "NOT", "-"})
    EXPECT_EQ(ask(typed).code, search_outcome::ok) << typed;
  put("a", "Re:Zero, E=mc2, node:fs, tar -xzf x");
  for (auto* typed : {"Re:Zero", "E=mc2", "node:fs", "tar -xzf", "(tar", "xzf)"})
    EXPECT_THAT(keys(typed), ElementsAre("a")) << typed;
}

TEST_F(plain_queries, find_beginnings_while_somebody_types) {
  put_others(30);
  put("a", "greetings to everybody");
  put("b", "a T-shirt");
  put("c", "\u6771\u4EAC\u90FD");
  const auto typing = [](search_request& r) { r.as_you_type = true; };
  EXPECT_THAT(keys("greeti", typing), ElementsAre("a"));
  EXPECT_THAT(keys("t-shi", typing), ElementsAre("b"));
  EXPECT_THAT(keys("\u6771\u4EAC", typing), ElementsAre("c"));
  EXPECT_THAT(keys("greeti ",
                   [&](auto& r) {
                     r.as_you_type = true;
                     r.typos = false;
                   }),
              IsEmpty())
      << "the word is complete";
}

TEST_F(plain_queries, find_the_parts_of_names) {
  put_others(30);
  put("a", "see snake_case_name, XMLParser, annual-report.pdf and ada@lovelace.example.com");
  put_json(engine_, "b", R"({"brand":"GeForce","model":4070,"price":599.5})", ++revision_);
  for (auto* typed :
       {"snake", "case", "parser", "xml", "report", "pdf", "ada", "lovelace", "example.com", "example"})
    EXPECT_THAT(keys(typed), ElementsAre("a")) << typed;
  EXPECT_THAT(keys("geforce 4070"), ElementsAre("b"));
  const auto hit = ask("parser").hits.at(0);
  const auto& mark = hit.highlights.at(0);
  EXPECT_EQ(mark.text.substr(mark.marks.at(0).first, mark.marks.at(0).second - mark.marks.at(0).first),
            "Parser");
  EXPECT_THAT(keys("annualReport"), ElementsAre("a")) << "a name that no value has";
  put("c", "gr\u00F6\u00DFe_tabelle.pdf");
  EXPECT_THAT(keys("tabelle"), ElementsAre("c"));
  EXPECT_THAT(keys("599.5"), IsEmpty()) << "3.14 is one word";
}

TEST_F(plain_queries, name_the_words_that_may_be_mistyped) {
  put("a", "We receive parcels from the keyboard factory");
  const auto mistyped = [&](const std::string& query, bool typos = true) {
    search_request request;
    request.query = query;
    request.typos = typos;
    std::string out;
    for (auto& m : engine_.mistyped_words(request))
      out += query.substr(m.begin, m.end - m.begin) + " " + m.correction.word + " " +
             m.correction.meant.front() + ";";
    return out;
  };
  EXPECT_EQ(mistyped("when do I Recieve my \u201Ckeybord\u201D?"),
            "Recieve recieve receive;keybord keybord keyboard;");
  EXPECT_EQ(mistyped("parcels from the factory"), "");
  EXPECT_EQ(mistyped("recieve", false), "");
}

TEST_F(plain_queries, of_both_kinds_find_the_nearest_value_among_many_with_the_word) {
  engine_settings settings;
  settings.vectors.emplace().dimension = 2;
  engine_ = make_engine(settings);
  for (int i = 0; i < 2'000; ++i) {
    const auto key = "k" + std::to_string(10'000 + i);
    // The word counts least in the longest text, and that is the nearest one.
    put(key, i == 1'999 ? "disk and a lot of other words about it" : i % 2 == 0 ? "disk" : "tape");
    put_embedding(engine_, key, revision_, {i == 1'999 ? 0.F : 1.F, 1});
  }
  const auto hybrid = [](auto& r) {
    r.mode = search_mode::hybrid;
    r.vector = {0, 1};
  };
  EXPECT_EQ(keys("disk it", hybrid).front(), "k11999");
  EXPECT_EQ(keys("*",
                 [&](auto& r) {
                   hybrid(r);
                   r.syntax = search_syntax::query;
                 })
                .front(),
            "k11999")
      << "matches without a score";
}

TEST_F(plain_queries, of_both_kinds_have_the_thing_itself_first) {
  engine_settings settings;
  settings.vectors.emplace().dimension = 2;
  engine_ = make_engine(settings);
  put_others(30);
  put("pkg/vim", "vim", "an editor");
  put_embedding(engine_, "pkg/vim", revision_, {0, 1});
  for (int i = 0; i < 5; ++i) {
    put("near" + std::to_string(i), "near vim");
    put_embedding(engine_, "near" + std::to_string(i), revision_, {1, 0});
  }
  EXPECT_EQ(keys("vim",
                 [](auto& r) {
                   r.mode = search_mode::hybrid;
                   r.vector = {1, 0};
                 })
                .front(),
            "pkg/vim");
}

} // namespace
} // namespace troupe::search::engine_plain_tests
