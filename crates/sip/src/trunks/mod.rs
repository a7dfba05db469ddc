//! The trunks as this media node sees them: which are reachable, which one takes the next call, and the route to it.

pub mod account;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;

use trunkline_model::facts::Trunk;
use trunkline_model::vocabulary::{Timestamp, TrunkId};

use crate::stack::{Peer, Transport};

/// The URI of a trunk, or of a number there. A `sips:` prefix on the address means TLS, as a `;transport=tls` suffix does. The
/// URI is `sip:` regardless, because many carriers accept no other.
///
/// The transport is in capitals, as the transaction layer writes it: the answer to a password request must name the URI of the
/// request (RFC 7616 §3.4.6).
pub fn uri_at(user: &str, address: &str) -> String {
    let at = if user.is_empty() { "" } else { "@" };
    let secured = address.split_at_checked(5).filter(|(scheme, _)| scheme.eq_ignore_ascii_case("sips:"));
    let (host, transport) = match secured {
        Some((_, host)) => (host, Some("tls")),
        None => address.split_once(";transport=").map_or((address, None), |(host, it)| (host, Some(it))),
    };
    let transport = transport.map(|it| format!(";transport={}", it.to_ascii_uppercase()));
    format!("sip:{user}{at}{host}{}", transport.unwrap_or_default())
}

#[derive(Default)]
pub struct Trunks {
    silent: BTreeSet<TrunkId>,
    /// Trunks that refuse the account's registration, with the reason.
    unregistered: BTreeMap<TrunkId, String>,
    /// Where each trunk was found: the server that answered last comes first.
    peers: BTreeMap<TrunkId, Vec<Peer>>,
    /// Why a trunk cannot be connected to, for the health report.
    unreachable: BTreeMap<TrunkId, String>,
    /// Until when a server wants no calls. Without a server: all of the trunk's.
    pauses: BTreeMap<(TrunkId, Option<SocketAddr>), Timestamp>,
}

impl Trunks {
    /// A trunk answered, or did not. Returns whether that is a change.
    pub fn set_responding(&mut self, trunk_id: &TrunkId, answers: bool) -> bool {
        if answers { self.silent.remove(trunk_id) } else { self.silent.insert(trunk_id.clone()) }
    }

    /// The carrier took the registration, or says why not.
    pub fn set_registration(&mut self, trunk_id: &TrunkId, refused: Option<String>) {
        match refused {
            Some(why) => drop(self.unregistered.insert(trunk_id.clone(), why)),
            None => drop(self.unregistered.remove(trunk_id)),
        }
    }

    pub fn set_peers(&mut self, trunk_id: &TrunkId, peers: Vec<Peer>) {
        self.unreachable.remove(trunk_id);
        self.peers.insert(trunk_id.clone(), peers);
    }

    /// A trunk has no address, or takes no connection. Returns whether that is a change.
    pub fn set_unreachable(&mut self, trunk_id: &TrunkId, why: String) -> bool {
        self.unreachable.insert(trunk_id.clone(), why.clone()) != Some(why)
    }

    /// A server has answered 503 with Retry-After. Without an `other_server` left to try, the whole trunk pauses.
    pub fn pause(&mut self, trunk_id: &TrunkId, server: SocketAddr, until: Timestamp, other_server: bool) {
        for server in [Some(server)].into_iter().chain((!other_server).then_some(None)) {
            let known = self.pauses.entry((trunk_id.clone(), server)).or_default();
            *known = until.max(*known);
        }
    }

    pub fn is_paused(&self, trunk_id: &TrunkId, now: Timestamp) -> bool {
        self.pauses.get(&(trunk_id.clone(), None)).is_some_and(|until| now < *until)
    }

    pub fn is_server_paused(&self, trunk_id: &TrunkId, server: SocketAddr, now: Timestamp) -> bool {
        self.pauses.get(&(trunk_id.clone(), Some(server))).is_some_and(|until| now < *until)
    }

    pub fn peer(&self, trunk_id: &TrunkId) -> Option<&Peer> {
        self.peers.get(trunk_id)?.first()
    }

