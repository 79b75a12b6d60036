// Gives two codecs the same bytes, and tells the chooser what they made of them.
#pragma once

#include "engine/hde/codec_chooser.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::migration {

class PageSample;

// `whole`: contents of a batch that was sent, so that the path does not wait for this; its encoding `took` so long.
// If `whole` is filler, `represents` is its content class.
Task<void> compare_codecs(platform::Platform& platform, hde::CodecChooser& chooser, hde::CodecChooser::Trial trial,
                          Slice whole, Duration took, PageSample* represents = nullptr);

}  // namespace dwcp::migration
