#include "engine/node/ha/refusals.hpp"

#include <algorithm>

namespace dwcp::node {
namespace {

constexpr std::uint8_t refusals_layout = 1;
constexpr std::size_t beside_texts = 1 + 2 + 8 + 2, beside_texts_each = 2 + 2 + 1;

}  // namespace

bool Refusals::has(const NodeId& host) const { return std::ranges::find(hosts, host, &Refusal::host) != hosts.end(); }

void Refusals::add(Refusal refusal) {
  const auto before = std::ranges::find(hosts, refusal.host, &Refusal::host);
  if (before == hosts.end())
    hosts.push_back(std::move(refusal));
  else
    *before = std::move(refusal);
}

void Refusals::remove(const NodeId& host) {
  std::erase_if(hosts, [&](const Refusal& refusal) { return refusal.host == host; });
}

Result<ByteVector> write(Refusals refusals) {
  std::size_t size = beside_texts + refusals.guest.size();
  for (const Refusal& refusal : refusals.hosts) size += beside_texts_each + refusal.host.text.size();
  if (size > acp::value_size_max)
    return Failure(Errc::out_of_budget, std::to_string(refusals.hosts.size()) +
                                            " hosts could not start the guest, more than the registry can record");
  const std::size_t count = std::max<std::size_t>(1, refusals.hosts.size());
  const std::size_t most = std::min(Refusals::reason_max, (acp::value_size_max - size) / count);
  FieldWriter writer;
  writer.put(refusals_layout).put_text(refusals.guest).put(refusals.given_back ? refusals.given_back->value + 1 : 0);
  writer.put(static_cast<std::uint16_t>(refusals.hosts.size()));
  for (const Refusal& refusal : refusals.hosts)
    writer.put_text(refusal.host.text)
        .put_text(refusal.reason.substr(0, most))
        .put(static_cast<std::uint8_t>(refusal.seen));
  return writer.take();
}

Result<Refusals> parse_refusals(ByteSpan bytes) {
  const Failure unread(Errc::protocol_error, "the registry's record of failed starts cannot be read");
  FieldReader reader(bytes);
  if (reader.get<std::uint8_t>() != refusals_layout) return unread;
  Refusals refusals{.guest = std::string(reader.get_text())};
  if (const auto given_back = reader.get<std::uint64_t>(); given_back > 0) refusals.given_back = Epoch(given_back - 1);
  for (auto count = reader.get<std::uint16_t>(); count > 0 && reader.ok(); --count) {
    Refusal refusal{NodeId(std::string(reader.get_text())), std::string(reader.get_text())};
    refusal.seen = reader.get<std::uint8_t>() != 0;
    refusals.hosts.push_back(std::move(refusal));
  }
  if (!reader.ok() || !reader.at_end() || refusals.guest.empty()) return unread;
  return refusals;
}

}  // namespace dwcp::node
