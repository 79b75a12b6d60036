#include "agent/buckets/open.hpp"

#include <unistd.h>

#include <cstring>
#include <set>

#include "agent/buckets/http_store.hpp"

namespace dwcp::agent {
namespace {

class ProcessEnvironment final : public buckets::Environment {
 public:
  std::map<std::string, std::string> variables() const override {
    std::map<std::string, std::string> found;
    for (char** entry = environ; *entry != nullptr; ++entry)
      if (char* equals = std::strchr(*entry, '=')) found.emplace(std::string(*entry, equals), equals + 1);
    return found;
  }
  bool is_readable(const std::string& file) const override { return ::access(file.c_str(), R_OK) == 0; }
  std::string read(const std::string& file) const override { return native_system().read(file).value(); }
  std::string read_private(const std::string& file) const override { return read_private_file(native_system(), file); }
};

buckets::Requests requests_to(const BucketSection& section) {
  const archive::BucketUrl url = archive::parse_url(section.url).value();
  const buckets::Configured configured{{url, section.endpoint, section.region, section.authorities},
                                       section.credentials_file};
  return {configured, std::make_shared<ProcessEnvironment>(), std::make_shared<buckets::HttpClient>(url.text)};
}

}  // namespace

std::shared_ptr<archive::Store> http_store(const BucketSection& section) {
  return buckets::make_http_store(requests_to(section));
}

std::shared_ptr<archive::Store> http_store_as_of(const BucketSection& section, std::chrono::sys_seconds time) {
  return buckets::make_past_store(requests_to(section), time);
}

std::string read_private_file(const System& system, const std::string& file) {
  std::string text = system.read(file).value();
  if (const auto status = system.status(file); status && status->world_accessible)
    throw Error(Errc::bad_configuration, file + " is accessible to all users; run chmod 600 on it");
  return text;
}

archive::BucketPtr open_bucket(const BucketSection& section, System& system) {
  const archive::BucketUrl url = archive::parse_url(section.url).value();
  buckets::check_endpoint(section.endpoint, "the endpoint");
  buckets::check_region(section.region, "the region");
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
