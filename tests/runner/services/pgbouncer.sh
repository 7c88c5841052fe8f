# Keeps a PgBouncer for tests, in a temporary folder and with its defaults, in front of a PostgreSQL server of this machine.
# It lives as long as its input.
#   pgbouncer.sh PROGRAM PORT PORT_OF_POSTGRESQL
set -e
program=$1 port=$2 behind=$3
dir=$(mktemp -d)
trap 'kill "$pid" 2>/dev/null; wait "$pid" 2>/dev/null; rm -rf "$dir"' EXIT
echo '"meerkat" "secret"' >"$dir/users"
cat >"$dir/pgbouncer.ini" <<SETTINGS
[databases]
* = host=127.0.0.1 port=$behind
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = $port
unix_socket_dir =
auth_file = $dir/users
logfile = $dir/log
SETTINGS
"$program" -q "$dir/pgbouncer.ini" </dev/null >/dev/null 2>&1 &
pid=$!
echo "$dir"
while read -r line; do
    case $line in
        log) lines=$(wc -l <"$dir/log"); echo "$lines"; head -n "$lines" "$dir/log" ;;
    esac
done
