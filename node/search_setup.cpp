#include "node/search_setup.hpp"

#include "actors/search/share_work.hpp"
#include "actors/steady_clock.hpp"
#include "base/fingerprint.hpp"
#include "config/read_file.hpp"
#include "net/embedding/http_embedder.hpp"
#include "node/api_key.hpp"
#include "node/builtin_model.hpp"
#include "program/machine_cores.hpp"
#include "search/documents/value_review.hpp"

#include <spdlog/spdlog.h>

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <string>

namespace troupe {

namespace {

/// Both have lower priority than the threads that answer requests.
constexpr int indexer_niceness = 5;
constexpr int background_niceness = 9; // leaves it a tenth of a core

/// Beyond this, handing a search to a worker and back adds little to its time.
constexpr std::int64_t light_search_work = 250'000;

/// On Linux setpriority() with a thread id changes a single thread.
std::function<void()> niceness(int nice) {
  return [nice] {
    if (::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), nice) != 0)
      spdlog::warn("the priority of a background thread could not be lowered");
  };
}

/// Each thread has a few MiB of scratch space, so a small node on a large machine gets fewer than its cores.
std::size_t threads_of(std::uint64_t setting, const config::node_config& config) {
  constexpr std::uint64_t bytes_for_a_thread = 128 << 20;
  if (setting != 0) return setting;
  const auto limit = config.limits.memory_limit_bytes;
  return std::clamp<std::uint64_t>(limit == 0 ? UINT64_MAX : limit / bytes_for_a_thread, 1,
                                   cores_of_process());
}

/// Files may come and go meanwhile, so one that cannot be opened does not count.
std::uint64_t largest_file_bytes(const std::string& folder) {
  auto& files = real_file_system();
  const auto names = files.list(folder);
  if (!names) return 0;
  const auto inside = folder + "/";
  std::uint64_t largest = 0;
  for (const auto& name : *names)
    if (const auto file = files.open(inside + name, open_mode::read))
      if (const auto size = (*file)->size()) largest = std::max(largest, *size);
  return largest;
}

search::index_scope scope_of(const config::search_settings& s) {
  return {s.prefixes, s.value_bytes, s.text_values, s.json_values, s.synonyms_key};
}

/// `passage_size` is in the unit of `split`: tokens or bytes.
search::model_passages passages_of(search::passage_splitter split, std::size_t passage_size,
                                   std::uint32_t dimension) {
  const auto most = passages_max_of(dimension, feature_level_newest);
  // A passage is at least about half full, a prefix takes at most half of it, and a token has a byte or more.
  return {std::move(split), most * passage_size / 4, most};
}

/// libcurl reads the file only when it connects.
result<void> check_ca_file(const std::string& path) {
  const auto text = config::read_file(path);
  if (!text) return error{text.error().code, "[embedding] ca_file: " + text.error().detail};
  if (text->find("CERTIFICATE-----") == std::string::npos)
    return error{errc::invalid_argument,
                 "[embedding] ca_file: " + path + " holds no certificate in PEM, saved as ASCII or UTF-8"};
  return {};
}

result<embedder_factory> http_factory(const config::embedding_settings& e, model_setup& out) {
  net::http_embedder_options o;
  out.end_pauses = [pace = o.pace] { pace->reset(); };
  o.url = e.url;
  o.model = e.name;
  o.dimension = e.dimension;
  o.timeout = e.timeout;
  o.connect_timeout = std::min<std::chrono::milliseconds>(o.connect_timeout, e.timeout);
  o.tries = static_cast<std::uint32_t>(e.retries) + 1;
  o.key_header = e.api_key_header;
  o.proxy = e.proxy;
  o.ca_file = e.ca_file;
  o.send_dimensions = e.send_dimensions;
  o.passage_bytes = e.passage_bytes;
  o.inputs_max = e.batch_values;
  o.query_prefix = e.query_prefix.value_or("");
  o.document_prefix = e.document_prefix.value_or("");
  o.query_members = e.query_members.json;
  o.document_members = e.document_members.json;
  if (!e.ca_file.empty())
    if (auto usable = check_ca_file(e.ca_file); !usable) return usable.error();
  if (!e.api_key_file.empty()) {
    auto key = open_api_key(e.api_key_file);
    if (!key) return key.error();
    o.key = std::move(*key);
  }
  auto make = [o]() -> result<std::unique_ptr<search::embedder>> {
    auto made = net::http_embedder::make(o);
    if (!made) return made.error();
    return std::unique_ptr<search::embedder>{std::move(*made)};
  };
  if (auto usable = make(); !usable)
    return error{usable.error().code, "[embedding] " + usable.error().detail};
  return embedder_factory{make};
}

