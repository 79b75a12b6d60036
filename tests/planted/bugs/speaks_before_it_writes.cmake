# The source tells the destination that it may run the guest before its decision is durable.
set(scenario hand-over)
set(kind one_owner)
set(component migration)
set(file_1 source/outgoing.cpp)
set(replaced_1 [==[  co_await attempt_.agent->ledger->record(committed);
]==])
set(planted_1 [==[  attempt_.agent->scope.spawn(attempt_.agent->ledger->record(committed));
  co_await asio::post(attempt_.agent->platform.control(), asio::use_awaitable);
]==])
