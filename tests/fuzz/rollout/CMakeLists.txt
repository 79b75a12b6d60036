dwcp_fuzz(rollout
  SOURCES fuzz_rollout.cpp
  COMPONENTS base
  PARTS engine/node/rollout/record engine/node/rollout/window
  LIBS dwcp::boost PkgConfig::xxhash PkgConfig::zstd)
