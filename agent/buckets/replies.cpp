#include "agent/buckets/replies.hpp"

#include <pugixml.hpp>

#include "engine/base/printable.hpp"

namespace dwcp::agent::buckets {

std::optional<archive::KeyPage> parse_listing(ByteSpan xml) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return {};
  archive::KeyPage page;
  if (const pugi::xml_node azure = document.child("EnumerationResults")) {
    for (const pugi::xml_node blob : azure.child("Blobs").children("Blob"))
      page.keys.emplace_back(blob.child_value("Name"));
    page.next = azure.child_value("NextMarker");
    return page;
  }
  const pugi::xml_node s3 = document.child("ListBucketResult");
  if (!s3) return {};
  for (const pugi::xml_node object : s3.children("Contents")) page.keys.emplace_back(object.child_value("Key"));
  if (!s3.child("IsTruncated").text().as_bool()) return page;
  page.next = s3.child_value("NextContinuationToken");
  if (page.next.empty()) return {};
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
  return {first_line("Code"), first_line("Message")};
}

}  // namespace dwcp::agent::buckets
