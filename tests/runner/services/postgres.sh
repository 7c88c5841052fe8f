# Keeps a PostgreSQL server for tests, in a temporary folder: it does what it is told, a word a line, and answers each with a
# line. It lives as long as its input, so that the server never outlives the tests, however these end.
#   postgres.sh PROGRAMS PORT SETTINGS CERTIFICATE KEY PRIMARY
set -e
bin=$1 port=$2 settings=$3
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cat >"$dir/certificate.pem" <<<"$4"
(umask 077; cat >"$dir/key.pem" <<<"$5")
printf secret >"$dir/password"
if [ -n "$6" ]; then
    "$bin/pg_basebackup" -D "$dir/data" -d "$6" -R -X stream -c fast --no-sync
else
    "$bin/initdb" -D "$dir/data" -U meerkat -A scram-sha-256 --pwfile="$dir/password" -E UTF8 --locale=C.UTF-8 \
        --no-sync >"$dir/initdb.log" 2>&1 || { cat "$dir/initdb.log" >&2; exit 1; }
fi
cat >>"$dir/data/postgresql.conf" <<SETTINGS
port = $port
listen_addresses = '127.0.0.1'
unix_socket_directories = '$dir'
ssl = on
ssl_cert_file = '$dir/certificate.pem'
ssl_key_file = '$dir/key.pem'
max_connections = 400
$settings
SETTINGS
run() { "$bin/pg_ctl" -D "$dir/data" -l "$dir/log" -w "$@" >/dev/null 2>&1 && echo done || echo failed; }
echo "$dir"
while read -r line; do
    case $line in
        start) run start ;;
        stop) run -m fast stop ;;
        kill) run -m immediate stop ;;
        promote) run promote ;;
        detach) rm "$dir/data/standby.signal"; echo "done" ;;
        fill) dd if=/dev/zero of="$dir/ballast" bs=64k >/dev/null 2>&1 || true; echo done ;;
        free) rm -f "$dir/ballast"; echo done ;;
        pid) head -n 1 "$dir/data/postmaster.pid" ;;
        log) lines=$(wc -l <"$dir/log"); echo "$lines"; head -n "$lines" "$dir/log" ;;
    esac
done
"$bin/pg_ctl" -D "$dir/data" -m immediate -w stop >/dev/null 2>&1 || true