    /// The trunk at the address of a peer, if both are reached over TLS.
    pub fn over_tls(&self, peer: &Peer) -> Option<Peer> {
        let same = |it: &&Peer| {
            it.address.ip() == peer.address.ip()
                && (it.transport, peer.transport) == (Transport::Tls, Transport::Tls)
        };
        self.peers.values().flatten().find(same).cloned()
    }

    /// The trunk whose name was found at this address.
    pub fn at(&self, address: std::net::IpAddr) -> Option<&TrunkId> {
        let here = |peers: &Vec<Peer>| peers.iter().any(|peer| peer.address.ip() == address);
        self.peers.iter().find(|(_, peers)| here(peers)).map(|(trunk_id, _)| trunk_id)
    }

    pub fn retain(&mut self, defined: &[Trunk]) {
        let there = |trunk_id: &TrunkId| defined.iter().any(|trunk| trunk.trunk_id == *trunk_id);
        self.silent.retain(there);
        self.pauses.retain(|(trunk_id, _), _| there(trunk_id));
        self.unregistered.retain(|trunk_id, _| there(trunk_id));
        self.peers.retain(|trunk_id, _| there(trunk_id));
        self.unreachable.retain(|trunk_id, _| there(trunk_id));
    }

    /// What is wrong with the trunks, for the health report. `None` when all of them answer.
    pub fn health_remark(&self) -> Option<String> {
        let all: Vec<String> = self.faults().map(|(trunk_id, fault)| format!("{trunk_id} {fault}")).collect();
        (!all.is_empty()).then(|| all.join("; "))
    }

    /// Each fault is a sentence without its subject, the trunk.
    pub fn faults(&self) -> impl Iterator<Item = (&TrunkId, String)> {
        let silent = self.silent.iter().map(|trunk_id| match self.unreachable.get(trunk_id) {
            Some(why) => (trunk_id, format!("cannot be reached: {why}")),
            None => (trunk_id, "does not answer".to_owned()),
        });
        silent.chain(
            self.unregistered.iter().map(|(trunk_id, why)| (trunk_id, format!("is not registered: {why}"))),
        )
    }

