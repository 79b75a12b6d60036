#include "engine/amst/data_stream.hpp"

namespace dwcp::amst {

Traffic Look::traffic() const {
  return {written - std::min(written, in_transport()), path.segments_sent, path.segments_retransmitted};
}

DataStream::DataStream(platform::Platform& platform, ConnectionId connection, unsigned slot,
                       std::shared_ptr<Transport> t, Duration timeout)
    : id(connection),
      index(slot),
      transport(std::move(t)),
      joined(platform.now()),
      watch(timeout, platform.now()),
      wake(platform, platform.control()) {}

Look DataStream::seen() const { return {transport->path(), Bytes(written.load(std::memory_order_relaxed))}; }

Task<Look> look_on_lane(std::shared_ptr<DataStream> stream) {
  stream->transport->expect(0);  // what trickles in is a sign of life: the next look is to see it read
  co_return stream->seen();
}

Failure data_failure(const std::exception& error) {
  if (const auto* ours = dynamic_cast<const Error*>(&error)) return {ours->code(), ours->detail()};
  if (const auto* system = dynamic_cast<const boost::system::system_error*>(&error))
    return {system->code(), "on a data stream"};
  return {Errc::internal, error.what()};
}

}  // namespace dwcp::amst
