# The source lets its guest run on when the answer to its commit does not come, although the destination may have heard it.
set(scenario hand-over)
set(kind one_owner)
set(component migration)
set(file_1 source/outgoing.cpp)
set(replaced_1 [==[  if (!answered) settlement = co_await attempt_.agent->settle(attempt_.entry);
]==])
set(planted_1 [==[  if (!answered) {
    co_await attempt_.agent->hypervisor.resume(attempt_.request.vm);
    settlement = co_await attempt_.agent->settle(attempt_.entry);
  }
]==])
