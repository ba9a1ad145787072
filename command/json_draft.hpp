#pragma once

// A JSON value while a JSON Patch changes it. Only the arrays and objects on the paths of the patch are
// opened. Everything else stays a view of the text, so it keeps its bytes and needs no memory.

#include "command/json_patch_steps.hpp"
#include "command/patch_work.hpp"

#include <deque>
#include <memory>
#include <set>

namespace troupe {

class json_cursor;

/// The value, the steps and the counter of work must outlive it. Once the work is exceeded, its functions
/// return early, and their results mean nothing.
class json_draft {
public:
  /// Elements of an array are kept together in runs of about this size, and a run is read again when one of
  /// them is needed.
  static constexpr std::size_t run_bytes = 1'024;

  struct container;
  struct container_deleter {
    void operator()(container* opened) const;
  };
  /// One value in the draft.
  struct node {
    std::string_view text; ///< valid JSON; empty once it is opened
    std::unique_ptr<container, container_deleter> opened = {};
  };
  enum class purpose : std::uint8_t { reading, writing };

  /// Reads the value once, and opens on the way what the paths of the steps lead through.
  /// stray_member() needs `sees_strays`.
  json_draft(std::string_view value, std::span<const patch_step> steps, patch_work& work, bool sees_strays);

  /// If not, no other function may be called.
  bool is_json() const { return is_json_; }

  // Paths are those of the steps. If one does not fit, these three return nothing, and misfit() says why.

  /// Of members with equal names the last counts. Writing removes the others.
  node* find(json_path path, purpose why);
  /// As `add` of RFC 6902. A new member comes last, and what is new is indented like the last one.
  bool add(json_path path, node value);
  /// Removes a member or an element. Precondition: the path is not empty.
  std::optional<node> take(json_path path);

  /// Returns why add() would make a stray member (command/mistaken_patch.hpp), or an empty text.
  std::string stray_member(json_path path);

  const std::string& misfit() const { return misfit_; }
  bool has_dropped_namesakes() const { return has_dropped_namesakes_; }

  /// Whether the node is an object, which it opens then.
  bool is_object(node& value);
  /// Valid as long as the draft.
  std::string_view text_of(const node& value);
  /// Returns a view that is valid as long as the draft.
  std::string_view keep(std::string text) { return texts_.emplace_back(std::move(text)); }
  /// The whole value, with the blanks around it. Stops early once it has more than `bytes_max`.
  std::string written(std::size_t bytes_max);

private:
  struct path_tree;

  node read(json_cursor& in, const path_tree* paths);
  void read_members(json_cursor& in, container& object, const path_tree& paths);
  void read_elements(json_cursor& in, container& array, const path_tree& paths);
  container* open(node& value);
  container* open_parent(json_path path, purpose why);
  node* find_in(container& parent, json_path path, purpose why);

  patch_work& work_;
  std::set<std::string_view> names_; ///< all that the paths have; other members are never told apart
  std::deque<std::string> texts_;
  std::string_view before_;
  node root_;
  std::string_view after_;
  std::string misfit_;
  bool is_json_ = false;
  bool has_dropped_namesakes_ = false;
};

} // namespace troupe
