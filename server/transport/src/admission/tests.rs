use meerkat_config::Config;

use super::*;

fn config(change: impl FnOnce(&mut Config)) -> Config {
    let mut config = Config::default();
    change(&mut config);
    config
}

fn admission(change: impl FnOnce(&mut Config)) -> Admission {
    Admission::new(&config(change))
}

fn ip(text: &str) -> IpAddr {
    text.parse().unwrap()
}

fn account(name: &str) -> BareJid {
    BareJid::parse(&format!("{name}@verona.example")).unwrap()
}

async fn seconds(seconds: u64) {
    tokio::time::sleep(Duration::from_secs(seconds)).await;
}

#[test]
fn total_connections_are_limited_and_released() {
    let admission = admission(|config| config.limits.connections = 2);
    let first = admission.admit(ip("192.0.2.1")).ok().unwrap();
    let second = admission.admit(ip("192.0.2.2")).ok().unwrap();
    assert_eq!(
        admission.admit(ip("192.0.2.3")).err(),
        Some(LimitKind::Connections)
    );
    assert_eq!(admission.connections(), 2);
    drop(first);
    let third = admission.admit(ip("192.0.2.3")).ok().unwrap();
    drop((second, third));
    assert_eq!(admission.connections(), 0);
    assert!(admission.open.by_source.lock().is_empty());
}

#[test]
fn connections_are_limited_per_address() {
    let admission = admission(|config| config.limits.connections_per_address = Limit::AtMost(1));
    let romeo = admission.admit(ip("192.0.2.1")).ok().unwrap();
    // A dual-stack listener reports the same address in IPv4-mapped form.
    for same in ["192.0.2.1", "::ffff:192.0.2.1"] {
        assert_eq!(
            admission.admit(ip(same)).err(),
            Some(LimitKind::ConnectionsPerAddress)
        );
    }
    // A rejected connection holds no slot.
    assert_eq!(admission.connections(), 1);
    let juliet = admission.admit(ip("192.0.2.2")).ok().unwrap();
    drop(romeo);
    assert!(admission.admit(ip("192.0.2.1")).is_ok());
    drop(juliet);
    assert!(admission.open.by_source.lock().is_empty());
}

#[test]
fn ipv6_addresses_are_grouped_by_64_prefix() {
    let admission = admission(|config| config.limits.connections_per_address = Limit::AtMost(1));
    let _romeo = admission.admit(ip("2001:db8:1:2::1")).ok().unwrap();
    let peer_link = admission.admit(ip("2001:db8:1:2:ffff::9"));
    assert_eq!(peer_link.err(), Some(LimitKind::ConnectionsPerAddress));
    assert!(admission.admit(ip("2001:db8:1:3::1")).is_ok());
}

#[test]
fn per_address_limit_set_by_reload_counts_open_connections() {
    let admission = admission(|config| config.limits.connections_per_address = Limit::None);
    let open: Vec<Permit> = (0..5_000)
        .map(|_| admission.admit(ip("192.0.2.1")).ok().unwrap())
        .collect();
    admission.reload(&config(|config| {
        config.limits.connections_per_address = Limit::AtMost(5_000)
    }));
    assert_eq!(
        admission.admit(ip("192.0.2.1")).err(),
        Some(LimitKind::ConnectionsPerAddress)
    );
    drop(open);
    assert!(admission.admit(ip("192.0.2.1")).is_ok());
    assert!(admission.open.by_source.lock().is_empty());
}

#[test]
fn each_listener_has_its_own_limit() {
    let admission = admission(|_| {});
    let narrow = ListenerLimit::new(Limit::AtMost(1));
    let wide = ListenerLimit::new(Limit::None);
    let first = admission
        .admit(ip("192.0.2.1"))
        .and_then(|permit| permit.with_listener(&narrow))
        .ok()
        .unwrap();
    let second = admission
        .admit(ip("192.0.2.1"))
        .and_then(|permit| permit.with_listener(&narrow));
    assert_eq!(second.err(), Some(LimitKind::MaxConnections));
    assert!(
        admission
            .admit(ip("192.0.2.1"))
            .and_then(|permit| permit.with_listener(&wide))
            .is_ok()
    );
    assert_eq!(
        (
            admission.connections(),
            narrow.connections(),
            wide.connections()
        ),
        (1, 1, 0)
    );
    drop(first);
    assert_eq!((admission.connections(), narrow.connections()), (0, 0));
}