/// Other members may give other vectors, so they make it another model.
std::string model_name_of(const config::embedding_settings& e) {
  if (e.document_members.empty()) return e.name;
  fingerprint print;
  print.bytes(e.name + e.document_members.json);
  const auto suffix = "+" + print.digits().substr(0, 8);
  return (e.name.size() + suffix.size() <= limits::model_name_bytes_max ? e.name : "") + suffix;
}

/// Sets the model that the cluster file describes. Returns what runs it; null unless the nodes do.
result<embedder_factory> open_provider(const config::embedding_settings& e, model_setup& out) {
  auto& model = out.embedder.model;
  if (e.provider == embedding_provider::none) return embedder_factory{};
  if (e.provider == embedding_provider::builtin) {
    auto opened = open_builtin_model(e);
    if (!opened) return opened.error();
    spdlog::info("embedding: this node's model is {}", opened->summary);
    for (const auto& warning : opened->warnings)
      spdlog::warn("embedding: {}", warning);
    model = std::move(opened->model);
    out.passages = passages_of(std::move(opened->split), opened->passage_tokens, model.dimension);
    return std::move(opened->make);
  }
  // The default size is 0 in the model, whether the file names it or not.
  const auto passage_bytes = e.passage_bytes == net::http_embedder_passage_bytes ? 0 : e.passage_bytes;
  model = {e.provider,
           model_name_of(e),
           e.dimension,
           e.metric,
           static_cast<std::uint32_t>(passage_bytes),
           e.query_prefix.value_or(""),
           e.document_prefix.value_or("")};
  if (e.provider == embedding_provider::client) return embedder_factory{};
  out.passages = passages_of(
      [bytes = e.passage_bytes](std::string_view text, std::size_t most, std::size_t measured_bytes_max) {
        return search::split_passages(text, {bytes, bytes, most, measured_bytes_max},
                                      [](std::string_view part) { return part.size(); });
      },
      e.passage_bytes, e.dimension);
  return http_factory(e, out);
}

result<model_setup> prepare_model(const config::embedding_settings& e, const config::node_config& config) {
  model_setup out;
  const auto made = open_provider(e, out);
  if (!made) return made.error();
  if (out.embedder.model.nodes_make_vectors()) {
    for (auto* worker : {&out.queries, &out.writes, &out.background}) {
      worker->make = *made;
      worker->now_ms = steady_now_ms;
    }
  }
  out.background.on_thread = niceness(background_niceness);
  out.background.retry_after_ms = 0; // the embedder pauses after an outage

  out.embedder.replace = e.replace;
  out.embedder.only_for_new_cluster = e.bundled;
  out.embedder.scope = scope_of(config.search);
  out.embedder.command_bytes_max = config.limits.command_bytes;
  out.embedder.now_ms = steady_now_ms;
  out.embedder.own_tick_ms = 20;
  if (out.embedder.model.provider == embedding_provider::builtin) {
    // Short batches, so that the embedder can give way between them.
    out.embedder.batch_bytes = 4 * 1024;
    out.background.worked_ms = thread_worked_ms;
    out.embedder.threads = threads_of(e.threads, config);
    if (out.embedder.threads > 1) out.background.helpers_max = out.queries.helpers_max = out.embedder.threads;
    out.background.helper_idle_ms = out.queries.helper_idle_ms = 5'000;
    out.queries.on_thread = niceness(indexer_niceness);
  } else {
    out.embedder.batch_values = e.batch_values;
    out.queries.helpers_max = out.writes.helpers_max = e.concurrent_requests;
    out.queries.recent_queries_max = 256;
    out.background.helpers_max = 1; // so that the worker can end a long wait when the node stops
  }
  return out;
}

} // namespace

