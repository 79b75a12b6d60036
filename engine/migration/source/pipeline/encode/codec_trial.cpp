#include "engine/migration/source/pipeline/encode/codec_trial.hpp"

#include <array>

#include "engine/hde/codec.hpp"
#include "engine/migration/page_sample.hpp"

namespace dwcp::migration {

Task<void> compare_codecs(platform::Platform& platform, hde::CodecChooser& chooser, hde::CodecChooser::Trial trial,
                          Slice whole, Duration took, PageSample* represents) {
  const Slice sample = whole.sub(0, hde::CodecChooser::trial_size(trial, whole.size()));
  std::array<hde::CodecChooser::Made, 2> made;
  for (const std::size_t i : {0, 1}) {
    const hde::Codec codec = i == 0 ? trial.used : trial.rival;
    const auto size = std::make_shared<Bytes>();
    std::function<platform::WorkList()> work = [sample, codec, size, represents] {
      *size = represents ? represents->trial_size(codec, Bytes(sample.size()))
                         : hde::compressed_size(codec, sample.bytes());
      return platform::WorkList{hde::compress_work(codec, sample.size())};
    };
    made[i].cpu = co_await platform.compute().run("encode", std::move(work));
    made[i].size = *size;
  }
  chooser.observe_trial(trial, Bytes(sample.size()), made[0], made[1],
                        took * static_cast<std::int64_t>(sample.size()) / static_cast<std::int64_t>(whole.size()));
}

}  // namespace dwcp::migration
