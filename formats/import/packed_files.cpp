#include "formats/import/packed_files.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <clocale>
#include <utility>

namespace troupe::importer {

namespace {

error damaged_file(const packed_file& file, packing how, const char* why) {
  return file.refusal("cannot be unpacked as " + std::string{to_string(how)} + ": " +
                      (why != nullptr ? why : "it is damaged"));
}

/// With zlib, because libarchive 3.6 does not verify the checksums of gzip.
class gzip_stream final : public packed_stream {
public:
  explicit gzip_stream(packed_file file) : packed_stream(std::move(file)) {
    constexpr int with_gzip_header = 16;
    inflateInit2(&zlib_, MAX_WBITS + with_gzip_header); // begin() notices a failure
  }
  gzip_stream(const gzip_stream&) = delete;
  gzip_stream& operator=(const gzip_stream&) = delete;
  ~gzip_stream() override { inflateEnd(&zlib_); }

private:
  result<void> begin() override {
    input_ = {};
    between_members_ = false;
    if (inflateReset(&zlib_) != Z_OK) return damaged_file(file(), packing::gzip, "out of memory");
    return {};
  }

  result<bool> produce(std::string& into, std::size_t bytes) override {
    for (const auto before = into.size(); into.size() == before;) {
      if (input_.empty()) {
        const auto chunk = next_packed();
        if (!chunk) return chunk.error();
        input_ = *chunk;
      }
      if (between_members_) {
        if (input_.empty()) return false;
        input_.remove_prefix(std::min(input_.find_first_not_of('\0'), input_.size())); // padding
        if (input_.empty()) continue;
        inflateReset(&zlib_);
      }
      into.resize(before + bytes);
      zlib_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(input_.data()));
      zlib_.avail_in = static_cast<uInt>(input_.size());
      zlib_.next_out = reinterpret_cast<Bytef*>(into.data() + before);
      zlib_.avail_out = static_cast<uInt>(bytes);
      const int status = inflate(&zlib_, Z_NO_FLUSH);
      into.erase(into.size() - zlib_.avail_out);
      input_.remove_prefix(input_.size() - zlib_.avail_in);
      between_members_ = status == Z_STREAM_END;
      if (status != Z_OK && status != Z_STREAM_END)
        return damaged_file(file(), packing::gzip, status == Z_BUF_ERROR ? "it is cut off" : zlib_.msg);
    }
    return true;
  }

  z_stream zlib_{};
  std::string_view input_;
  bool between_members_ = false; ///< files that were joined with cat have several
};

/// One entry of a ZIP archive, or the content of a compressed file.
class archive_stream final : public packed_stream {
public:
  archive_stream(packed_file file, packing how, std::size_t entry)
      : packed_stream(std::move(file)), how_(how), entry_(entry) {}

  result<std::vector<zip_member>> members() {
    if (auto opened = open(); !opened) return opened.error();
    std::vector<zip_member> found;
    for (std::size_t number = 0; number <= zip_entries_max; ++number) {
      const auto entry = next_entry();
      if (!entry) return entry.error();
      if (*entry == nullptr) return found;
      const char* path = archive_entry_pathname(*entry);
      if (archive_entry_filetype(*entry) == AE_IFREG) found.push_back({path != nullptr ? path : "?", number});
    }
    return file().refusal("is a ZIP archive with more than " + std::to_string(zip_entries_max) + " entries",
                          errc::too_large);
  }

private:
  struct closer {
    void operator()(archive* reader) const { archive_read_free(reader); }
  };

  error failure() const {
    return read_failure_.value_or(damaged_file(file(), how_, archive_error_string(reader_.get())));
  }

  static la_ssize_t on_read(archive*, void* stream, const void** bytes) {
    auto& self = *static_cast<archive_stream*>(stream);
    const auto chunk = self.next_packed();
    if (!chunk) {
      self.read_failure_ = chunk.error();
      return ARCHIVE_FATAL;
    }
    *bytes = chunk->data();
    return static_cast<la_ssize_t>(chunk->size());
  }

