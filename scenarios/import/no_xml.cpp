#include "scenarios/import/readers.hpp"

namespace dwcp::importer {

void read_xml(const Source& source, const std::string&, const Options&, Fleet&) {
  reject(source.name, "this build cannot read XML: install the package libpugixml-dev, and build again");
}

}  // namespace dwcp::importer
