#include "cli/cluster/cloud_init.hpp"

#include <nlohmann/json.hpp>

namespace dwcp::cli {
namespace {

// Values arrive as arguments, so the shell never interprets them.
constexpr const char* join_script = R"(      #!/bin/sh
      set -eu
      sponsor=$1 token=$2 place=$3 package=$4 sha256=$5
      export DEBIAN_FRONTEND=noninteractive
      if [ -n "$package" ]; then
        deb=$(mktemp --suffix=.deb)
        curl --fail --silent --show-error --location --retry 5 --output "$deb" "$package"
        [ -z "$sha256" ] || echo "$sha256  $deb" | sha256sum --check
        apt-get -o DPkg::Lock::Timeout=600 install --yes "$deb"
        rm "$deb"
      elif ! command -v dwcp; then
        apt-get -o DPkg::Lock::Timeout=600 install --yes dwcp
      fi
      attempts=1
      until dwcp cluster join "$sponsor" --token "$token"; do
        [ $((attempts += 1)) -le 12 ] || exit 1
        sleep 10
      done
      printf 'place: %s\n' "$place" >>/etc/dwcp/agent.yaml
      dwcp cluster prepare # /etc/apparmor.d, /etc/sysctl.d and the service
)";
constexpr const char* join_script_path = "/usr/local/sbin/dwcp-join";

// JSON is YAML.
std::string flow_yaml(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

void check_cloud_init(const CloudInit& options) {
  const std::string &package = options.package, &digest = options.package_sha256;
  if (!digest.empty() &&
      (digest.size() != 64 || digest.find_first_not_of("0123456789abcdefABCDEF") != std::string::npos))
    throw Error(Errc::bad_value, "--package-sha256 is '" + digest + "'; expected 64 hexadecimal digits");
  if (!package.empty() && !package.starts_with("https://") && (!package.starts_with("http://") || digest.empty()))
    throw Error(Errc::bad_value,
                "--package is '" + package + "'; expected an https:// URL, or http:// with --package-sha256");
  std::vector<std::string> words = options.place.has;
  words.insert(words.end(), {options.place.site, options.place.provider});
  for (const std::string& word : words)
    if (word.find_first_of(" \t\r\n*/") != std::string::npos)
      throw Error(Errc::bad_value,
                  "'" + word + "' cannot name a site, provider or label; expected one word without '*' or '/'");
  for (const double price : {options.place.price_per_hour, options.place.egress_price_per_gib})
    if (std::isnan(price) || price < 0 || price > agent::PlaceSection::price_max)
      throw Error(Errc::bad_value, "a price is " + std::to_string(price) + "; expected 0 to 1000000");
}

std::string cloud_init_text(const CloudInit& options, const std::string& sponsor, const std::string& token) {
  const agent::PlaceSection& place = options.place;
  nlohmann::json keys{{"price_per_hour", place.price_per_hour}, {"egress_price_per_gib", place.egress_price_per_gib}};
  if (!place.site.empty()) keys["site"] = place.site;
  if (!place.provider.empty()) keys["provider"] = place.provider;
  if (!place.has.empty()) keys["has"] = place.has;
  return std::string(
             "#cloud-config\n"
             "# For Debian or Ubuntu. Keep this secret until its invitation is used up or expires.\n"
             "package_update: true\n"
             "packages: [curl, libvirt-daemon-system, qemu-system, qemu-utils]\n"
             "write_files:\n"
             "  - path: ") +
         join_script_path + "\n    permissions: '0700'\n    content: |\n" + join_script + "runcmd:\n  - " +
         flow_yaml({join_script_path, sponsor, token, flow_yaml(keys), options.package, options.package_sha256}) + "\n";
}

}  // namespace dwcp::cli
