// How libvirt is told which daemon is meant (libvirt's documentation, "Connection URIs"). Pure.
#pragma once

#include <string>

#include "engine/base/error.hpp"

namespace dwcp::libvirt {

// `uri`, with the daemon's socket in it. A URI that names one keeps it, and an empty `socket` changes nothing. Errors:
// bad_configuration, of a URI that names another host.
Result<std::string> uri_of_daemon(const std::string& uri, const std::string& socket);

// The socket that a URI names; empty when it names none.
std::string socket_in(const std::string& uri);

// As libvirt's client says it to the daemon: without how that is reached.
std::string plain_uri(const std::string& uri);

// Another daemon of the same kind as that of `uri`, which is heard at `socket`.
std::string uri_through(const std::string& uri, const std::string& socket);

}  // namespace dwcp::libvirt
