//! TLS channel bindings for SASL.

/// A channel binding type that the server can check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum BindingType {
    /// RFC 9266 section 2.
    TlsExporter,
    /// RFC 5929 section 4.
    TlsServerEndPoint,
}

impl BindingType {
    /// All types, strongest first.
    pub const ALL: [BindingType; 2] = [BindingType::TlsExporter, BindingType::TlsServerEndPoint];

    /// Returns the name registered with IANA.
    pub fn name(self) -> &'static str {
        match self {
            BindingType::TlsExporter => "tls-exporter",
            BindingType::TlsServerEndPoint => "tls-server-end-point",
        }
    }

    /// Parses a registered name. Returns `None` for unsupported types.
    pub fn from_name(name: &str) -> Option<BindingType> {
        BindingType::ALL
            .into_iter()
            .find(|binding| binding.name() == name)
    }
}

/// The properties of the underlying TLS connection that a stream needs.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct TlsInfo {
    /// Whether TLS 1.3 was negotiated.
    pub version_1_3: bool,
    /// Whether a reverse proxy terminates TLS.
    pub ends_at_proxy: bool,
    /// 32 bytes of keying material for the label `EXPORTER-Channel-Binding` and an empty context
    /// (RFC 9266 section 2). `None` where TLS ends before this server.
    pub exporter: Option<[u8; 32]>,
    /// The hash of the server's certificate (RFC 5929 section 4.1: with the hash of its signature,
    /// or SHA-256 in place of MD5 and SHA-1).
    pub server_end_point: Option<Vec<u8>>,
}

impl TlsInfo {
    /// Describes TLS terminated by a proxy, for which no details are available.
    pub fn of_proxy() -> TlsInfo {
        TlsInfo {
            ends_at_proxy: true,
            ..TlsInfo::default()
        }
    }

    /// Returns the TLS version in the notation of XEP-0515, or `None` behind a proxy.
    pub(crate) fn version(&self) -> Option<&'static str> {
        (!self.ends_at_proxy).then_some(if self.version_1_3 { "0304" } else { "0303" })
    }

    /// Returns the channel binding data, if the connection supports that type.
    ///
    /// Always `None` on TLS 1.2: a client that is offered `-PLUS` there chooses `tls-unique`, which
    /// rustls does not support, and its login would fail needlessly.
    pub fn binding(&self, binding: BindingType) -> Option<&[u8]> {
        match binding {
            _ if !self.version_1_3 => None,
            BindingType::TlsExporter => self.exporter.as_ref().map(|data| data.as_slice()),
            BindingType::TlsServerEndPoint => self.server_end_point.as_deref(),
        }
    }

    /// Like [`TlsInfo::binding`], for SASL2. Its clients choose among the announced types
    /// (XEP-0440), so `tls-server-end-point` is usable on TLS 1.2 too.
    pub(crate) fn sasl2_binding(&self, binding: BindingType) -> Option<&[u8]> {
        match binding {
            BindingType::TlsExporter => self.binding(binding),
            BindingType::TlsServerEndPoint => self.server_end_point.as_deref(),
        }
    }

    /// Returns the types for which [`TlsInfo::binding`] has data, strongest first.
    pub fn bindings(&self) -> Vec<BindingType> {
        BindingType::ALL
            .into_iter()
            .filter(|binding| self.binding(*binding).is_some())
            .collect()
    }
}