#[test]
fn a_connection_can_be_counted_before_its_address_is_known() {
    let admission = admission(|config| {
        config.limits.connections = 2;
        config.limits.connections_per_address = Limit::AtMost(1);
    });
    let permit = admission
        .admit_without_address()
        .and_then(|permit| admission.count_address(permit, ip("192.0.2.1")));
    let _first = permit.ok().unwrap();
    let second = admission.admit_without_address().ok().unwrap();
    assert_eq!(
        admission.admit_without_address().err(),
        Some(LimitKind::Connections)
    );
    let refused = admission.count_address(second, ip("192.0.2.1"));
    assert_eq!(refused.err(), Some(LimitKind::ConnectionsPerAddress));
    assert_eq!(admission.connections(), 1);
}

#[test]
fn concurrent_admission_keeps_counts_exact() {
    let admission = admission(|config| config.limits.connections = 50);
    std::thread::scope(|scope| {
        for thread in 0..8 {
            let admission = &admission;
            scope.spawn(move || {
                for round in 0..2_000u32 {
                    let permit =
                        admission.admit(IpAddr::from((thread * 3 + round % 3).to_be_bytes()));
                    assert!(admission.connections() <= 50);
                    drop(permit);
                }
            });
        }
    });
    assert_eq!(admission.connections(), 0);
    assert!(admission.open.by_source.lock().is_empty());
}

#[tokio::test(start_paused = true)]
async fn failures_block_account_at_that_address_for_the_window() {
    let admission = admission(|config| {
        config.auth.failed_logins_per_address = Limit::AtMost(3);
        config.auth.failed_logins_per_address_seconds = 80;
        config.auth.failed_logins_per_account = Limit::None;
    });
    let address = ip("192.0.2.1");
    let elsewhere = ip("192.0.2.2");
    let romeo = account("romeo");
    for _ in 0..3 {
        assert_eq!(admission.check_locally(address, &romeo), Ok(()));
        admission.record_local_failure(address, Some(&romeo));
        seconds(5).await;
    }
    assert_eq!(
        admission.check_locally(address, &romeo),
        Err(LimitKind::FailedLoginsPerAddress)
    );
    assert_eq!(admission.check_locally(elsewhere, &romeo), Ok(()));
    seconds(50).await;
    assert_eq!(
        admission.check_locally(address, &romeo),
        Err(LimitKind::FailedLoginsPerAddress)
    );
    seconds(16).await;
    assert_eq!(admission.check_locally(address, &romeo), Ok(()));
}

