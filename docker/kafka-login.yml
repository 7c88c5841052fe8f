# The Kafka login of the nodes in compose.yml. It applies only if KAFKA_USERNAME is set.
#
# docker-compose 1.29 has no `${NAME:+value}`. Instead, each second entry repeats the name of the first without a value, which
# unsets it. With a username, the second entry names a variable that does not exist, and has no effect.
services:
  node:
    environment:
      - MEERKAT__STORAGE__KAFKA__SASL=PLAIN
      - MEERKAT_${KAFKA_USERNAME:-_STORAGE__KAFKA}__SASL
      - MEERKAT__STORAGE__KAFKA__USERNAME=${KAFKA_USERNAME:-}
      - MEERKAT_${KAFKA_USERNAME:-_STORAGE__KAFKA}__USERNAME
      - MEERKAT__STORAGE__KAFKA__PASSWORD=${KAFKA_PASSWORD:-}
      - MEERKAT_${KAFKA_USERNAME:-_STORAGE__KAFKA}__PASSWORD
