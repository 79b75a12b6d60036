dwcp_component(lookup
  SOURCES block_index.cpp disk_index.cpp governor.cpp index_service.cpp keys.cpp messages.cpp resolution.cpp responder.cpp search.cpp sorted_run.cpp
          block_table.cpp changed_blocks.cpp indexer.cpp layer_digests.cpp layer_scan.cpp layer_update.cpp table_loader.cpp
  PUBLIC dwcp::platform dwcp::hde dwcp::security)
