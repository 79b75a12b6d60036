// Who may use the control socket, tried as other users of this host.
#include <grp.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <cstring>

#include "tests/unit/cli/agent/two_agents.hpp"

namespace dwcp::cli {
namespace {

constexpr const char* group_name = "daemon";
constexpr unsigned nobody = 65534;

class SocketUsers : public TwoAgents {
 protected:
  void SetUp() override {
    const group* const entry = ::getgrnam(group_name);
    if (::geteuid() != 0 || entry == nullptr) GTEST_SKIP() << "needs root, and a group '" << group_name << "'";
    group_ = entry->gr_gid;
    // The socket alone decides.
    std::filesystem::permissions(folder_.path(), std::filesystem::perms(0755));
    a_.life = [this](node::Node& node) -> Task<void> {
      ControlServer server(node, socket(), group_name);
      co_await serve_node(node, server, folder_.path());
    };
    start();
  }
  // 0, or the error of connecting with these rights and no others.
  int error_for(unsigned user, unsigned group) const {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::strcpy(address.sun_path, socket().c_str());
    const pid_t child = ::fork();
    if (child == 0) {  // by the kernel's own calls: this process has threads, and its child has not
      const bool lowered = ::syscall(SYS_setgroups, 0, nullptr) == 0 && ::syscall(SYS_setgid, group) == 0 &&
                           ::syscall(SYS_setuid, user) == 0;
      const int own = ::socket(AF_UNIX, SOCK_STREAM, 0);
      const int result = ::connect(own, reinterpret_cast<const sockaddr*>(&address), sizeof address);
      ::_exit(!lowered ? 255 : result == 0 ? 0 : errno);
    }
    int status = 0;
    ::waitpid(child, &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  }

  unsigned group_ = 0;
};

TEST_F(SocketUsers, AreTheGroupsMembersAndNobodyElse) {
  EXPECT_EQ(error_for(nobody, group_), 0);
  EXPECT_EQ(error_for(nobody, nobody), EACCES);
  EXPECT_EQ(error_for(0, 0), 0);
}

}  // namespace
}  // namespace dwcp::cli
