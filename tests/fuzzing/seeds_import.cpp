#include "tests/fuzzing/seeds.hpp"

namespace troupe::fuzzing {

void make_import_seeds(const seed_sink& keep) {
  const auto seed = [&](std::string_view name, char options, const std::string& file) {
    keep("import_file", name, options + file);
  };
  seed("commas", 0,
       "id,title,rating,seen\r\n1,\"Low, \"\"tide\"\"\nagain\",7.5,true\r\n2,5\" disk,1e3,NA\r\n");
  seed("semicolons", 0,
       "\xEF\xBB\xBFsep=;\nList;;\n\nKey;price;;day\na;1.234,5;007;19.03.2024\nb;-7;;3.4.2024\n");
  seed("tabs", 2, "a\tb\n\"x\" y\t3/19/2024 9:30 PM\nz\tMar 3rd, 2024\n");
  seed("no-header", 0x40, "1|+15550100|1 234\n2|192.168.100.200|12,34,567\n");
  seed("utf16", 1, {"\xFF\xFEi\0d\0\n\0007\0", 10});
  seed("array", 0, R"([{"id":1.0,"a":[{"b":"\u00e9}"}]}, {"ID":"x","a":null}])");
  seed("lines-as-numbers", 3 * 4, "{\"p\":\"1,5\"}\n{\"p\":2,\"q\":\"n/a\"}\n");
  seed("dump", 0, "{\"key\":\"a\",\"value\":1}\n");
  seed("path", 0x43, R"({"x":[1,"]"],"a":{"b":[{"k":{"v":1}},{"k":{"v":"w"}}],"c":{}}})");
  seed("features", 0, R"({"type":"FeatureCollection","features":[{"id":1,"geometry":null}]})");
  seed("lists", 0x3F, "a,b\nx|y,\"['p, q', 'r']\"\n");
  seed("western", 0, "a,b\nCaf\xE9,5 \x80\n");
  keep("import_workbook", "cells",
       "<si><r><t>a_x000D_</t></r><rPh><t>b</t></rPh></si>\n"
       "<numFmts><numFmt numFmtId='164' formatCode='[h]:mm \"x\"'/></numFmts>"
       "<cellXfs><xf numFmtId='14'/><xf numFmtId='164'/></cellXfs>\n"
       "<row r='2'><c t='s'><v>0</v></c><c r='C2' t='inlineStr'><is><t>id</t></is></c></row>"
       "<row><c><v>45370.5</v></c><c s='1'><f>A1</f><v>1.5</v></c><c t='b'><v>1</v></c></row>");
  seed("time", 0, "Tue, 19 Mar 2024 23:59:60.125 -01:30");
}

} // namespace troupe::fuzzing