/// Many users behind a NAT share one address.
#[tokio::test(start_paused = true)]
async fn failures_of_one_account_never_refuse_anothers_login_from_the_same_address() {
    for max in [1, 2, 3, 100] {
        let admission = admission(|config| {
            config.auth.failed_logins_per_address = Limit::AtMost(max);
            config.auth.failed_logins_per_account = Limit::AtMost(1);
        });
        let address = ip("192.0.2.1");
        for _ in 0..1_000 {
            admission.record_local_failure(address, Some(&account("romeo")));
            assert_eq!(admission.check_locally(address, &account("juliet")), Ok(()));
        }
        assert!(admission.check_locally(address, &account("romeo")).is_err());
        // Juliet is not blocked by one failure of her own plus Romeo's thousand either.
        if max > 1 {
            admission.reload(&config(|config| {
                config.auth.failed_logins_per_address = Limit::AtMost(max);
                config.auth.failed_logins_per_account = Limit::AtMost(100);
            }));
            admission.record_local_failure(address, Some(&account("juliet")));
            (0..1_000)
                .for_each(|_| admission.record_local_failure(address, Some(&account("romeo"))));
            assert_eq!(admission.check_locally(address, &account("juliet")), Ok(()));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn password_spraying_stays_rate_limited() {
    let admission = admission(|config| {
        config.auth.failed_logins_per_address = Limit::AtMost(100);
        config.auth.failed_logins_per_address_seconds = 80;
        config.auth.failed_logins_per_account = Limit::None;
    });
    let address = ip("2001:db8::1");
    let guess = |name: u32| {
        let victim = account(&format!("victim{name}"));
        let allowed = admission.check_locally(address, &victim).is_ok();
        if allowed {
            admission.record_local_failure(address, Some(&victim));
        }
        u32::from(allowed)
    };
    // One guess at each of many accounts, repeatedly: about 100 are allowed per window.
    let spread: u32 = (0..1_000).map(guess).sum();
    assert!((100..=101).contains(&spread), "{spread}");
    let mut tried = 0;
    for round in 0..8_000 {
        tried += guess(round % 400);
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    assert!((900..=1_200).contains(&tried), "{tried}");
    seconds(80).await;
    // Many guesses at each of a few accounts: at most ten times the limit is allowed.
    let concentrated: u32 = (0..100_000).map(|round| guess(round / 1_000)).sum();
    assert!((100..=1_100).contains(&concentrated), "{concentrated}");
    assert_eq!(
        admission.check_locally(ip("2001:db8:0:1::1"), &account("juliet")),
        Ok(())
    );
}

#[tokio::test(start_paused = true)]
async fn account_limit_blocks_only_addresses_that_failed() {
    let admission = admission(|config| {
        config.auth.failed_logins_per_address = Limit::None;
        config.auth.failed_logins_per_account = Limit::AtMost(5);
        config.auth.failed_logins_per_account_seconds = 80;
    });
    let romeo = account("romeo");
    let attacker = |host: u8| IpAddr::from([198, 51, 100, host]);
    for host in 0..5 {
        assert_eq!(admission.check_locally(attacker(host), &romeo), Ok(()));
        admission.record_local_failure(attacker(host), Some(&romeo));
    }
    for host in 0..5 {
        let attempt = admission.check_locally(attacker(host), &romeo);
        assert_eq!(attempt, Err(LimitKind::FailedLoginsPerAccount));
        assert_eq!(
            admission.check_locally(attacker(host), &account("juliet")),
            Ok(())
        );
    }
    // The owner logs in from another address.
    assert_eq!(admission.check_locally(ip("192.0.2.1"), &romeo), Ok(()));
    admission.record_local_success(ip("192.0.2.1"), &romeo);
    assert!(admission.check_locally(attacker(0), &romeo).is_err());
    seconds(81).await;
    assert_eq!(admission.check_locally(attacker(0), &romeo), Ok(()));
}

#[tokio::test(start_paused = true)]
async fn successful_login_clears_earlier_failures() {
    let admission = admission(|config| {
        config.auth.failed_logins_per_address = Limit::AtMost(3);
        config.auth.failed_logins_per_account = Limit::AtMost(3);
    });
    let address = ip("192.0.2.1");
    for _ in 0..20 {
        for name in ["romeo", "juliet", "nurse", "mercutio"] {
            for _ in 0..2 {
                assert_eq!(admission.check_locally(address, &account(name)), Ok(()));
                admission.record_local_failure(address, Some(&account(name)));
            }
            assert!(admission.check_locally(address, &account(name)).is_ok());
            admission.record_local_success(address, &account(name));
        }
    }
}

#[test]
fn login_limits_can_be_disabled() {
    let admission = admission(|config| {
        config.auth.failed_logins_per_address = Limit::None;
        config.auth.failed_logins_per_account = Limit::None;
    });
    for name in 0..1_000 {
        admission.record_local_failure(ip("192.0.2.1"), Some(&account("romeo")));
        admission.record_local_failure(ip("192.0.2.1"), Some(&account(&name.to_string())));
        assert_eq!(
            admission.check_locally(ip("192.0.2.1"), &account("romeo")),
            Ok(())
        );
    }
}

#[test]
fn a_flood_of_names_and_addresses_is_kept_in_bounded_memory() {
    let admission = admission(|_| {});
    for host in 0..35_000u32 {
        let address = IpAddr::from(host.to_be_bytes());
        admission.record_local_failure(address, Some(&account(&format!("nobody{host}"))));
    }
    assert_eq!(
        admission.logins.lock().tracked_entries(),
        5 * window::KEYS_MAX
    );
}
