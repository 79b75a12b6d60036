// Reads an image layer into its digest file, in steps. A restart repeats at most one segment.
#pragma once

#include <optional>

#include "engine/lookup/layer_digests.hpp"
#include "engine/lookup/source_port.hpp"

namespace dwcp::lookup {

// The old digests stay in use until the new ones are complete. Calls throw the errors of the image and the storage.
class LayerScan {
 public:
  static constexpr std::string_view suffix = ".partial";

  LayerScan(platform::Platform& platform, platform::Storage& storage, Layer layer)
      : platform_(platform), storage_(storage), layer_(std::move(layer)), name_(digest_file_name(layer_.identity)) {}

  // Reads about `most`, and returns how much. The image is closed afterwards, so that its volume can be deactivated.
  Task<Bytes> step(Bytes most);
  const Layer& layer() const { return layer_; }
  bool is_done() const { return is_done_; }
  const DigestSummary& summary() const { return summary_; }

 private:
  Task<void> open();
  Task<void> read_next(Bytes most);
  Task<void> store_segment();
  std::uint64_t size() const { return layer_.contents->list().front().size.value / block_size * block_size; }

  platform::Platform& platform_;
  platform::Storage& storage_;
  const Layer layer_;
  const std::string name_;
  std::optional<DigestFile> file_;
  DigestSummary summary_;
  Allocation allocation_;
  const std::shared_ptr<DigestSegment> segment_ = std::make_shared<DigestSegment>();
  bool is_done_ = false;
};

}  // namespace dwcp::lookup
