// Domains of libvirt's test driver, which needs no daemon.
#pragma once

#include <string>

#include "hypervisor/libvirt/daemon/domain.hpp"

namespace dwcp::libvirt::testing {

inline constexpr const char* test_driver_uri = "test:///default";

inline std::string test_domain_xml(const std::string& disk, const std::string& more = {}) {
  return "<domain type='test'><name>watched</name><uuid>5c1c9a3e-8c3d-5b61-9f2a-5d1b7d0c4e77</uuid>" + more +
         "<memory>1024</memory><os><type>hvm</type></os><devices><disk type='file'><source file='" + disk +
         "'/><target dev='vda'/></disk></devices></domain>";
}

// A running, persistent domain. The driver's connections share their domains, so it is removed with this object.
struct TestDomain {
  TestDomain() { require(start_domain(domain.get(), 0), "starting"); }
  ~TestDomain() {
    destroy_domain(domain.get());
    virDomainUndefine(domain.get());
  }
  TestDomain(const TestDomain&) = delete;
  TestDomain& operator=(const TestDomain&) = delete;

  void edit(const std::string& disk, const std::string& more = {}) const {
    define_domain(connection.get(), test_domain_xml(disk, more), "editing");
  }

  const VmId vm{"watched"};
  const Connection connection = open_connection(test_driver_uri);
  const Domain domain = define_domain(connection.get(), test_domain_xml("/images/first.raw"), "defining");
};

}  // namespace dwcp::libvirt::testing
