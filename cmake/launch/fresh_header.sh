#!/bin/sh
# fresh_header.sh HEADER COMMAND...: runs a compiler's command. If that precompiles a header, it removes HEADER first (cmake/Tests.cmake).
case "$*" in *c++-header*) rm -f "$1" ;; esac
shift
exec "$@"
