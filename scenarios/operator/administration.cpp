#include "scenarios/operator/administration.hpp"

#include <algorithm>

#include "engine/base/percent.hpp"
#include "engine/itp/rule_words.hpp"
#include "scenarios/format/edge_hosts.hpp"
#include "scenarios/format/operations.hpp"

namespace dwcp::scenarios {
namespace {

using Retry = Client::Retry;

Call host_call(const std::string& host, const char* action) {
  return {"POST", "/v1/hosts/" + percent_encoded(host) + "/" + action};
}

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
  const Call call{"POST", "/v1/guests/" + stage_.ids.uuid.at(vm) + (via.empty() ? "/protection?here" : "/protection")};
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
    return client_.send(client_.any_host("", host), host_call(host, "lost"), Retry::any, note);
  // The operators of several trust domains must confirm it.
  for (const auto& [other, ignored] : stage_.scenario.topology.hosts)
    if (other != host && stage_.world.is_ready(other))
      client_.send(Client::host(other), host_call(host, "lost"), Retry::any, note);
}

void Administration::play(const CloseEvent& event, const std::string& via, const Done& done) {
  client_.require(Client::host(via.empty() ? event.host : via), host_call(event.host, "close"), Retry::transient, done);
}

void Administration::play(const ReleaseEvent& event, const std::string& via, const Done& done) {
  client_.require(Client::host(via.empty() ? event.host : via), host_call(event.host, "release"), Retry::transient,
                  done);
}

void Administration::play(const LostEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via, event.host), host_call(event.host, "lost"), Retry::transient, done,
                  [this, &event](const Reply&) {
                    stage_.experiment.loss_confirmed(event.host, stage_.world.now());
                    for (const auto& [vm, ignored] : stage_.scenario.vms)
                      if (stage_.experiment.host_of(vm) == event.host) stage_.experiment.expect_double(vm);
                    stage_.experiment.lost_hosts().insert(event.host);
                  });
}

void Administration::play(const BackEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via), host_call(event.host, "back"), Retry::transient, done,
                  [this, &event](const Reply&) { stage_.experiment.lost_hosts().erase(event.host); });
}

// Ends when the sponsor reports the new host as a member.
void Administration::play(const JoinEvent& event, const std::string& via, const Done& done) {
  const std::string sponsor = via.empty() ? first_core_host(stage_.scenario) : via;
  client_.send(
      Client::host(sponsor), {"", event.host, "", Call::Kind::invite}, Retry::transient,
      [this, &event, sponsor, done](const Reply& invited) {
        if (invited.ok()) stage_.world.enable_agent(event.host, {sponsor, invited.body["token"]});
        client_.require(Client::host(sponsor), {"GET", "/v1/hosts/" + percent_encoded(event.host)}, Retry::any, done);
      });
}

void Administration::play(const LeaveEvent& event, const std::string&, const Done& done) {
  for (const auto& [vm, ignored] : stage_.scenario.vms) {  // as `dwcp cluster leave` checks
    if (stage_.experiment.host_of(vm) != event.host) continue;
    stage_.experiment.requests().refused(stage_.world.now(),
                                         event.host + " cannot leave while it runs " + vm + "; evacuate it first");
    return done();
  }
  client_.require(Client::host(event.host), {"POST", "/v1/registry/leave"}, Retry::transient, done,
                  [this, &event](const Reply&) { stage_.world.disable_agent(event.host); });
}

void Administration::play(const RecoverEvent& event, const std::string&, const Done& done) {
  stage_.experiment.same_registry().allow_rewrite();
  client_.require(Client::host(event.host), {"POST", "/v1/registry/recover"}, Retry::transient, done);
}

void Administration::play(const RemoveEvent& event, const std::string& via, const Done& done) {
  client_.require(client_.any_host(via, event.host), host_call(event.host, "remove"), Retry::transient, done,
                  [this, &event](const Reply&) {
                    stage_.experiment.loss_confirmed(event.host, stage_.world.now());
                    stage_.experiment.lost_hosts().insert(event.host);
                    stage_.world.disable_agent(event.host);
                  });
}

void Administration::play(const RevokeEvent& event, const std::string& via, const Done& done) {
  const Call call{"POST", "/v1/pki/revocations", Json{{"name", event.host}}.dump()};
  client_.require(client_.any_host(via, event.host), call, Retry::transient, done);
}

void Administration::play(const RotateCaEvent& event, const std::string&, const Done& done) {
  client_.require(Client::host(event.host), {"POST", "/v1/pki/rotation"}, Retry::transient, [this, &event, done] {
    client_.require(Client::host(event.host), {"POST", "/v1/pki/rotation/finish"}, Retry::any, done);
  });
}

void Administration::play(const BackupEvent& event, const std::string&, const Done& done) {
  client_.require(Client::host(event.host), {"GET", "/v1/backup"}, Retry::transient, done,
                  [this](const Reply& reply) { backup_ = reply.body; });
}

void Administration::play(const RestoreEvent& event, const std::string&, const Done& done) {
  client_.require(
      Client::host(event.host), {"POST", "/v1/restore", backup_.dump()}, Retry::transient, done, [this](const Reply&) {
        for (const Json& guest : backup_["protected"])
          if (const std::string& vm = stage_.ids.vm.at(guest["uuid"]); !stage_.experiment.host_of(vm).empty())
            stage_.experiment.protected_vms().insert(vm);
      });
}

void Administration::play(const DoctorEvent& event, const std::string&, const Done& done) {
  client_.require(Client::host(event.host), {"GET", "/v1/health"}, Retry::transient, done, [this](const Reply& reply) {
    for (const Json& finding : reply.body["findings"]) {
      platform::Fields fields;
      for (const char* key : {"check", "severity", "host", "message"})
        fields.push_back({key, finding[key].get<std::string>()});
      stage_.world.record("scenario.finding", std::move(fields));
    }
  });
}

void Administration::play(const ProtectEvent& event, const std::string& via, const Done& done) {
  protect(event.vm, via, Retry::transient, done);
}

void Administration::play(const UnprotectEvent& event, const std::string& via, const Done& done) {
  const Call call{"DELETE", "/v1/guests/" + stage_.ids.uuid.at(event.vm) + "/protection"};
  client_.require(client_.any_host(via), call, Retry::transient, done,
                  [this, &event](const Reply&) { stage_.experiment.protected_vms().erase(event.vm); });
}

void Administration::play(const RulesEvent& event, const std::string& via, const Done& done) {
  if (!event.add.empty())
    return client_.require(client_.any_host(via), {"POST", "/v1/rules", Json{{"rule", event.add}}.dump()},
                           Retry::transient, done);
  const std::string text = itp::parse_rule(event.remove).rule.text;
  client_.send(client_.any_host(via), {"GET", "/v1/rules"}, Retry::transient,
               [this, text, via, done](const Reply& reply) {
                 for (const Json& rule : reply.body.value("rules", Json::array())) {
                   if (rule["rule"] != text) continue;
                   stage_.experiment.rules().forget(text);
                   return client_.require(client_.any_host(via), {"DELETE", "/v1/rules/" + rule["id"].dump()},
                                          Retry::transient, done);
                 }
                 stage_.experiment.requests().refused(
                     stage_.world.now(), "the rule '" + text + "' cannot be removed: the cluster does not list it");
                 done();
               });
}

}  // namespace dwcp::scenarios