  static la_int64_t on_seek(archive*, void* stream, la_int64_t offset, int whence) {
    auto& self = *static_cast<archive_stream*>(stream);
    const auto base = whence == SEEK_SET ? 0 : whence == SEEK_CUR ? self.position() : self.size();
    const auto place = base + static_cast<std::uint64_t>(offset);
    if (place > self.size()) return ARCHIVE_FATAL;
    self.seek(place);
    return static_cast<la_int64_t>(place);
  }

  /// Anything but ARCHIVE_OK means that the library would run another program.
  int enable_format() const {
    if (how_ == packing::zip) return archive_read_support_format_zip_seekable(reader_.get());
    archive_read_support_format_raw(reader_.get());
    archive_read_support_format_empty(reader_.get());
    return how_ == packing::zstd ? archive_read_support_filter_zstd(reader_.get())
           : how_ == packing::xz ? archive_read_support_filter_xz(reader_.get())
                                 : archive_read_support_filter_bzip2(reader_.get());
  }

  result<void> open() {
    reader_.reset(archive_read_new());
    if (!reader_) return damaged_file(file(), how_, "out of memory");
    if (enable_format() != ARCHIVE_OK) return failure();
    archive_read_set_callback_data(reader_.get(), this);
    archive_read_set_read_callback(reader_.get(), on_read);
    archive_read_set_seek_callback(reader_.get(), on_seek);
    if (archive_read_open1(reader_.get()) != ARCHIVE_OK) return failure();
    if (how_ != packing::zip && archive_filter_count(reader_.get()) < 2) return failure();
    return {};
  }

  /// Null at the end.
  result<archive_entry*> next_entry() {
    // libarchive converts names to the locale of the thread, and loses those that do not fit it.
    static const locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    const locale_t former = uselocale(utf8);
    archive_entry* entry = nullptr;
    const int status = archive_read_next_header(reader_.get(), &entry);
    uselocale(former);
    if (status < ARCHIVE_WARN) return failure();
    return status == ARCHIVE_EOF ? nullptr : entry;
  }

  result<void> begin() override {
    if (auto opened = open(); !opened) return opened;
    for (std::size_t number = 0; number <= entry_; ++number) {
      const auto entry = next_entry();
      if (!entry) return entry.error();
      ended_ = *entry == nullptr;
      if (ended_) break;
      if (number == entry_ && archive_entry_is_encrypted(*entry) != 0)
        return file().refusal("is encrypted; unpack it first");
    }
    return {};
  }

  result<bool> produce(std::string& into, std::size_t bytes) override {
    if (ended_) return false;
    const auto before = into.size();
    into.resize(before + bytes);
    const auto got = archive_read_data(reader_.get(), into.data() + before, bytes);
    into.resize(before + static_cast<std::size_t>(std::max<la_ssize_t>(got, 0)));
    if (got < 0) return failure();
    ended_ = got == 0;
    return !ended_;
  }

  packing how_;
  std::size_t entry_;
  bool ended_ = false;
  std::optional<error> read_failure_;
  std::unique_ptr<archive, closer> reader_;
};

} // namespace

std::string_view to_string(packing how) {
  constexpr std::array<std::string_view, 5> names{"gzip", "zstd", "xz", "bzip2", "zip"};
  return names.at(static_cast<std::size_t>(how));
}

std::optional<packing> packing_of(std::string_view head) {
  if (head.starts_with("\x1F\x8B")) return packing::gzip;
  if (head.starts_with("\x28\xB5\x2F\xFD") || head.starts_with("\x50\x2A\x4D\x18")) return packing::zstd;
  if (head.starts_with("\xFD\x37zXZ")) return packing::xz;
  if (head.starts_with("BZh") && head.size() > 4 && head.substr(4).starts_with("1AY&SY"))
    return packing::bzip2;
  if (head.starts_with("PK\x03\x04")) return packing::zip;
  return std::nullopt;
}

files::byte_source decompressed(const packed_file& file, packing how) {
  return how == packing::gzip ? source_of<gzip_stream>(file)
                              : source_of<archive_stream>(file, how, std::size_t{0});
}

result<std::vector<zip_member>> zip_members(const packed_file& file) {
  return archive_stream{file, packing::zip, 0}.members();
}

files::byte_source unzipped(const packed_file& file, const zip_member& member) {
  return source_of<archive_stream>(file, packing::zip, member.number);
}

} // namespace troupe::importer
