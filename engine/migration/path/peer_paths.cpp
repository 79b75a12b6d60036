#include "engine/migration/path/peer_paths.hpp"

namespace dwcp::migration {

Task<std::vector<platform::Endpoint>> paths_to(platform::Platform& platform, FindPeer find, NodeId peer,
                                               std::vector<platform::Endpoint> known) {
  std::string reason = "no known address";
  if (find && !peer.text.empty()) {
    try {
      std::vector<platform::Endpoint> found = co_await find(peer);
      if (!found.empty()) co_return found;
    } catch (const Error& error) {
      reason = error.detail();
      platform.record("migration.peer_not_found",
                      {{"peer", peer.text}, {"reason", reason}, {"last_known", !known.empty()}});
    }
  }
  if (known.empty()) throw Error(Errc::unreachable, "node '" + peer.text + "': " + reason);
  co_return known;
}

}  // namespace dwcp::migration
