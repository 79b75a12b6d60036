#include <cctype>

#include "engine/base/printable.hpp"
#include "engine/evidence/formats.hpp"
#include "engine/node/state/calendar.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::evidence {
namespace {

// OSCAL's prose is Markdown, and names must not become markup.
std::string markdown_escaped(const std::string& text) {
  std::string escaped;
  for (const char c : printable(text)) {
    if (std::string_view("\\`*_[]{}<>&~^|").contains(c)) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

// "HIPAA 164.312(e)(1)" becomes "hipaa-164-312-e-1". These frameworks have no official OSCAL catalogue.
std::string control_token(const std::string& control) {
  std::string token;
  for (const char c : control) {
    if (std::isalnum(c) != 0)
      token += static_cast<char>(std::tolower(c));
    else if (!token.ends_with('-'))
      token += '-';
  }
  return token.substr(0, token.find_last_not_of('-') + 1);
}

Json list_of(Json one) { return Json::array({std::move(one)}); }

class OscalWriter {
 public:
  OscalWriter(const Sources& sources, std::string digest) : sources_(sources), digest_(std::move(digest)) {}

  Json document(const std::vector<Item>& items) {
    const std::string created = node::to_text(sources_.created);
    const Json metadata{{"title", markdown_escaped("Audit evidence for cluster " + sources_.cluster)},
                        {"last-modified", created},
                        {"version", created},
                        {"oscal-version", "1.1.3"}};
    return {{"assessment-results",
             {{"uuid", uuid()},
              {"metadata", metadata},
              {"import-ap", {{"href", "#" + plan_}}},
              {"results", list_of(result(items))},
              {"back-matter", {{"resources", resources()}}}}}};
  }

 private:
  // Version 4, with the digest as the source of randomness.
  std::string uuid() {
    const std::string hex = security::sha256(digest_ + std::to_string(++uuids_));
    return hex.substr(0, 8) + "-" + hex.substr(8, 4) + "-4" + hex.substr(12, 3) + "-8" + hex.substr(15, 3) + "-" +
           hex.substr(18, 12);
  }

  Json resources() const {
    const Json link{{"href", "evidence.json"},
                    {"media-type", "application/json"},
                    {"hashes", list_of({{"algorithm", "SHA-256"}, {"value", digest_}})}};
    return {{{"uuid", plan_},
             {"title", "Assessment plan"},
             {"description", "dwcp collects a fixed set of items. Point import-ap at your own assessment plan."}},
            {{"uuid", records_}, {"title", "Records"}, {"rlinks", list_of(link)}}};
  }

  Json result(const std::vector<Item>& items) {
    Json json{{"uuid", uuid()},
              {"title", "Evidence collected by dwcp"},
              {"description", disclaimer},
              {"start", node::to_text(sources_.query.period.from)},
              {"end", node::to_text(sources_.query.period.to)}};
    for (const Item& item : items) add(item, json);
    return json;
  }

  Json observation(const std::string& title, const std::string& text, const Item& item) {
    return {{"uuid", uuid()},
            {"title", title},
            {"description", markdown_escaped(text)},
            {"methods", list_of("EXAMINE")},
            {"relevant-evidence", list_of({{"href", "#" + records_}, {"description", "The item " + item.id + "."}})},
            {"collected", node::to_text(sources_.created)}};
  }

  // Only findings have a status: declaring a control satisfied is the assessor's job.
  void add(const Item& item, Json& into) {
    Json observed = observation(item.title, item.about, item), selection{{"description", item.title}};
    for (const std::string& control : item.controls) {
      selection["include-controls"].push_back({{"control-id", control_token(control)}});
      observed["props"].push_back({{"name", "supports"}, {"ns", "urn:dwcp:oscal"}, {"value", control}});
    }
    if (!item.controls.empty()) into["reviewed-controls"]["control-selections"].push_back(selection);
    into["observations"].push_back(observed);
    for (const std::string& gap : item.gaps)
      into["observations"].push_back(observation("Gap: " + item.title, gap, item));
    const Json target{{"type", "objective-id"}, {"target-id", item.id}, {"status", {{"state", "not-satisfied"}}}};
    for (const std::string& finding : item.findings)
      into["findings"].push_back({{"uuid", uuid()},
                                  {"title", item.title},
                                  {"description", markdown_escaped(finding)},
                                  {"target", target},
                                  {"related-observations", list_of({{"observation-uuid", observed["uuid"]}})}});
  }

  const Sources& sources_;
  std::string digest_;
  unsigned uuids_ = 0;
  std::string plan_ = uuid(), records_ = uuid();
};

}  // namespace

Json oscal_results(const Sources& sources, const std::vector<Item>& items, const std::string& digest) {
  return OscalWriter(sources, digest).document(items);
}

}  // namespace dwcp::evidence
