#include "client/cli/import_etcd.hpp"

#include "client/cli/access.hpp"
#include "client/cli/loader.hpp"
#include "client/cli/options.hpp"
#include "client/cli/progress.hpp"
#include "formats/import/target.hpp"
#include "formats/json/text.hpp"

#include <algorithm>
#include <utility>

namespace troupe::client {

namespace {

failure etcd_failure(const error& why) {
  switch (why.code) {
  case errc::unavailable: return {failure_kind::unavailable, why.detail};
  case errc::inaccessible: return {failure_kind::forbidden, why.detail};
  case errc::compacted: return {failure_kind::compacted, why.detail};
  default: return {failure_kind::invalid, why.detail};
  }
}

result<importer::etcd_copy> copy_etcd(const load_arguments& o, const etcd_flags& flags) {
  auto reading = flags.reading;
  reading.prefix = o.prefix;
  reading.connection.timeout = o.client.timeout;
  if (!flags.password_file.empty()) {
    const auto password = read_password_file(flags.password_file);
    if (!password) return password.error();
    reading.password = *password;
  }
  progress line{o, "reading", progress::unit::keys};
  auto copy = importer::read_etcd(
      reading, [&line](std::uint64_t done, std::uint64_t total) { line.show(done, total); });
  if (!copy) return etcd_failure(copy.error());
  return *std::move(copy);
}

result<void> list_etcd_items(importer::etcd_copy& copy, const item_visitor& visit) {
  for (auto* spool : {&copy.plain, &copy.leased})
    for (importer::key_spool::place at = 0; at < spool->end();) {
      auto put = spool->read(at);
      if (!put) return etcd_failure(put.error());
      visit({*std::move(put)});
    }
  return {};
}

/// Returns the number of keys.
result<std::uint64_t> check_etcd_copy(const load_arguments& o, client& to, importer::etcd_copy& copy) {
  for (const auto& lease : copy.leases) {
    if (lease.keys.size() > limits::lease_keys_max)
      return failure{failure_kind::invalid, "the lease " + std::to_string(lease.id) + " has " +
                                                std::to_string(lease.keys.size()) + " keys; the limit is " +
                                                std::to_string(limits::lease_keys_max)};
  }
  if (!o.replace)
    if (auto empty = check_empty(to, o.prefix, "etcd"); !empty) return empty.error();
  if (auto kept = check_stored_vectors(o, to, std::bind_front(list_etcd_items, std::ref(copy))); !kept)
    return kept.error();
  for (const auto* put : {&copy.longest_key, &copy.largest_value})
    if (!put->key.empty())
      if (auto fits = check_fits(to, {*put}, "the key " + importer::in_quotes(put->key) + ": "); !fits)
        return fits.error();
  return copy.keys;
}

class etcd_writer {
public:
  etcd_writer(const load_arguments& o, client& to, bulk_loader& loader, std::uint64_t keys)
      : to_(&to), loader_(&loader), keys_(keys), drops_vectors_(o.drop_vector),
        line_(o, "writing", progress::unit::keys) {}

  /// Keys with a lease come last, because its time runs from its grant.
  result<void> write(importer::etcd_copy& copy) {
    for (importer::key_spool::place at = 0; at < copy.plain.end();)
      if (auto done = write_key(copy.plain, at, {}); !done) return done;
    if (auto done = flush(); !done) return done;
    for (auto& lease : copy.leases) {
      const auto id = grant(lease);
      if (!id) return id.error();
      if (std::cmp_not_equal(id->value, lease.id)) ++renumbered_;
      for (auto at : lease.keys)
        if (auto done = write_key(copy.leased, at, *id); !done) return done;
      if (auto done = flush(); !done) return done;
    }
    return {};
  }

  std::uint64_t renumbered() const { return renumbered_; }

private:
  /// Moves `at` to the next key.
  result<void> write_key(importer::key_spool& from, importer::key_spool::place& at, lease_id lease) {
    auto put = from.read(at);
    if (!put) return etcd_failure(put.error());
    if (lease) put->end = key_end::with(lease);
    put->drop_vector = drops_vectors_;
    const auto before = loader_->written();
    if (auto added = loader_->add({*std::move(put)}); !added) return added;
    if (loader_->written() == before) return {};
    line_.show(loader_->written(), keys_);
    if (lease)
      if (auto renewed = to_->renew_leases({lease}); !renewed) return renewed.error();
    return {};
  }

  result<void> flush() {
    line_.show(loader_->written(), keys_);
    return loader_->flush();
  }

