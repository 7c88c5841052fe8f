# shellcheck shell=bash
# The tests prepend this file to s3.sh and kafka.sh.

# SIGSTOP is asynchronous: other threads keep answering until the thread that received it is scheduled.
pause() {
    kill -STOP "$1" || return
    for _ in $(seq 1000); do
        grep -qs '^State:.[^TZX]' /proc/"$1"/task/*/status || return 0
        sleep 0.01
    done
    return 1
}
