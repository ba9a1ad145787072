// Maintenance/Snapshot: sends a backup of troupe, with the trailer that etcd's clients look for.

#include "net/etcd/methods.hpp"

#include <openssl/evp.h>
#include <spdlog/spdlog.h>

#include <array>
#include <random>

namespace troupe::net::etcd {

namespace {

class snapshot_handler final : public unary_handler<pb::EmptyRequest> {
public:
  using unary_handler::unary_handler;

private:
  /// Clients take a file for complete if its size is a multiple of this, plus the SHA-256 of all before it.
  static constexpr std::uint64_t sector_bytes = 512;
  static constexpr std::size_t digest_bytes = 32;
  static constexpr std::chrono::milliseconds pause_while_writing{50};

  void run() override {
    check(digest_ && ::EVP_DigestInit_ex(digest_.get(), ::EVP_sha256(), nullptr) == 1);
    std::random_device device;
    next_.transfer = (std::uint64_t{device()} << 32) | device();
    if (front().leader() == leader_state::missing) return begin_without_leader();
    ask<backup_part>(next_, [this](const backup_part& part) { begin(part.covers); });
  }

  /// As etcd does. This is when a backup may be needed most.
  void begin_without_leader() {
    ask<cluster_status>(status_request{}, [this](const cluster_status& status) {
      if (!status.applied) throw bad_request{errors::no_leader};
      spdlog::warn("etcd: a snapshot was requested while this node has no leader; it may lack the writes "
                   "after revision {}",
                   status.revision.value);
      begin(status.applied);
    });
  }

  void begin(index_t covers) {
    next_.covers = covers;
    fetch();
  }

  void fetch() {
    ask<backup_part>(
        next_, [this](backup_part& part) { on_part(part); }, true);
  }

  void on_part(backup_part& part) {
    if (part.file_bytes == 0) {
      pause_ = front().after(pause_while_writing, [this] { fetch(); });
      return;
    }
    if (part.bytes.empty()) throw bad_request{{rpc_code::internal, "the snapshot file has become shorter"}};
    next_.offset += part.bytes.size();
    const auto padding = (sector_bytes - part.file_bytes % sector_bytes) % sector_bytes;
    const bool is_last = next_.offset >= part.file_bytes;
    if (is_last) part.bytes.append(padding, '\0');
    check(::EVP_DigestUpdate(digest_.get(), part.bytes.data(), part.bytes.size()) == 1);
    send_blob(std::move(part.bytes), is_last ? 0 : part.file_bytes + padding - next_.offset);
    if (is_last) return send_digest();
    waits_for_client_ = call().congested();
    if (!waits_for_client_) fetch();
  }

  void on_writable() override {
    if (std::exchange(waits_for_client_, false)) fetch();
  }

  void send_digest() {
    std::array<unsigned char, digest_bytes> sum{};
    check(::EVP_DigestFinal_ex(digest_.get(), sum.data(), nullptr) == 1);
    send_blob({sum.begin(), sum.end()}, 0);
    call().finish({});
  }

  void send_blob(std::string bytes, std::uint64_t remaining) {
    pb::SnapshotResponse response;
    response.set_blob(std::move(bytes));
    response.set_remaining_bytes(remaining);
    send(response);
  }

  static void check(bool hashed) {
    if (!hashed) throw bad_request{{rpc_code::internal, "OpenSSL could not compute the SHA-256"}};
  }

  std::unique_ptr<EVP_MD_CTX, decltype(&::EVP_MD_CTX_free)> digest_{::EVP_MD_CTX_new(), &::EVP_MD_CTX_free};
  backup_request next_;
  timer pause_;
  bool waits_for_client_ = false;
};

} // namespace

method_row snapshot_method() {
  return row<snapshot_handler, pb::SnapshotResponse>(
      {.path = "/etcdserverpb.Maintenance/Snapshot", .server_streams = true}, "maintenance/snapshot");
}

} // namespace troupe::net::etcd
