//! Translates driver errors into messages that name the host, port and configuration key.

use meerkat_base::topic::Topic;
use rdkafka::error::{KafkaError, RDKafkaErrorCode as Code};

/// Describes a failure to create a client from the settings.
pub fn describe_invalid_settings(brokers: &str, error: &KafkaError) -> String {
    if error.to_string().contains("key values mismatch") {
        return "storage.kafka.key is not the private key of storage.kafka.certificate".to_owned();
    }
    format!("invalid settings for Kafka at {brokers} (storage.kafka): {error}")
}

/// Describes why an event was rejected.
pub fn describe_rejection(
    brokers: &str,
    topic: Topic,
    name: &str,
    bytes: usize,
    error: &KafkaError,
) -> String {
    let key = format!("storage.kafka.topics.{}", topic.as_str().replace('.', "_"));
    match code(error) {
        Some(Code::UnknownTopic | Code::UnknownTopicOrPartition | Code::UnknownPartition) => {
            format!(
                "the topic {name} does not exist on the brokers at {brokers}: create it, enable automatic topic \
             creation, or configure another ({key})"
            )
        }
        Some(Code::TopicAuthorizationFailed | Code::ClusterAuthorizationFailed) => format!(
            "the brokers at {brokers} do not allow this user to write to the topic {name} (storage.kafka.username, {key})"
        ),
        Some(Code::MessageSizeTooLarge) => format!(
            "the brokers at {brokers} reject an event of {bytes} bytes, or its batch, as too large for the topic {name}: raise its \
             max.message.bytes, or lower storage.kafka.max_event_bytes"
        ),
        Some(code) => {
            format!("the brokers at {brokers} reject events for the topic {name} ({key}): {code}")
        }
        None => format!("failed to send events to the topic {name} at {brokers} ({key}): {error}"),
    }
}

/// Describes a connection error. Returns `None` for errors that do not matter to the operator.
pub fn describe_connection_error(
    brokers: &str,
    login_keys: &str,
    error: &KafkaError,
    reason: &str,
) -> Option<String> {
    let keys = match code(error)? {
        Code::Authentication | Code::SaslAuthenticationFailed | Code::UnsupportedSASLMechanism => {
            login_keys
        }
        // A TLS alert from the broker: the client certificate is missing or not accepted.
        Code::SSL | Code::BrokerTransportFailure
            if [
                "alert bad certificate",
                "alert certificate",
                "alert unknown ca",
            ]
            .iter()
            .any(|alert| reason.contains(alert)) =>
        {
            "storage.kafka.certificate, storage.kafka.key"
        }
        Code::SSL => "storage.kafka.tls, storage.kafka.ca",
        // The driver gives no further detail in cases such as a plaintext connection to a broker
        // that requires TLS.
        Code::AllBrokersDown => {
            return Some(format!(
                "Kafka at {brokers} (storage.kafka.brokers) cannot be reached, or closes each connection: check whether it requires TLS \
                 or authentication (storage.kafka.tls, storage.kafka.sasl, storage.kafka.certificate)"
            ));
        }
        Code::Resolve | Code::OperationTimedOut | Code::MessageTimedOut => "storage.kafka.brokers",
        // The driver reports some TLS errors as generic transport failures.
        Code::BrokerTransportFailure if reason.contains("certificate verify failed") => {
            "storage.kafka.tls, storage.kafka.ca"
        }
        Code::BrokerTransportFailure if reason.contains("SSL handshake failed") => {
            "storage.kafka.tls, storage.kafka.brokers"
        }
        // The broker closes idle connections.
        Code::BrokerTransportFailure if reason.contains("isconnected") => return None,
        Code::BrokerTransportFailure => "storage.kafka.brokers",
        _ => return None,
    };
    // Strip the duration and the repeat count, which would make every message distinct.
    let reason = reason.split(" (after ").next().unwrap_or(reason);
    Some(format!(
        "Kafka at {brokers} ({keys}) cannot be reached: {reason}"
    ))
}

fn code(error: &KafkaError) -> Option<Code> {
    match error {
        KafkaError::Global(code) | KafkaError::MessageProduction(code) => Some(*code),
        _ => None,
    }
}
