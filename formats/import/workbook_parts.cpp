#include "formats/import/workbook_parts.hpp"

#include "base/utf8.hpp"
#include "formats/import/fields.hpp"
#include "formats/json/text.hpp"

#include <algorithm>
#include <charconv>
#include <functional>
#include <map>

namespace troupe::importer {

namespace {

/// Excel has at most 65,490 styles.
constexpr std::size_t part_elements_max = 1'000'000;
/// Excel has about 250.
constexpr std::size_t number_formats_max = 10'000;
constexpr std::uint64_t shared_string_bytes_max = std::uint64_t{1} << 30;

const zip_member* member_at(const std::vector<zip_member>& members, std::string_view path) {
  const auto found =
      std::ranges::find_if(members, [&](const auto& one) { return same_name(one.path, path); });
  return found == members.end() ? nullptr : &*found;
}

/// Excel has it in "xl/", and some programs at the top.
std::optional<std::string> directory_of_workbook(const std::vector<zip_member>& members) {
  if (member_at(members, "xl/workbook.xml") != nullptr) return "xl/";
  if (member_at(members, "workbook.xml") != nullptr &&
      member_at(members, "_rels/workbook.xml.rels") != nullptr)
    return "";
  return std::nullopt;
}

/// For the parts that say all in attributes.
class element_handler final : public xml_handler {
public:
  explicit element_handler(std::function<void(const xml_element&)> use) : use_(std::move(use)) {}

  void on_begin(const xml_element& element) override {
    if (++elements_ > part_elements_max)
      return fail("it has more than " + counted(part_elements_max, "element"));
    use_(element);
  }

private:
  std::function<void(const xml_element&)> use_;
  std::size_t elements_ = 0;
};

class shared_string_handler final : public cell_text_handler {
public:
  explicit shared_string_handler(std::deque<std::string>& into) : into_(into) {}

  void on_end(std::string_view name) override {
    cell_text_handler::on_end(name);
    if (name != "si") return;
    bytes_ += sizeof(std::string) + into_.emplace_back(take_text()).size();
    if (bytes_ > shared_string_bytes_max)
      fail("its strings take more than " + counted(shared_string_bytes_max, "byte"));
  }

private:
  std::deque<std::string>& into_;
  std::uint64_t bytes_ = 0;
};

class parts_reader {
public:
  parts_reader(const packed_file& file, const std::vector<zip_member>& members)
      : file_(file), members_(members), directory_(directory_of_workbook(members).value_or("")) {}

  result<workbook_parts> read() && {
    auto done = each_element(member_at(members_, directory_ + "_rels/workbook.xml.rels"),
                             [this](const xml_element& one) { add_relationship(one); });
    if (done)
      done = each_element(member_at(members_, directory_ + "workbook.xml"),
                          [this](const xml_element& one) { add_sheet(one); });
    if (done) done = each_element(styles_, [this](const xml_element& one) { add_style(one); });
    shared_string_handler strings{parts_.strings};
    if (done) done = parse(strings_, strings);
    if (!done) return done.error();
    if (codes_.size() > number_formats_max)
      return file_.refusal("has more than " + counted(number_formats_max, "number format"), errc::too_large);
    if (parts_.sheets.empty())
      return file_.refusal("is an Excel workbook without a readable sheet; save it as CSV");
    return std::move(parts_);
  }

private:
  /// A part that is missing counts as empty.
  result<void> parse(const zip_member* part, xml_handler& handler) const {
    if (part == nullptr) return {};
    return xml_part{unzipped(file_, *part), handler, "the part " + in_quotes(part->path)}.parse_all();
  }

  result<void> each_element(const zip_member* part, std::function<void(const xml_element&)> use) const {
    element_handler handler{std::move(use)};
    return parse(part, handler);
  }

