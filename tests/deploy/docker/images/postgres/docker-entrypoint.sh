#!/bin/bash
# Does for `postgres` what the official image's entrypoint of this name does: an empty $PGDATA gets a database as POSTGRES_USER,
# POSTGRES_PASSWORD, POSTGRES_DB, POSTGRES_INITDB_ARGS and POSTGRES_HOST_AUTH_METHOD say (or the first four with _FILE), and what is in
# /docker-entrypoint-initdb.d is run there, on a server that only this container reaches.
set -Eeuo pipefail

# `setting NAME DEFAULT`: the variable, or what the file that NAME_FILE names holds.
setting() {
  local file=$1_FILE
  if [ -n "${!1:-}" ] && [ -n "${!file:-}" ]; then
    echo "error: both $1 and $file are set (but are exclusive)" >&2
    exit 1
  fi
  if [ -n "${!file:-}" ]; then cat "${!file}"; else echo "${!1:-$2}"; fi
}

run_init_file() {
  case $1 in
    *.sh) if [ -x "$1" ]; then "$1"; else . "$1"; fi ;;
    *.sql) "${psql[@]}" -f "$1" ;;
    *.sql.gz) gunzip -c "$1" | "${psql[@]}" ;;
    *.sql.xz) xzcat "$1" | "${psql[@]}" ;;
    *.sql.zst) zstd -dc "$1" | "${psql[@]}" ;;
    *) echo "$0: ignoring $1" ;;
  esac
}

make_database() {
  local method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256} file
  POSTGRES_USER=$(setting POSTGRES_USER postgres)
  POSTGRES_PASSWORD=$(setting POSTGRES_PASSWORD '')
  POSTGRES_DB=$(setting POSTGRES_DB "$POSTGRES_USER")
  export POSTGRES_USER POSTGRES_PASSWORD POSTGRES_DB
  if [ -z "$POSTGRES_PASSWORD" ] && [ "$method" != trust ]; then
    echo 'Error: Database is uninitialized and superuser password is not specified.
       You must specify POSTGRES_PASSWORD to a non-empty value for the superuser.' >&2
    exit 1
  fi
  eval "initdb --username=\"\$POSTGRES_USER\" --pwfile=<(echo \"\$POSTGRES_PASSWORD\") $(setting POSTGRES_INITDB_ARGS '')"
  echo "host all all all $method" >>"$PGDATA/pg_hba.conf"

  pg_ctl -D "$PGDATA" -w -o "-c listen_addresses=''" start
  export PGUSER=$POSTGRES_USER PGPASSWORD=$POSTGRES_PASSWORD
  [ "$POSTGRES_DB" = postgres ] || createdb --maintenance-db postgres "$POSTGRES_DB"
  psql=(psql -v ON_ERROR_STOP=1 --no-psqlrc --dbname "$POSTGRES_DB")
  for file in /docker-entrypoint-initdb.d/*; do
    [ -e "$file" ] || continue
    echo "$0: running $file"
    run_init_file "$file"
  done
  pg_ctl -D "$PGDATA" -m fast -w stop
  unset PGUSER PGPASSWORD
  printf '\nPostgreSQL init process complete; ready for start up.\n\n'
}

if [ "${1:0:1}" = - ]; then set -- postgres "$@"; fi
if [ "$1" = postgres ]; then
  if [ "$(id -u)" = 0 ]; then
    mkdir -p "$PGDATA" /var/run/postgresql
    chown -R postgres "$PGDATA" /var/run/postgresql
    chmod 700 "$PGDATA"
    exec setpriv --reuid postgres --regid postgres --init-groups "$0" "$@"
  fi
  if [ -s "$PGDATA/PG_VERSION" ]; then
    printf '\nPostgreSQL Database directory appears to contain a database; Skipping initialization\n\n'
  else
    make_database
  fi
fi
exec "$@"
