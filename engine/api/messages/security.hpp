// Certificates, joining, and edge hosts.
#pragma once

#include "engine/api/messages/operation.hpp"
#include "engine/security/revocation.hpp"

namespace dwcp::api::v1 {

struct RevokedName {
  std::string name = {};
  std::uint64_t issued_until = 0;
  void describe(fields::Table& field);
};

struct Pki {
  std::string rotation = {};
  std::vector<std::string> waiting_for = {}, revoked_serials = {};
  std::vector<RevokedName> revoked_names = {};
  void describe(fields::Table& field);
};

struct RevocationRequest {
  std::string name = {}, serial = {};
  void describe(fields::Table& field);
};

struct RenewalRequest {
  std::vector<std::string> addresses = {};
  bool with_role = false;
  void describe(fields::Table& field);
};

struct Renewal {
  std::string certificate = {};
  void describe(fields::Table& field);
};

struct JoinRequest {
  std::string node = {}, request = {};
  std::vector<std::string> addresses = {};
  bool edge = false;
  void describe(fields::Table& field);
};

struct Membership {
  std::string cluster = {}, node = {}, host = {}, certificate = {}, authorities = {};
  void describe(fields::Table& field);
};

struct EdgeHost {
  std::string name = {}, site = {};
  bool connected = false;
  std::vector<std::string> gateways = {};
  std::string public_address = {};
  std::optional<Timestamp> offline_since = {};
  std::uint64_t guests = 0;
  void describe(fields::Table& field);
};

struct EdgeStatus {
  std::string role = {}, site = {};
  std::vector<std::string> gateways = {};
  std::string uplink_error = {};
  Bytes relayed{0};
  std::vector<EdgeHost> hosts = {};
  void describe(fields::Table& field);
};

struct EdgePermit {
  std::string from = {}, to = {}, guest = {}, uuid = {};
  void describe(fields::Table& field);
};

// For a Pki or a Backup.
template <class Message>
void add_revocations(Message& message, const security::Revocations& revocations) {
  message.revoked_serials.assign(revocations.serials.begin(), revocations.serials.end());
  for (const auto& [name, until] : revocations.names)
    message.revoked_names.push_back({name, static_cast<std::uint64_t>(until.time_since_epoch().count())});
}

inline constexpr Operation<Pki> get_pki("getPki", "GET /v1/pki", Role::viewer, 200,
                                        "Revocations, and the progress of a CA rotation");
inline constexpr Operation<Pki, RevocationRequest> revoke_certificates("revokeCertificates", "POST /v1/pki/revocations",
                                                                       Role::admin, 200,
                                                                       "Revokes certificates on all hosts");
inline constexpr Operation<Renewal, RenewalRequest> renew_certificate(
    "renewCertificate", "POST /v1/pki/renewals", Role::admin, 200, "For agents only: renews the caller's certificate");
inline constexpr Operation<Pki, None, AgentChoice> start_rotation(
    "startRotation", "POST /v1/pki/rotation", Role::admin, 202,
    "Creates a new CA on this host, and reissues all host certificates");
inline constexpr Operation<Pki> finish_rotation("finishRotation", "POST /v1/pki/rotation/finish", Role::admin, 202,
                                                "Ends the trust in all other CAs");
inline constexpr Operation<Membership, JoinRequest> join_cluster(
    "joinCluster", "POST /v1/join", Role::unsaid, 201,
    "Adds a host that authenticates with an invitation instead of a certificate");
inline constexpr Operation<EdgeStatus> get_edge_status("getEdgeStatus", "GET /v1/edge", Role::viewer, 200,
                                                       "The edge hosts, or the uplink of this edge host");
inline constexpr Operation<EdgePermit, EdgePermit> create_edge_permit(
    "createEdgePermit", "POST /v1/edge/permits", Role::admin, 201,
    "For agents only: allows an edge host to send one guest");

}  // namespace dwcp::api::v1
