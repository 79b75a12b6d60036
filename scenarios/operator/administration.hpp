// Plays the events that administer a cluster: protection, rules and membership.
#pragma once

#include "engine/api/messages/cluster.hpp"
#include "scenarios/operator/client.hpp"

namespace dwcp::scenarios {

class Administration {
 public:
  Administration(const Stage& stage, Client& client) : stage_(stage), client_(client) {}

  // Requests the rules and the protection that the scenario has from its start.
  void set_up(const Done& done);
  // As a `lost` event, repeated until the agents have noticed the loss.
  void confirm_loss(const std::string& host);

  void play(const CloseEvent& event, const std::string& via, const Done& done);
  void play(const ReleaseEvent& event, const std::string& via, const Done& done);
  void play(const LostEvent& event, const std::string& via, const Done& done);
  void play(const BackEvent& event, const std::string& via, const Done& done);
  void play(const JoinEvent& event, const std::string& via, const Done& done);
  void play(const LeaveEvent& event, const std::string& via, const Done& done);
  void play(const RecoverEvent& event, const std::string& via, const Done& done);
  void play(const ProtectEvent& event, const std::string& via, const Done& done);
  void play(const UnprotectEvent& event, const std::string& via, const Done& done);
  void play(const RulesEvent& event, const std::string& via, const Done& done);
  void play(const RemoveEvent& event, const std::string& via, const Done& done);
  void play(const RevokeEvent& event, const std::string& via, const Done& done);
  void play(const RotateCaEvent& event, const std::string& via, const Done& done);
  void play(const BackupEvent& event, const std::string& via, const Done& done);
  void play(const RestoreEvent& event, const std::string& via, const Done& done);
  void play(const DoctorEvent& event, const std::string& via, const Done& done);

 private:
  void protect(const std::string& vm, const std::string& via, Client::Retry retry, const Done& done);
  void add_rules_from(std::size_t index, const Done& done);

  Stage stage_;
  Client& client_;
  v1::Backup backup_;
};

}  // namespace dwcp::scenarios
