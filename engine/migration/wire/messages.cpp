#include "engine/migration/wire/messages.hpp"

#include <array>

namespace dwcp::migration {
namespace {

constexpr std::size_t text_max = 4096;

// The kind on the wire is the index in Message plus one: the order of the alternatives is part of the format.
constexpr std::array<std::string_view, std::variant_size_v<Message>> names{
    "Offer",     "Accept", "Refuse",  "Missing", "StreamEnd", "Prepared", "Commit",   "Running",
    "CannotRun", "Abort",  "Aborted", "Asking",  "Check",     "Staged",   "Schedule", "Warnings"};

std::string_view clipped(const std::string& text) { return std::string_view(text).substr(0, text_max); }

struct Put {
  FieldWriter& out;
  void operator()(const Offer& m) const {
    out.put(m.version).put_text(m.vm.text).put(m.epoch.value).put_text(m.source.text);
    out.put(m.guest.guest.memory.value).put(m.guest.guest.vcpus).put(m.delta_cache.value).put(m.match_window.value);
    out.put(m.window.has_value());
    if (m.window) out.put_text(m.window->name.vm.text).put(m.window->name.epoch.value).put(m.window->last_batch);
    out.put(static_cast<std::uint8_t>(m.guest.options.movement)).put(m.guest.options.copy_disks);
    out.put(m.guest.options.throttle_max).put_text(m.guest.description);
    if (m.version >= 4) out.put_text(m.guest.guest.uuid).put(m.guest.options.recover);
  }
  void operator()(const Accept& m) const {
    out.put(m.window_from.has_value());
    if (m.window_from) out.put(*m.window_from);
    if (!m.agreed.empty()) out.put_text(m.agreed);
  }
  void operator()(const Refuse& m) const { out.put(m.code).put_text(clipped(m.reason)); }
  void operator()(const Missing& m) const {
    out.put(static_cast<std::uint32_t>(m.pages.size()));
    for (const auto& p : m.pages) out.put(p.block).put(p.page.value).put(p.version.value);
  }
  void operator()(const StreamEnd& m) const { out.put(m.digest_low).put(m.digest_high).put(m.tail_bytes); }
  void operator()(const Prepared& m) const { out.put(m.epoch.value); }
  void operator()(const Commit& m) const { out.put_text(m.vm.text).put(m.epoch.value); }
  void operator()(const Running& m) const {
    out.put(m.epoch.value);
    if (m.warnings_follow) out.put(true);
  }
  void operator()(const Warnings& m) const {
    const std::size_t count = std::min(m.texts.size(), Warnings::texts_max);
    out.put(static_cast<std::uint8_t>(count));
    for (std::size_t i = 0; i < count; ++i) out.put_text(clipped(m.texts[i]));
  }
  void operator()(const CannotRun& m) const { out.put(m.epoch.value).put_text(clipped(m.reason)); }
  void operator()(const Abort& m) const { out.put_text(m.vm.text).put(m.epoch.value); }
  void operator()(const Aborted& m) const { out.put(m.epoch.value); }
  void operator()(const Check& m) const {
    (*this)(m.offer);
    if (!m.index.empty()) out.put_text(m.index);
  }
  void operator()(const Staged&) const {}
  void operator()(const Schedule& m) const { out.put(static_cast<std::uint8_t>(m.is_due)); }
  void operator()(const Asking& m) const { out.put_text(m.vm.text).put(m.epoch.value); }
};

std::string text(FieldReader& in) { return std::string(in.get_text()); }
Epoch epoch(FieldReader& in) { return Epoch(in.get<std::uint64_t>()); }

// Whether an optional part follows: 0 or 1, or there is no answer.
std::optional<bool> get_presence(FieldReader& in) {
  const auto value = in.get<std::uint8_t>();
  return value > 1 ? std::nullopt : std::optional(value == 1);
}
Failure bad_presence(const char* message) {
  return {Errc::protocol_error,
          std::string("the kept window of ") + message + " is neither present (1) nor absent (0)"};
}

Result<Message> get_offer(FieldReader& in) {
  Offer m;
  m.version = in.get<std::uint16_t>();
  if (m.version < conversation_oldest || m.version > conversation_version)
    return Failure(Errc::version_mismatch, "the peer speaks migration version " + std::to_string(m.version) +
                                               ", this agent versions " + std::to_string(conversation_oldest) + " to " +
                                               std::to_string(conversation_version));
  m.vm = VmId(text(in));
  m.epoch = epoch(in);
  m.source = NodeId(text(in));
  m.guest.guest.memory = Bytes(in.get<std::uint64_t>());
  m.guest.guest.vcpus = in.get<std::uint32_t>();
  m.delta_cache = Bytes(in.get<std::uint64_t>());
  m.match_window = Bytes(in.get<std::uint64_t>());
  const auto has_window = get_presence(in);
  if (!has_window) return bad_presence("an Offer");
  if (*has_window) {
    Offer::Window& window = m.window.emplace();
    window.name.vm = VmId(text(in));
    window.name.epoch = epoch(in);
    window.last_batch = in.get<std::uint64_t>();
  }
  const auto movement = in.get<std::uint8_t>();
  const auto copy_disks = in.get<std::uint8_t>();
  m.guest.options.movement = static_cast<Movement>(movement);
  m.guest.options.copy_disks = copy_disks == 1;
  m.guest.options.throttle_max = in.get<std::uint32_t>();
  m.guest.description = text(in);
  std::uint8_t recover = 0;
  if (m.version >= 4) {
    m.guest.guest.uuid = text(in);
    recover = in.get<std::uint8_t>();
    m.guest.options.recover = recover == 1;
  }
  const unsigned movements = m.version >= 5 ? 3 : 2;
  if (in.ok() && (movement < 1 || movement > movements || copy_disks > 1 || recover > 1))
    return Failure(Errc::protocol_error, "an Offer has movement " + std::to_string(movement) + ", copy_disks " +
                                             std::to_string(copy_disks) + " and recover " + std::to_string(recover) +
                                             "; expected movement 1 to " + std::to_string(movements) +
                                             ", and 0 or 1 for the flags");
  return Message(std::move(m));
}

Result<Message> get_missing(FieldReader& in) {
  const auto count = in.get<std::uint32_t>();
  if (count > missing_pages_max)
    return Failure(Errc::protocol_error, "a Missing message lists " + std::to_string(count) +
                                             " pages; the maximum is " + std::to_string(missing_pages_max));
  Missing m;
  for (std::uint32_t i = 0; i < count && in.ok(); ++i) {
    const auto block = in.get<std::uint32_t>();
    const auto page = in.get<std::uint64_t>();
    m.pages.push_back({block, PageIndex(page), Version(in.get<std::uint64_t>())});
  }
  return Message(std::move(m));
}

Result<Message> get_warnings(FieldReader& in) {
  const auto count = in.get<std::uint8_t>();
  if (count > Warnings::texts_max)
    return Failure(Errc::protocol_error, "a Warnings message has " + std::to_string(count) + " texts; the maximum is " +
                                             std::to_string(Warnings::texts_max));
  Warnings m;
  for (unsigned i = 0; i < count; ++i) m.texts.push_back(text(in));
  return Message(std::move(m));
}

template <class T>
T with_vm(FieldReader& in) {
  T m;
  m.vm = VmId(text(in));
  m.epoch = epoch(in);
  return m;
}

Result<Message> get(std::size_t index, FieldReader& in) {
  switch (index) {
    case 0:
      return get_offer(in);
    case 1: {
      const auto has_window = get_presence(in);
      if (!has_window) return bad_presence("an Accept");
      Accept m;
      if (*has_window) m.window_from = in.get<std::uint64_t>();
      if (in.ok() && !in.at_end()) {
        m.agreed = text(in);
        if (m.agreed.empty()) return Failure(Errc::protocol_error, "an Accept ends with an empty answer");
      }
      return Message(std::move(m));
    }
    case 2: {
      const auto code = in.get<std::uint32_t>();
      return Message(Refuse{code, text(in)});
    }
    case 3:
      return get_missing(in);
    case 4: {
      StreamEnd m;
      m.digest_low = in.get<std::uint64_t>();
      m.digest_high = in.get<std::uint64_t>();
      m.tail_bytes = in.get<std::uint64_t>();
      return Message(m);
    }
    case 5:
      return Message(Prepared{epoch(in)});
    case 6:
      return Message(with_vm<Commit>(in));
    case 7: {
      const Running m{epoch(in), !in.at_end()};
      if (in.ok() && m.warnings_follow && in.get<std::uint8_t>() != 1)
        return Failure(Errc::protocol_error, "Running has a wrong length, or a flag other than 1");
      return Message(m);
    }
    case 8: {
      const Epoch e = epoch(in);
      return Message(CannotRun{e, text(in)});
    }
    case 9:
      return Message(with_vm<Abort>(in));
    case 10:
      return Message(Aborted{epoch(in)});
    case 11:
      return Message(with_vm<Asking>(in));
    case 13:
      return Message(Staged{});
    case 14: {
      const auto is_due = get_presence(in);
      if (!is_due) return Failure(Errc::protocol_error, "a Schedule is neither due (1) nor waiting (0)");
      return Message(Schedule{*is_due});
    }
    case 15:
      return get_warnings(in);
    default: {
      auto offer = get_offer(in);
      if (!offer) return offer;
      Check m{std::get<Offer>(std::move(*offer))};
      if (in.at_end()) return Message(std::move(m));
      m.index = text(in);
      if (m.index.empty()) return Failure(Errc::protocol_error, "a Check ends with an empty request");
      return Message(std::move(m));
    }
  }
}

}  // namespace

ByteVector encode(const Message& message) {
  FieldWriter out;
  out.put(static_cast<std::uint8_t>(message.index() + 1));
  std::visit(Put{out}, message);
  return out.take();
}

Result<Message> decode(ByteSpan bytes) {
  FieldReader in(bytes);
  const auto kind = in.get<std::uint8_t>();
  if (kind == 0 || kind > names.size())
    return Failure(Errc::protocol_error, "unknown migration message of kind " + std::to_string(kind));
  auto message = get(kind - 1, in);
  if (message && (!in.ok() || !in.at_end()))
    return Failure(Errc::protocol_error,
                   std::string(names[kind - 1]) + " has a wrong length of " + std::to_string(bytes.size()) + " bytes");
  return message;
}

std::string_view name_of(const Message& message) { return names[message.index()]; }

}  // namespace dwcp::migration
