# Keeps an S3 server for tests, in a folder that goes with it: it does what it is told, a word a line, and answers each with a
# line. It lives as long as its input.
#   s3.sh FOLDER PORT PROGRAM ARGUMENT...
dir=$1 port=$2
shift 2
trap 'exec 2>/dev/null; kill -KILL $server; wait; rm -rf "$dir"' EXIT
while read -r line; do
    case $line in
        start)
            "$@" >>"$dir/log" 2>&1 &
            server=$!
            for _ in $(seq 600); do
                (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null && break
                kill -0 $server 2>/dev/null || break
                sleep 0.05
            done
            ;;
        kill) kill -KILL $server; wait $server 2>/dev/null ;;
        pause) pause $server || { echo "not paused"; continue; } ;;
        resume) kill -CONT $server ;;
    esac
    kill -0 $server 2>/dev/null && echo up || echo down
done
