//! The servers that a domain names for SIP in its SRV records (RFC 3263 §4.2, RFC 2782).

use std::net::SocketAddr;
use std::time::Duration;

use hickory_resolver::TokioResolver;
use hickory_resolver::config::{ConnectionConfig, NameServerConfig, ResolverConfig};
use hickory_resolver::net::NetError;
use hickory_resolver::net::runtime::TokioRuntimeProvider;
use hickory_resolver::proto::rr::RData;
use tracing::{debug, warn};

use super::peer::Transport;

/// How long a name server may take. A call waits for it.
const QUERY_TIME_MAX: Duration = Duration::from_secs(1);
/// How long all name servers together may take, over UDP and TCP.
const LOOKUP_TIME_MAX: Duration = Duration::from_secs(3);

/// Asks name servers. Their answers are kept for as long as they allow.
pub(super) struct SrvResolver(Option<TokioResolver>);

#[derive(Debug, Clone, PartialEq, Eq)]
struct SrvRecord {
    priority: u16,
    weight: u16,
    host: String,
    port: u16,
}

impl SrvResolver {
    /// `name_servers` are asked, or those of the system when there are none.
    pub fn new(name_servers: &[SocketAddr]) -> Self {
        let resolver = resolver(name_servers);
        if let Err(error) = &resolver {
            warn!(%error, "SRV records are not looked up: the system's name servers could not be read");
        }
        Self(resolver.ok())
    }

    /// Host and port of each server, in the order in which they are tried. Empty when the domain has no SRV records for this
    /// transport. `random` gives any number.
    pub async fn lookup(
        &self,
        domain: &str,
        transport: Transport,
        random: impl FnMut() -> u64,
    ) -> Vec<(String, u16)> {
        // A name without a dot is one of this machine or its network.
        let Some(resolver) = self.0.as_ref().filter(|_| domain.contains('.')) else { return Vec::new() };
        let service = match transport {
            Transport::Udp => "_sip._udp",
            Transport::Tcp => "_sip._tcp",
            Transport::Tls => "_sips._tcp",
        };
        let name = format!("{service}.{}.", domain.trim_end_matches('.'));
        let found = match tokio::time::timeout(LOOKUP_TIME_MAX, resolver.srv_lookup(name.as_str())).await {
            Ok(Ok(found)) => found,
            Err(_) => {
                debug!(name, "SRV lookup timed out");
                return Vec::new();
            }
            Ok(Err(error)) => {
                if !error.is_no_records_found() {
                    debug!(name, %error, "could not look up SRV records");
                }
                return Vec::new();
            }
        };
        let servers = found.answers().iter().filter_map(|record| match &record.data {
            RData::SRV(it) => Some(SrvRecord {
                priority: it.priority,
                weight: it.weight,
                host: it.target.to_ascii().trim_end_matches('.').to_owned(),
                port: it.port,
            }),
            _ => None,
        });
        // A single record for the root means that there is no such service.
        ordered(servers.filter(|it| !it.host.is_empty()).collect(), random)
    }
}

fn resolver(name_servers: &[SocketAddr]) -> Result<TokioResolver, NetError> {
    let mut builder = if name_servers.is_empty() {
        TokioResolver::builder_tokio()?
    } else {
        let server = |address: &SocketAddr| {
            let at = |mut connection: ConnectionConfig| {
                connection.port = address.port();
                connection
            };
            let connections = vec![at(ConnectionConfig::udp()), at(ConnectionConfig::tcp())];
            NameServerConfig::new(address.ip(), true, connections)
        };
        let config = ResolverConfig::from_name_servers(name_servers.iter().map(server).collect());
        TokioResolver::builder_with_config(config, TokioRuntimeProvider::default())
    };
    let options = builder.options_mut();
    (options.timeout, options.attempts) = (QUERY_TIME_MAX, 1);
    builder.build()
}

/// The lowest priority first. Among equals, chance decides by weight (RFC 2782).
fn ordered(mut servers: Vec<SrvRecord>, mut random: impl FnMut() -> u64) -> Vec<(String, u16)> {
    // Those without a weight come first, so that they have a small chance too.
    servers.sort_by_key(|it| (it.priority, it.weight));
    let mut order = Vec::new();
    while let Some(priority) = servers.first().map(|it| it.priority) {
        let rivals = servers.iter().take_while(|it| it.priority == priority);
        let total: u64 = rivals.clone().map(|it| u64::from(it.weight)).sum();
        let (place, mut sum) = (random() % (total + 1), 0);
        let chosen = rivals.map(|it| u64::from(it.weight)).position(|weight| {
            sum += weight;
            sum >= place
        });
        let SrvRecord { host, port, .. } = servers.remove(chosen.unwrap_or(0));
        order.push((host, port));
    }
    order
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_are_tried_by_priority_and_among_equals_by_weight() {
        let server =
            |host: &str, priority, weight| SrvRecord { priority, weight, host: host.to_owned(), port: 5060 };
        let all = || {
            vec![server("spare", 20, 9), server("big", 10, 3), server("small", 10, 1), server("nil", 10, 0)]
        };
        let order = |first: u64| {
            let names = ordered(all(), || first).into_iter().map(|(host, _)| host);
            names.collect::<Vec<_>>().join(" ")
        };
        assert_eq!(order(0), "nil small big spare");
        assert_eq!(order(1), "small big nil spare");
        // 4 % 5 is in the share of the big one; then 4 % 2 is 0.
        assert_eq!(order(4), "big nil small spare");
        assert!(ordered(Vec::new(), || 0).is_empty());
    }

    #[tokio::test]
    async fn silent_name_servers_delay_a_call_by_a_bounded_time() {
        let silent = [(); 12].map(|()| std::net::UdpSocket::bind("127.0.0.1:0").unwrap());
        let addresses: Vec<_> = silent.iter().map(|it| it.local_addr().unwrap()).collect();
        let servers = SrvResolver::new(&addresses);
        let found = tokio::time::timeout(
            LOOKUP_TIME_MAX * 2,
            servers.lookup("carrier.example.com", Transport::Udp, || 0),
        );
        assert_eq!(found.await, Ok(Vec::new()));
    }
}
