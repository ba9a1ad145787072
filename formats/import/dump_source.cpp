// The lines of `troupe scan --json` and `troupe bulk`.

#include "formats/import/formats.hpp"
#include "formats/json/json.hpp"

namespace troupe::importer {

namespace {

class dump_file final : public text_source {
public:
  using text_source::text_source;

  result<void> rewind() override {
    at_first_ = true;
    return reader().rewind();
  }

  result<bool> next(item& into) override {
    for (;;) {
      const auto line = reader().next_line();
      if (!line) return line.error();
      if (!*line) return false;
      if (trimmed(**line).empty()) continue;
      into.where = {reader().lines()};
      auto operations = given().parse_dump_line(**line);
      if (!operations) return explained(operations.error(), **line);
      into.operations = *std::move(operations);
      if (!given().prefix.empty() && !into.key().empty()) add_prefix(into);
      at_first_ = false;
      return true;
    }
  }

private:
  error explained(const error& why, std::string_view line) {
    const auto number = reader().lines();
    if (auto valid = net::check_json(line, net::json_depth_any + 1, {number}); !valid) return valid.error();
    return refusal(to_string(place{number}) + ": " + why.detail +
                   (at_first_ && !given().form && !why.detail.contains("--drop-vector")
                        ? ". If the lines are records and not a dump, add --format jsonl"
                        : ""));
  }

  void add_prefix(item& to) const {
    for (auto& one : to.operations)
      std::visit(
          [this](auto& operation) {
            if constexpr (requires { operation.key; }) operation.key.insert(0, given().prefix);
          },
          one);
  }

  bool at_first_ = true;
};

} // namespace

std::unique_ptr<source> dump_source(files::text_reader from, options given) {
  return std::make_unique<dump_file>(std::move(from), std::move(given));
}

} // namespace troupe::importer
