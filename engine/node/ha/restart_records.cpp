// What the registry is told of protected guests: how they are started, and whether they are meant to run.
#include <algorithm>

#include "engine/base/checksum.hpp"
#include "engine/node/ha/restarts.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

using migration::GuestInfo;
using migration::GuestState;

constexpr unsigned tries_to_write = 16;  // others write, too
// A record that is of no use is removed by whoever knows it for so long; each host waits for another time.
constexpr Duration needless_least = std::chrono::seconds(30), needless_more = std::chrono::seconds(60);

Duration needless_for(const NodeId& self, const std::string& guest) {
  constexpr int parts = 1024;
  const auto part = static_cast<int>(hash64(as_bytes(self.text + "/" + guest)) % parts);
  return needless_least + needless_more * part / parts;
}

}  // namespace

Task<void> Restarts::protect(VmId vm) {
  const auto self = shared_from_this();
  const GuestInfo info = co_await hypervisor_.find(vm);
  if (info.state == GuestState::absent)
    throw Error(Errc::refused, "guest '" + vm.text + "' is off; one that runs can be protected");
  if (here_.is_moving(vm))
    throw Error(Errc::ownership_conflict, "guest '" + vm.text + "' is being moved; protect it when it has arrived");
  const std::string id = info.uuid.empty() ? vm.text : info.uuid;
  RestartRecord record = co_await describe(vm, id, info);
  write(record).value();  // one that does not fit is refused before anything is decided
  co_await decisions_->refresh();
  if (!known().guest(id)) {
    acp::Order ours = acp::Claim{id, self_, Epoch(0)};
    co_await arbiter_.order(std::move(ours));
  } else if (const NodeId owner = known().guest(id)->owner; owner != self_) {
    throw Error(Errc::ownership_conflict, "guest '" + vm.text + "' is host '" + owner.text + "'s by what is decided");
  }
  acp::Order restart = acp::Protect{id, true};
  const acp::Answer answer = co_await arbiter_.order(std::move(restart));
  co_await decisions_->refresh();
  record.epoch = answer.epoch;
  std::exception_ptr failure;
  try {
    co_await keep(std::move(record));
  } catch (const Error&) {
    failure = std::current_exception();
  }
  if (!failure) co_return;
  acp::Order none = acp::Protect{id, false};
  co_await arbiter_.order(std::move(none));
  std::rethrow_exception(failure);
}

Task<void> Restarts::unprotect(std::string guest) {
  const auto self = shared_from_this();
  co_await decisions_->refresh();
  if (is_protected(guest)) {
    acp::Order none = acp::Protect{guest, false};
    co_await arbiter_.order(std::move(none));
  }
  co_await drop(guest);
}

// Memory and processors as they are, the definition as its hypervisor has it. Throws what that has against it.
Task<RestartRecord> Restarts::describe(VmId vm, std::string guest, GuestInfo info) {
  const std::string definition = co_await restarting_of(hypervisor_).definition(vm);
  RestartRecord record{.guest = guest, .vm = vm, .memory = info.memory, .vcpus = info.vcpus};
  const RestartRecord* before = book_.find(guest);
  const auto same = before ? unpack_definition(before->packed) : Result<std::string>(std::string());
  record.packed = before && same && *same == definition ? before->packed : pack_definition(vm, definition).value();
  co_return record;
}

Task<void> Restarts::keep(RestartRecord record) {
  const auto turn = co_await writing_.lock();
  for (unsigned tries = 1;; ++tries) {
    book_.read(known());
    if (const RestartRecord* now = book_.find(record.guest); now && *now == record) co_return;
    acp::Order order = book_.keep(record).value();
    bool written = true;
    try {
      co_await arbiter_.order(std::move(order));
    } catch (const Error& error) {
      if (error.code() != Errc::ownership_conflict || tries >= tries_to_write) throw;
      written = false;
    }
    co_await decisions_->refresh();
    if (written || !own(record.guest)) co_return;  // who has it by now says how it is started
  }
}

Task<void> Restarts::drop(std::string guest) {
  const auto turn = co_await writing_.lock();
  for (unsigned tries = 1;; ++tries) {
    book_.read(known());
    auto empty = book_.drop(guest);
    if (!empty) co_return;
    acp::Order order = std::move(*empty);
    try {
      co_await arbiter_.order(std::move(order));
    } catch (const Error& error) {
      if (error.code() != Errc::ownership_conflict || tries >= tries_to_write) throw;
    }
    co_await decisions_->refresh();
  }
}

