# The same cases run on real hosts: tests/lab/contract.
dwcp_test(hypervisor_contract SOURCES contract_test.cpp model_hosts.cpp transfer.cpp LIBS dwcp::model dwcp::native)
