// What a certificate is for: its name says so, dwcp://CLUSTER/ROLE/NODE. One without a role, dwcp://CLUSTER/NODE, is
// taken for a host's.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "engine/security/credentials.hpp"

namespace dwcp::security {

enum class Role : std::uint8_t {
  unsaid,
  host,      // its agent offers and takes guests
  transfer,  // dwcp send and dwcp receive
  viewer,    // a person who looks
  mover,     // a person who moves guests: "operator"
  admin,     // a person who may do everything
  edge       // a host that is trusted only within its site
};
// "host", "transfer", "viewer", "operator", "admin", "edge"; "" of what is unsaid.
std::string_view name_of(Role role);
std::optional<Role> parse_role(std::string_view text);
constexpr bool is_persons(Role role) { return role >= Role::viewer && role <= Role::admin; }

class Roles {
 public:
  constexpr Roles(std::initializer_list<Role> roles) {
    for (const Role role : roles) bits_ |= 1u << static_cast<unsigned>(role);
  }
  constexpr bool has(Role role) const { return (bits_ >> static_cast<unsigned>(role) & 1) != 0; }

 private:
  unsigned bits_ = 0;
};

// Of a name in a certificate; unsaid also of what is no name.
Role role_in(std::string_view uri);
std::string to_uri(const PeerName& name, Role role);

Role role_of(const Credentials& credentials);
// As Credentials::load(), and peers whose certificates are for file transfer are trusted too. With what load() gives
// only hosts are: it is for what moves guests.
Result<std::shared_ptr<const Credentials>> load_for_files(const Pem& pem, WallTime now);

}  // namespace dwcp::security
