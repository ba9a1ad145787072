// A service that keeps its settings in troupe: the set of features that are switched on. Any number of
// instances share them. Each reads them at its start, watches them from then on, and changes them
// by compare-and-set, so that no change of another instance is lost.
//
//   settings_service HOST:PORT...    then, on standard input: "on FEATURE" or "off FEATURE"

#include <troupe/client/store_actor.hpp>
#include <troupe/client/watching.hpp>

#include <caf/all.hpp>

#include <chrono>
#include <iostream>
#include <iterator>
#include <set>
#include <sstream>

using namespace std::chrono_literals;
using namespace troupe;

namespace {

const std::string key = "settings/features";
constexpr auto retry_after = 500ms;

using features = std::set<std::string>;

features parse(std::string_view text) {
  std::istringstream words{std::string(text)};
  return {std::istream_iterator<std::string>{words}, {}};
}

std::string print(const features& on) {
  std::string text;
  for (auto& feature : on)
    text += (text.empty() ? "" : " ") + feature;
  return text;
}

class settings {
public:
  static inline const char* name = "settings";
  using pointer = caf::stateful_actor<settings>*;

  /// Takes a feature and whether to switch it on; answers when the change is stored.
  static caf::behavior start(pointer self, client::store_actor store) {
    auto& s = self->state;
    s.store_ = std::move(store);
    s.load();
    self->set_down_handler([&s](const caf::down_msg& watch) { s.load_later(watch.reason); });
    return {
        [&s](caf::tick_atom) { s.load(); },
        [](const revision_events& events) { use(events.changes.back().now.value.view()); },
        // Changes were missed, or the cluster was replaced: end the watch, and begin again.
        [=, &s](const client::watch_compacted&) {
          self->send_exit(s.watch_, caf::exit_reason::user_shutdown);
        },
        [=, &s](const std::string& feature, bool on) {
          auto stored = self->make_response_promise();
          s.change(feature, on, stored);
          return stored;
        },
    };
  }
  explicit settings(pointer self) : self_(self) {}

private:
  /// The watch begins after the revision that was read, so no change is missed.
  void load() {
    self_->request(store_, caf::infinite, client::get_request{key})
        .then(
            [this](client::get_done& read) {
              use(read.found ? read.found->value.view() : "");
              watch_ = client::spawn_watch(self_->system(), store_, {.key = key, .from = read.revision + 1},
                                           caf::actor_cast<caf::actor>(self_));
              self_->monitor(watch_);
            },
            [this](caf::error& why) { load_later(why); });
  }

  void load_later(const caf::error& why) {
    if (why != caf::exit_reason::user_shutdown)
      std::cerr << "the settings stay as they are: " + self_->system().render(why) + "\n";
    self_->delayed_send(self_, retry_after, caf::tick_atom_v);
  }

  static void use(std::string_view value) {
    std::cout << "features: " + print(parse(value)) + "\n" << std::flush;
  }

  void change(const std::string& feature, bool on, caf::response_promise stored) {
    self_->request(store_, caf::infinite, client::get_request{key})
        .then([=, this](client::get_done& read) { write(read, feature, on, stored); },
              [=](caf::error& why) mutable { stored.deliver(std::move(why)); });
  }

  /// Writes on the condition that the settings are still as read.
  void write(const client::get_done& read, const std::string& feature, bool on,
             caf::response_promise stored) {
    auto wanted = read.found ? parse(read.found->value.view()) : features{};
    if (on)
      wanted.insert(feature);
    else
      wanted.erase(feature);
    client::put_request put{.key = key, .value = blob{print(wanted)}, .type = media_type::text};
    // The revision of a key that does not exist is 0.
    put.when.mod_revision = read.found ? read.found->mod_revision : revision_t{0};
    self_->request(store_, caf::infinite, std::move(put))
        .then([=](client::put_done&) mutable { stored.deliver(caf::ok_atom_v); },
              [=, this](caf::error& why) mutable {
                // Another instance was faster: apply the change to what that has written.
                if (why == client::failure_kind::conflict) return change(feature, on, stored);
                stored.deliver(std::move(why));
              });
  }

  pointer self_;
  client::store_actor store_;
  caf::actor watch_;
};

struct config : caf::actor_system_config {
  config() { client::configure(*this); }
};

void caf_main(caf::actor_system& system, const config& options) {
  const auto store = client::spawn_store(system, options.remainder);
  if (!store) {
    std::cerr << system.render(store.error()) << "\n";
    return;
  }
  caf::scoped_actor self{system};
  const auto service = self->spawn(settings::start, *store);
  std::string change;
  std::string feature;
  while (std::cin >> change >> feature) {
    if (change != "on" && change != "off") {
      std::cerr << "not changed: \"" + change + "\" is neither on nor off\n";
      continue;
    }
    self->request(service, caf::infinite, feature, change == "on")
        .receive([](caf::ok_atom) {},
                 [&](caf::error& why) { std::cerr << "not changed: " + system.render(why) + "\n"; });
  }
  self->send_exit(service, caf::exit_reason::user_shutdown);
  self->send_exit(*store, caf::exit_reason::user_shutdown);
}

} // namespace

CAF_MAIN()
