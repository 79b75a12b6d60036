#include "agent/buckets/open.hpp"

#include <set>

#include "engine/base/percent.hpp"

namespace dwcp::agent {

std::string read_private_file(const System& system, const std::string& file) {
  std::string text = system.read(file).value();
  if (const auto status = system.status(file); status && status->world_accessible)
    throw Error(Errc::bad_configuration, file + " is accessible to all users; run chmod 600 on it");
  return text;
}

archive::BucketPtr open_bucket(const BucketSection& section, System& system) {
  const archive::BucketUrl url = archive::parse_url(section.url).value();
  const std::string& endpoint = section.endpoint;
  const bool is_http =
      (endpoint.starts_with("https://") || endpoint.starts_with("http://")) && !endpoint.ends_with("//");
  if (!endpoint.empty() && (!is_http || endpoint.find_first_of("?#@ ") != std::string::npos))
    throw Error(Errc::bad_value,
                "the endpoint is '" + endpoint + "'; expected a URL such as https://s3.example.org:9000");
  if (!std::ranges::all_of(section.region, is_unreserved))
    throw Error(Errc::bad_value, "the region is '" + section.region + "'; expected a name such as eu-west-3");
  if (const auto status = system.status(section.key_file); !status && status.error().code == Errc::not_found)
    throw Error(Errc::not_found,
                "the key file " + section.key_file +
                    " does not exist; copy it here, or create a new bucket's key with 'openssl rand -hex 32'");
  const auto key = archive::parse_key(read_private_file(system, section.key_file));
  if (!key) throw Error(Errc::bad_value, section.key_file + ": " + key.error().detail);
  return std::make_shared<archive::Bucket>(archive::Bucket{url, system.object_store(section).value(), *key,
                                                           section.place, section.rate_limit.value_or(BitRate(0))});
}

std::vector<archive::BucketPtr> open_buckets(
    const AgentFile& file, System& system, const std::function<void(const std::string&, const std::string&)>& problem) {
  std::vector<archive::BucketPtr> opened;
  std::set<std::string> urls;
  for (const auto& [name, section] : file.buckets) {
    try {
      if (!urls.insert(opened.emplace_back(open_bucket(section, system))->url.text).second)
        throw Error(Errc::bad_value, "another entry has the URL " + section.url + "; give one of them another prefix");
    } catch (const Error& error) {
      problem("/buckets/" + config::escape_step(name), "buckets." + name + ": " + error.detail());
    }
  }
  return opened;
}

}  // namespace dwcp::agent
