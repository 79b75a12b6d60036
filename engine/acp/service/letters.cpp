#include "engine/acp/service/letters.hpp"

#include "engine/acp/service/roster.hpp"

namespace dwcp::acp {
namespace {

template <class... Cases>
struct Overloaded : Cases... {
  using Cases::operator()...;
};

void put(FieldWriter& out, const Membership& who) { out.put(who.registry).put(who.life).put(who.self.value); }

Membership membership(FieldReader& in) {
  Membership who;
  who.registry = in.get<std::uint64_t>();
  who.life = in.get<std::uint32_t>();
  who.self = raft::MemberId(in.get<std::uint64_t>());
  return who;
}

void put(FieldWriter& out, const News& news) {
  put(out, news.membership);
  out.put_text(news.leader.text).put(news.term).put(news.decided.value);
  out.put(static_cast<std::uint32_t>(news.hosts.size()));
  for (const HostStatus& host : news.hosts)
    out.put_text(host.host.text)
        .put(static_cast<std::uint8_t>(host.part))
        .put(std::uint8_t{host.witness})
        .put(host.durable)
        .put(std::int64_t{host.silent_for.count()});
}

News news(FieldReader& in) {
  News news;
  news.membership = membership(in);
  news.leader = NodeId(std::string(in.get_text()));
  news.term = in.get<std::uint64_t>();
  news.decided = raft::Index(in.get<std::uint64_t>());
  const auto count = in.get<std::uint32_t>();
  for (std::uint32_t i = 0; i < count && i < Roster::hosts_max && in.ok(); ++i) {
    HostStatus host;
    host.host = NodeId(std::string(in.get_text()));
    host.part = static_cast<Part>(std::min<std::uint8_t>(in.get<std::uint8_t>(), 3));
    host.witness = in.get<std::uint8_t>() != 0;
    host.durable = in.get<std::uint64_t>();
    host.silent_for = Duration(in.get<std::int64_t>());
    news.hosts.push_back(std::move(host));
  }
  return news;
}

void put(FieldWriter& out, const Letter& letter) {
  std::visit(
      Overloaded{[&](const Greeting& it) {
                   out.put(it.version).put(it.process);
                   put(out, it.membership);
                   out.put(std::uint8_t{it.witness}).put(std::uint8_t{it.serves}).put(std::uint8_t{it.troubled});
                   if (it.log != 1) out.put(it.log);
                 },
                 [&](const Word& it) {
                   const ByteVector message = raft::encode(it.message);
                   out.put(static_cast<std::uint32_t>(message.size())).put_bytes(message);
                   out.put_bytes(it.state.bytes());
                 },
                 [&](const Errand& it) { out.put(it.id).put(std::uint8_t{it.last_hop}).put_bytes(it.entry.bytes()); },
                 [&](const Question& it) { out.put(it.id); },
                 [&](const Reply& it) {
                   out.put(it.id).put(std::uint8_t{it.decided}).put(it.index.value);
                   out.put_bytes(it.answer.bytes());
                 },
                 [](const Follow&) {}, [&](const Whole& it) { out.put_bytes(it.state.bytes()); },
                 [&](const Decided& it) {
                   for (const raft::Entry& entry : it.entries)
                     out.put(entry.index.value)
                         .put(static_cast<std::uint32_t>(entry.data.size()))
                         .put_bytes(entry.data.bytes());
                 },
                 [&](const News& it) { put(out, it); }, [&](const Invitation& it) { put(out, it.membership); },
                 [&](const Ballot& it) { out.put_bytes(it.message.bytes()); },
                 [&](const Bequest& it) { out.put_bytes(it.legacy.bytes()); }},
      letter);
}

// What `in` has not read of `body`.
Slice rest(const Slice& body, const FieldReader& in) {
  const std::size_t left = in.rest().size();
  return body.sub(body.size() - left, left);
}

std::optional<Letter> parse(std::size_t kind, const Slice& body) {
  FieldReader in(body.bytes());
  Letter letter;
  switch (kind) {
    case 0: {
      Greeting it;
      it.version = in.get<std::uint16_t>();
      it.process = in.get<std::uint64_t>();
      it.membership = membership(in);
      it.witness = in.get<std::uint8_t>() != 0;
      it.serves = in.get<std::uint8_t>() != 0;
      it.troubled = in.get<std::uint8_t>() != 0;
      if (!in.at_end()) it.log = in.get<std::uint64_t>();
      letter = it;
      break;
    }
    case 1: {
      Word it;
      const auto size = in.get<std::uint32_t>();
      if (!in.ok() || size > in.rest().size()) return std::nullopt;
      auto message = raft::decode(rest(body, in).sub(0, size));
      if (!message) return std::nullopt;
      it.message = std::move(*message);
      in.get_bytes(size);
      it.state = rest(body, in);
      letter = std::move(it);
      break;
    }
    case 2: {
      Errand it;
      it.id = in.get<std::uint64_t>();
      it.last_hop = in.get<std::uint8_t>() != 0;
      it.entry = rest(body, in);
      letter = std::move(it);
      break;
    }
    case 3:
      letter = Question{in.get<std::uint64_t>()};
      break;
    case 4: {
      Reply it;
      it.id = in.get<std::uint64_t>();
      it.decided = in.get<std::uint8_t>() != 0;
      it.index = raft::Index(in.get<std::uint64_t>());
      it.answer = rest(body, in);
      letter = std::move(it);
      break;
    }
    case 5:
      letter = Follow{};
      break;
    case 6:
      letter = Whole{body};
      break;
    case 7: {
      Decided it;
      while (in.ok() && !in.at_end()) {
        raft::Entry entry;
        entry.index = raft::Index(in.get<std::uint64_t>());
        const auto size = in.get<std::uint32_t>();
        if (!in.ok() || size > in.rest().size()) return std::nullopt;
        entry.data = rest(body, in).sub(0, size);
        in.get_bytes(size);
        it.entries.push_back(std::move(entry));
      }
      letter = std::move(it);
      break;
    }
    case 8:
      letter = news(in);
      break;
    case 9:
      letter = Invitation{membership(in)};
      break;
    case 10:
      letter = Ballot{body};
      break;
    case 11:
      letter = Bequest{body};
      break;
    default:
      return std::nullopt;
  }
  if (!in.ok()) return std::nullopt;
  return letter;
}

}  // namespace

ByteVector encode(const Letter& letter) {
  FieldWriter out;
  out.put(static_cast<std::uint8_t>(letter.index())).put(std::uint32_t{0});
  put(out, letter);
  ByteVector bytes = out.take();
  store_le(bytes.data() + 1, static_cast<std::uint32_t>(bytes.size() - 5));
  return bytes;
}

Result<Letter> take_letter(Slice& bytes) {
  FieldReader in(bytes.bytes());
  const auto kind = in.get<std::uint8_t>();
  const auto size = in.get<std::uint32_t>();
  std::optional<Letter> letter;
  if (in.ok() && size <= in.rest().size()) letter = parse(kind, bytes.sub(5, size));
  if (!letter)
    return Failure(Errc::protocol_error, "a registry message of kind " + std::to_string(kind) + " and " +
                                             std::to_string(size) + " bytes cannot be parsed");
  bytes.remove_prefix(5 + size);
  return std::move(*letter);
}

}  // namespace dwcp::acp
