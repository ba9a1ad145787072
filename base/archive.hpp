#pragma once

// Boost.Serialization archives of troupe: little-endian, without type information or object tracking, and
// bounded on hostile input.
//
// Boost's own binary archive is neither portable nor safe on untrusted bytes. These two classes model the
// Boost archive concept, so a type still describes its members in a `serialize` function. The encoding of
// each kind of value is fixed and described in docs/internals/formats.md:
//   bool, enums, integers   fixed width of the type, little-endian
//                           (bool: one byte, 0 or 1; enums: their underlying type)
//   string, blob            u32 length, bytes
//   vector<T>               u32 count, elements
//   optional<T>             u8 0 or 1, then the value
//   variant<Ts...>          u8 alternative, then the value
//   pair, class types       their members in order
// The feature level given to an archive is the third argument of every `serialize` function.

#include "base/archive_error.hpp"
#include "base/blob.hpp"
#include "base/compiled_variant.hpp"
#include "base/feature_level.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"

#include <boost/mpl/bool.hpp>
#include <boost/serialization/nvp.hpp>
#include <boost/serialization/serialization.hpp>

#include <array>
#include <bit>
#include <cstring>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

namespace troupe {

static_assert(std::endian::native == std::endian::little, "the archives copy integers as they are");

/// Appends values to `Out`: a string, or a byte_counter. The small members of a value are gathered first,
/// because appending one to a string costs ten times as much as storing it.
template <class Out>
class basic_output_archive {
public:
  using is_saving = boost::mpl::bool_<true>;
  using is_loading = boost::mpl::bool_<false>;

  explicit basic_output_archive(Out& out, feature_level level = feature_level_first)
      : out_(out), level_(level) {}

  unsigned get_library_version() const { return 0; }
  template <class T>
  const void* register_type(const T* = nullptr) {
    return nullptr;
  }
  void save_binary(const void* data, std::size_t size) {
    flush();
    out_.append(static_cast<const char*>(data), size);
  }

  template <class T>
  basic_output_archive& operator<<(const T& value) {
    if (nested_) {
      write(value);
    } else {
      write_whole(value);
    }
    return *this;
  }
  template <class T>
  basic_output_archive& operator&(const T& value) {
    return *this << value;
  }

private:
  template <class T>
  [[gnu::noinline]] void write_whole(const T& value) {
    nested_ = true;
    write(value);
    nested_ = false;
    flush();
  }
  void flush() {
    if (gathered_bytes_ != 0) out_.append(gathered_.data(), std::exchange(gathered_bytes_, 0));
  }
  [[gnu::always_inline]] void gather(const void* data, std::size_t size) {
    if (size > gathered_.size() - gathered_bytes_) return save_binary(data, size);
    std::memcpy(gathered_.data() + gathered_bytes_, data, size);
    gathered_bytes_ += size;
  }

  template <class T>
  void write(const T& value) {
    if constexpr (std::is_same_v<T, bool>) {
      write(static_cast<std::uint8_t>(value));
    } else if constexpr (std::is_enum_v<T>) {
      write(static_cast<std::underlying_type_t<T>>(value));
    } else if constexpr (std::is_arithmetic_v<T>) {
      gather(&value, sizeof value);
    } else {
      boost::serialization::serialize_adl(*this, const_cast<T&>(value), level_);
    }
  }
  void write_bytes(std::string_view bytes) {
    write_count(bytes.size());
    if constexpr (std::is_same_v<Out, std::string>) {
      if (!bytes.empty()) gather(bytes.data(), bytes.size());
    } else {
      save_binary(bytes.data(), bytes.size());
    }
  }
  void write_count(std::size_t count) {
    if (count > UINT32_MAX) throw std::length_error("archive: more than 2^32 elements");
    write(static_cast<std::uint32_t>(count));
  }
  void write(const std::string& value) { write_bytes(value); }
  void write(const blob& value) { write_bytes(value.view()); }
  template <class T>
  void write(const boost::serialization::nvp<T>& value) {
    write(value.const_value());
  }
  template <class A, class B>
  void write(const std::pair<A, B>& value) {
    write(value.first);
    write(value.second);
  }
  template <class T>
  void write(const std::vector<T>& values) {
    write_count(values.size());
    for (auto& value : values)
      write(static_cast<const T&>(value));
  }
  template <class T>
  void write(const std::optional<T>& value) {
    write(value.has_value());
    if (value) write(*value);
  }
  template <class... Ts>
  void write(const std::variant<Ts...>& value) {
    write(static_cast<std::uint8_t>(value.index()));
    std::visit([this](auto& v) { write(v); }, value);
  }
  template <class Variant>
  void write(const compiled<Variant>& value) {
    write(static_cast<const Variant&>(value));
  }

  Out& out_;
  const feature_level level_;
  bool nested_ = false; ///< a value is being written
  std::size_t gathered_bytes_ = 0;
  std::array<char, 256> gathered_;
};
using output_archive = basic_output_archive<std::string>;

struct byte_counter {
  std::size_t bytes = 0;
  void append(const char*, std::size_t size) { bytes += size; }
};

/// Reads values from bytes. Never reads past the end, and never allocates more than a small multiple of the
/// remaining bytes.
class input_archive {
public:
  using is_saving = boost::mpl::bool_<false>;
  using is_loading = boost::mpl::bool_<true>;

  explicit input_archive(std::string_view in, feature_level level = feature_level_first)
      : in_(in), level_(level) {}

  unsigned get_library_version() const { return 0; }
  template <class T>
  const void* register_type(const T* = nullptr) {
    return nullptr;
  }
  void load_binary(void* data, std::size_t size) {
    auto bytes = next_bytes(size);
    if (size != 0) std::memcpy(data, bytes.data(), size);
  }
  std::size_t remaining() const { return in_.size(); }

