#include "engine/evidence/bundle.hpp"

#include "engine/evidence/formats.hpp"
#include "engine/node/state/calendar.hpp"
#include "engine/security/detached_signature.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::evidence {
namespace {

constexpr int bundle_format = 1;
constexpr const char *records_file = "evidence.json", *manifest_file = "SHA256SUMS", *signature_file = "SHA256SUMS.sig",
                     *signer_file = "signer.pem";

std::string file_text(const Json& json) { return json.dump(1, ' ', false, Json::error_handler_t::replace) + "\n"; }

// As sha256sum writes it.
std::string manifest_line(const std::string& name, const std::string& content) {
  return security::sha256(content) + "  " + name + "\n";
}

Json records_json(const Sources& sources, const std::vector<Item>& items) {
  Json json{{"format", bundle_format},
            {"notice", disclaimer},
            {"cluster", sources.cluster},
            {"collector", sources.collector},
            {"created", node::to_text(sources.created)},
            {"from", node::to_text(sources.query.period.from)},
            {"to", node::to_text(sources.query.period.to)}};
  for (const Item& item : items)
    json["items"][item.id] = {{"title", item.title},       {"about", item.about}, {"controls", item.controls},
                              {"findings", item.findings}, {"gaps", item.gaps},   {"records", item.records}};
  return json;
}

Evidence bundle_summary(const Json& records, const std::string& signer) {
  Evidence summary{signer, records.at("cluster"), records.at("from"), records.at("to")};
  for (const auto& item : records.at("items").items()) {
    for (const Json& text : item.value().at("findings")) summary.findings.push_back({item.key(), text});
    for (const Json& text : item.value().at("gaps")) summary.gaps.push_back({item.key(), text});
  }
  return summary;
}

void check_manifest(std::string manifest, const Files& files) {
  for (const auto& [name, content] : files) {
    const std::string line = manifest_line(name, content);
    const std::size_t at = manifest.find(line);
    if (at == std::string::npos) throw Error(Errc::untrusted, name + " was changed or added after signing");
    manifest.erase(at, line.size());
  }
  if (manifest.empty()) return;
  const std::string line = manifest.substr(0, manifest.find('\n'));
  throw Error(Errc::untrusted, line.substr(line.rfind(' ') + 1) + " is missing");
}

}  // namespace

Evidence make_bundle(const history::Observations& observations, const Sources& sources,
                     const security::Credentials* credentials) {
  std::vector<Item> items = assess(observations, sources);
  if (!credentials)
    items.front().gaps.emplace_back("The bundle is not signed, because its collector has no certificate");
  const Json records = records_json(sources, items);
  Files files{{records_file, file_text(records)},
              {"report.html", html_report(sources, items)},
              {"sbom.cdx.json", file_text(sbom(sources))}};
  files["oscal.json"] = file_text(oscal_results(sources, items, security::sha256(files[records_file])));
  if (credentials) files[signer_file] = security::certificate_chain(*credentials);
  std::string manifest;
  Bytes size{0};
  for (const auto& [name, content] : files) {
    manifest += manifest_line(name, content);
    size += Bytes(content.size());
  }
  if (size > bundle_size_max)
    throw Error(Errc::bad_value, "the bundle has " + to_string(size) + ", and the limit is " +
                                     to_string(bundle_size_max) + "; choose a shorter period");
  files[manifest_file] = manifest;
  if (credentials) files[signature_file] = security::sign_detached(*credentials, manifest) + "\n";
  Evidence bundle = bundle_summary(records, credentials ? sources.collector : "");
  for (auto& [name, content] : files) bundle.files.push_back({name, std::move(content)});
  return bundle;
}

Evidence verify_bundle(Files files, const std::string& authorities_pem) {
  for (const std::string name : {records_file, manifest_file, signature_file, signer_file})
    if (!files.contains(name)) throw Error(Errc::untrusted, name + " is missing");
  const std::string manifest = files.extract(manifest_file).mapped(),
                    signature = files.extract(signature_file).mapped();
  check_manifest(manifest, files);
  try {
    // Not the ordered type: it copies nested values recursively, and this text is not authenticated yet.
    const auto claimed = nlohmann::json::parse(files[records_file]);
    const auto created = node::parse_timestamp(claimed.at("created").get<std::string>());
    if (claimed.at("format") != bundle_format || !created)
      throw Error(Errc::untrusted, "the bundle has an unknown format; verify it with a newer dwcp");
    const security::PeerName signer = security::verify_detached(
        manifest, signature, files[signer_file], authorities_pem, std::chrono::floor<std::chrono::seconds>(*created));
    if (claimed.at("cluster") != signer.cluster)
      throw Error(Errc::untrusted, "the signer belongs to another cluster, '" + signer.cluster + "'");
    return bundle_summary(Json::parse(files[records_file]), signer.node.text);
  } catch (const Json::exception& error) {
    throw Error(Errc::untrusted, std::string(records_file) + " is not valid: " + error.what());
  }
}

}  // namespace dwcp::evidence
