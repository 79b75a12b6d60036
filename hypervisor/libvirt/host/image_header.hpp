// What a qcow2 image says of itself, and of the files beneath it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/bytes.hpp"

namespace dwcp::libvirt {

// What the header of an image says of it. `header`: its first 64 KiB, or all of a shorter one. Of foreign bytes.
struct ImageHeader {
  std::string backing;     // as it is written there; empty: none
  unsigned snapshots = 0;  // within the image
};
ImageHeader read_qcow2_header(ByteSpan header);
ImageHeader read_image(const std::filesystem::path& image);
// The files beneath an image, one beneath the other, as far as they can be read.
std::vector<std::filesystem::path> files_beneath(std::filesystem::path image);

}  // namespace dwcp::libvirt
