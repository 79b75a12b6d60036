#include "engine/node/host/address_table.hpp"

#include <algorithm>

#include "engine/platform/endpoint_limit.hpp"

namespace dwcp::node {
namespace {

bool has_endpoint(const AddressTable::Endpoints& all, const platform::Endpoint& one) {
  return std::ranges::contains(all, one);
}

}  // namespace

void AddressTable::announce(const std::string& host, const Endpoints& announced, const Endpoints& configured) {
  if (announced.empty()) return;
  Entry& entry = hosts_[host];
  Endpoints retired;
  for (const platform::Endpoint& at : configured)
    if ((has_endpoint(entry.current, at) || has_endpoint(entry.retired, at)) && !has_endpoint(announced, at))
      retired.push_back(at);
  entry = {announced, std::move(retired)};
}

AddressTable::Endpoints AddressTable::find(const std::string& host, const Endpoints& configured) const {
  const auto entry = hosts_.find(host);
  if (entry == hosts_.end()) return configured;
  const auto is_retired = [&](const platform::Endpoint& at) { return has_endpoint(entry->second.retired, at); };
  return std::ranges::all_of(configured, is_retired) ? entry->second.current : configured;
}

AddressTable::Endpoints AddressTable::with_fallback(const std::string& host, const Endpoints& configured) const {
  Endpoints all = find(host, configured);
  const Endpoints announced = find(host, {});
  if (std::ranges::find_first_of(all, announced) != all.end()) return all;
  for (const platform::Endpoint& at : announced)
    if (all.size() < platform::endpoints_max) all.push_back(at);
  return all;
}

std::vector<std::string> AddressTable::names() const {
  std::vector<std::string> names;
  names.reserve(hosts_.size());
  for (const auto& [name, entry] : hosts_) names.push_back(name);
  return names;
}

ByteVector AddressTable::serialize() const {
  FieldWriter writer;
  for (const auto& [name, entry] : hosts_) {
    writer.put_text(name);
    for (const Endpoints* list : {&entry.current, &entry.retired}) {
      writer.put(static_cast<std::uint16_t>(list->size()));
      for (const platform::Endpoint& at : *list) writer.put_text(to_string(at));
    }
  }
  return writer.take();
}

Result<AddressTable> AddressTable::parse(ByteSpan bytes) {
  Failure damaged(Errc::storage_failed, std::string("'") + file + "' in the state directory is damaged");
  AddressTable table;
  for (FieldReader reader(bytes); !reader.at_end();) {
    Entry& entry = table.hosts_[std::string(reader.get_text())];
    for (Endpoints* list : {&entry.current, &entry.retired}) {
      for (auto count = reader.get<std::uint16_t>(); count > 0; --count) {
        const auto at = platform::parse_endpoint(reader.get_text());
        if (!at) return damaged;
        list->push_back(*at);
      }
    }
    if (!reader.ok()) return damaged;
  }
  return table;
}

}  // namespace dwcp::node
