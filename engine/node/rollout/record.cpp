// The encoding: layout u8, the hosts' names as one zstd frame, then the fields in the order of visit_rollout(). It is
// written while agents of two releases run, so a new layout must wait for the cluster version.
#include "engine/node/rollout/record.hpp"

#include <zstd.h>

#include <algorithm>

#include "engine/base/checksum.hpp"

namespace dwcp::node {
namespace {

constexpr std::uint8_t rollout_layout = 1;
constexpr std::size_t host_name_max = 255, names_size_max = Rollout::hosts_max * (host_name_max + 2);

struct RecordWriter {
  FieldWriter out;
  void operator()(const std::string& text) { out.put_text(text); }
  void operator()(Duration time) { out.put(static_cast<std::uint64_t>(time.count())); }
  void operator()(std::unsigned_integral auto number) { out.put(number); }
  void choice(auto value, std::size_t) { out.put(static_cast<std::uint8_t>(value)); }
};

struct RecordReader {
  FieldReader in;
  bool valid = true;
  void operator()(std::string& text) { text = in.get_text(); }
  void operator()(Duration& time) {
    time = Duration(in.get<std::uint64_t>());
    valid = valid && time >= Duration(0) && time <= std::chrono::years(1);
  }
  template <std::unsigned_integral T>
  void operator()(T& number) {
    number = in.get<T>();
  }
  template <class T>
  void choice(T& value, std::size_t count) {
    const auto number = in.get<std::uint8_t>();
    valid = valid && number < count;
    value = static_cast<T>(valid ? number : 0);
  }
};

void visit_rollout(Rollout& rollout, auto& field) {
  const auto fields = [&field](auto&... values) { (field(values), ...); };
  RolloutSpec& spec = rollout.spec;
  fields(rollout.id, spec.hook, spec.rollback_hook, spec.check, spec.window, spec.trial_guest, spec.migration,
         spec.at_once, spec.max_slowdown_percent, spec.soak, spec.timeout, rollout.asked_by, rollout.started_at,
         rollout.reason, rollout.cause, rollout.stage, rollout.coordinator, rollout.term);
  field.choice(spec.wait_for, RolloutSpec::wait_for_names.size());
  field.choice(spec.allow_degraded, 2);
  field.choice(rollout.state, Rollout::state_names.size());
  field.choice(rollout.step, Rollout::step_names.size());
  field.choice(rollout.batch_reverts, 2);
  for (RolloutHost& host : rollout.hosts) {
    field.choice(host.stage, Rollout::stages_max);
    field.choice(host.state, RolloutHost::state_names.size());
    field.choice(host.trial, RolloutHost::trial_names.size());
    field(host.slowdown_percent);
  }
  std::size_t members = rollout.batch.size();
  field.choice(members, RolloutSpec::at_once_max + 1);
  rollout.batch.resize(members);
  for (BatchHost& member : rollout.batch) {
    fields(member.host, member.run, member.boot, member.guest, member.peer, member.baseline.in, member.baseline.out);
    field.choice(member.keep_closed, 2);
    field.choice(member.hook, static_cast<std::size_t>(BatchHost::Hook::checked) + 1);
  }
}

ByteVector pack_names(const std::vector<RolloutHost>& hosts) {
  FieldWriter writer;
  for (const RolloutHost& host : hosts) writer.put_text(host.name);
  const ByteVector plain = writer.take();
  ByteVector packed(ZSTD_compressBound(plain.size()));
  const std::size_t size = ZSTD_compress(packed.data(), packed.size(), plain.data(), plain.size(), ZSTD_CLEVEL_DEFAULT);
  if (ZSTD_isError(size)) throw Error(Errc::internal, std::string("zstd: ") + ZSTD_getErrorName(size));
  packed.resize(size);
  return packed;
}

// Empty if the frame is damaged.
std::vector<RolloutHost> unpack_names(ByteSpan packed) {
  const auto size = ZSTD_getFrameContentSize(packed.data(), packed.size());
  if (size > names_size_max) return {};
  ByteVector plain(size);
  if (ZSTD_decompress(plain.data(), plain.size(), packed.data(), packed.size()) != size) return {};
  std::vector<RolloutHost> hosts;
  for (FieldReader reader(plain); !reader.at_end();) {
    hosts.push_back({std::string(reader.get_text())});
    if (!reader.ok() || hosts.size() > Rollout::hosts_max) return {};
  }
  return hosts;
}

}  // namespace

std::vector<std::string> Rollout::batch_names() const {
  std::vector<std::string> names;
  names.reserve(batch.size());
  for (const BatchHost& member : batch) names.push_back(name_of(member));
  return names;
}

BatchHost* Rollout::in_batch(const std::string& host) {
  const auto found = std::ranges::find_if(batch, [&](const BatchHost& member) { return name_of(member) == host; });
  return found == batch.end() ? nullptr : &*found;
}

const RolloutHost* Rollout::find(const std::string& host) const {
  const auto found = std::ranges::find(hosts, host, &RolloutHost::name);
  return found == hosts.end() ? nullptr : &*found;
}

void Rollout::enter(State next, const std::string& why) {
  state = next;
  reason = why;
  ++term;
}

void Rollout::reject(const std::string& why) {
  if (reverts()) return enter(State::paused, why);
  if (spec.rollback_hook.empty()) return enter(State::paused, "there is no rollback hook, and " + why);
  cause = why;
  enter(State::rolling_back);
}

std::uint64_t name_fingerprint(std::string_view text) { return hash64(as_bytes(text)); }

ByteVector encode_rollout(Rollout rollout) {
  for (std::string* text : {&rollout.reason, &rollout.cause})
    if (text->size() > Rollout::reason_max) text->replace(Rollout::reason_max - 3, std::string::npos, "...");
  const ByteVector names = pack_names(rollout.hosts);
  RecordWriter writer;
  writer.out.put(rollout_layout).put(static_cast<std::uint32_t>(names.size())).put_bytes(names);
  visit_rollout(rollout, writer);
  return writer.out.take();
}

Result<Rollout> decode_rollout(ByteSpan bytes) {
  RecordReader reader{FieldReader(bytes)};
  if (const auto layout = reader.in.get<std::uint8_t>(); layout != rollout_layout)
    return Failure(Errc::version_mismatch,
                   "the rollout record has version " + std::to_string(layout) + "; upgrade this agent");
  Rollout rollout;
  rollout.hosts = unpack_names(reader.in.get_bytes(reader.in.get<std::uint32_t>()));
  visit_rollout(rollout, reader);
  const auto is_listed = [&](const BatchHost& member) { return member.host < rollout.hosts.size(); };
  if (!reader.valid || !reader.in.ok() || !reader.in.at_end() || rollout.hosts.empty() ||
      !std::ranges::all_of(rollout.batch, is_listed))
    return Failure(Errc::protocol_error, "the rollout record in the registry is damaged");
  return rollout;
}

std::size_t encoded_size_max(const Rollout& rollout) {
  Rollout largest = rollout;
  largest.batch.resize(rollout.spec.at_once);
  largest.reason = largest.cause = std::string(Rollout::reason_max, ' ');
  largest.coordinator.resize(host_name_max);
  return encode_rollout(std::move(largest)).size();
}

}  // namespace dwcp::node