    /// The trunks for a call, in the order in which they are tried: the named one, then one by weight, then the rest.
    /// Trunks that pause or do not answer come last. `random` is a random number.
    pub fn order(
        &self,
        trunks: &[Trunk],
        named: Option<&TrunkId>,
        random: u64,
        now: Timestamp,
    ) -> Vec<Trunk> {
        let mut left: Vec<&Trunk> = trunks.iter().collect();
        let mut order = Vec::new();
        if let Some(at) = left.iter().position(|trunk| Some(&trunk.trunk_id) == named) {
            order.push(left.remove(at));
        }
        let total: u64 = left.iter().map(|trunk| u64::from(trunk.weight)).sum();
        if total > 0 {
            let mut place = random % total;
            let chosen = left.iter().position(|trunk| {
                let weight = u64::from(trunk.weight);
                let here = place < weight;
                place = place.saturating_sub(weight);
                here
            });
            order.extend(chosen.map(|at| left.remove(at)));
        }
        left.sort_by_key(|trunk| std::cmp::Reverse(trunk.weight));
        order.extend(left);
        order.sort_by_key(|it| (self.silent.contains(&it.trunk_id), self.is_paused(&it.trunk_id, now)));
        order.into_iter().cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn trunk(name: &str, weight: u32) -> Trunk {
        Trunk { weight, ..Trunk::new(TrunkId::from_name(name).unwrap(), "192.0.2.1".to_owned()) }
    }

    #[test]
    fn calls_are_spread_by_weight_and_pass_over_trunks_that_do_not_answer() {
        let trunks = [trunk("spare", 0), trunk("one", 1), trunk("three", 3)];
        let mut known = Trunks::default();
        let order = |known: &Trunks, named: Option<&str>, random| {
            let named = named.map(|name| TrunkId::from_name(name).unwrap());
            let order = known.order(&trunks, named.as_ref(), random, Timestamp(0));
            order.iter().map(|it| it.trunk_id.as_str()[4..].to_owned()).collect::<Vec<_>>().join(" ")
        };
        let firsts: Vec<String> = (0..4).map(|random| order(&known, None, random)).collect();
        assert_eq!(firsts, ["one three spare", "three one spare", "three one spare", "three one spare"]);
        assert_eq!(order(&known, Some("spare"), 0), "spare one three");
        assert!(
            known.set_responding(&trunks[2].trunk_id, false)
                && !known.set_responding(&trunks[2].trunk_id, false)
        );
        assert_eq!(order(&known, None, 3), "one spare three");
        assert_eq!(known.health_remark().as_deref(), Some("trk_three does not answer"));
        known.set_responding(&trunks[2].trunk_id, true);
        assert_eq!(known.health_remark(), None);
    }

    #[test]
    fn a_trunk_s_address_says_how_it_is_reached() {
        for (address, expected) in [
            ("sip.example.net", "sip:7@sip.example.net"),
            ("192.0.2.1:5070;transport=tcp", "sip:7@192.0.2.1:5070;transport=TCP"),
            ("sips:sip.example.net:5061", "sip:7@sip.example.net:5061;transport=TLS"),
            ("[::1]", "sip:7@[::1]"),
        ] {
            assert_eq!(uri_at("7", address), expected);
        }
        assert_eq!(uri_at("", "sips:[::1]"), "sip:[::1];transport=TLS");
    }

    #[test]
    fn a_trunk_that_cannot_be_asked_is_reported_with_the_reason_until_it_is_found() {
        let one = trunk("one", 1).trunk_id;
        let mut known = Trunks::default();
        known.set_responding(&one, false);
        assert!(
            known.set_unreachable(&one, "no route".to_owned())
                && !known.set_unreachable(&one, "no route".to_owned())
        );
        assert_eq!(known.health_remark().as_deref(), Some("trk_one cannot be reached: no route"));
        known.set_peers(&one, vec![Peer::new("192.0.2.1:5060".parse().unwrap(), Transport::Udp)]);
        assert_eq!(known.health_remark().as_deref(), Some("trk_one does not answer"));
    }

    #[test]
    fn a_carrier_that_closed_its_connection_is_reached_by_the_name_of_its_trunk() {
        let came_from = Peer::new("192.0.2.1:40000".parse().unwrap(), Transport::Tls);
        let found = |transport| {
            let name = Some(std::sync::Arc::from("sip.example.net"));
            let trunk_peer = Peer { address: "192.0.2.1:5061".parse().unwrap(), transport, name, home: None };
            let mut known = Trunks::default();
            let other = Peer::new("192.0.2.7:5060".parse().unwrap(), Transport::Udp);
            known.set_peers(&trunk("one", 1).trunk_id, vec![other, trunk_peer]);
            known.over_tls(&came_from).map(|peer| (peer.address.port(), peer.name.unwrap().to_string()))
        };
        assert_eq!(found(Transport::Tls), Some((5061, "sip.example.net".to_owned())));
        assert_eq!(found(Transport::Tcp), None);
    }

    #[test]
    fn a_trunk_comes_last_while_all_its_servers_ask_for_a_pause() {
        let (trunks, mut known) = ([trunk("first", 0), trunk("second", 0)], Trunks::default());
        let [one, two] = ["192.0.2.1:5060", "192.0.2.2:5060"].map(|it| it.parse().unwrap());
        let first = &trunks[0].trunk_id;
        let leads = |known: &Trunks, at| known.order(&trunks, Some(first), 0, Timestamp(at)) == trunks;
        known.pause(first, one, Timestamp(100), true);
        assert_eq!([one, two].map(|it| known.is_server_paused(first, it, Timestamp(99))), [true, false]);
        assert!(leads(&known, 99));
        known.pause(first, two, Timestamp(100), false);
        known.pause(first, two, Timestamp(50), false);
        assert_eq!([99, 100].map(|at| leads(&known, at)), [false, true]);
    }

    #[test]
    fn without_weights_the_first_trunk_is_tried_first() {
        let trunks = [trunk("first", 0), trunk("second", 0)];
        let order = Trunks::default().order(&trunks, None, 77, Timestamp(0));
        assert_eq!(order, trunks);
    }
}
