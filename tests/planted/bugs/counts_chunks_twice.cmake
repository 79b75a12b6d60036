# A chunk that a lost stream had is counted as acknowledged when another stream takes it, and again when it is.
set(scenario lost-streams)
set(kind session_accounts)
set(component amst)
set(file_1 sending.cpp)
set(replaced_1 [==[    resent_ += chunk.again;
]==])
set(planted_1 [==[    payload_acknowledged_ += chunk.again;
    resent_ += chunk.again;
]==])
