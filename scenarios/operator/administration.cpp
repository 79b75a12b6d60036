#include "scenarios/operator/administration.hpp"

#include <algorithm>

#include "engine/api/messages/registry.hpp"
#include "engine/itp/rule_words.hpp"
#include "scenarios/format/edge_hosts.hpp"
#include "scenarios/format/operations.hpp"

namespace dwcp::scenarios {
namespace {

using Retry = Client::Retry;

}  // namespace

void Administration::set_up(const Done& done) {
  if (!stage_.scenario.cluster) return done();
  std::vector<std::string> vms;
  for (const auto& [name, vm] : stage_.scenario.vms)
    if (vm.protect) vms.push_back(name);
  const Done one_done = after_all(vms.size() + 1, done);
  add_rules_from(0, one_done);
  for (const std::string& vm : vms) protect(vm, "", Retry::any, one_done);
}

// One at a time, so that the rules are numbered in the file's order.
void Administration::add_rules_from(std::size_t index, const Done& done) {
  const std::vector<std::string>& rules = stage_.scenario.cluster->rules;
  if (index == rules.size()) return done();
  play(RulesEvent{rules[index], ""}, "", [this, index, done] { add_rules_from(index + 1, done); });
}

void Administration::protect(const std::string& vm, const std::string& via, Retry retry, const Done& done) {
  const Call call = v1::protect_guest(stage_.ids.uuid.at(vm)).here(via.empty());
  client_.require(client_.host_of(via, vm), call, retry, done,
                  [this, vm](const Reply&) { stage_.experiment.protected_vms().insert(vm); });
}

void Administration::confirm_loss(const std::string& host) {
  stage_.experiment.loss_confirmed(host, stage_.world.now());
  if (!stage_.scenario.cluster || is_edge_host(stage_.scenario, host)) return;
  const OnReply note = [this, host](const Reply& reply) {
    if (reply.ok()) stage_.experiment.lost_hosts().insert(host);
  };
  if (stage_.scenario.cluster->domains.size() < 2)
    return client_.send(client_.any_host("", host), v1::mark_host_lost(host), Retry::any, note);
  // The operators of several trust domains must confirm it.
  for (const auto& [other, ignored] : stage_.scenario.topology.hosts)
    if (other != host && stage_.world.is_ready(other))
      client_.send(Client::host(other), v1::mark_host_lost(host), Retry::any, note);
}

void Administration::play(const CloseEvent& event, const std::string& via, const Done& done) {
  client_.require(Client::host(via.empty() ? event.host : via), v1::close_host(event.host), Retry::transient, done);
}

void Administration::play(const ReleaseEvent& event, const std::string& via, const Done& done) {
  client_.require(Client::host(via.empty() ? event.host : via), v1::release_host(event.host), Retry::transient, done);
}

void Administration::play(const LostEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via, event.host), v1::mark_host_lost(event.host), Retry::transient, done,
                  [this, &event](const Reply&) {
                    stage_.experiment.loss_confirmed(event.host, stage_.world.now());
                    for (const auto& [vm, ignored] : stage_.scenario.vms)
                      if (stage_.experiment.host_of(vm) == event.host) stage_.experiment.expect_double(vm);
                    stage_.experiment.lost_hosts().insert(event.host);
                  });
}

void Administration::play(const BackEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via), v1::mark_host_back(event.host), Retry::transient, done,
                  [this, &event](const Reply&) { stage_.experiment.lost_hosts().erase(event.host); });
}

// Ends when the sponsor reports the new host as a member.
void Administration::play(const JoinEvent& event, const std::string& via, const Done& done) {
  const std::string sponsor = via.empty() ? first_core_host(stage_.scenario) : via;
  client_.send(Client::host(sponsor), Call({"", event.host}, Call::Kind::invite), Retry::transient,
               [this, &event, sponsor, done](const Reply& invited) {
                 if (invited.ok()) stage_.world.enable_agent(event.host, {sponsor, invited.body});
                 client_.require(Client::host(sponsor), v1::get_host(event.host), Retry::any, done);
               });
}

