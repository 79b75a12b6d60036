#include "agent/native/software.hpp"

#include <link.h>

#include <CLI/Version.hpp>
#include <boost/version.hpp>
#include <fstream>
#include <map>
#include <nlohmann/json_fwd.hpp>

#include "engine/base/build_info.hpp"
#include "engine/base/percent.hpp"

namespace dwcp::agent {
namespace {

using PackageFields = std::map<std::string, std::string>;

// With a merged /usr, dpkg and the loader may name the same file differently.
std::string without_usr(const std::string& path) { return path.starts_with("/usr/") ? path.substr(4) : path; }

// The paths, by without_usr().
std::map<std::string, std::string> loaded_libraries() {
  std::map<std::string, std::string> paths;
  const auto add = [](dl_phdr_info* object, std::size_t, void* into) {
    if (const std::string path = object->dlpi_name; path.starts_with('/'))
      static_cast<decltype(paths)*>(into)->emplace(without_usr(path), path);
    return 0;
  };
  ::dl_iterate_phdr(add, &paths);
  return paths;
}

// Reads the lines "KEY<separator>VALUE" up to an empty one.
PackageFields read_paragraph(std::istream& file, std::string_view separator) {
  PackageFields fields;
  for (std::string line; std::getline(file, line) && !line.empty();)
    if (const std::size_t at = line.find(separator); at != std::string::npos)
      fields.emplace(line.substr(0, at), line.substr(at + separator.size()));
  return fields;
}

// Removes the package's files from `libraries`, and returns whether there were any.
bool claim_libraries(PackageFields& package, std::map<std::string, std::string>& libraries) {
  if (package["Architecture"] == "all" || package["Section"].ends_with("devel")) return false;
  const std::string suffix = package["Multi-Arch"] == "same" ? ":" + package["Architecture"] : "";
  std::ifstream list("/var/lib/dpkg/info/" + package["Package"] + suffix + ".list");
  const std::size_t before = libraries.size();
  for (std::string path; std::getline(list, path);)
    if (path.contains(".so")) libraries.erase(without_usr(path));
  return libraries.size() < before;
}

// Scanners match advisories by the source package. dpkg writes "NAME" or "NAME (VERSION)" if they differ from the
// binary's.
std::string upstream_qualifier(std::string source) {
  if (const std::size_t at = source.find(" ("); at != std::string::npos)
    source = source.substr(0, at) + "@" + source.substr(at + 2, source.size() - at - 3);
  return source.empty() ? "" : "&upstream=" + percent_encoded(source);
}

std::string dotted_version(int major, int minor, int patch) {
  return std::to_string(major) + "." + std::to_string(minor) + "." + std::to_string(patch);
}

}  // namespace

std::vector<api::Software> installed_software() {
  std::vector<api::Software> found{
      {"application", "dwcp", std::string(project_version()) + "+" + std::string(build_commit())},
      {"library", "boost", dotted_version(BOOST_VERSION / 100000, BOOST_VERSION / 100 % 1000, BOOST_VERSION % 100)},
      {"library", "CLI11", CLI11_VERSION},
      {"library", "nlohmann-json",
       dotted_version(NLOHMANN_JSON_VERSION_MAJOR, NLOHMANN_JSON_VERSION_MINOR, NLOHMANN_JSON_VERSION_PATCH)}};
  std::ifstream release("/etc/os-release"), status("/var/lib/dpkg/status");
  PackageFields os = read_paragraph(release, "=");
  for (auto& [key, value] : os) std::erase(value, '"');
  const std::string distribution = os["ID"],
                    os_version = os[os.contains("VERSION_ID") ? "VERSION_ID" : "VERSION_CODENAME"];
  if (!distribution.empty()) found.push_back({"operating-system", distribution, os_version});
  auto libraries = loaded_libraries();
  while (status) {
    PackageFields package = read_paragraph(status, ": ");
    const std::string &name = package["Package"], &version = package["Version"];
    const bool hypervisor = name.starts_with("qemu-system-") || name == "qemu-utils" || name == "libvirt-daemon";
    if (!package["Status"].ends_with(" installed") || !(hypervisor || claim_libraries(package, libraries))) continue;
    found.push_back({hypervisor ? "application" : "library", name, version,
                     "pkg:deb/" + percent_encoded(distribution) + "/" + percent_encoded(name) + "@" +
                         percent_encoded(version) + "?arch=" + package["Architecture"] + "&distro=" +
                         percent_encoded(distribution + "-" + os_version) + upstream_qualifier(package["Source"])});
  }
  for (const auto& [key, path] : libraries) found.push_back({"library", path});
  return found;
}

}  // namespace dwcp::agent
