// The API's objects `Evidence` and `HostEvidence`.
#pragma once

#include "engine/fields/json.hpp"

namespace dwcp::evidence {

struct EvidenceNote {
  std::string item = {}, text = {};
  void describe(fields::Table& field);
};

struct EvidenceFile {
  std::string name = {}, content = {};
  void describe(fields::Table& field);
};

struct Evidence {
  std::string signer = {}, cluster = {}, from = {}, to = {};
  std::vector<EvidenceNote> findings = {}, gaps = {};
  std::vector<EvidenceFile> files = {};
  void describe(fields::Table& field);
};

struct AuditEntry {
  std::uint64_t entry = 0;
  std::string time = {}, who = {}, role = {}, from = {}, what = {}, about = {};
  std::uint64_t status = 0;
  std::string digest = {};
  void describe(fields::Table& field);
};

struct Software {
  std::string type = {}, name = {}, version = {}, purl = {};
  void describe(fields::Table& field);
};

struct HostEvidence {
  std::string damage = {}, rotated_until = {};
  std::vector<AuditEntry> entries = {};
  std::vector<Software> software = {};
  void describe(fields::Table& field);
};

}  // namespace dwcp::evidence