  template <class T>
  input_archive& operator>>(T& value) {
    read(value);
    return *this;
  }
  template <class T>
  input_archive& operator>>(const T& wrapper) {
    read(const_cast<T&>(wrapper));
    return *this;
  }
  template <class T>
  input_archive& operator&(T& value) {
    return *this >> value;
  }
  template <class T>
  input_archive& operator&(const T& wrapper) {
    return *this >> wrapper;
  }

private:
  [[noreturn, gnu::noinline]] static void throw_truncated() { throw archive_error("truncated"); }
  [[gnu::always_inline]] std::string_view next_bytes(std::size_t size) {
    if (size > in_.size()) throw_truncated();
    const std::string_view bytes{in_.data(), size};
    in_.remove_prefix(size);
    return bytes;
  }
  template <class T>
  [[gnu::always_inline]] T number() {
    T value;
    std::memcpy(&value, next_bytes(sizeof value).data(), sizeof value);
    return value;
  }
  /// Every element takes at least one byte, so a count above the remaining bytes is refused before anything
  /// is allocated.
  std::size_t read_count() {
    auto count = number<std::uint32_t>();
    if (count > in_.size()) throw archive_error("count exceeds the input");
    return count;
  }

  template <class T>
  void read(T& value) {
    if constexpr (std::is_same_v<T, bool>) {
      auto byte = number<std::uint8_t>();
      if (byte > 1) throw archive_error("not a bool");
      value = byte == 1;
    } else if constexpr (std::is_enum_v<T>) {
      value = static_cast<T>(number<std::underlying_type_t<T>>());
      if (!is_valid(value)) throw archive_error("enum out of range");
    } else if constexpr (std::is_arithmetic_v<T>) {
      value = number<T>();
    } else {
      boost::serialization::serialize_adl(*this, value, level_);
    }
  }
  void read(std::string& value) { value = next_bytes(number<std::uint32_t>()); }
  void read(blob& value) { value = blob{next_bytes(number<std::uint32_t>())}; }
  template <class T>
  void read(boost::serialization::nvp<T>& value) {
    read(value.value());
  }
  template <class A, class B>
  void read(std::pair<A, B>& value) {
    read(value.first);
    read(value.second);
  }
  template <class T>
  void read(std::vector<T>& values) {
    auto count = read_count();
    values.clear();
    // Elements are appended as they are decoded: reserving count * sizeof(T) would let a short hostile input
    // allocate much more than its own size.
    for (std::size_t i = 0; i < count; ++i) {
      if constexpr (std::is_same_v<T, bool>) {
        bool value{};
        read(value);
        values.push_back(value);
      } else {
        read(values.emplace_back());
      }
    }
  }
  template <class T>
  void read(std::optional<T>& value) {
    bool present{};
    read(present);
    if (present)
      read(value.emplace());
    else
      value.reset();
  }
  template <class... Ts>
  void read(std::variant<Ts...>& value) {
    auto alternative = number<std::uint8_t>();
    if (alternative >= sizeof...(Ts)) throw archive_error("variant out of range");
    read_alternative(value, alternative, std::index_sequence_for<Ts...>{});
  }
  template <class Variant>
  void read(compiled<Variant>& value) {
    read(static_cast<Variant&>(value));
  }
  template <class Variant, std::size_t... Is>
  void read_alternative(Variant& value, std::size_t alternative, std::index_sequence<Is...>) {
    ((alternative == Is ? read(value.template emplace<Is>()) : void()), ...);
  }

  std::string_view in_;
  const feature_level level_;
};

/// Encodes one value, appended to `out`.
template <class T>
void encode_to(std::string& out, const T& value, feature_level level = feature_level_first) {
  output_archive archive{out, level};
  archive << value;
}

template <class T>
std::string encode(const T& value, feature_level level = feature_level_first) {
  std::string out;
  encode_to(out, value, level);
  return out;
}

/// The size of encode()'s result. Copies and allocates nothing.
template <class T>
std::size_t archived_size(const T& value, feature_level level = feature_level_first) {
  byte_counter counter;
  basic_output_archive<byte_counter> archive{counter, level};
  archive << value;
  return counter.bytes;
}

/// Decodes exactly one value from all of `bytes`; remaining bytes are errc::corrupt. `what` names the value
/// in the error.
template <class T>
result<T> decode(std::string_view bytes, std::string_view what, feature_level level = feature_level_first) {
  try {
    T value{};
    input_archive archive{bytes, level};
    archive >> value;
    if (archive.remaining() != 0) throw archive_error("trailing bytes");
    return value;
  } catch (const newer_format_error& e) {
    return error{errc::foreign, std::string(what) + ": " + e.what()};
  } catch (const archive_error& e) {
    return error{errc::corrupt, std::string(what) + ": " + e.what()};
  }
}

/// An enum that is archived needs an overload is_valid(E) beside it, found by argument-dependent lookup,
/// which says which values exist.

// The types of base/ids.hpp.
template <class Archive, class Tag>
void serialize(Archive& ar, strong_u64<Tag>& v, unsigned) {
  ar& v.value;
}
template <class Archive, class Tag>
void serialize(Archive& ar, strong_u128<Tag>& v, unsigned) {
  ar& v.high;
  ar& v.low;
}
template <class Archive>
void serialize(Archive& ar, node_id& v, unsigned) {
  ar& v.name;
  if constexpr (Archive::is_loading::value)
    if (v.name.size() > node_id::bytes_max) throw archive_error("node id too long");
}

} // namespace troupe
