#include "hypervisor/model/device_state.hpp"

#include <algorithm>
#include <optional>

#include "engine/base/checksum.hpp"
#include "engine/qemu_stream/compose.hpp"

namespace dwcp::model {

namespace {

// Contents: magic, number of bytes of runs, their CRC-32C, the runs (length, version), then filling. The runs end
// with the operator's settings if there are any; released agents reject those.
constexpr std::uint32_t magic = 0x6d777664;
constexpr std::string_view section_name = "dwcp-model";
constexpr std::string_view description = R"({"page_size": 4096, "devices": [{"name": "dwcp-model", "version": 1}]})";
constexpr std::size_t head_size = 12;
// Mark, id, name's length, name, instance, version.
constexpr std::size_t section_head_size = 1 + 4 + 1 + section_name.size() + 4 + 4;

void put_varint(ByteVector& out, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7) out.push_back(static_cast<std::byte>(value | 0x80));
  out.push_back(static_cast<std::byte>(value));
}

// 0 beyond the end.
std::uint64_t get_varint(ByteSpan& from) {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64 && !from.empty(); shift += 7) {
    const auto byte = std::to_integer<std::uint64_t>(from.front());
    from = from.subspan(1);
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) return value;
  }
  return value;
}

void put_runs(ByteVector& runs, const std::vector<std::uint32_t>& numbers) {
  for (auto at = numbers.begin(); at != numbers.end();) {
    const auto end = std::find_if(at, numbers.end(), [&](std::uint32_t v) { return v != *at; });
    put_varint(runs, static_cast<std::uint64_t>(end - at));
    put_varint(runs, *at);
    at = end;
  }
}

// Nothing when there are not `size` of them, or a run goes over their end.
std::optional<std::vector<std::uint32_t>> get_runs(ByteSpan& runs, std::uint64_t size) {
  std::vector<std::uint32_t> numbers;
  numbers.reserve(size);
  while (numbers.size() < size) {
    const std::uint64_t count = get_varint(runs);
    const auto number = static_cast<std::uint32_t>(get_varint(runs));
    if (count == 0 || count > size - numbers.size()) return std::nullopt;
    numbers.insert(numbers.end(), count, number);
  }
  return numbers;
}

enum class RunState : std::uint8_t { unset, running, suspended };

void put_settings(ByteVector& runs, const OperatorSettings& settings) {
  if (settings.definition == 0 && !settings.suspended) return;
  RunState state = RunState::unset;
  if (settings.suspended) state = *settings.suspended ? RunState::suspended : RunState::running;
  put_varint(runs, settings.definition);
  runs.push_back(static_cast<std::byte>(state));
}

// None: `rest` is not what put_settings() appends.
std::optional<OperatorSettings> get_settings(ByteSpan rest) {
  OperatorSettings settings;
  if (rest.empty()) return settings;
  settings.definition = static_cast<std::uint32_t>(get_varint(rest));
  if (rest.size() != 1) return std::nullopt;
  const auto state = static_cast<RunState>(rest.front());
  if (state > RunState::suspended) return std::nullopt;
  if (state != RunState::unset) settings.suspended = state == RunState::suspended;
  return settings;
}

}  // namespace

ByteVector make_tail(const Guest& guest) {
  const Blueprint& blueprint = guest.blueprint();
  ByteVector runs;
  const std::vector<std::uint32_t> unwritten(guest.versions().empty() ? blueprint.versioned_frames() : 0);
  put_runs(runs, guest.versions().empty() ? unwritten : guest.versions());
  for (const GuestDisk& disk : guest.disks()) put_runs(runs, disk.made());
  put_settings(runs, guest.settings());
  FieldWriter fields;
  fields.put(magic).put(static_cast<std::uint32_t>(runs.size())).put(crc32c(runs)).put_bytes(runs);
  ByteVector contents = fields.take();
  const std::size_t written = contents.size();
  contents.resize(std::max<std::size_t>(written, blueprint.config().device_state.value));
  fill_low_entropy(blueprint.config().seed, MutableByteSpan(contents).subspan(written));
  const qemu_stream::DeviceState device{.name = std::string(section_name), .contents = contents};
  return qemu_stream::make_tail(std::span(&device, 1), blueprint.ram().section_id + 1, description);
}

Result<Remembered> parse_tail(const Blueprint& blueprint, ByteSpan tail) {
  const Failure bad(Errc::bad_stream, "the device state is not that of a modelled guest of this blueprint");
  if (tail.size() < section_head_size + head_size) return bad;
  const std::string_view name = as_text(tail.subspan(6, section_name.size()));
  if (static_cast<qemu_stream::Mark>(tail[0]) != qemu_stream::Mark::section_full || name != section_name) return bad;
  FieldReader fields(tail.subspan(section_head_size));
  const auto head = fields.get<std::uint32_t>();
  const auto length = fields.get<std::uint32_t>();
  const auto crc = fields.get<std::uint32_t>();
  ByteSpan runs = fields.get_bytes(length);
  if (!fields.ok() || head != magic || crc32c(runs) != crc) return bad;
  Remembered remembered;
  auto versions = get_runs(runs, blueprint.versioned_frames());
  if (!versions) return bad;
  remembered.versions = std::move(*versions);
  for (const DiskConfig& disk : blueprint.config().disks) {
    auto made = get_runs(runs, disk.blocks());
    if (!made) return bad;
    remembered.disks.push_back(std::move(*made));
  }
  const auto settings = get_settings(runs);
  if (!settings) return bad;
  remembered.settings = *settings;
  const std::size_t contents = std::max<std::size_t>(head_size + length, blueprint.config().device_state.value);
  constexpr std::size_t footer = 5, end_mark = 1, description_head = 5;
  if (tail.size() != section_head_size + contents + footer + end_mark + description_head + description.size())
    return bad;
  return remembered;
}

Bytes tail_max(const Blueprint& blueprint) {
  std::uint64_t numbers = blueprint.versioned_frames();
  for (const DiskConfig& disk : blueprint.config().disks) numbers += disk.blocks();
  return blueprint.config().device_state + Bytes(15 * numbers + 4096);
}

}  // namespace dwcp::model
