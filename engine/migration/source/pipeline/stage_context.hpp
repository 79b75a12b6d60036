// What every stage of the pipeline is given.
#pragma once

#include "engine/amst/session.hpp"
#include "engine/hde/encoder.hpp"
#include "engine/migration/encoding_config.hpp"
#include "engine/migration/source/pipeline/sender_limits.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::migration {

// shared_from_this() keeps all stages alive, for jobs and guards that outlive a cancelled task.
struct StageContext : std::enable_shared_from_this<StageContext> {
  StageContext(platform::Platform& host, std::shared_ptr<amst::Session> to, EncodingConfig encoding)
      : platform(host), session(std::move(to)), config(encoding), changed(host, host.control()) {}

  // A batch is closed by the page that reaches the limit, and must fit a chunk whatever the codec makes of it.
  Bytes chunk_room() const { return session->chunk_max() - hde::batch_overhead_max - page_size; }
  Bytes batch_max() const { return std::min(bulk_batch, chunk_room()); }

  platform::Platform& platform;
  const std::shared_ptr<amst::Session> session;
  const EncodingConfig config;
  platform::Event changed;  // a stage has gained work or room
};

}  // namespace dwcp::migration
