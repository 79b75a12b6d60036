# A guest that was offered once is offered again under the same epoch.
set(component migration)
set(file_1 source/outgoing.cpp)
set(replaced_1 [==[Epoch(highest.value + 1)]==])
set(planted_1 [==[Epoch(std::max<std::uint64_t>(highest.value, 1))]==])
