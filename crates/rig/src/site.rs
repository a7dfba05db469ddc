//! Three sites on one machine.
//!
//! The processes of a site run in a group of their own, by which a firewall recognises their packets ([`PartitionDirection`]).

use std::process::Command;

use crate::{Cluster, Failure};

/// The names of the sites. Calls are at the first two. The third one has a voter, a broker, and all that takes no part in a call.
pub const SITES: [&str; 3] = ["north", "south", "west"];
/// The group of the first site. The others follow.
const GROUP: u32 = 7_001;
const TABLE: &str = "inet trunkline_sites";
/// Has a packet dropped on its arrival. A drop as it leaves would give the sender an error, at which sipp ends its echo for good.
const LOSE: &str = "meta mark set 1";

/// The direction in which traffic between a site and the others is blocked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PartitionDirection {
    /// Nothing passes.
    Both,
    /// The others get nothing from the site. It still gets their packets.
    Out,
}

/// The command prefix that runs a program at a site.
pub(crate) fn enter(site: usize) -> Vec<String> {
    vec!["setpriv".to_owned(), format!("--regid={}", group(site)), "--keep-groups".to_owned()]
}

fn group(site: usize) -> u32 {
    GROUP + u32::try_from(site).unwrap_or_default()
}

/// The site of the nth of some processes of a service. The voters are 2 + 2 + 1.
pub(crate) fn site_of(service: &str, nth: usize, count: usize) -> usize {
    match service {
        "agent-state" => (nth * SITES.len()) / count.max(1),
        "media" | "routing" => nth % 2,
        _ => 2,
    }
}

impl Cluster {
    /// Every listening port at a site, except those of phones.
    fn ports_at(&self, site: usize) -> Result<Vec<u16>, Failure> {
        let port = |address: &String| address.rsplit_once(':')?.1.parse().ok();
        let here = self.processes.iter().filter(|it| it.site == Some(site));
        let mut ports: Vec<u16> =
            here.flat_map(|it| [&it.grpc, &it.http, &it.sip, &it.ops]).filter_map(port).collect();
        if let Some(broker) = self.brokers.brokers.get(site) {
            ports.extend(broker.ports()?);
        }
        Ok(ports)
    }

    /// Cuts a site off from the others until [`join_sites`]. `phones` has the SIP ports of the phones at each site. Of a
    /// call across the cut, the phone's audio is lost and the node's passes: the node opens that flow, to a port that is not known before.
    ///
    /// # Errors
    /// When the firewall refuses the rules, as outside a network of our own.
    pub fn cut_off(&self, site: usize, way: PartitionDirection, phones: &[Vec<u16>]) -> Result<(), Failure> {
        let of = |site: usize| -> Result<String, Failure> {
            let mut ports = self.ports_at(site)?;
            ports.extend(phones.get(site).into_iter().flatten());
            Ok(ports.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "))
        };
        let drops = |from: usize, to: usize| -> Result<[String; 2], Failure> {
            let (group, ports, opener) = (group(from), of(to)?, to + 1);
            Ok([
                format!("add rule {TABLE} leaving meta skgid {group} th dport {{ {ports} }} {LOSE}"),
                format!(
                    "add rule {TABLE} leaving meta skgid {group} ct direction reply ct mark {opener} {LOSE}"
                ),
            ])
        };
        let mut rules = Vec::new();
        for other in (0..SITES.len()).filter(|other| *other != site) {
            rules.extend(drops(site, other)?);
            if way == PartitionDirection::Both {
                rules.extend(drops(other, site)?);
            }
        }
        nft(&rules.join(" ; "))
    }
}

/// Starts marking connections with the site that opens them. Must be called before anything runs at a site.
pub fn tell_sites_apart() -> Result<(), Failure> {
    let mut rules = vec![
        format!("add table {TABLE}"),
        format!("add chain {TABLE} opening {{ type filter hook output priority -10 ; }}"),
        format!("add chain {TABLE} leaving {{ type filter hook output priority 0 ; }}"),
        format!("add chain {TABLE} arriving {{ type filter hook prerouting priority 0 ; }}"),
        format!("add rule {TABLE} arriving meta mark 1 drop"),
    ];
    rules.extend((0..SITES.len()).map(|site| {
        let (group, opener) = (group(site), site + 1);
        format!("add rule {TABLE} opening meta skgid {group} ct state new ct mark set {opener}")
    }));
    nft(&rules.join(" ; "))
}

/// Lets everything pass between the sites again.
pub fn join_sites() -> Result<(), Failure> {
    nft(&format!("flush chain {TABLE} leaving"))
}

fn nft(rules: &str) -> Result<(), Failure> {
    let failed =
        |said: String| Failure::new(format!("could not set the rules between sites with nft: {said}"));
    let output = Command::new("nft").arg(rules).output().map_err(|error| failed(error.to_string()))?;
    match output.status.success() {
        true => Ok(()),
        false => Err(failed(String::from_utf8_lossy(&output.stderr).trim().to_owned())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_site_has_a_majority_of_the_voters() {
        let voters: Vec<_> = (0..5).map(|nth| site_of("agent-state", nth, 5)).collect();
        assert_eq!(voters, [0, 0, 1, 1, 2]);
        let voters: Vec<_> = (0..3).map(|nth| site_of("agent-state", nth, 3)).collect();
        assert_eq!(voters, [0, 1, 2]);
    }
}
