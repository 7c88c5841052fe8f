# Keeps a Redis for tests: says its process id, and ends it when its own input ends. One that is paused is ended too.
#   LOG=FILE redis.sh PROGRAM ARGUMENT...
"$@" >"$LOG" 2>&1 &
echo $!
read -r
# That it was killed is no news.
exec 2>/dev/null
kill -KILL $!
wait $!
