// The text files below a directory, each under its relative path.

#include "command/limits.hpp"
#include "formats/import/formats.hpp"
#include "formats/json/json.hpp"

#include <algorithm>
#include <filesystem>

namespace troupe::importer {

namespace {

namespace fs = std::filesystem;

/// The default of nodes.
constexpr std::size_t document_depth_max = 128;
/// The reader ends its error with this if a file turns out to be binary after its first bytes.
constexpr std::string_view binary_advice = "it is left out";

/// Counts files of one kind, and names the first.
class file_tally {
public:
  void add(const std::string& path) {
    if (count_++ < named_max) names_ += (names_.empty() ? "" : ", ") + in_quotes(path);
  }
  void report(std::vector<std::string>& warnings, const std::string& what) const {
    if (count_ == 0) return;
    warnings.push_back(what + ": " + names_ +
                       (count_ > named_max ? " and " + std::to_string(count_ - named_max) + " more" : ""));
  }

private:
  static constexpr std::uint64_t named_max = 3;
  std::uint64_t count_ = 0;
  std::string names_;
};

class directory_tree final : public source {
public:
  directory_tree(std::string root, options given) : root_(std::move(root)), given_(std::move(given)) {
    describe().form = format::directory;
  }

  result<void> analyse(const progress_sink& progress) override {
    if (auto rewound = rewind(); !rewound) return rewound;
    for (item unused;; progress(position_, 0)) {
      const auto more = next(unused);
      if (!more) return more.error();
      if (!*more) break;
    }
    size_ = position_;
    auto& warnings = describe().warnings;
    hidden_.report(warnings, "hidden files and directories are left out");
    binary_.report(warnings, "binary files are left out");
    special_.report(warnings, "links to directories, broken links and special files are left out");
    broken_json_.report(warnings, "files that are not valid JSON are stored as text");
    return {};
  }

  result<void> rewind() override {
    waiting_.clear();
    position_ = 0;
    return list("");
  }

  result<bool> next(item& into) override {
    while (!waiting_.empty()) {
      const auto relative = std::move(waiting_.back());
      waiting_.pop_back();
      std::error_code ec;
      const auto own = fs::symlink_status(path_of(relative), ec);
      if (ec) return unreadable(relative, ec);
      // A link to a directory is not followed, because it may lead in a circle.
      if (fs::is_directory(own)) {
        if (auto listed = list(relative + "/"); !listed) return listed.error();
      } else if (!fs::is_regular_file(path_of(relative), ec)) {
        special_.add(relative);
      } else if (auto text = read_file(relative, into); !text || *text) {
        return text;
      } else {
        binary_.add(relative);
      }
    }
    return false;
  }

  const std::string& name() const override { return root_; }
  std::uint64_t position() const override { return position_; }
  std::uint64_t size() const override { return size_; }

private:
  fs::path path_of(const std::string& relative) const { return fs::path{root_} / relative; }

  error unreadable(const std::string& relative, std::error_code ec) const {
    return {errc::inaccessible, (relative.empty() ? "" : relative + ": ") + ec.message()};
  }

  /// `directory`: empty, or ends with a slash.
  result<void> list(const std::string& directory) {
    std::vector<std::string> names;
    std::error_code ec;
    for (fs::directory_iterator entry{path_of(directory), ec}; !ec && entry != fs::directory_iterator{};
         entry.increment(ec))
      names.push_back(entry->path().filename().string());
    if (ec) return unreadable(directory, ec);
    std::ranges::sort(names, std::greater{});
    for (const auto& entry : names) {
      if (entry.starts_with('.'))
        hidden_.add(directory + entry);
      else
        waiting_.push_back(directory + entry);
    }
    return {};
  }

  /// False for a binary file.
  result<bool> read_file(const std::string& relative, item& into) {
    auto bytes = files::byte_source::open(path_of(relative).string());
    if (!bytes) return bytes.error();
    position_ += bytes->size();
    auto from = files::text_reader::open(
        std::move(*bytes),
        {.encoding = given_.encoding, .binary_advice = std::string{binary_advice}, .keep_cr = true});
    if (!from && from.error().code == errc::invalid_argument) return false;
    if (!from) return from.error();
    const auto text = from->read_all(limits::command_bytes_max);
    if (!text && text.error().detail.ends_with(binary_advice)) return false;
    if (!text) return text.error();
    auto type = media_type::text;
    if (same_name(fs::path{relative}.extension().string(), ".json")) {
      if (net::check_json(*text, document_depth_max))
        type = media_type::json;
      else
        broken_json_.add(relative);
    }
    into.operations.clear();
    into.operations.emplace_back(put_operation{given_.prefix + relative, blob{*text}, type});
    into.where = {};
    return true;
  }

  std::string root_;
  options given_;
  std::vector<std::string> waiting_; ///< relative paths, the next one last
  std::uint64_t position_ = 0;
  std::uint64_t size_ = 0;
  file_tally hidden_;
  file_tally binary_;
  file_tally special_;
  file_tally broken_json_;
};

} // namespace

result<std::unique_ptr<source>> directory_source(const std::string& path, options given) {
  // Else an unknown encoding would make every file look binary.
  const auto known =
      files::text_reader::open(files::byte_source::of_bytes("", path), {.encoding = given.encoding});
  if (!known) return known.error();
  return std::unique_ptr<source>{std::make_unique<directory_tree>(path, std::move(given))};
}

} // namespace troupe::importer
