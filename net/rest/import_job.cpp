#include "net/rest/import_job.hpp"

#include "base/utf8.hpp"
#include "command/check_vectors.hpp"
#include "command/request_limits.hpp"
#include "formats/files/signatures.hpp"
#include "formats/import/overwrite_check.hpp"
#include "formats/import/summary.hpp"
#include "formats/import/target.hpp"
#include "formats/json/dump_line.hpp"
#include "formats/json/media_types.hpp"
#include "net/http/problems.hpp"
#include "net/rest/charset.hpp"
#include "net/rest/import_advice.hpp"
#include "net/rest/import_writer.hpp"
#include "net/rest/responses.hpp"
#include "net/rest/write_call.hpp"

namespace troupe::net {

namespace {

constexpr std::uint64_t import_unpacked_bytes_max = std::uint64_t{1} << 30;
/// What reading one more chunk may allocate.
constexpr std::size_t import_step_bytes = std::size_t{8} << 20;
constexpr std::size_t import_warnings_max = 30;
constexpr std::string_view name_of_body = "the body";

class import_job {
public:
  import_job(import_call& call, const import_permit& permit, const api_options& options, import_host& host)
      : call_(call), permit_(permit), options_(options), host_(host), reading_(reading_options()) {}

  http_response run() {
    std::optional<idempotency_stamp> stamp;
    if (call_.http.idempotency_key) {
      auto made = api::idempotency_stamp_of(call_.http, call_.target);
      if (!made) return std::move(made).response();
      stamp = *std::move(made);
    }
    import_writer writer{options_, host_, std::move(stamp)};
    if (call_.sync)
      if (const auto begun = sync_.emplace(store_of(writer), reading_, call_.max_deletes).begin(); !begun)
        return refused(begun.error());
    if (sync_) reading_.each_stored = std::bind_front(&importer::prefix_sync::each_stored, &*sync_);
    overwrites_.emplace(store_of(writer).scan, importer::user_rights{permit_.user, permit_.read}, reading_);
    if (const auto begun = overwrites_->begin(); !begun) return refused(begun.error());
    const auto opened = importer::open_source(
        files::byte_source::of_bytes(std::move(call_.http.body), std::string{name_of_body}), reading_);
    if (!opened) return refused(opened.error());
    auto& from = **opened;
    const auto checked = check(from);
    if (!checked) return refused(from.named(checked.error()));
    warnings_ = from.about().warnings;
    if (checked->items == 0) warnings_.emplace_back("the file has no records");
    if (superseded_vectors_ > 0)
      warnings_.push_back(importer::counted(superseded_vectors_, "line") +
                          " with \"vector_superseded\" will get no vector");
    if (sync_)
      if (auto planned = plan_sync(from, *checked, writer); !planned) return std::move(planned).response();
    if (auto prepared = prepare_collection(from, writer); !prepared) return std::move(prepared).response();
    if (!call_.dry_run)
      if (auto written = write(from, writer); !written)
        return writer.stopped(std::move(written).response(), checked->items,
                              sync_ ? std::optional{sync_->deleted_so_far()} : std::nullopt);
    return summary(from, *checked, writer);
  }

private:
  importer::options reading_options() {
    auto reading = call_.reading;
    reading.prefix = permit_.prefix;
    // Libraries label every body as Latin-1 by default, so that is believed only of text that is not UTF-8.
    if (const auto& body = call_.http.body;
        reading.encoding.empty() &&
        api::charset_of(call_.http.content_type.value_or("")) == api::charset::latin1 &&
        !files::binary_format_of(body) && !is_utf8(body))
      reading.encoding = "windows-1252";
    reading.parse_dump_line = [this](std::string_view line) { return parse_dump_line(line); };
    reading.on_question = [this](const importer::question& one) { questions_.push_back(one); };
    reading.bounds.unpacked_bytes_max = import_unpacked_bytes_max;
    reading.bounds.record_bytes_max =
        std::max<std::size_t>(6 * options_.bounds.value_bytes_max, import_step_bytes);
    reading.bounds.may_go_on = [this]() -> result<void> {
      if (host_.is_stopping())
        interruption_ = unavailable(problems::stopping, "the node is stopping; ask another", 1'000);
      else if (!options_.memory_fits(import_step_bytes))
        interruption_ = unavailable(problems::memory_full,
                                    "this node has too little free memory to read the file", 10'000);
      return interruption_ ? result<void>{error{errc::unavailable, "interrupted"}} : result<void>{};
    };
    return reading;
  }

  template <class T>
  result<T> or_interruption(parsed<T> answer) {
    if (answer) return *std::move(answer);
    interruption_ = std::move(answer).response();
    return error{errc::unavailable, "interrupted"};
  }

  importer::sync_store store_of(import_writer& writer) {
    return {[this, &writer](const range_query& range) -> result<query_result> {
              if (auto may = reading_.bounds.may_go_on(); !may) return may.error();
              return or_interruption(writer.scan(range));
            },
            [this, &writer](transaction deletions) {
              return or_interruption(writer.apply(std::move(deletions)));
            },
            [this, &writer]() -> result<collection_table> {
              const auto listed = or_interruption(writer.collections({}));
              if (!listed) return listed.error();
              return collection_table::of_listing(*listed);
            }};
  }

  /// The listing lacks the collections that the caller cannot read, so those keys are checked only when they
  /// are written.
  result<void> check_vectors_of(auto op, bool must_be_stored = false) {
    op.key.insert(0, permit_.prefix);
    if (!permit_.read.contains(op.key)) return {};
    if (!models_) {
      const auto answer = host_.ask(collections_request{});
      const auto* listed = std::get_if<collection_listing>(&answer);
      models_ = listed ? collection_table::of_listing(*listed) : collection_table{};
    }
    const auto& model = models_->model_of(op.key, options_.model);
    if (must_be_stored && !model.clients_make_vectors()) return would_drop_vector(op.key);
    return check_vectors(op, model);
  }

  result<std::vector<operation>> parse_dump_line(std::string_view text) {
    auto line = read_dump_line(text);
    if (!line) return line.error();
    superseded_vectors_ += line->vector_superseded ? 1 : 0;
    for (const auto& one : line->operations) {
      result<void> valid;
      if (const auto* put = std::get_if<put_operation>(&one)) {
        valid = validate_value(put->type, put->value.view(), options_.json_depth_max);
        if (valid && put->keep_vector) valid = check_vectors_of(*put);
      } else if (const auto* vectors = std::get_if<put_embedding_operation>(&one)) {
        valid = check_vectors_of(*vectors,
                                 !line->vector_of_model && reading_.vector != importer::former_vector::drop);
      }
      if (!valid) return valid.error();
    }
    return std::move(line->operations);
  }

  result<void> check_permission(const importer::item& item) {
    const bool reads = item.put() == nullptr || item.put()->footprint().reads;
    const char* lacking = !permit_.write.contains(item.key())           ? "write"
                          : reads && !permit_.read.contains(item.key()) ? "read"
                                                                        : nullptr;
    if (lacking == nullptr) return {};
    interruption_ =
        problem(problems::forbidden, to_string(item.where) + ": the user " + permit_.user + " may not " +
                                         lacking + " the key " + quoted_key(item.key()));
    return error{errc::inaccessible, "forbidden"};
  }

  result<importer::checked_input> check(importer::source& from) {
    const auto unseen = [](std::uint64_t, std::uint64_t) {};
    if (auto analysed = from.analyse(unseen); !analysed) return analysed.error();
    const auto each = [this, &from](const importer::item& item) {
      if (sync_) sync_->add(item, from.about());
      const auto permitted = check_permission(item);
      return permitted ? overwrites_->add(item, from.about()) : permitted;
    };
    auto checked =
        importer::check_items(from, unseen, each, call_.dry_run || (sync_ && !from.about().key_field));
    if (!checked) return checked;
    for (const auto& item : checked->largest) {
      transaction trial;
      trial.success = item.operations;
      if (const auto fits = import_writer::encode(std::move(trial), options_); !fits)
        return error{fits.error().code, to_string(item.where) + ": " + fits.error().detail};
    }
    if (auto harmless = overwrites_->finish(from.about(), *checked); !harmless) return harmless.error();
    return checked;
  }

  http_response refused(const error& why) {
    if (interruption_) return *std::move(interruption_);
    const auto advice = as_parameters(why.detail);
    return problem(why.code == errc::too_large ? problems::too_large : problems::bad_file, advice.text, {},
                   [&](json_writer& out) {
                     out.objects("suggestions", advice.suggestions, [&](const auto& one) {
                       out.add("name", one.first).add("value", one.second);
                     });
                     out.objects("questions", questions_, [&](const auto& one) {
                       add_choices(out.add("text", one.text), "choices", one.choices);
                     });
                   });
  }

  parsed<void> plan_sync(const importer::source& from, const importer::checked_input& checked,
                         import_writer& writer) {
    if (const auto fit = sync_->accept(from.about(), checked); !fit) return refused(from.named(fit.error()));
    if (call_.until_revision) sync_->repeat_from(*call_.until_revision);
    if (!call_.dry_run) {
      auto earlier = writer.spend_stamp(permit_.prefix);
      if (!earlier) return std::move(earlier).response();
      if (*earlier) sync_->repeat_from(**earlier);
    }
    if (const auto planned = sync_->plan(from.about()); !planned) return refused(planned.error());
    return {};
  }

  parsed<void> prepare_collection(const importer::source& from, import_writer& writer) {
    const auto points = point_fields(from.about());
    if (!permit_.creates_collection && points.empty()) return {};
    auto existing = writer.collections(call_.collection);
    if (!existing) return std::move(existing).response();
    const auto plan = importer::plan_collection(call_.collection, permit_.prefix, points, *existing,
                                                permit_.may_change_collections);
    if (!plan)
      return problem(existing->collections.empty() ? problems::bad_parameter : problems::not_possible,
                     plan.error().detail);
    if (!plan->warning.empty()) warnings_.insert(warnings_.begin(), plan->warning);
    return plan->change && !call_.dry_run ? writer.change_collection(*plan->change) : parsed<void>{};
  }

  parsed<void> write(importer::source& from, import_writer& writer) {
    if (auto rewound = from.rewind(); !rewound) return refused(rewound.error());
    for (importer::item item;;) {
      const auto more = from.next(item);
      if (!more) return refused(more.error());
      if (!*more) break;
      const auto wanted = sync_ ? sync_->must_write(item) : result<bool>{true};
      if (!wanted) return refused(wanted.error());
      if (!*wanted) continue;
      importer::apply_write_options(item.operations, reading_.vector, reading_.existing);
      if (auto added = writer.add(std::move(item.operations)); !added) return added;
    }
    if (auto flushed = writer.flush(); !flushed || !sync_) return flushed;
    if (const auto deleted = sync_->delete_absent(); !deleted) return refused(deleted.error());
    return {};
  }

  http_response summary(const importer::source& from, const importer::checked_input& checked,
                        const import_writer& writer) {
    for (auto& warning : warnings_)
      warning = as_parameters(warning).text;
    if (const auto count = warnings_.size(); count > import_warnings_max) {
      warnings_.resize(import_warnings_max);
      warnings_.push_back("and " + std::to_string(count - import_warnings_max) + " more");
    }
    std::ranges::copy(writer.warnings(), std::back_inserter(warnings_));
    auto document = json_object([&](json_writer& out) {
      out.add("written", writer.written())
          .add("items", checked.items)
          .add("prefix", json_bytes{permit_.prefix});
      if (writer.revision()) out.add("revision", writer.revision().value);
      add_summary(out, from.about());
      add_suggestions(out, checked);
      if (!checked.unique_fields.empty()) out.add("unique_fields", checked.unique_fields);
      if (sync_) add_sync(out, sync_->counts(), call_.dry_run);
      if (call_.dry_run) add_preview(out, checked);
      out.add("warnings", warnings_);
    });
    return api::json_response(200, std::move(document), writer.headers());
  }

  import_call& call_;
  const import_permit& permit_;
  const api_options& options_;
  import_host& host_;
  std::optional<collection_table> models_;
  importer::options reading_;
  std::optional<importer::prefix_sync> sync_;
  std::optional<importer::overwrite_check> overwrites_;
  std::vector<importer::question> questions_;
  std::optional<http_response> interruption_; ///< why the reading has failed, if the file is not at fault
  std::uint64_t superseded_vectors_ = 0;
  std::vector<std::string> warnings_;
};

} // namespace

http_response run_import(import_call& call, const import_permit& permit, const api_options& options,
                         import_host& host) {
  return import_job{call, permit, options, host}.run();
}

} // namespace troupe::net
