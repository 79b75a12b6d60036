# Scenario files from any bytes.
dwcp_fuzz(scenario
  SOURCES fuzz_scenario.cpp
  COMPONENTS agent_file base config engine_keys scenario_format
  PARTS engine/acp/council/electorate engine/itp/rule_words engine/security/digest engine/security/agent_key engine/security/openssl
    hypervisor/model/dirty_trace
    hypervisor/model/trace_lines
    hypervisor/model/disk hypervisor/model/image
  LIBS nlohmann_json::nlohmann_json yaml-cpp PkgConfig::xxhash PkgConfig::libcrypto)
