#include "engine/archive/guests.hpp"

#include <set>

#include "engine/archive/head.hpp"
#include "engine/archive/heartbeat.hpp"
#include "engine/archive/keyring.hpp"
#include "engine/archive/parallel.hpp"
#include "engine/base/percent.hpp"

namespace dwcp::archive {
namespace {

constexpr std::size_t summaries_at_once = 4;

// The index object is small, and spares reading the points of guests that are not named `only`.
Task<void> summarize(const Client& client, Summary& summary, std::string only) {
  const Repository repository(client, summary.uuid);
  const std::optional<Heartbeat> index = co_await peek_index(repository);
  if (index) summary.vm = index->vm;
  if (index && !only.empty() && only != index->vm.text) co_return;
  Head head = co_await read_head(repository);
  // An immutable bucket keeps the index object of a guest that has been renamed.
  if (head.point.sequence() != 0 && (only.empty() || !index)) summary.vm = head.point.manifest.vm;
  summary.disks_size = disks_size(head.point.manifest);
  summary.stored_size = head.point.stored_size();
  summary.points = std::move(head.point.catalog);
  summary.problem = head.damage;
  summary.claim = head.point.claim;
}

Task<std::vector<Summary>> search_guests(const Client& client, const std::string& guest, bool trust_index) {
  const std::vector<std::string> uuids = co_await list_uuids(client);
  const bool by_uuid = std::ranges::binary_search(uuids, guest);
  std::vector<Summary> found;
  for (const std::string& uuid : uuids)
    if (!by_uuid || uuid == guest) found.push_back({uuid});
  const std::string only = trust_index && !by_uuid ? guest : "";
  const IndexedTask read = [&](std::size_t index) { return summarize(client, found[index], only); };
  co_await for_each_index(client.platform(), found.size(), summaries_at_once, read);
  if (!guest.empty() && !by_uuid) std::erase_if(found, [&](const Summary& one) { return one.vm.text != guest; });
  co_return found;
}

}  // namespace

Task<std::vector<std::string>> list_uuids(Client client) {
  const auto is_uuid = [](const std::string& name) {
    return !name.empty() && name.front() != '.' && std::ranges::all_of(name, is_unreserved);
  };
  const std::vector<std::string> indexed = co_await client.list(guests_directory);
  std::set<std::string> uuids;
  std::ranges::copy_if(indexed, std::inserter(uuids, uuids.end()), is_uuid);
  std::vector<std::string> others = co_await client.list_directories();
  std::erase_if(others, [&](const std::string& name) {
    return uuids.contains(name) || !is_uuid(name) || name == "guests" || name == "keys" || name == "key-mirrors" ||
           name == "probes";
  });
  const IndexedTask examine = [&](std::size_t i) -> Task<void> {
    const std::vector<std::string> points = co_await client.list(others[i] + "/points/");
    if (!sequences_in(points).empty()) uuids.insert(others[i]);
  };
  co_await for_each_index(client.platform(), others.size(), small_requests_at_once, examine);
  co_return std::vector<std::string>(uuids.begin(), uuids.end());
}

Task<std::vector<Summary>> list_guests(Client client, std::string guest) {
  co_await unlock(client);
  std::vector<Summary> found = co_await search_guests(client, guest, true);
  if (found.empty()) found = co_await search_guests(client, guest, false);
  if (const std::string& url = client.bucket().url.text; !guest.empty() && found.empty())
    throw Error(Errc::not_found,
                url + " has no guest '" + guest + "'; 'dwcp restore " + url + " --list' shows its guests");
  std::ranges::stable_sort(found, {}, [](const Summary& one) { return one.vm.text; });
  co_return found;
}

Task<Summary> find_guest(Client client, std::string guest) {
  std::vector<Summary> found = co_await list_guests(client, guest);
  if (found.size() == 1) co_return std::move(found.front());
  const std::string& url = client.bucket().url.text;
  throw Error(Errc::bad_value, url + " has " + std::to_string(found.size()) + " guests" +
                                   (guest.empty() ? "; name one" : " named '" + guest + "'; use a UUID") +
                                   " from 'dwcp restore " + url + " --list'");
}

PointEntry choose_point(const Summary& summary, std::optional<WallTime> time, std::optional<std::uint64_t> sequence) {
  if (!time && !sequence && !summary.problem.empty())
    throw Error(Errc::checksum_mismatch, summary.problem + "; choose an earlier recovery point with --point");
  for (auto entry = summary.points.rbegin(); entry != summary.points.rend(); ++entry)
    if (sequence ? entry->sequence == *sequence : !time || entry->time <= *time) return *entry;
  if (summary.points.empty() && !summary.problem.empty()) throw Error(Errc::checksum_mismatch, summary.problem);
  const std::string wanted = sequence ? " number " + std::to_string(*sequence) : " that old";
  throw Error(Errc::not_found, "guest '" + summary.vm.text + "' has no recovery point" +
                                   (summary.points.empty() ? ", because its first upload is not complete"
                                                           : wanted + "; --list shows its points"));
}

}  // namespace dwcp::archive
