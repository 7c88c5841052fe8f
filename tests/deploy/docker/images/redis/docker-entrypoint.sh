#!/bin/sh
# Does what the official image's entrypoint of this name does: options alone are the server's, which runs as the user redis. Other
# containers reach it without a password too, unless it is told otherwise.
set -e
case ${1:-} in -* | *.conf) set -- redis-server "$@" ;; esac
if [ "$1" = redis-server ]; then
  shift
  set -- redis-server "$@" --protected-mode no
  if [ "$(id -u)" = 0 ]; then
    chown -R redis .
    exec setpriv --reuid redis --regid redis --init-groups "$@"
  fi
fi
exec "$@"
