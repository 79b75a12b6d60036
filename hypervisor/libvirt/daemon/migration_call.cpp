#include "hypervisor/libvirt/daemon/migration_call.hpp"

#include <libvirt/virterror.h>

#include <algorithm>
#include <boost/asio/post.hpp>

namespace dwcp::libvirt {
namespace {

constexpr unsigned qemu_throttles_to = 99;  // percent

struct Parameters {
  virTypedParameterPtr list = nullptr;
  int count = 0, capacity = 0;
  explicit Parameters(const MigrationTerms& terms) {
    for (const auto& [name, value] : terms.texts)
      check(virTypedParamsAddString(&list, &count, &capacity, name.c_str(), value.c_str()));
    for (const auto& [name, value] : terms.numbers)
      check(virTypedParamsAddInt(&list, &count, &capacity, name.c_str(), value));
  }
  ~Parameters() { virTypedParamsFree(list, count); }
  Parameters(const Parameters&) = delete;
  Parameters& operator=(const Parameters&) = delete;
  static void check(int added) {
    if (added < 0) throw_last(Errc::internal, "setting a migration parameter");
  }
};

void migrate(const std::string& here, const std::string& there, const VmId& vm, const MigrationTerms& terms) {
  const Connection source = open_connection(here);
  const Domain domain = must_find(source.get(), vm);
  const Connection destination = open_connection(there);
  const Parameters parameters(terms);
  const Domain moved(virDomainMigrate3(domain.get(), destination.get(), parameters.list,
                                       static_cast<unsigned>(parameters.count), terms.flags));
  if (moved) return;
  throw_last(virGetLastErrorCode() == VIR_ERR_OPERATION_ABORTED ? Errc::cancelled : Errc::hypervisor_failed, "libvirt");
}

}  // namespace

// Each is a thread of either QEMU. More of them than CPUs evict one another's pages from the caches.
unsigned multifd_channels(BitRate link, unsigned cpus) {
  constexpr BitRate per_channel(5'000'000'000);
  const std::uint64_t needed = link == BitRate(0) ? 16 : std::min<std::uint64_t>(link.value / per_channel.value, 32);
  return std::max(std::clamp(cpus, 2U, 4U), std::min(cpus / 2, static_cast<unsigned>(needed)));
}

void use_direct_path(MigrationTerms& terms, const platform::Endpoint& to) {
  for (auto& [name, value] : terms.texts)
    if (name == VIR_MIGRATE_PARAM_URI) value = "tcp://" + to_string(to);
  terms.texts.emplace_back(VIR_MIGRATE_PARAM_LISTEN_ADDRESS, to.address.to_string());
}

ThrottleSteps throttle_steps(unsigned limit) {
  if (limit == 0 || limit >= qemu_throttles_to) return {};
  return {.first = static_cast<int>(limit), .more = 1};
}

MigrationTerms terms_of(const migration::MoveOptions& options, const std::vector<std::string>& disks,
                        const Paths& paths) {
  MigrationTerms terms;
  terms.flags = VIR_MIGRATE_LIVE | VIR_MIGRATE_PERSIST_DEST | VIR_MIGRATE_UNDEFINE_SOURCE;
  terms.texts.emplace_back(VIR_MIGRATE_PARAM_URI, "unix://" + paths.stream().string());
  if (options.movement == migration::Movement::post_copy) terms.flags |= VIR_MIGRATE_POSTCOPY;
  if (options.movement == migration::Movement::carried) {
    terms.flags |= VIR_MIGRATE_PARALLEL;
    terms.numbers.emplace_back(VIR_MIGRATE_PARAM_PARALLEL_CONNECTIONS, multifd_channels(options.link));
    if (options.compress) {
      terms.flags |= VIR_MIGRATE_COMPRESSED;
      terms.texts.emplace_back(VIR_MIGRATE_PARAM_COMPRESSION, "zstd");
    }
  }
  if (options.recover) {
    terms.flags |= VIR_MIGRATE_POSTCOPY_RESUME;
    return terms;  // the rest was said when it began
  }
  if (options.throttle_max > 0) {
    terms.flags |= VIR_MIGRATE_AUTO_CONVERGE;
    const ThrottleSteps steps = throttle_steps(options.throttle_max);
    if (steps.first > 0) {
      terms.numbers.emplace_back(VIR_MIGRATE_PARAM_AUTO_CONVERGE_INITIAL, steps.first);
      terms.numbers.emplace_back(VIR_MIGRATE_PARAM_AUTO_CONVERGE_INCREMENT, steps.more);
    }
  }
  if (!disks.empty()) {
    terms.flags |= VIR_MIGRATE_NON_SHARED_DISK;
    if (options.disks.sync_writes) terms.flags |= VIR_MIGRATE_NON_SHARED_SYNCHRONOUS_WRITES;
    terms.texts.emplace_back(VIR_MIGRATE_PARAM_DISKS_URI, "unix://" + paths.disks().string());
    // Named one by one: libvirt's own choice takes network disks and shared devices along, and copies them onto
    // themselves.
    for (const std::string& disk : disks) terms.texts.emplace_back(VIR_MIGRATE_PARAM_MIGRATE_DISKS, disk);
  }
  return terms;
}

MigrationCall::MigrationCall(Executor control, std::function<void()> on_end)
    : control_(std::move(control)), result_(std::make_shared<Result>()) {
  result_->on_end = std::move(on_end);
}

MigrationCall::~MigrationCall() {
  result_->on_end = nullptr;
  if (!thread_.joinable()) return;
  if (result_->ended)
    thread_.join();
  else
    thread_.detach();
}

void MigrationCall::start(std::string here, std::string there, VmId vm, MigrationTerms terms) {
  thread_ = std::thread([here = std::move(here), there = std::move(there), vm = std::move(vm), terms = std::move(terms),
                         control = control_, result = result_] {
    std::string failure;
    bool was_aborted = false;
    try {
      migrate(here, there, vm, terms);
    } catch (const Error& error) {
      failure = error.detail().empty() ? error.what() : error.detail();
      was_aborted = error.code() == Errc::cancelled;
    } catch (const std::exception& error) {
      failure = error.what();
    }
    asio::post(control, [result, was_aborted, failure = std::move(failure)] {
      result->was_aborted = was_aborted;
      result->ended = true;
      result->failure = failure;
      if (result->on_end) result->on_end();
    });
  });
}

}  // namespace dwcp::libvirt
