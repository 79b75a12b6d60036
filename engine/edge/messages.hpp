// The messages of a link: the index in `Message` as u8, then the fields as engine/replication/fields.hpp encodes them.
#pragma once

#include <chrono>
#include <string>
#include <variant>
#include <vector>

#include "engine/replication/fields.hpp"

namespace dwcp::edge {

using WallTime = std::chrono::sys_seconds;
using Addresses = std::vector<std::string>;  // ADDRESS:PORT

constexpr std::size_t message_size_max = KiB(256).value;
constexpr std::size_t report_size_max = KiB(128).value, state_size_max = MiB(1).value;  // compressed, and plain

struct Ping {
  bool is_reply = false;
};

// Opens an uplink.
struct Hello {
  Addresses lan;
};

// Opens a feed from a gateway to another core host, which answers with its own.
struct CoreHost {
  std::string name;
  Addresses addresses;
  bool gateway = false;
  friend bool operator==(const CoreHost&, const CoreHost&) = default;
};

struct EdgeHost {
  std::string name, site;
  std::string serial;  // of its certificate
  WallTime issued{};
  Addresses lan = {};
  friend bool operator==(const EdgeHost&, const EdgeHost&) = default;
};

struct RevokedName {
  std::string name;
  WallTime until{};
  friend bool operator==(const RevokedName&, const RevokedName&) = default;
};

struct Rotation {
  std::string announcement;  // of a new CA; empty: none, or the gateway has no quorum
  bool trusted_everywhere = false;
  friend bool operator==(const Rotation&, const Rotation&) = default;
};

// Everything that an edge host learns about the cluster.
struct Roster {
  std::vector<CoreHost> core;
  std::vector<EdgeHost> peers;  // of its own site
  std::vector<std::string> revoked_serials;
  std::vector<RevokedName> revoked_names;
  Rotation rotation;
  friend bool operator==(const Roster&, const Roster&) = default;
};

struct Report {
  std::uint64_t run = 0, sequence = 0;  // the first is random for each run of the agent
  std::string rotation_stage;
  ByteVector state;  // from compress_state()
};

// What a core host knows of an edge host.
struct Record {
  EdgeHost host;
  std::string public_address = {};
  WallTime last_seen{}, reported{};  // zero: never
  Report report = {};
};

// On a feed.
struct Update {
  Record record;
  bool attached = false;  // to the sender
};

// Asks `edge` to connect to `core` and send Attach. A gateway passes it from a feed to the uplink.
struct DialBack {
  std::string edge, core;
  std::string requester;  // the edge host that is being relayed; empty: the core host itself
  std::uint64_t token = 0;
};

// After Attach, and after a successful Reply to Relay, the TCP connection carries the tunnel's bytes without this TLS.
struct Attach {
  std::uint64_t token = 0;
};
struct Relay {
  std::string edge;
};

// Asks for a new certificate, which is the detail of the Reply.
struct Renew {};

struct Reply {
  bool ok = false;
  std::string detail = {};
};

using Message = std::variant<Ping, Hello, CoreHost, Roster, Report, Update, DialBack, Attach, Relay, Renew, Reply>;

inline auto fields_of(Ping& m) { return std::tie(m.is_reply); }
inline auto fields_of(Hello& m) { return std::tie(m.lan); }
inline auto fields_of(CoreHost& m) { return std::tie(m.name, m.addresses, m.gateway); }
inline auto fields_of(EdgeHost& m) { return std::tie(m.name, m.site, m.serial, m.issued, m.lan); }
inline auto fields_of(RevokedName& m) { return std::tie(m.name, m.until); }
inline auto fields_of(Rotation& m) { return std::tie(m.announcement, m.trusted_everywhere); }
inline auto fields_of(Roster& m) { return std::tie(m.core, m.peers, m.revoked_serials, m.revoked_names, m.rotation); }
inline auto fields_of(Report& m) { return std::tie(m.run, m.sequence, m.rotation_stage, m.state); }
inline auto fields_of(Record& m) { return std::tie(m.host, m.public_address, m.last_seen, m.reported, m.report); }
inline auto fields_of(Update& m) { return std::tie(m.record, m.attached); }
inline auto fields_of(DialBack& m) { return std::tie(m.edge, m.core, m.requester, m.token); }
inline auto fields_of(Attach& m) { return std::tie(m.token); }
inline auto fields_of(Relay& m) { return std::tie(m.edge); }
inline auto fields_of(Renew&) { return std::tie(); }
inline auto fields_of(Reply& m) { return std::tie(m.ok, m.detail); }

ByteVector encode(const Message& message);
// Errors: protocol_error.
Result<Message> decode(ByteSpan bytes);

// Errors: out_of_budget.
Result<ByteVector> compress_state(std::string_view json);
// Errors: protocol_error.
Result<std::string> expand_state(ByteSpan compressed);

}  // namespace dwcp::edge
