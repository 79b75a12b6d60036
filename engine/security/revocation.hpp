// Which certificates are revoked. Pure.
#pragma once

#include <map>
#include <set>
#include <string>

#include "engine/platform/platform.hpp"

namespace dwcp::security {

// dwcp's CA makes a certificate valid from this long before its issue, for clocks that are behind.
constexpr std::chrono::hours backdating{1};

struct CertificateId {
  std::string name;    // of the host or user
  std::string serial;  // upper-case hexadecimal
  platform::WallTime issued{};
};

struct Revocations {
  std::set<std::string> serials;
  std::map<std::string, platform::WallTime> names;  // all certificates that were issued up to that time

  bool covers(const CertificateId& certificate) const {
    const auto name = names.find(certificate.name);
    return serials.contains(certificate.serial) || (name != names.end() && certificate.issued <= name->second);
  }
  std::size_t size() const { return serials.size() + names.size(); }
  void merge(const Revocations& other) {
    serials.insert(other.serials.begin(), other.serials.end());
    for (const auto& [name, until] : other.names) names[name] = std::max(names[name], until);
  }
  friend bool operator==(const Revocations&, const Revocations&) = default;
};

}  // namespace dwcp::security
