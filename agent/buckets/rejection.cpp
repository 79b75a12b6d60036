#include "agent/buckets/rejection.hpp"

#include <algorithm>

#include "agent/buckets/replies.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::agent::buckets {
namespace {

// The error codes of S3, Azure, Google, and compatible servers, between spaces.
constexpr std::array<std::pair<Cause, std::string_view>, 12> known_codes{{
    {Cause::transient,
     " RequestTimeout ConditionalRequestConflict OperationAborted IncompleteBody BadDigest XAmzContentSHA256Mismatch "
     "Md5Mismatch SlowDown InternalError ServiceUnavailable ServerBusy OperationTimedOut TooManyRequests Throttling "
     "ThrottlingException RequestLimitExceeded KMS.ThrottlingException "},
    {Cause::expired, " ExpiredToken ExpiredTokenException TokenRefreshRequired SecurityTokenExpired "},
    {Cause::full,
     " QuotaExceeded XMinioStorageFull XMinioAdminBucketQuotaExceeded InsufficientStorage InsufficientCapacity "
     "StorageLimitExceeded StorageQuotaExceeded MaxVersionsExceeded "},
    {Cause::immutable,
     " BlobImmutableDueToPolicy BlobImmutableDueToLegalHold RetentionPolicyNotMet ObjectUnderActiveHold ObjectLocked "
     "ObjectLockedByBucketPolicy FileImmutable "},
    {Cause::archived, " InvalidObjectState BlobArchived BlobBeingRehydrated "},
    {Cause::clock, " RequestTimeTooSkewed "},
    {Cause::credentials,
     " InvalidAccessKeyId SignatureDoesNotMatch InvalidToken InvalidTokenId InvalidSecurity AuthenticationFailed "
     "InvalidAuthenticationInfo "},
    {Cause::denied, " AuthorizationPermissionMismatch AuthorizationFailure "},
    {Cause::unsupported, " NotImplemented UnsupportedHeader ConditionHeadersNotSupported "},
    {Cause::wrong_region,
     " PermanentRedirect AuthorizationHeaderMalformed IllegalLocationConstraintException InvalidRegion "},
    {Cause::path_style, " SecondLevelDomainForbidden PathStyleDomainForbidden VirtualHostDomainRequired "},
    {Cause::no_bucket, " NoSuchBucket ContainerNotFound InvalidBucketName "},
}};

// Some servers tell these causes from a plain denial only in their message.
constexpr std::array<std::pair<Cause, std::string_view>, 7> known_phrases{{
    {Cause::immutable, "protected by object lock"},
    {Cause::immutable, "worm protected"},
    {Cause::full, "storage cap exceeded"},
    {Cause::expired, "token has expired"},
    {Cause::expired, "not valid in the specified time frame"},
    {Cause::clock, "request date header too old"},
    {Cause::path_style, "virtual hosted style"},
}};

Cause cause_of(long status, const ProviderError& error) {
  std::string words = error.message + " " + error.detail;
  for (char& c : words) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  for (const auto& [cause, phrase] : known_phrases)
    if (words.contains(phrase)) return cause;
  for (const auto& [cause, codes] : known_codes)
    if (codes.contains(" " + error.code + " ")) return cause;
  if (status == 301 || status == 308) return Cause::wrong_region;
  if (status / 100 == 3) return Cause::redirected;
  if (status == 401) return Cause::credentials;
  if (status == 403) return Cause::denied;
  if (status == 404) return Cause::no_bucket;
  if (status == 501) return Cause::unsupported;
  if (status == 507) return Cause::full;
  return status == 408 || status == 429 || status == 499 || status >= 500 ? Cause::transient : Cause::unknown;
}

// A redirect's query may repeat a SAS token.
std::string target_of(const HttpResponse& response) {
  constexpr std::size_t size_max = 200;
  const std::string& url = response.location;
  return url.empty() ? "" : " to " + printable(url.substr(0, std::min(url.find('?'), size_max)));
}

std::string advice(Cause cause, const archive::BucketUrl& url, const Operation& operation, const HttpResponse& response,
                   const std::string& region) {
  const bool deletes = operation.method == "DELETE";
  switch (cause) {
    case Cause::transient:
      return {};
    case Cause::expired:
      return "the credentials have expired; renew them in the credentials file, or restart with a new environment";
    case Cause::full:
      return "the bucket is full; raise its quota, lower --keep, or expire old object versions";
    case Cause::immutable:
      return std::string("a retention policy or legal hold protects the object from being ") +
             (deletes ? "deleted" : "replaced");
    case Cause::archived:
      return "the object is in an archive tier; restore it with the provider's tools, and exclude " + url.text +
             " from lifecycle rules";
    case Cause::clock:
      return "this host's clock is wrong; synchronise it";
    case Cause::credentials:
      return "check the credentials";
    case Cause::denied:
      if (!operation.version_query.empty())
        return "check the credentials, and that they may list and read object versions";
      return std::string("check the credentials, and that they may ") +
             (operation.page              ? "list"
              : deletes                   ? "delete"
              : operation.method == "PUT" ? "write"
                                          : "read and list") +
             " objects";
    case Cause::unsupported:
      return operation.mode == archive::PutMode::create
                 ? "the server lacks conditional writes, which keep recovery points consistent; upgrade it, or use "
                   "another"
                 : "the server does not implement this request; upgrade it, or use another";
    case Cause::wrong_region:
      if (!region.empty()) return "the bucket is in region " + region + "; set 'region' to that";
      [[fallthrough]];
    case Cause::redirected:
      if (response.status / 100 != 3) return "check the bucket's region";
      return "dwcp does not follow the redirect" + target_of(response) + "; set 'endpoint' to the bucket's server";
    case Cause::path_style:
      return "the server needs the bucket in its host name; set 'endpoint' to https://" + url.bucket + ".HOST";
    case Cause::no_bucket:
      return "check that the bucket exists, and its region and endpoint";
    case Cause::unknown:
      break;
  }
  return "see the server's documentation or log for this error";
}

}  // namespace

void Rejection::raise() const {
  if (may_pass()) throw archive::Unavailable(text, retry_after);
  if (cause == Cause::full) throw Error(Errc::storage_full, text);
  if (cause == Cause::immutable) throw Error(Errc::already_exists, text);
  if (cause == Cause::archived) throw Error(Errc::storage_failed, text);
  const bool refused = cause == Cause::clock || cause == Cause::credentials || cause == Cause::denied;
  throw Error(refused ? Errc::refused : Errc::bad_configuration, text);
}

Rejection explain(const archive::BucketUrl& url, const Operation& operation, const HttpResponse& response) {
  constexpr std::size_t region_size_max = 64;
  const ProviderError error = parse_error(response.body);
  const Cause cause = cause_of(response.status, error);
  const std::string region =
      error.region.empty() ? printable(response.bucket_region.substr(0, region_size_max)) : error.region;
  std::string text = (operation.page ? "listing" : operation.method) + " " + url.text + "/" +
                     operation.key.substr(url.prefix.size()) + ": HTTP " + std::to_string(response.status);
  if (!error.code.empty()) text += " " + error.code;
  if (!error.message.empty()) text += " (" + error.message + ")";
  if (const std::string remedy = advice(cause, url, operation, response, region); !remedy.empty())
    text += "; " + remedy;
  return {cause, text, response.retry_after};
}

}  // namespace dwcp::agent::buckets
