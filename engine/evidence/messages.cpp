#include "engine/evidence/messages.hpp"

namespace dwcp::evidence {

void EvidenceNote::describe(fields::Table& field) {
  field.response("EvidenceNote", "A finding or a gap.");
  field("item", item, "Its topic, such as residency.");
  field("text", text, "Its description.");
}

void EvidenceFile::describe(fields::Table& field) {
  field.response("EvidenceFile", "A file of a bundle.");
  field("name", name, "Its name.");
  field("content", content, "UTF-8.");
}

void Evidence::describe(fields::Table& field) {
  field.response("Evidence", "An evidence bundle. Save its files in one directory, unchanged.");
  field("signer", signer, "The host that signed it; empty if that has no certificate.");
  field("cluster", cluster, "The cluster's name.");
  field("from", from, "The start of the period.").timestamp();
  field("to", to, "Its end.").timestamp();
  field("findings", findings, "What the records show to be wrong.");
  field("gaps", gaps, "What they cannot show.");
  field("files", files, "The bundle.");
}

void AuditEntry::describe(fields::Table& field) {
  field.response("AuditEntry", "A line of the audit log.");
  field("entry", entry, "Its number.");
  field("time", time, "When.").timestamp();
  field("who", who, "The user.");
  field("role", role, "Empty on the control socket.");
  field("from", from, "The client's address.");
  field("what", what, "The request or event.");
  field("about", about, "Its details.");
  field("status", status, "The HTTP status; 0 for an event.");
  field("digest", digest, "Its link in the hash chain.");
}

void Software::describe(fields::Table& field) {
  field.response("Software", "A package or library.");
  field("type", type, "library, application or operating-system.");
  field("name", name, "Its name.");
  field("version", version, "Empty if unknown.");
  field("purl", purl, "Its package URL; empty if unknown.");
}

void HostEvidence::describe(fields::Table& field) {
  field.response("HostEvidence", "One host's audit log and software.");
  field("damage", damage, "Where the log's hash chain is broken; empty if it is intact.");
  field("rotated_until", rotated_until, "Rotation has deleted the entries before this time; empty if none.");
  field("entries", entries, "Those of the period, up to 50001.");
  field("software", software, "The agent's libraries, and the hypervisor.");
}

}  // namespace dwcp::evidence
