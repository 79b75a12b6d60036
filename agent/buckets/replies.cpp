#include "agent/buckets/replies.hpp"

#include <algorithm>
#include <pugixml.hpp>

#include "engine/base/printable.hpp"

namespace dwcp::agent::buckets {

std::optional<archive::KeyPage> parse_listing(ByteSpan xml) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return {};
  archive::KeyPage page;
  if (const pugi::xml_node azure = document.child("EnumerationResults")) {
    for (const pugi::xml_node blob : azure.child("Blobs").children())  // Blob or BlobPrefix
      if (const pugi::xml_node name = blob.child("Name")) page.keys.emplace_back(name.child_value());
    page.next = azure.child_value("NextMarker");
    return page;
  }
  const pugi::xml_node s3 = document.child("ListBucketResult");
  if (!s3) return {};
  for (const pugi::xml_node object : s3.children("Contents")) page.keys.emplace_back(object.child_value("Key"));
  for (const pugi::xml_node directory : s3.children("CommonPrefixes"))
    page.keys.emplace_back(directory.child_value("Prefix"));
  std::ranges::sort(page.keys);
  if (!s3.child("IsTruncated").text().as_bool()) return page;
  page.next = s3.child_value("NextContinuationToken");
  if (page.next.empty()) return {};
  return page;
}

std::optional<VersionPage> parse_versions(ByteSpan xml) {
  constexpr std::size_t time_size = std::string_view("2026-12-21T22:30:15").size();
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return {};
  const pugi::xml_node result = document.child("ListVersionsResult");
  if (!result) return {};
  VersionPage page;
  for (const pugi::xml_node entry : result.children()) {
    const std::string_view kind = entry.name();
    if (kind != "Version" && kind != "DeleteMarker") continue;
    const std::string modified = entry.child_value("LastModified");
    if (modified.size() < time_size) return {};
    page.versions.push_back(
        {entry.child_value("Key"), entry.child_value("VersionId"), modified.substr(0, time_size), kind != "Version"});
  }
  if (!result.child("IsTruncated").text().as_bool()) return page;
  page.next_key = result.child_value("NextKeyMarker");
  page.next_id = result.child_value("NextVersionIdMarker");
  if (page.next_key.empty()) return {};
  return page;
}

ProviderError parse_error(ByteSpan xml) {
  pugi::xml_document document;
  document.load_buffer(xml.data(), xml.size());
  const auto first_line = [&](const char* name) {
    constexpr std::size_t size_max = 300;
    const std::string_view text = document.child("Error").child_value(name);
    return printable(text.substr(0, text.find('\n')).substr(0, size_max));
  };
  return {first_line("Code"), first_line("Message"), first_line("AuthenticationErrorDetail") + first_line("Details"),
          first_line("Region")};
}

}  // namespace dwcp::agent::buckets
