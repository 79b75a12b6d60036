# What configuration files and scenarios have in common: documents with places, tables of keys, references. Knows no component.
dwcp_component(config
  SOURCES anchors.cpp binding.cpp check.cpp document.cpp environment.cpp exact.cpp merge.cpp reference.cpp schema.cpp table.cpp typed_text.cpp yaml.cpp
  PUBLIC dwcp::base nlohmann_json::nlohmann_json
  PRIVATE yaml-cpp)

# The keys of the engine's components, each said beside its struct. A library of its own: the engine needs no files.
dwcp_component(engine_keys
  SOURCES ../engine/amst/keys.cpp ../engine/migration/keys.cpp ../hypervisor/libvirt/keys.cpp
  PUBLIC dwcp::config)
dwcp_cold(dwcp_config dwcp_engine_keys)
