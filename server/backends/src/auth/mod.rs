//! Authentication backends: services outside Meerkat that verify passwords and tokens.

pub mod http;
pub mod jwt;
pub mod ldap;
