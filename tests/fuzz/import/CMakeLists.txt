# Sources of dwcp scenario import from any bytes.
dwcp_fuzz(import
  SOURCES fuzz_import.cpp
  COMPONENTS agent_file base config engine_keys scenario_format scenario_import
  PARTS engine/acp/council/electorate engine/itp/rule_words engine/security/digest engine/security/agent_key engine/security/openssl
    hypervisor/model/dirty_trace
    hypervisor/model/trace_lines
    hypervisor/model/disk hypervisor/model/image
  LIBS nlohmann_json::nlohmann_json yaml-cpp PkgConfig::xxhash PkgConfig::libcrypto PkgConfig::pugixml PkgConfig::libzip)
