#include "agent/buckets/access.hpp"

#include <algorithm>
#include <sstream>

#include "engine/base/percent.hpp"

namespace dwcp::agent::buckets {
namespace {

using Settings = std::map<std::string, std::string>;

std::string first_of(const Settings& settings, std::initializer_list<const char*> names) {
  for (const char* name : names)
    if (const auto found = settings.find(name); found != settings.end() && !found->second.empty()) return found->second;
  return {};
}

std::string aws_profile(const Settings& variables) {
  const std::string name = first_of(variables, {"AWS_PROFILE", "AWS_DEFAULT_PROFILE"});
  return name.empty() ? "default" : name;
}

// Empty if there is none. A file that a variable names must exist; one in ~/.aws need not.
std::string aws_file(const Environment& environment, const Settings& variables, const char* variable,
                     const std::string& name) {
  const std::string home = first_of(variables, {"HOME"}), named = first_of(variables, {variable});
  if (!named.empty()) return named.starts_with("~/") ? home + named.substr(1) : named;
  const std::string usual = home + "/.aws/" + name;
  return !home.empty() && environment.is_readable(usual) ? usual : "";
}

// As the AWS CLI: variables first, then the profile in ~/.aws/credentials, then the one in ~/.aws/config.
Credentials aws_settings(const Environment& environment, const Settings& variables) {
  const std::string profile = aws_profile(variables);
  Credentials found{{}, "the environment or in profile [" + profile + "] of ~/.aws, or name a credentials file"};
  const bool has_key = !first_of(variables, {"AWS_ACCESS_KEY_ID"}).empty();
  if (const std::string file = aws_file(environment, variables, "AWS_SHARED_CREDENTIALS_FILE", "credentials");
      !has_key && !file.empty())
    found.values = parse_profiles(environment.read_private(file), file).value()[profile];
  if (const std::string file = aws_file(environment, variables, "AWS_CONFIG_FILE", "config");
      !file.empty() && environment.is_readable(file)) {
    Profiles config = parse_profiles(environment.read(file), file).value();
    found.values.merge(config[profile]);
    found.values.merge(config["services " + first_of(found.values, {"SERVICES"})]);
  }
  // A key, its secret and its token belong together.
  const bool key_in_files = !has_key && found.values.contains("AWS_ACCESS_KEY_ID");
  const auto is_secret = [](const auto& setting) {
    return setting.first == "AWS_ACCESS_KEY_ID" || setting.first == "AWS_SECRET_ACCESS_KEY" ||
           setting.first == "AWS_SESSION_TOKEN";
  };
  if (has_key) std::erase_if(found.values, is_secret);
  for (const auto& variable : variables)
    if (variable.first.starts_with("AWS_") && !(key_in_files && is_secret(variable)))
      found.values[variable.first] = variable.second;
  return found;
}

void complete_aws_location(Access& access, const Settings& variables) {
  Location& location = access.location;
  const Settings& settings = access.credentials.values;
  if (settings.contains("ROLE_ARN") || settings.contains("CREDENTIAL_PROCESS") || settings.contains("SSO_ROLE_NAME"))
    access.credentials.origin +=
        "; for a role or SSO, save the output of 'aws configure export-credentials --format env'";
  if (location.region.empty()) location.region = first_of(settings, {"AWS_REGION", "AWS_DEFAULT_REGION", "REGION"});
  if (location.region.empty()) location.region = first_of(variables, {"AWS_REGION", "AWS_DEFAULT_REGION"});
  check_region(location.region, "AWS_REGION, or the profile's region,");
  if (location.authorities.empty()) location.authorities = first_of(settings, {"AWS_CA_BUNDLE", "CA_BUNDLE"});
  if (!location.endpoint.empty() ||
      first_of(settings, {"AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "IGNORE_CONFIGURED_ENDPOINT_URLS"}) == "true")
    return;
  location.endpoint =
      first_of(settings, {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "S3.ENDPOINT_URL", "ENDPOINT_URL"});
  check_endpoint(location.endpoint, "AWS_ENDPOINT_URL, or the profile's endpoint_url,");
  if (location.endpoint.empty() || first_of(settings, {"S3.ADDRESSING_STYLE"}) != "virtual") return;
  location.endpoint.insert(location.endpoint.find("//") + 2, location.url.bucket + ".");
  location.virtual_host = true;
}

// "AccountName=a;AccountKey=b;...", as the portal shows it. Separate variables take precedence.
void apply_connection_string(Access& access) {
  Settings& settings = access.credentials.values;
  if (!first_of(settings, {"AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN"}).empty()) return;
  std::istringstream text(first_of(settings, {"AZURE_STORAGE_CONNECTION_STRING"}));
  Settings parts;
  for (std::string name, value; std::getline(text, name, '=') && std::getline(text, value, ';');) parts[name] = value;
  if (parts.empty()) return;
  const std::string account = parts["AccountName"], suffix = parts["EndpointSuffix"];
  settings["AZURE_STORAGE_ACCOUNT"] = account;
  settings["AZURE_STORAGE_KEY"] = parts["AccountKey"];
  settings["AZURE_STORAGE_SAS_TOKEN"] = parts["SharedAccessSignature"];
  std::string& endpoint = access.location.endpoint;
  if (endpoint.empty()) endpoint = parts["BlobEndpoint"];
  if (endpoint.empty() && !suffix.empty()) endpoint = "https://" + percent_encoded(account) + ".blob." + suffix;
  check_endpoint(endpoint.substr(0, endpoint.find('?')), "the endpoint in AZURE_STORAGE_CONNECTION_STRING");
  if (endpoint.contains('?'))
    throw Error(Errc::bad_value, "BlobEndpoint has a query; put the token into SharedAccessSignature");
}

}  // namespace

Access resolve_access(const Configured& configured, const Environment& environment) {
  const Settings variables = environment.variables();
  const archive::Provider provider = configured.location.url.provider;
  Access access{configured.location, {variables, "the environment, or name a credentials file"}};
  if (const std::string& file = configured.credentials_file; !file.empty())
    access.credentials = parse_credentials(environment.read_private(file), file, aws_profile(variables)).value();
  else if (provider == archive::Provider::s3)
    access.credentials = aws_settings(environment, variables);
  if (provider == archive::Provider::s3) complete_aws_location(access, variables);
  if (provider == archive::Provider::azure) apply_connection_string(access);
  if (access.location.endpoint.ends_with('/')) access.location.endpoint.pop_back();
  return access;
}

bool host_starts_with_bucket(const Location& location) {
  return location.url.provider != archive::Provider::azure &&
         location.endpoint.contains("://" + location.url.bucket + ".");
}

void check_endpoint(const std::string& endpoint, const std::string& subject) {
  const bool is_http =
      (endpoint.starts_with("https://") || endpoint.starts_with("http://")) && !endpoint.ends_with("//");
  if (!endpoint.empty() && (!is_http || endpoint.find_first_of("?#@ ") != std::string::npos))
    throw Error(Errc::bad_value,
                subject + " is '" + endpoint + "'; expected a URL such as https://s3.example.org:9000");
}

void check_region(const std::string& region, const std::string& subject) {
  if (!std::ranges::all_of(region, is_unreserved))
    throw Error(Errc::bad_value, subject + " is '" + region + "'; expected a name such as eu-west-3");
}

}  // namespace dwcp::agent::buckets
