#include "scenarios/import/fleet.hpp"

#include <cctype>

#include "engine/base/printable.hpp"
#include "scenarios/format/expand.hpp"
#include "scenarios/import/cells.hpp"

namespace dwcp::importer {
namespace {

void check_limit(std::size_t count, std::size_t limit, const std::string& things) {
  if (count > limit)
    throw Error(Errc::bad_value,
                "a scenario has at most " + std::to_string(limit) + " " + things + "; import a part of the fleet");
}

template <class T>
T& find_or_add(std::map<std::string, T>& all, std::string_view name, const std::string& things) {
  const auto [found, is_new] = all.try_emplace(key_of(name));
  if (is_new) found->second.name = identifier(name);
  check_limit(all.size(), scenarios::fabric_hosts_max, things);
  return found->second;
}

}  // namespace

FleetHost& Fleet::host(std::string_view name) { return find_or_add(hosts, name, "hosts"); }
FleetNode& Fleet::node(std::string_view name) { return find_or_add(nodes, name, "network nodes"); }

void Fleet::add(FleetVm vm) {
  vm.name = printable(one_line(vm.name));
  vm.host = host(vm.host).name;
  vms.push_back(std::move(vm));
  check_limit(vms.size(), scenarios::vms_max, "VMs");
}

void Fleet::add_once(FleetVm vm, const std::string& table, const std::string& item) {
  const auto is_listed_elsewhere = [&](const std::string& place) {
    auto& counts = listings[{vm.name, place}];
    const std::size_t count = ++counts[table];
    return std::ranges::any_of(counts, [&](const auto& one) { return one.first != table && one.second >= count; });
  };
  const std::string key = key_of(vm.host);
  const bool is_address = key.find_first_not_of("0123456789.") == std::string::npos;
  const bool by_host = is_listed_elsewhere(is_address ? key : key.substr(0, key.find('.')));
  const bool by_uuid = !vm.uuid.empty() && is_listed_elsewhere("uuid " + vm.uuid);
  if (by_host || by_uuid)
    return skip(item, "VMs that several tables list with the same host or UUID are imported once", vm.name);
  ledger.use(item);
  add(std::move(vm));
}

void Fleet::add(FleetLink link) {
  link.from = node(link.from).name;
  link.to = node(link.to).name;
  links.push_back(std::move(link));
  check_limit(links.size(), scenarios::links_max, "links");
}

void Fleet::note(const std::string& remark, const std::string& subject) {
  auto& subjects = notes[remark];
  if (!subject.empty()) subjects.insert(subject);
}

void Fleet::skip(const std::string& item, const std::string& remark, const std::string& subject) {
  ledger.skip(item, subject.empty() ? remark : remark + ": " + subject);
  note(remark, subject);
}

std::map<std::string, Bytes> Fleet::memory_by_host() const {
  std::map<std::string, Bytes> used;
  for (const auto& [key, one] : hosts) used[one.name] = Bytes(0);
  for (const FleetVm& vm : vms) used[vm.host] += vm.memory;
  return used;
}

std::string identifier(std::string_view name) {
  std::string result;
  bool gap = false;
  for (const char c : printable(one_line(std::string(name)))) {
    const auto byte = static_cast<unsigned char>(c);
    const bool kept = std::isalnum(byte) || byte >= 0x80 || c == '.' || c == '_' || c == '-';
    if (kept && gap && !result.empty()) result += '-';
    if (kept) result += c;
    gap = !kept;
  }
  return result;
}

std::string key_of(std::string_view name) { return lower_case(identifier(name)); }

std::string abridged(const std::vector<std::string>& names, std::size_t shown) {
  constexpr std::size_t length_max = 80;
  std::string text;
  for (std::size_t i = 0; i < std::min(shown, names.size()); ++i)
    text += (i > 0 ? ", " : "") + names[i].substr(0, length_max);
  return names.size() > shown ? text + " and " + std::to_string(names.size() - shown) + " more" : text;
}

void reject(const std::string& where, const std::string& what) { throw Error(Errc::bad_value, where + ": " + what); }

void RowErrors::attempt(const std::string& item, const std::function<void()>& read_row) {
  constexpr std::size_t named_max = 20, length_max = 400;
  ++rows_;
  try {
    read_row();
    fleet_.ledger.use(item);
  } catch (const BadRow& error) {
    if (strict_) throw;
    fleet_.ledger.skip(item, error.detail().substr(0, length_max));
    if (++bad_ <= named_max) first_.push_back(error.detail().substr(0, length_max));
  }
}

void RowErrors::finish(const std::string& file) {
  if (2 * bad_ > rows_) throw Error(Errc::bad_value, first_.front());
  for (const std::string& error : first_) fleet_.note("skipped " + one_line(error));
  if (bad_ > first_.size())
    fleet_.note("skipped " + std::to_string(bad_ - first_.size()) + " more bad rows of " + file);
}

}  // namespace dwcp::importer