  void add_relationship(const xml_element& element) {
    if (element.name != "Relationship" || ++relationships_ > zip_entries_max) return;
    const auto target = element["Target"];
    const auto* part = member_at(members_, target.starts_with('/') ? std::string{target.substr(1)}
                                                                   : directory_ + std::string{target});
    const auto type = element["Type"];
    if (type.ends_with("/worksheet") && part != nullptr) sheets_.emplace(element["Id"], part);
    if (type.ends_with("/sharedStrings")) strings_ = part;
    if (type.ends_with("/styles")) styles_ = part;
  }

  void add_sheet(const xml_element& element) {
    if (element.name == "workbookPr" && (element["date1904"] == "1" || element["date1904"] == "true"))
      parts_.from_1904 = true;
    if (element.name != "sheet") return;
    // A sheet with only a chart has no entry.
    if (const auto found = sheets_.extract(std::string{element["id"]}))
      parts_.sheets.push_back(
          {std::string{element["name"]}, *found.mapped(), element["state"].ends_with("idden")});
  }

  void add_style(const xml_element& element) {
    if (element.name == "numFmts" || element.name == "cellXfs" || element.name == "cellStyleXfs" ||
        element.name == "dxfs")
      section_ = element.name;
    const auto id = static_cast<std::uint32_t>(net::parse_u64(element["numFmtId"]).value_or(0));
    if (element.name == "numFmt" && section_ == "numFmts" && codes_.size() <= number_formats_max)
      codes_[id] = format_of_code(element["formatCode"]);
    if (element.name != "xf" || section_ != "cellXfs") return;
    const auto own = codes_.find(id);
    parts_.formats.push_back(own != codes_.end() ? own->second : built_in_format(id));
  }

  const packed_file& file_;
  const std::vector<zip_member>& members_;
  std::string directory_;
  workbook_parts parts_;
  std::size_t relationships_ = 0;
  std::map<std::string, const zip_member*> sheets_; ///< by the id of their relationship
  const zip_member* strings_ = nullptr;
  const zip_member* styles_ = nullptr;
  std::string section_; ///< of the styles
  std::map<std::uint32_t, cell_format> codes_;
};

/// Of _xHHHH_ at the beginning of the text.
std::optional<char32_t> escaped_character(std::string_view text) {
  std::uint32_t code = 0;
  if (text.size() < 7 || !text.starts_with("_x") || text[6] != '_') return std::nullopt;
  if (std::from_chars(text.data() + 2, text.data() + 6, code, 16).ptr != text.data() + 6) return std::nullopt;
  return code == 0 || (code >= 0xD800 && code < 0xE000) ? std::nullopt : std::optional<char32_t>{code};
}

} // namespace

void cell_text_handler::on_begin(const xml_element& element) {
  if (element.name == "rPh") in_pronunciation_ = true;
  in_text_ = !in_pronunciation_ && (element.name == "t" || element.name == "v");
}

void cell_text_handler::on_end(std::string_view name) {
  if (name == "rPh") in_pronunciation_ = false;
  in_text_ = false;
}

void cell_text_handler::on_text(std::string_view piece) {
  if (in_text_) text_ += piece;
  if (text_.size() > cell_bytes_max) fail("a cell has more than " + counted(cell_bytes_max, "byte"));
}

std::string cell_text_handler::take_text() {
  std::string out;
  for (std::string_view rest = text_; !rest.empty();) {
    const auto escaped = escaped_character(rest);
    const auto size = escaped ? 7 : std::min(rest.find('_', 1), rest.size());
    if (escaped)
      append_utf8(*escaped, out);
    else
      out += rest.substr(0, size);
    rest.remove_prefix(size);
  }
  text_.clear();
  return out;
}

bool is_workbook(const std::vector<zip_member>& members) {
  return directory_of_workbook(members).has_value();
}

result<workbook_parts> read_workbook_parts(const packed_file& file, const std::vector<zip_member>& members) {
  return parts_reader{file, members}.read();
}

} // namespace troupe::importer
