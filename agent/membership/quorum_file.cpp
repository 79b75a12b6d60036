#include "agent/membership/quorum_file.hpp"

#include <sstream>

namespace dwcp::agent {
namespace {

constexpr unsigned quorum_file_version = 1;

class QuorumFile final : public acp::QuorumMarkStore {
 public:
  QuorumFile(System& system, System::Path file, std::optional<acp::QuorumMark> mark)
      : system_(system), file_(std::move(file)), mark_(mark) {}

  std::optional<acp::QuorumMark> get() const override { return mark_; }
  void set(const acp::QuorumMark& mark) override {
    std::ostringstream line;
    line << quorum_file_version << ' ' << mark.registry << ' ' << mark.life << ' ' << mark.index << '\n';
    system_.write(file_, line.str(), false);
    mark_ = mark;
  }

 private:
  System& system_;
  const System::Path file_;
  std::optional<acp::QuorumMark> mark_;
};

}  // namespace

Result<std::shared_ptr<acp::QuorumMarkStore>> open_quorum_file(System& system, const System::Path& file) {
  std::optional<acp::QuorumMark> mark;
  if (const auto status = system.status(file); status || status.error().code != Errc::not_found) {
    const auto text = system.read(file);
    if (!text) return text.error();
    std::istringstream line(*text);
    unsigned version = 0;
    mark.emplace();
    if (!(line >> version >> mark->registry >> mark->life >> mark->index) || version != quorum_file_version)
      return Failure(Errc::bad_value, file.string() +
                                          " is damaged or from a newer version; delete it, and start this agent while "
                                          "the other voters are reachable");
  }
  return std::shared_ptr<acp::QuorumMarkStore>(std::make_shared<QuorumFile>(system, file, mark));
}

}  // namespace dwcp::agent
