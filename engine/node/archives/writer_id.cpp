#include "engine/node/archives/writer_id.hpp"

#include "engine/archive/repository.hpp"

namespace dwcp::node {
namespace {

constexpr const char* cluster_id_setting = "archive-cluster-id";

}  // namespace

Task<void> ensure_cluster_id(ReplicationContext& context) {
  return context.registry.restarts().store().update([&context]() -> std::optional<acp::Set> {
    if (context.registry.known().setting(cluster_id_setting)) return {};
    const archive::Salt id = archive::random_salt(context.platform);
    return acp::Set{cluster_id_setting, ByteVector(id.begin(), id.end()), Version(0)};
  });
}

archive::WriterId writer_id(const ReplicationContext& context, const std::string& guest) {
  const acp::Registry& known = context.registry.known();
  const acp::Setting* cluster = known.setting(cluster_id_setting);
  if (!cluster || !context.owns(guest))
    throw Error(Errc::ownership_conflict, "host '" + context.self.text + "' does not own the guest any more");
  return {to_hex(cluster->value), context.self, known.guest(guest)->epoch};
}

}  // namespace dwcp::node