  /// With the same id if possible, so that its holder can go on renewing it.
  result<lease_id> grant(const importer::etcd_lease& lease) {
    const std::chrono::milliseconds ttl{std::min(lease.ttl_seconds, limits::ttl_ms_max / 1'000) * 1'000};
    if (lease.id > 0) {
      const lease_id same{static_cast<std::uint64_t>(lease.id)};
      const auto granted = to_->grant_lease(ttl, same);
      if (granted) return same;
      if (granted.error().kind != failure_kind::conflict) return granted.error();
      // An earlier run may have granted it.
      const auto present = to_->renew_leases({same});
      if (!present) return present.error();
      if (!present->empty() && present->front().ttl_ms == ttl.count()) return same;
    }
    const auto granted = to_->grant_lease(ttl);
    if (!granted) return granted.error();
    return granted->lease;
  }

  client* to_;
  bulk_loader* loader_;
  std::uint64_t keys_;
  bool drops_vectors_;
  std::uint64_t renumbered_ = 0;
  progress line_;
};

/// Says who may renew the imported leases. It is empty if everybody may.
result<std::string> lease_owner_notice(client& to) {
  const auto own = to.access({.own = true});
  if (!own) return own.error();
  if (!own->on) return std::string{};
  const auto owner = own->users.empty() ? "the importer" : "the user " + own->users.front().name;
  return "the leases belong to " + owner +
         ", so another user cannot renew them unless it may read and write all keys. Let each program grant "
         "a new lease and put its keys again, or import its --prefix with its own token";
}

/// Raising the revision drops the history, which costs nothing in a cluster without keys.
result<bool> continues_by_default(client& to) {
  const auto own = to.access({.own = true});
  if (!own) return own.error();
  if (const auto rights = importer::rights_in(*own); !rights.read.all() || !rights.write.all()) return false;
  const auto first = to.scan({.start = {}, .end = {}, .limit = 1, .keys_only = true, .at = {}});
  if (!first) return first.error();
  return first->items.empty();
}

load_summary etcd_summary(const importer::etcd_copy& copy, bool continues, const std::string& ownership) {
  const auto leases = copy.leases.size();
  auto lines = "source   etcd at revision " + std::to_string(copy.revision) + "; keys get new revisions" +
               (continues ? " above it\n" : "\n") +
               (leases == 0 ? "" : "leases   " + std::to_string(leases) + ", each with its full TTL again\n");
  if (!ownership.empty()) lines += "owner    " + ownership + "\n";
  return {std::move(lines), [leases, ownership, revision = copy.revision](net::json_writer& out) {
            out.add("etcd_revision", revision).add("leases", leases);
            if (!ownership.empty()) out.add("warnings", std::vector{ownership});
          }};
}

} // namespace

exit_code run_import_etcd(const load_arguments& o, const etcd_flags& flags, bool dry_run) {
  auto copy = copy_etcd(o, flags);
  if (!copy) return say(o, copy.error());
  if (copy->expired > 0)
    report(o, "note",
           "left out " + importer::counted(copy->expired, "key") + " whose lease ended during the copy");
  client to{o.endpoints, options_for_loading(o)};
  const auto keys = check_etcd_copy(o, to, *copy);
  if (!keys) return say(o, keys.error());
  if (*keys == 0)
    report(o, "warning", o.prefix.empty() ? "etcd has no keys" : "etcd has no keys with this prefix");
  const auto ownership = copy->leases.empty() ? std::string{} : lease_owner_notice(to);
  if (!ownership) return say(o, ownership.error());
  const auto continues = flags.continue_revisions ? result<bool>{true} : continues_by_default(to);
  if (!continues) return say(o, continues.error());
  const auto summary = etcd_summary(*copy, *continues, *ownership);
  if (dry_run) return show_checked(o, *keys, summary);

  if (*continues) {
    // In etcd's numbers this is two above the source, so even a watch that has seen all is told to read
    // again.
    const auto skipped = to.skip_to_revision(revision_t{static_cast<std::uint64_t>(copy->revision)} + 1);
    if (!skipped) return say(o, skipped.error());
  }
  auto loader = make_loader(to, !o.replace);
  std::optional<etcd_writer> writer{std::in_place, o, to, loader, *keys};
  const auto done = writer->write(*copy);
  const auto renumbered = writer->renumbered();
  writer.reset(); // removes the progress bar
  warn(o, loader.warnings());
  if (renumbered > 0)
    report(o, "warning",
           importer::counted(renumbered, "lease") +
               " got another id, because the id in etcd is negative or in use here");
  if (!done) return loading_stopped(o, loader, done.error(), "Repeat the command with --replace");
  return show_written(o, loader, false, summary);
}

CLI::Option* add_etcd_options(CLI::App& command, etcd_flags& flags) {
  auto& connection = flags.reading.connection;
  auto* etcd =
      command.add_option("--etcd", connection.endpoint, "copy from etcd, at one revision: its client URLs")
          ->type_name("URL,...")
          ->check(not_empty);
  const auto add = [&](const char* name, const char* type, std::string& into, const char* what) {
    return command.add_option(name, into, what)->type_name(type)->check(not_empty)->needs(etcd);
  };
  add("--etcd-ca", "FILE", connection.ca, "PEM file: CA of etcd's certificate");
  auto* certificate =
      add("--etcd-certificate", "FILE", connection.certificate, "PEM file: client certificate for etcd");
  auto* key = add("--etcd-key", "FILE", connection.key, "PEM file: private key of the client certificate");
  certificate->needs(key);
  key->needs(certificate);
  auto* user = add("--etcd-user", "NAME", flags.reading.user, "log in to etcd as this user");
  auto* password = add("--etcd-password-file", "FILE", flags.password_file,
                       "read the password from the first line of this file; - is standard input");
  user->needs(password);
  password->needs(user);
  command
      .add_flag("--continue-revisions", flags.continue_revisions,
                "raise the revision above etcd's also in a cluster with keys, which drops its history")
      ->needs(etcd);
  return etcd;
}

} // namespace troupe::client