void Administration::play(const LeaveEvent& event, const std::string&, const Done& done) {
  for (const auto& [vm, ignored] : stage_.scenario.vms) {  // as `dwcp cluster leave` checks
    if (stage_.experiment.host_of(vm) != event.host) continue;
    stage_.experiment.requests().refused(stage_.world.now(),
                                         event.host + " cannot leave while it runs " + vm + "; evacuate it first");
    return done();
  }
  client_.require(Client::host(event.host), v1::leave_registry(), Retry::transient, done,
                  [this, &event](const Reply&) { stage_.world.disable_agent(event.host); });
}

void Administration::play(const RecoverEvent& event, const std::string&, const Done& done) {
  stage_.experiment.same_registry().allow_rewrite();
  client_.require(Client::host(event.host), v1::recover_registry(), Retry::transient, done);
}

void Administration::play(const RemoveEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via, event.host), v1::remove_host(event.host), Retry::transient, done,
                  [this, &event](const Reply&) {
                    stage_.experiment.loss_confirmed(event.host, stage_.world.now());
                    stage_.experiment.lost_hosts().insert(event.host);
                    stage_.world.disable_agent(event.host);
                  });
}

void Administration::play(const RevokeEvent& event, const std::string& via, const Done& done) {
  const Call call = v1::revoke_certificates().with({.name = event.host});
  client_.require(client_.any_host(via, event.host), call, Retry::transient, done);
}

void Administration::play(const RotateCaEvent& event, const std::string&, const Done& done) {
  client_.require(Client::host(event.host), v1::start_rotation(), Retry::transient, [this, &event, done] {
    client_.require(Client::host(event.host), v1::finish_rotation(), Retry::any, done);
  });
}

void Administration::play(const BackupEvent& event, const std::string&, const Done& done) {
  client_.fetch(Client::host(event.host), v1::get_backup(), Retry::transient, done,
                [this](const v1::Backup& backup) { backup_ = backup; });
}

void Administration::play(const RestoreEvent& event, const std::string&, const Done& done) {
  client_.require(Client::host(event.host), v1::restore_backup().with(backup_), Retry::transient, done,
                  [this](const Reply&) {
                    for (const v1::BackupGuest& guest : backup_.protected_guests)
                      if (const std::string& vm = stage_.ids.vm.at(guest.uuid); !stage_.experiment.host_of(vm).empty())
                        stage_.experiment.protected_vms().insert(vm);
                  });
}

void Administration::play(const DoctorEvent& event, const std::string&, const Done& done) {
  client_.fetch(Client::host(event.host), v1::get_health(), Retry::transient, done, [this](const v1::Health& health) {
    for (const v1::Finding& finding : health.findings)
      stage_.world.record("scenario.finding", {{"check", finding.check},
                                               {"severity", fields::word(finding.severity)},
                                               {"host", finding.host},
                                               {"message", finding.message}});
  });
}

void Administration::play(const ProtectEvent& event, const std::string& via, const Done& done) {
  protect(event.vm, via, Retry::transient, done);
}

void Administration::play(const UnprotectEvent& event, const std::string& via, const Done& done) {
  const Call call = v1::unprotect_guest(stage_.ids.uuid.at(event.vm));
  client_.require(client_.any_host(via), call, Retry::transient, done,
                  [this, &event](const Reply&) { stage_.experiment.protected_vms().erase(event.vm); });
}

void Administration::play(const RulesEvent& event, const std::string& via, const Done& done) {
  if (!event.add.empty())
    return client_.require(client_.any_host(via), v1::create_rule().with({event.add}), Retry::transient, done);
  const std::string text = itp::parse_rule(event.remove).rule.text;
  client_.ask(client_.any_host(via), v1::list_rules(), Retry::transient,
              [this, text, via, done](const Reply&, const v1::List<v1::Rule>& rules) {
                for (const v1::Rule& rule : rules.items) {
                  if (rule.rule != text) continue;
                  stage_.experiment.rules().forget(text);
                  return client_.require(client_.any_host(via), v1::delete_rule(std::to_string(rule.id)),
                                         Retry::transient, done);
                }
                stage_.experiment.requests().refused(
                    stage_.world.now(), "the rule '" + text + "' cannot be removed: the cluster does not list it");
                done();
              });
}

}  // namespace dwcp::scenarios
