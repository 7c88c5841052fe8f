//! Validation of the settings for Kafka authentication and Redis Sentinel.

use super::Check;
use crate::error::ConfigErrorKind;
use crate::redis_url::RedisUrl;
use crate::{Config, KafkaOauth, KafkaSasl, is_local_host};

const OAUTHBEARER: &str = "storage.kafka.sasl = \"OAUTHBEARER\"";

impl Check<'_> {
    pub(super) fn logins(&mut self, config: &Config) {
        self.kafka_login(config);
        self.sentinel(config);
    }

    fn kafka_login(&mut self, config: &Config) {
        let kafka = &config.storage.kafka;
        if kafka.brokers.is_empty() {
            return;
        }
        match (&kafka.certificate, &kafka.key) {
            (Some(_), None) => self.needed("storage.kafka.key", "storage.kafka.certificate"),
            (None, Some(_)) => self.needed("storage.kafka.certificate", "storage.kafka.key"),
            _ => {}
        }
        let is_msk = kafka.sasl == Some(KafkaSasl::AwsMskIam);
        if !kafka.tls && (kafka.certificate.is_some() || is_msk) {
            self.malformed(
                "storage.kafka.tls",
                "true with a client certificate or AWS_MSK_IAM",
            );
        }
        if is_msk && !cfg!(feature = "s3") {
            self.report(
                "storage.kafka.sasl".into(),
                ConfigErrorKind::NotCompiled { feature: "s3" },
            );
        }
        if kafka.sasl == Some(KafkaSasl::OauthBearer) {
            self.oauth(&kafka.oauth);
        } else if kafka.oauth != KafkaOauth::default() {
            self.malformed(
                "storage.kafka.sasl",
                "\"OAUTHBEARER\" when storage.kafka.oauth is set",
            );
        }
    }

    fn oauth(&mut self, oauth: &KafkaOauth) {
        const URL: &str = "storage.kafka.oauth.token_url";
        let url = match (&oauth.token_url, &oauth.token_path) {
            (Some(url), None) => url.as_str(),
            (None, Some(_)) => return,
            (None, None) => return self.needed(URL, OAUTHBEARER),
            (Some(_), Some(_)) => {
                return self.malformed(URL, "unset when storage.kafka.oauth.token_path is set");
            }
        };
        // RFC 6749 section 3.2: the request carries the client's secret. A password in the URL
        // would be logged.
        let is_usable = url.parse::<hyper::Uri>().is_ok_and(|url| {
            let authority = url.authority().map_or("@", |authority| authority.as_str());
            let is_local = url.scheme_str() == Some("http") && is_local_host(authority);
            !authority.contains('@') && (url.scheme_str() == Some("https") || is_local)
        });
        if !is_usable {
            self.malformed(
                URL,
                "an https URL without a user (or an http URL of this machine)",
            );
        }
        if oauth.client_id.is_empty() {
            self.needed("storage.kafka.oauth.client_id", URL);
        }
        if oauth.client_secret.is_none() {
            self.needed("storage.kafka.oauth.client_secret", URL);
        }
    }

    fn sentinel(&mut self, config: &Config) {
        const URL: &str = "storage.redis.sentinel_url";
        let redis = &config.storage.redis;
        let Some(url) = &redis.sentinel_url else {
            if redis.sentinel_password.is_some() {
                self.needed(URL, "storage.redis.sentinel_password");
            }
            return;
        };
        if RedisUrl::parse_sentinels(url.reveal()).is_none() {
            self.malformed(
                URL,
                "a URL without a database, such as \"redis://USER:PASSWORD@ONE:26379,TWO:26379\"",
            );
        }
        if redis.url.is_none() {
            self.needed(
                "storage.redis.url",
                "storage.redis.sentinel_url, such as \"redis://NAME-OF-THE-PRIMARY\"",
            );
        }
        if redis.cluster {
            self.malformed(
                "storage.redis.cluster",
                "false with storage.redis.sentinel_url",
            );
        }
    }

    fn needed(&mut self, key: &str, by: &'static str) {
        self.report(key.into(), ConfigErrorKind::RequiredBy { by });
    }

    pub(super) fn malformed(&mut self, key: &str, wanted: &'static str) {
        self.report(key.into(), ConfigErrorKind::Malformed { wanted });
    }
}
