#!/bin/sh
# Like the real entry point, it accepts the server's arguments alone, or after `silo` or `minio`.
set -eu
case $1 in silo | minio) shift ;; esac
# Silo does not check for updates.
MINIO_UPDATE=off exec silo "$@"
