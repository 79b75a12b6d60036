# History segments, which come from disks and from other hosts.
dwcp_fuzz(segment
  SOURCES fuzz_segment.cpp
  COMPONENTS base
  PARTS engine/history/incidents engine/history/observations engine/history/segment engine/history/timeline
  LIBS dwcp::boost nlohmann_json::nlohmann_json PkgConfig::xxhash)
