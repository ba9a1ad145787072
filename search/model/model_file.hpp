#pragma once

// The file of the built-in model: vocabulary and tensors, written by deploy/fetch-model. Its format is
// described in docs/internals/formats.md, "The built-in model".

#include "base/mapped_file.hpp"
#include "base/result.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

enum class tensor_layout : std::uint32_t {
  rows = 0,   ///< row after row
  panels = 1, ///< the first panel_columns columns of all rows, row after row, then the next panel_columns
              ///< columns
};

inline constexpr std::uint32_t panel_columns = 16;
/// Alignment of tensors in the file and in memory: a cache line, which is also one AVX-512 register.
inline constexpr std::size_t tensor_alignment = 64;

/// A matrix of floats. Points into the model file.
struct tensor {
  std::string_view name;
  tensor_layout layout = tensor_layout::rows;
  std::uint32_t rows = 0;
  std::uint32_t columns = 0;
  std::span<const float> values; ///< rows * columns, aligned to tensor_alignment
};

/// A piece of the vocabulary; its id is its index. Points into the model file.
struct model_piece {
  std::string_view text; ///< UTF-8
  double score = 0;      ///< logarithm of its probability
};

/// Larger files are refused without reading them.
inline constexpr std::size_t model_file_bytes_max = 1024 * 1024 * 1024;
inline constexpr std::uint32_t model_pieces_max = 100'000;
inline constexpr std::uint32_t model_piece_bytes_max = 64;
inline constexpr std::uint32_t model_tensors_max = 1'000;

/// An open model file: immutable, so any thread may read it. The checksum and all offsets and sizes have been
/// verified.
class model_file {
public:
  /// Maps the file into memory. errc::not_found and errc::io_error as mapped_file::open; errc::corrupt when
  /// it is not a complete and undamaged model file; errc::too_large above a limit.
  static result<std::shared_ptr<const model_file>> open(const std::string& path);
  /// Like open(), from a copy of bytes in memory. `name` is used in error messages.
  static result<std::shared_ptr<const model_file>> from_bytes(std::string_view bytes,
                                                              const std::string& name = "model");

  const std::vector<model_piece>& pieces() const { return pieces_; }
  /// Number of pieces at the beginning of the vocabulary that do not stand for text.
  std::uint32_t reserved_pieces() const { return reserved_pieces_; }
  const std::vector<tensor>& tensors() const { return tensors_; }
  /// Finds a tensor by name. errc::corrupt, with the name in the message, when it is missing or has another
  /// layout or shape.
  result<tensor> find(std::string_view name, tensor_layout layout, std::uint32_t rows,
                      std::uint32_t columns) const;
  /// The path or name of the file, for error messages.
  const std::string& name() const { return name_; }

private:
  model_file() = default;

  result<void> parse(std::string_view bytes);
  result<void> parse_tensors(std::string_view bytes, std::size_t at, std::uint32_t count);
  result<void> parse_pieces(std::string_view bytes, std::size_t at, std::uint32_t count);
  error damaged(const std::string& what) const;

  struct freed {
    void operator()(char* memory) const;
  };

  std::string name_;
  mapped_file mapped_;
  std::unique_ptr<char, freed> copied_;
  std::uint32_t reserved_pieces_ = 0;
  std::vector<model_piece> pieces_;
  std::vector<tensor> tensors_;
};

} // namespace troupe::search
