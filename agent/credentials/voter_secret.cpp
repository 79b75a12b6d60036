#include "agent/credentials/voter_secret.hpp"

namespace dwcp::agent {
namespace {

std::filesystem::path voter_file(const std::filesystem::path& state) { return state / "voter.key"; }

}  // namespace

Result<std::optional<acp::VoterSecret>> read_voter_secret(const std::filesystem::path& state, const System& system) {
  const std::filesystem::path file = voter_file(state);
  if (const auto status = system.status(file); !status && status.error().code == Errc::not_found)
    return std::optional<acp::VoterSecret>();
  const auto text = system.read(file);
  if (!text || text->empty())
    return Failure(Errc::storage_failed, "'" + file.string() + "' cannot be read; run this as the agent's user");
  const auto secret = acp::key_from(text->substr(0, text->find('\n')));
  if (!secret)
    return Failure(
        Errc::bad_value,
        "'" + file.string() + "' is not a voter key; remove it and run 'dwcp cluster key' to create a new one");
  return std::optional(*secret);
}

acp::VoterSecret keep_voter_secret(const std::filesystem::path& state, System& system) {
  if (const auto known = read_voter_secret(state, system).value()) return *known;
  acp::VoterSecret secret{};
  system.entropy()(secret);
  system.write(voter_file(state), acp::to_text(secret) + "\n", true);
  return secret;
}

}  // namespace dwcp::agent
