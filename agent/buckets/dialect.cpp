#include "agent/buckets/dialect.hpp"

#include <openssl/evp.h>

#include <chrono>
#include <format>

#include "engine/archive/cipher.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/percent.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::agent::buckets {
namespace {

constexpr const char* azure_version = "2021-08-06";

// Sorted and encoded here, because libcurl before 8.3 signs the query as it is given.
std::string query_text(const Fields& query) {
  std::string text;
  for (const auto& [name, value] : query) text += (text.empty() ? "?" : "&") + name + "=" + percent_encoded(value);
  return text;
}

// Empty if OpenSSL has no MD5, as in FIPS mode.
std::string content_md5(ByteSpan body) {
  std::array<unsigned char, 16> digest{};
  if (EVP_Digest(body.data(), body.size(), digest.data(), nullptr, EVP_md5(), nullptr) != 1) return {};
  return base64::encode(std::as_bytes(std::span(digest)));
}

// Object Lock accepts no upload without a checksum. Content-MD5 is the one that every compatible server knows.
void add_s3_checksum(HttpRequest& request) {
  const ByteSpan body = request.body.bytes();
  if (const std::string md5 = content_md5(body); !md5.empty()) {
    request.headers["content-md5"] = md5;
    return;
  }
  std::array<unsigned char, 32> digest{};
  if (EVP_Digest(body.data(), body.size(), digest.data(), nullptr, EVP_sha256(), nullptr) != 1)
    throw Error(Errc::internal, "OpenSSL provides neither MD5 nor SHA-256");
  request.headers["x-amz-checksum-sha256"] = base64::encode(std::as_bytes(std::span(digest)));
}

// The DNS suffix of the region's partition.
std::string aws_domain(const std::string& region) {
  constexpr std::array<std::pair<const char*, const char*>, 6> partitions{{{"cn-", "amazonaws.com.cn"},
                                                                           {"eusc-", "amazonaws.eu"},
                                                                           {"us-iso-", "c2s.ic.gov"},
                                                                           {"us-isob-", "sc2s.sgov.gov"},
                                                                           {"us-isof-", "csp.hci.ic.gov"},
                                                                           {"eu-isoe-", "cloud.adc-e.uk"}}};
  for (const auto& [prefix, domain] : partitions)
    if (region.starts_with(prefix)) return domain;
  return "amazonaws.com";
}

std::string s3_base_url(const Location& location, const std::string& region) {
  const std::string& bucket = location.url.bucket;
  if (!location.endpoint.empty()) return location.endpoint + (location.virtual_host ? "" : "/" + bucket);
  if (location.url.provider == archive::Provider::gcs) return "https://storage.googleapis.com/" + bucket;
  const std::string host = "s3." + region + "." + aws_domain(region);
  // The wildcard certificate does not cover names with dots.
  return "https://" + (bucket.contains('.') ? host + "/" + bucket : bucket + "." + host);
}

// Google's XML API is S3's, except that a conditional write needs an x-goog header, and these do not mix with x-amz.
void complete_for_s3(HttpRequest& request, const Location& location, const Credentials& credentials,
                     const Operation& operation) {
  const bool google = location.url.provider == archive::Provider::gcs;
  std::string region = location.region;
  if (region.empty()) region = google ? "auto" : "us-east-1";
  request.url = s3_base_url(location, region) + "/";
  if (!operation.version_query.empty()) {
    Fields query = operation.version_query;
    if (operation.page) query["prefix"] = operation.key;
    request.url += (operation.page ? "" : operation.key) + query_text(query);
  } else if (operation.page) {
    Fields query{{"list-type", "2"}, {"prefix", operation.key}};
    if (!operation.page->empty()) query["continuation-token"] = *operation.page;
    if (operation.one_level) query["delimiter"] = "/";
    request.url += query_text(query);
  } else {
    request.url += operation.key;
  }
  request.signature = google ? "goog:goog:" + region + ":storage" : "aws:amz:" + region + ":s3";
  request.user = credentials.require(google ? "GS_ACCESS_KEY_ID" : "AWS_ACCESS_KEY_ID");
  request.password = credentials.require(google ? "GS_SECRET_ACCESS_KEY" : "AWS_SECRET_ACCESS_KEY");
  request.headers[google ? "x-goog-content-sha256" : "x-amz-content-sha256"] =
      security::sha256(as_text(request.body.bytes()));
  if (request.method == "PUT") add_s3_checksum(request);
  if (google) request.headers.erase("x-amz-checksum-sha256");
  if (google && request.headers.erase("if-none-match") > 0) request.headers["x-goog-if-generation-match"] = "0";
  if (const std::string token = credentials.find("AWS_SESSION_TOKEN"); !google && !token.empty())
    request.headers["x-amz-security-token"] = token;
}

ByteVector azure_key(const Credentials& credentials) {
  ByteVector key = base64::decode(credentials.require("AZURE_STORAGE_KEY")).value_or(ByteVector());
  if (key.empty())
    throw Error(Errc::bad_configuration, "AZURE_STORAGE_KEY in " + credentials.origin + " is not Base64");
  return key;
}

std::string http_date() {
  using namespace std::chrono;
  return std::format("{:%a, %d %b %Y %T} GMT", floor<seconds>(system_clock::now()));
}

// "Authorize with Shared Key" in Azure Storage's REST reference. The URL has no query yet.
std::string shared_key_text(const HttpRequest& request, const std::string& account, const Fields& query) {
  Fields headers = request.headers;
  if (!request.body.empty()) headers["content-length"] = std::to_string(request.body.size());
  std::string text = request.method + "\n";
  for (const char* name : {"content-encoding", "content-language", "content-length", "content-md5", "content-type",
                           "date", "if-modified-since", "if-match", "if-none-match", "if-unmodified-since", "range"})
    text += headers[name] + "\n";
  for (const auto& [name, value] : headers)
    if (name.starts_with("x-ms-")) text += name + ":" + value + "\n";
  text += "/" + account + request.url.substr(request.url.find('/', request.url.find("//") + 2));
  for (const auto& [name, value] : query) text += "\n" + name + ":" + value;
  return text;
}

void complete_for_azure(HttpRequest& request, const Location& location, const Credentials& credentials,
                        const Operation& operation) {
  const std::string token = credentials.find("AZURE_STORAGE_SAS_TOKEN");
  const std::string account =
      token.empty() || location.endpoint.empty() ? credentials.require("AZURE_STORAGE_ACCOUNT") : "";
  request.url =
      location.endpoint.empty() ? "https://" + percent_encoded(account) + ".blob.core.windows.net" : location.endpoint;
  request.url += "/" + location.url.bucket + (operation.page ? "" : "/" + operation.key);
  Fields query;
  if (operation.page) query = {{"comp", "list"}, {"prefix", operation.key}, {"restype", "container"}};
  if (operation.page && !operation.page->empty()) query["marker"] = *operation.page;
  if (operation.one_level) query["delimiter"] = "/";
  request.headers["x-ms-date"] = http_date();
  request.headers["x-ms-version"] = azure_version;
  if (request.method == "PUT") {
    request.headers["x-ms-blob-type"] = "BlockBlob";
    if (const std::string md5 = content_md5(request.body.bytes()); !md5.empty()) request.headers["content-md5"] = md5;
  }
  if (!token.empty()) {
    request.url += query_text(query) + (query.empty() ? "?" : "&") + token.substr(token.starts_with('?') ? 1 : 0);
    return;
  }
  const auto signature =
      archive::hmac_sha256(azure_key(credentials), as_bytes(shared_key_text(request, account, query)));
  request.headers["authorization"] = "SharedKey " + account + ":" + base64::encode(signature);
  request.url += query_text(query);
}

}  // namespace

HttpRequest make_request(const Access& access, const Operation& operation) {
  const auto& [location, credentials] = access;
  HttpRequest request{operation.method, {}, {}, operation.body};
  request.authorities = location.authorities;
  if (operation.mode == archive::PutMode::create) request.headers["if-none-match"] = "*";
  if (const auto [offset, length] = operation.range; length > 0)
    request.headers["range"] = "bytes=" + std::to_string(offset) + "-" + std::to_string(offset + length - 1);
  if (location.url.provider == archive::Provider::azure)
    complete_for_azure(request, location, credentials, operation);
  else
    complete_for_s3(request, location, credentials, operation);
  return request;
}

}  // namespace dwcp::agent::buckets
