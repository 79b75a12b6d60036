# What must hold for any bytes; the tests use it with a seeded mutator, libFuzzer with coverage.
dwcp_test_part(registry_check SOURCES check.cpp LIBS dwcp::acp_core)

dwcp_fuzz(registry
  SOURCES fuzz_registry.cpp check.cpp
  COMPONENTS base
  PARTS engine/acp/core/answered engine/acp/core/cells engine/acp/core/commands engine/acp/core/registry engine/acp/core/rules
        engine/acp/core/groups engine/acp/core/verdicts engine/acp/core/words
  LIBS PkgConfig::xxhash)
