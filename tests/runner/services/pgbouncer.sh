# Keeps a PgBouncer for tests, in a temporary folder, in front of a PostgreSQL server of this machine. It lives as long as its
# input. A SETTING is KEY=VALUE in the section [pgbouncer].
#   pgbouncer.sh PORT PORT_OF_POSTGRESQL USER PASSWORD [SETTING...]
# Commands: `log`, `reload [SETTING...]` and `restart [SETTING...]`.
set -e
port=$1 behind=$2
dir=$(mktemp -d)
echo "\"$3\" \"$4\"" >"$dir/users"
configure() {
    printf '%s\n' "[databases]" "* = host=127.0.0.1 port=$behind" "[pgbouncer]" "listen_addr = 127.0.0.1" "listen_port = $port" \
        "unix_socket_dir =" "auth_file = $dir/users" "logfile = $dir/log" "$@" >"$dir/pgbouncer.ini"
}
start() {
    /usr/sbin/pgbouncer -q "$dir/pgbouncer.ini" </dev/null >/dev/null &
    pid=$!
    for _ in $(seq 1500); do
        (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null && echo done && return
        kill -0 "$pid"
        sleep 0.02
    done
    exit 1
}
stop() { { kill -KILL "$pid" && wait "$pid"; } 2>/dev/null || true; }
trap 'stop; rm -rf "$dir"' EXIT
configure "${@:5}"
start
while read -r -a words; do
    case ${words[0]} in
        log) lines=$(wc -l <"$dir/log"); echo "$lines"; head -n "$lines" "$dir/log" ;;
        reload) configure "${words[@]:1}"; kill -HUP "$pid"; echo done ;;
        restart) stop; configure "${words[@]:1}"; start ;;
    esac
done
