// The evidence as documents. Pure.
#pragma once

#include "engine/evidence/evidence.hpp"

namespace dwcp::evidence {

// One file without scripts.
std::string html_report(const Sources& sources, const std::vector<Item>& items);
// OSCAL assessment results. `digest`: the SHA-256 of evidence.json.
Json oscal_results(const Sources& sources, const std::vector<Item>& items, const std::string& digest);
// CycloneDX.
Json sbom(const Sources& sources);

}  // namespace dwcp::evidence