write_reviewer reviewer_of(const config::search_settings& s, const search_setup& setup,
                           std::shared_ptr<const known_cluster> cluster) {
  search::passages_by_model models;
  std::size_t fitting_bytes = SIZE_MAX;
  for (const auto& one : setup.models)
    if (one.passages) {
      models.emplace(one.embedder.model.alias, *one.passages);
      fitting_bytes = std::min(fitting_bytes, one.passages->fitting_bytes);
    }
  return [scope = scope_of(s), has_text = s.text, models = std::move(models), fitting_bytes,
          cluster = std::move(cluster)](const transaction& write, const value_source& source) {
    std::optional<search::passage_review> passages;
    const auto review = [&](const put_operation& put) {
      auto warning = has_text ? search::review_value(scope, put, source) : std::nullopt;
      if (warning || put.value.size() <= fitting_bytes) return warning;
      if (!passages) {
        auto known = cluster->embedded();
        passages.emplace(scope, models, std::move(known.collections), known.has_model);
      }
      return passages->warning_about(put);
    };
    return search::review_write(write, std::cref(review));
  };
}

std::variant<search_setup, cannot_start> prepare_search(const config::node_config& config) {
  auto& s = config.search;
  search_setup out;
  for (const auto& [alias, table] : config.all_models()) {
    auto one = prepare_model(table, config);
    if (!one) return cannot_start{exit_code::refused, config::for_model(alias, one.error().detail)};
    one->embedder.model.alias = alias;
    out.models.push_back(*std::move(one));
  }

  auto& i = out.indexer;
  i.scope = scope_of(s);
  i.text.reset();
  const search::analyzer_settings words{s.language, s.stop_words, s.fold_accents};
  if (s.text) i.text = search::text_settings{words, s.k1, s.b};
  i.vectors = s.vectors;
  i.graph.m = static_cast<std::uint32_t>(s.hnsw_m);
  i.graph.ef_construction = static_cast<std::uint32_t>(s.hnsw_ef_construction);
  i.graph.ef = static_cast<std::uint32_t>(s.hnsw_ef);
  i.model = out.models.front().embedder.model;
  i.model_advice = out.models.front().embedder.model_advice = how_to_get_a_model(config);
  i.on_embeddings_retry = [models = out.models] {
    for (const auto& one : models)
      one.end_pauses();
  };
  i.files = &real_file_system();
  i.vector_file = config.data_dir + "/vectors.index";
  i.text_file = config.data_dir + "/text.index";
  i.log_room_bytes = config.storage.reserve_bytes + 2 * config.storage.segment_bytes;
  i.snapshot_bytes = [snapshots = config.data_dir + "/snapshots"] { return largest_file_bytes(snapshots); };
  i.own_tick_ms = 100;
  i.rest_ms = 50;
  i.threads = threads_of(s.threads, config);
  i.graph.share_work = share_work;
  i.graph.threads = std::min<std::size_t>(i.threads, 8); // more would only wait for the one that links
  i.own_threads = true;
  if (!config.storage.values_on_disk) i.turns.light = light_search_work;
  i.on_thread = niceness(indexer_niceness);
  i.now_ms = steady_now_ms;
  i.unix_ms = unix_now_ms;
  if (const auto known = search::analyzer::make(words))
    i.rule_words = words;
  else if (i.text)
    return cannot_start{exit_code::refused, "[search] language: " + known.error().detail};
  return out;
}

} // namespace troupe
