#pragma once

// The source for each format. open_source() chooses among them.

#include "formats/files/text_reader.hpp"
#include "formats/import/source.hpp"

namespace troupe::importer {

/// A source that reads one text file.
class text_source : public source {
public:
  text_source(files::text_reader from, options given) : from_(std::move(from)), given_(std::move(given)) {
    describe().encoding = from_.encoding();
  }

  const std::string& name() const final { return from_.name(); }
  std::uint64_t position() const final { return from_.position(); }
  std::uint64_t size() const final { return from_.size(); }

protected:
  files::text_reader& reader() { return from_; }
  const options& given() const { return given_; }
  /// Makes `into` a put of a JSON record. `key`: without the prefix; nothing: the key is `number`.
  void put_record(item& into, std::optional<std::string_view> key, std::uint64_t number,
                  std::string_view json) const;

private:
  files::text_reader from_;
  options given_;
};

/// `named_as` as for detect_layout().
std::unique_ptr<source> table_source(files::text_reader from, options given, std::optional<format> named_as);
std::unique_ptr<source> record_source(files::text_reader from, options given);
std::unique_ptr<source> dump_source(files::text_reader from, options given);
result<std::unique_ptr<source>> directory_source(const std::string& path, options given);

} // namespace troupe::importer
