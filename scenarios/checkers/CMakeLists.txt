# What must never happen in a run. Plain state machines over what the world tells: no simulator.
dwcp_component(checkers
  SOURCES disks_whole.cpp memory_equal.cpp one_owner.cpp operator_state.cpp points_kept.cpp recovered_disks.cpp rules_kept.cpp same_registry.cpp session_accounts.cpp slo_agrees.cpp stands_still.cpp status_agrees.cpp
  PUBLIC dwcp::base dwcp::itp dwcp::platform dwcp::acp_core)
