pub fn is_local_peer(a: std::net::IpAddr) -> bool {
    a.is_loopback()
}
