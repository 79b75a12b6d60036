// Plays the events of the content cache.
#pragma once

#include "scenarios/operator/client.hpp"

namespace dwcp::scenarios {

class CacheEvents {
 public:
  CacheEvents(const Stage& stage, Client& client) : stage_(stage), client_(client) {}

  void play(const WarmCacheEvent& event, const std::string& via, const Done& done);
  void play(const ClearCacheEvent& event, const std::string& via, const Done& done);

 private:
  // Sends `call`, and then polls until the warming has ended.
  void follow(const std::string& host, const std::string& via, const Call& call, const Done& done);

  Stage stage_;
  Client& client_;
};

}  // namespace dwcp::scenarios
