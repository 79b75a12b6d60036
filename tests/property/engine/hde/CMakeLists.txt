find_library(RAPIDCHECK rapidcheck)
if(RAPIDCHECK)
  dwcp_test(property_hde
    SOURCES hde_properties.cpp unreliable_session.cpp
    LIBS dwcp::hde dwcp_hde_check ${RAPIDCHECK})
endif()
# A program of its own: it replaces operator new, to count.
dwcp_test(hde_memory C_MALLOC
  SOURCES memory_test.cpp pieced_bases_test.cpp counted_heap.cpp unreliable_session.cpp ${PROJECT_SOURCE_DIR}/tests/unit/engine/hde/pages.cpp
  LIBS dwcp::hde)
