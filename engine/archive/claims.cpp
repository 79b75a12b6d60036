#include "engine/archive/claims.hpp"

namespace dwcp::archive {
namespace {

std::string claims_directory(const Repository& repository) { return repository.uuid + "/writers/"; }
std::string claim_name(const Repository& repository, Sequence epoch) {
  return claims_directory(repository) + name_of(epoch);
}

Task<bool> is_claimed(const Repository& repository, Sequence epoch) {
  const std::optional<Slice> stored = co_await repository.client.get(claim_name(repository, epoch));
  co_return stored.has_value();
}

// None if it is missing or damaged.
Task<std::optional<WriterClaim>> read_stored_claim(const Repository& repository, Sequence epoch) {
  const std::string name = claim_name(repository, epoch);
  std::optional<WriterClaim> claim;
  const std::function<Task<void>()> read = [&]() -> Task<void> {
    const std::optional<Slice> sealed = co_await repository.client.find(name);
    if (!sealed) co_return;
    claim = repository.open_record<WriterClaim>(name, *sealed);
    if (!claim) throw repository.damaged(name);
  };
  try {
    co_await repository.client.reread(read);
  } catch (const Error& error) {
    if (error.code() != Errc::checksum_mismatch) throw;
  }
  co_return claim;
}

// Within a cluster, the registry decides. Between clusters, only an operator's takeover does.
bool is_superseded(const WriterId& writer, const WriterClaim& claim) {
  return claim.epoch != 0 && (claim.writer.cluster != writer.cluster || claim.writer.guest_epoch > writer.guest_epoch);
}

}  // namespace

// Both a listing and a download would have to be wrong to hide a claim.
Task<Sequence> newest_epoch(const Repository& repository, Sequence known) {
  const std::vector<std::string> names = co_await repository.client.list(claims_directory(repository));
  for (const Sequence epoch : sequences_in(names)) known = std::max(known, epoch);
  for (;; ++known) {
    const bool has_successor = co_await is_claimed(repository, known + 1);
    if (!has_successor) co_return known;
  }
}

Task<std::optional<WriterClaim>> read_claim(const Repository& repository, WriterClaim known) {
  const Sequence epoch = co_await newest_epoch(repository, known.epoch);
  std::optional<WriterClaim> claim;
  if (epoch != 0) claim = co_await read_stored_claim(repository, epoch);
  if (!claim && epoch == known.epoch) claim = known;
  co_return claim;
}

Task<bool> create_claim(const Repository& repository, WriterClaim claim) {
  const std::string name = claim_name(repository, claim.epoch);
  const Slice sealed = repository.seal_record(name, claim);
  const bool created = co_await repository.client.create(name, sealed);
  const std::optional<WriterClaim> stored = co_await read_stored_claim(repository, claim.epoch);
  co_return stored ? stored == claim : created;
}

Task<void> restore_claim(const Repository& repository, WriterClaim claim) {
  if (claim.epoch == 0) co_return;
  const std::string name = claim_name(repository, claim.epoch);
  const bool stored = co_await repository.client.exists(name);
  if (!stored) co_await repository.client.create(name, repository.seal_record(name, claim));
}

Task<void> Fence::check(WriterClaim known) {
  if (known.epoch <= claim_.epoch) known = claim_;
  const std::optional<WriterClaim> claim = co_await read_claim(repository_, known);
  if (!claim)
    throw Error(ErrorKind::unsafe, "the newest object in " + repository_.client.url_of(claims_directory(repository_)) +
                                       " cannot be read, so the archive's writer is unknown; if no other copy of the "
                                       "guest runs, run 'dwcp replicate' with --off, and then with --to");
  if (claim->epoch >= claim_.epoch) claim_ = *claim;
  const WriterId self = identity_();
  if (!is_superseded(self, claim_)) co_return stale_reason_.clear();
  const bool was_stale = !stale_reason_.empty();
  stale_reason_ = "this copy of the guest is stale: host '" + claim_.writer.host.text + "'" +
                  (claim_.writer.cluster == self.cluster ? "" : " of another cluster") +
                  " has taken over its archive (epoch " + std::to_string(claim_.epoch) +
                  "), so this host adds and deletes nothing";
  if (!was_stale)
    repository_.client.platform().record("replication.archive_stale", {{"vm", vm_.text}, {"reason", stale_reason_}});
  throw Error(Errc::refused, stale_reason_);
}

Task<void> Fence::poll() {
  bool is_current = claim_.epoch != 0 && stale_reason_.empty();
  if (is_current) is_current = !co_await is_claimed(repository_, claim_.epoch + 1);
  if (!is_current) co_await check(claim_);
}

Task<void> Fence::acquire() {
  const WriterClaim next{claim_.epoch + 1, identity_()};
  if (claim_.epoch != 0 && claim_.writer == next.writer) co_return;
  if (is_superseded(next.writer, claim_)) throw Error(Errc::refused, stale_reason_);
  if (claim_.epoch == 0) co_await repository_.client.check_conditional_writes();
  const bool created = co_await create_claim(repository_, next);
  if (!created) throw Error(ErrorKind::changed, "another writer has just claimed the archive");
  if (next.epoch > claim_.epoch) claim_ = next;
  repository_.client.platform().record("replication.archive_claimed", {{"vm", vm_.text}, {"epoch", next.epoch}});
}

Task<WriterClaim> Fence::confirm() {
  const WriterClaim before = claim_;
  co_await check(before);
  if (claim_ != before || claim_.writer.host != identity_().host)
    throw Error(ErrorKind::changed, "the archive has been claimed again; the round restarts");
  co_return claim_;
}

}  // namespace dwcp::archive
