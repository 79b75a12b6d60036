#include "agent/membership/identity.hpp"

#include "engine/amst/tls_transport.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::agent {
namespace {

constexpr const char* identity_file = "identity";
constexpr std::uint8_t identity_version = 1;

Task<std::string> agent_name_at(platform::Platform& platform, const migration::AgentConfig& config,
                                platform::Endpoint at) {
  security::TlsOptions tls = config.tls;
  tls.http = true;
  const auto self =
      std::make_shared<const amst::Self>(amst::Identity(config.node, config.cluster), config.credentials, tls);
  const platform::StreamOptions options;
  platform::Stream stream = co_await platform.connect(at, options, platform.control());
  const auto transport = co_await amst::secure(platform, std::move(stream), security::Side::dialing, self);
  transport->close();
  co_return transport->agreement()->peer.node.text;
}

Task<bool> original_answers(platform::Platform& platform, const migration::AgentConfig& config, std::string address) {
  const auto at = platform::parse_endpoint(address);
  if (!config.credentials || !at || at->address.is_unspecified()) co_return false;
  try {
    const std::string name = co_await platform::with_deadline(platform, std::chrono::seconds(2), "the previous address",
                                                              agent_name_at(platform, config, *at));
    co_return name == config.node.text;
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
  }
  co_return false;
}

}  // namespace

Task<void> check_identity(platform::Platform& platform, const node::NodeConfig& config, std::filesystem::path state,
                          std::string machine) {
  const std::string& name = config.agent.node.text;
  const std::string address = config.agent.listen.empty() ? "" : to_string(config.agent.listen.front());
  const ByteVector current = FieldWriter().put_text(name).put_text(machine).put_text(address).take();
  std::optional<ByteVector> stored;
  try {
    stored = co_await platform::read_state_file(platform.storage(), identity_file, identity_version);
  } catch (const Error& error) {
    platform.record("agent.identity_not_loaded", {{"reason", error.detail()}});
  }
  if (stored == current) co_return;
  if (stored) {
    FieldReader reader(*stored);
    const std::string old_name(reader.get_text()), old_machine(reader.get_text()), old_address(reader.get_text());
    const std::string subject = "the state directory " + state.string() + " belongs to host '" + old_name + "'";
    const std::string rejoin = "empty it and run 'dwcp cluster join' with a new name";
    if (old_name != name)
      throw Error(Errc::bad_configuration,
                  subject + ", and this is '" + name + "'; restore the old name, or " + rejoin);
    if (old_machine != machine && !old_machine.empty() && !machine.empty())
      throw Error(Errc::bad_configuration, subject + " on another machine; if that one is permanently gone, delete '" +
                                               identity_file + "' there; otherwise " + rejoin);
    const bool cloned = co_await original_answers(platform, config.agent, old_address);
    if (cloned)
      throw Error(Errc::bad_configuration,
                  subject + ", which is running at " + old_address + "; on this clone, " + rejoin);
  }
  try {
    co_await platform::write_state_file(platform.storage(), identity_file, identity_version, current);
  } catch (const Error& error) {
    platform.record("agent.identity_not_stored", {{"reason", error.detail()}});
  }
}

}  // namespace dwcp::agent
