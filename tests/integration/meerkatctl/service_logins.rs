//! Inconsistent authentication settings for S3, Kafka and Redis.

use meerkat_tests::process::server::{ProcessServer, run};

const KAFKA: &str = "[storage.kafka]\nbrokers = ['127.0.0.1:9']\n";
const OAUTH: &str = "sasl = 'OAUTHBEARER'\noauth.client_id = 'a'\noauth.client_secret = 'b'\n";
const SENTINEL: &str = "[storage.redis]\nurl = 'redis://mymaster'\n";

#[test]
fn each_error_names_its_key() {
    let server = ProcessServer::absent();
    for (text, key) in [
        ("[storage.s3]\nbucket = 'b'\n".to_owned(), ""),
        (
            "[storage.s3]\nbucket = 'b'\naccess_key = ''\nsecret_key = ''\nendpoint = 'https://s3.test'\n"
                .to_owned(),
            "",
        ),
        ("[storage.s3]\nbucket = 'b'\naccess_key = 'a'\n".to_owned(), "storage.s3.secret_key"),
        (format!("{KAFKA}tls = true\ncertificate = 'c'\n"), "storage.kafka.key"),
        (format!("{KAFKA}certificate = 'c'\nkey = 'k'\n"), "storage.kafka.tls"),
        (format!("{KAFKA}sasl = 'AWS_MSK_IAM'\n"), "storage.kafka.tls"),
        (format!("{KAFKA}sasl = 'AWS_MSK_IAM'\ntls = true\n"), ""),
        (format!("{KAFKA}sasl = 'PLAIN'\nusername = 'u'\n"), "storage.kafka.password"),
        (format!("{KAFKA}oauth.token_path = 't'\n"), "storage.kafka.sasl"),
        (format!("{KAFKA}{OAUTH}"), "storage.kafka.oauth.token_url"),
        (format!("{KAFKA}{OAUTH}oauth.token_url = 'http://login.test/t'\n"), "storage.kafka.oauth.token_url"),
        (format!("{KAFKA}{OAUTH}oauth.token_url = 'https://login.test/t'\n"), ""),
        (format!("{SENTINEL}sentinel_url = 'redis://a,b:1'\n"), ""),
        (format!("{SENTINEL}sentinel_url = 'redis://a/1'\n"), "storage.redis.sentinel_url"),
        (format!("{SENTINEL}sentinel_url = 'redis://a'\ncluster = true\n"), "storage.redis.cluster"),
        ("[storage.redis]\nsentinel_url = 'redis://a'\n".to_owned(), "storage.redis.url"),
    ] {
        let mut command = server.command(&[]);
        command.arg("--check").arg("--config").arg(server.file("checked.toml", &text));
        let output = run(command, "");
        assert_eq!(output.code == 0, key.is_empty(), "{text}{}", output.error);
        assert!(key.is_empty() || output.error.contains(&format!("{key}: ")), "{text}{}", output.error);
    }
}