void Restarts::tell(const RestartRecord& guest, std::string trouble) {
  std::string& told = trouble_[guest.guest];
  if (!trouble.empty() && told != trouble)
    platform_.record("registry.not_protected", {{"vm", guest.vm.text}, {"reason", trouble}});
  told = std::move(trouble);
  if (told.empty()) trouble_.erase(guest.guest);
}

Task<void> Restarts::keep_renewing() {
  const auto self = shared_from_this();
  for (;;) {
    co_await platform::sleep_for(platform_, renew_every);
    if (!can_act()) continue;
    if (counting_ && !counts_on_ && !has_protected()) {
      try {
        co_await stop_watchdog();
      } catch (const Error& error) {
        platform_.record("registry.watchdog_counts_on", {{"failure", error.what()}});
      }
    }
    book_.read(known());
    if (book_.guests().empty()) continue;
    std::vector<RestartRecord> own_ones;
    for (const auto& [id, record] : book_.guests())
      if (const acp::Guest* guest = own(id); guest && guest->epoch == record.epoch && !settling_.contains(id))
        own_ones.push_back(record);
    for (const RestartRecord& record : own_ones) {
      std::string trouble;
      if (!settling_.insert(record.guest).second) continue;
      try {
        co_await renew(record);
      } catch (const Error& error) {
        trouble = error.detail();
      }
      settling_.erase(record.guest);
      if (!trouble.empty()) tell(record, std::move(trouble));
    }
    try {
      co_await tell_of_self();
      co_await look_again();
      co_await tidy();
    } catch (const Error& error) {
      platform_.record("registry.not_tidied", {{"failure", error.what()}});
    }
  }
}

// One that is off was shut off by somebody, if it was seen to be here before; else this host was off, and it is started
// again.
Task<void> Restarts::renew(RestartRecord record) {
  if (here_.is_moving(record.vm)) co_return;
  const GuestInfo info = co_await hypervisor_.find(record.vm);
  if (info.state != GuestState::absent && (info.uuid.empty() || info.uuid == record.guest))
    co_return co_await say(std::move(record), info);
  const acp::Guest* known_as = own(record.guest);
  if (!record.wanted || !known_as || book_.is_given_back(*known_as)) co_return;
  if (!seen_.contains(record.guest)) co_return co_await start(std::move(record));
  co_await decisions_->refresh();
  const acp::Guest* guest = own(record.guest);
  if (!guest || guest->epoch != record.epoch) co_return;  // it has left
  record.wanted = false;
  co_await keep(std::move(record));
}

// Of one that is here. One that is tied to this host by now is started nowhere else: what others have of its disks is
// old.
Task<void> Restarts::say(RestartRecord record, GuestInfo info) {
  seen_.insert(record.guest);
  co_await runs_after_all(record.guest);
  RestartRecord now = record;
  std::string tied;
  try {
    now = co_await describe(record.vm, record.guest, info);
  } catch (const Error& error) {
    if (error.code() != Errc::refused && error.code() != Errc::bad_value) throw;
    tied = error.detail();
  }
  now.wanted = tied.empty();
  const acp::Guest* guest = own(record.guest);
  if (!guest) co_return;
  now.epoch = guest->epoch;
  if (now != record) co_await keep(now);
  tell(now, std::move(tied));
}

// Records of guests that are gone, or not protected any more.
Task<void> Restarts::tidy() {
  Times since;
  std::vector<std::string> due;
  book_.read(known());
  for (const auto& [id, record] : book_.guests()) {
    if (is_protected(id)) continue;
    const auto seen = needless_.find(id);
    since[id] = seen == needless_.end() ? platform_.now() : seen->second;
    if (platform_.now() - since[id] >= needless_for(self_, id)) due.push_back(id);
  }
  needless_ = std::move(since);
  for (const std::string& id : due) co_await drop(id);
  std::erase_if(seen_, [this](const std::string& id) { return !own(id); });
  std::erase_if(trouble_, [this](const auto& told) { return !own(told.first); });
}

}  // namespace dwcp::node
