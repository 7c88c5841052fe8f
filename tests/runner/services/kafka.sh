# Keeps an Apache Kafka for tests, one broker in KRaft mode: it does what it is told, a word a line, and answers each with a
# line. It lives as long as its input.
#   kafka.sh LIBRARIES SETTINGS KEY-AND-CERTIFICATE USER PASSWORD PLAIN-PORT SECURE-PORT CONTROLLER-PORT
libs=$1 user=$4 password=$5 plain=127.0.0.1:$6 secure=127.0.0.1:$7 controller=127.0.0.1:$8
module=org.apache.kafka.common.security
dir=$(mktemp -d)
pid=
end() { [ -z "$pid" ] || kill -9 "$pid" 2>/dev/null; rm -rf "$dir"; }
trap end EXIT
(umask 077; printf %s "$3" >"$dir/server.pem")
cat >"$dir/server.properties" <<PROPERTIES
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@$controller
listeners=PLAINTEXT://$plain,SASL_SSL://$secure,CONTROLLER://$controller
advertised.listeners=PLAINTEXT://$plain,SASL_SSL://$secure
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL
controller.listener.names=CONTROLLER
inter.broker.listener.name=PLAINTEXT
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
group.initial.rebalance.delay.ms=0
broker.session.timeout.ms=2000
broker.heartbeat.interval.ms=500
auto.create.topics.enable=false
ssl.keystore.type=PEM
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
listener.name.sasl_ssl.plain.sasl.jaas.config=$module.plain.PlainLoginModule required user_$user="$password";
listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=$module.scram.ScramLoginModule required;
listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=$module.scram.ScramLoginModule required;
log.dirs=$dir/data
ssl.keystore.location=$dir/server.pem
$2
PROPERTIES
scram="[name=$user,password=$password]"
java -XX:TieredStopAtLevel=1 -cp "$libs/*" kafka.tools.StorageTool format --ignore-formatted \
    -t MkU3OEVBNTcwNTJENDM2Qk -c "$dir/server.properties" --add-scram "SCRAM-SHA-256=$scram" \
    --add-scram "SCRAM-SHA-512=$scram" >"$dir/format.log" 2>&1 || { cat "$dir/format.log" >&2; exit 1; }
echo "$dir"
# A broker reads OAuth keys only from URLs that a system property allows.
allowed=-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=$(sed -n 's/^sasl.oauthbearer.jwks.endpoint.url=//p' <<<"$2")
run() {
    rm -f "$dir/log"
    java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$allowed" -cp "$libs/*" kafka.Kafka "$dir/server.properties" \
        >"$dir/log" 2>&1 &
    pid=$!
    for _ in $(seq 1200); do
        grep -q 'Kafka Server started' "$dir/log" 2>/dev/null && { echo done; return; }
        kill -0 "$pid" 2>/dev/null || break
        sleep 0.1
    done
    echo failed
}
while read -r line; do
    case $line in
        start) run ;;
        stop) kill "$pid"; wait "$pid"; pid=; echo done ;;
        kill) kill -9 "$pid"; wait "$pid"; pid=; echo done ;;
        pause) pause "$pid" && echo done ;;
        resume) kill -CONT "$pid" && echo done ;;
        log) lines=$(wc -l <"$dir/log"); echo "$lines"; head -n "$lines" "$dir/log" ;;
    esac 2>/dev/null
done
