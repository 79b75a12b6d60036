#include "engine/api/messages/security.hpp"

namespace dwcp::api::v1 {

void RevokedName::describe(fields::Table& field) {
  field.response("RevokedName", "All certificates of one name, up to a time of issue.");
  field("name", name, "A host or user.");
  field("issued_until", issued_until, "Seconds since 1970.").range(0, 1e11);
}

void Pki::describe(fields::Table& field) {
  field.response("Pki", "Revocations, and the progress of a CA rotation.");
  field("rotation", rotation, "The phase of the last rotation.")
      .one_of("none|trusting|reissuing|reissued|retiring|done");
  field("waiting_for", waiting_for, "Hosts that have not completed this phase.");
  field("revoked_serials", revoked_serials, "In hexadecimal.");
  field("revoked_names", revoked_names, "Hosts and users.");
}

void RevocationRequest::describe(fields::Table& field) {
  field.request("RevocationRequest", "Exactly one of name and serial.");
  field("name", name, "A host or user: all certificates issued so far.");
  field("serial", serial, "One certificate, in hexadecimal.");
}

void RenewalRequest::describe(fields::Table& field) {
  field.request("RenewalRequest", "A host asks for a successor to the certificate of its connection.");
  field("addresses", addresses, "DNS names and IP addresses.");
  field("with_role", with_role, "The certificate names the role host.");
}

void Renewal::describe(fields::Table& field) {
  field.response("Renewal", "A renewed certificate.");
  field("certificate", certificate, "PEM, for the same key.");
}

void JoinRequest::describe(fields::Table& field) {
  field.request("JoinRequest", "A request to join the cluster.");
  field("node", node, "The new host's name.").required().length(1, 255);
  field("request", request, "Certificate signing request: PKCS #10 in PEM, signed by an Ed25519 key.").required();
  field("addresses", addresses, "DNS names and IP addresses for its certificate.").items(0, 16);
  field("edge", edge, "Join as an edge host; it must match the invitation.");
}

void Membership::describe(fields::Table& field) {
  field.response("Membership", "Credentials and settings for a new member.");
  field("cluster", cluster, "The cluster's name.").required();
  field("node", node, "The new host's name.");
  field("host", host, "The responding host, which is the new host's first peer.").required();
  field("certificate", certificate, "PEM.").required();
  field("authorities", authorities, "Trusted CA certificates, in PEM.").required();
}

void EdgeHost::describe(fields::Table& field) {
  field.response("EdgeHost", "An enrolled edge host.");
  field("name", name, "Host name.");
  field("site", site, "The site in its certificate.");
  field("connected", connected, "It has at least one gateway.");
  field("gateways", gateways, "The core hosts that it is connected to.");
  field("public_address", public_address, "Its last address outside the NAT; empty if it has never connected.");
  field("offline_since", offline_since, "Null if it is connected, or has never been.");
  field("guests", guests, "Guests in its last report.");
}

void EdgeStatus::describe(fields::Table& field) {
  field.response("EdgeStatus", "The edge network, as this host sees it.");
  field("role", role, "This host's role.").one_of("core|edge");
  field("site", site, "This host's site.");
  field("gateways", gateways, "On an edge host: the core hosts that it is connected to.");
  field("uplink_error", uplink_error, "On an edge host: why it is offline; otherwise empty.");
  field("relayed_bytes", relayed, "On a core host: traffic between edge hosts since the agent started.");
  field("hosts", hosts, "On a core host: all edge hosts.");
}

void EdgePermit::describe(fields::Table& field) {
  field.response("EdgePermit", "Allows an edge host to send one guest out of its site.");
  field("from", from, "The edge host.");
  field("to", to, "The destination.");
  field("guest", guest, "The guest's name.");
  field("uuid", uuid, "The guest's UUID.");
}

}  // namespace dwcp::api::v1
