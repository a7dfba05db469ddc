//! Which sites take calls, and which calls this site leaves to another.
//!
//! Media nodes ask each other how they are. A site that cannot be asked is lost, for this one, and everything is taken here
//! that arrives here. The rules are in `trunkline_directory_rules::Traffic`.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use trunkline_directory_rules::traffic_point;
use trunkline_model::vocabulary::{AgentId, Millis, Timestamp};
use trunkline_proto::agent_state::v1::ListLeasesRequest;
use trunkline_proto::media::v1::media_service_client::MediaServiceClient;
use trunkline_proto::media::v1::{DescribeNodeRequest, DescribeNodeResponse};
use trunkline_runtime::grpc::channel_to;
use trunkline_runtime::tls::Identity;

use crate::node::Node;
use crate::sip::fields::{NameAddr, Uri};
use crate::sip::message::Message;

/// The pause between two rounds of questions.
const ASKED_EVERY: Duration = Duration::from_secs(2);
/// How long a node may take to answer. Another site may be some hundred milliseconds away.
pub(crate) const ANSWER_TIME_MAX: Duration = Duration::from_secs(1);
/// A site that takes no calls for less than this, as during an election, does not count as lost.
const PAUSE_MAX: Millis = Millis(10_000);
/// So many of a caller's last digits count: carriers write the beginning of a number in different ways.
const DIGIT_COUNT: usize = 8;
/// How many refused phones are remembered. The oldest are forgotten first.
const PHONE_COUNT_MAX: usize = 10_000;

/// A node's view of the sites.
#[derive(Default)]
pub(crate) struct Sites {
    /// Since when this site takes calls, and when it last did.
    own: Option<(Timestamp, Timestamp)>,
    /// Since when the other sites do.
    others: BTreeMap<String, Timestamp>,
    /// When an agent's phone was last sent to another site.
    sent_away: BTreeMap<AgentId, Timestamp>,
}

impl Sites {
    /// For how long each site has taken calls.
    fn up(&self, own: &str, now: Timestamp) -> BTreeMap<String, Millis> {
        let own = self.own.map(|(since, _)| (own.to_owned(), since));
        let others = self.others.iter().map(|(site, since)| (site.clone(), *since));
        others.chain(own).map(|(site, since)| (site, now.since(since))).collect()
    }

    /// Notes whether this node takes calls.
    fn note_own(&mut self, open: bool, now: Timestamp) {
        self.own = match self.own {
            Some((since, _)) if open => Some((since, now)),
            None if open => Some((now, now)),
            own => own.filter(|(_, last)| now.since(*last) <= PAUSE_MAX),
        };
    }

    /// Takes over what the other nodes told.
    fn note_others(&mut self, own: &str, told: &[DescribeNodeResponse], now: Timestamp) {
        self.others.clear();
        for it in told.iter().filter(|it| it.takes_calls && !it.site.is_empty()) {
            let since = now - Millis(it.up_ms.max(0));
            if it.site != own {
                // The latest of its nodes counts: another one may be as new.
                let known = self.others.entry(it.site.clone()).or_insert(since);
                *known = since.max(*known);
            } else if let Some((ours, _)) = &mut self.own {
                // This node is new, and its site is not.
                *ours = since.min(*ours);
            }
        }
    }
}

impl Node {
    /// How this node is, for the others.
    pub fn described(&self) -> DescribeNodeResponse {
        let now = self.now();
        let up = self.sites.lock().own.map_or(Millis::ZERO, |(since, _)| now.since(since));
        let takes_calls = self.open().is_some();
        let sip = self.stack.advertised();
        let tls = self.stack.tls_port().map(|port| SocketAddr::new(sip.ip(), port).to_string());
        DescribeNodeResponse {
            node_id: self.platform.node_id.to_string(),
            site: self.config.site.clone(),
            takes_calls,
            up_ms: if takes_calls { up.0 } else { 0 },
            contact_count: u32::try_from(self.contact_count()).unwrap_or(u32::MAX),
            sip_address: sip.to_string(),
            sip_tls_address: tls.unwrap_or_default(),
        }
    }

    /// The site that takes what has this point, if it is another one.
    fn site_of(&self, point: u32, now: Timestamp) -> Option<String> {
        let own = self.config.site.as_str();
        let directory = self.directory.read();
        let traffic = directory.traffic().filter(|_| !own.is_empty())?;
        traffic.elsewhere(own, point, now, &self.sites.lock().up(own, now))
    }

    /// The site that takes a new call, if it is another one. A caller without a number is taken where the call arrives.
    pub fn site_of_call(&self, invite: &Message, now: Timestamp) -> Option<String> {
        let from = Uri::parse(&NameAddr::parse(invite.value("from")?)?.uri)?;
        let digits: Vec<char> = from.user.chars().filter(char::is_ascii_digit).collect();
        let last = digits.len().checked_sub(DIGIT_COUNT)?;
        self.site_of(traffic_point(&digits[last..].iter().collect::<String>()), now)
    }

    /// The site at which an agent's phone should register, if it is another one. A phone that asks here again, without having
    /// registered elsewhere since, knows no other site, and is taken.
    pub fn site_of_phone(&self, agent_id: &AgentId, now: Timestamp) -> Option<String> {
        let site = self.site_of(traffic_point(agent_id.as_str()), now)?;
        let registered_at = {
            let phones = self.phones.read();
            phones.registered(agent_id, now).into_iter().map(|(_, phone)| phone.registered_at).max()
        };
        let sent_away = &mut self.sites.lock().sent_away;
        if let Some(before) = sent_away.get(agent_id)
            && registered_at.is_none_or(|at| at <= *before)
        {
            return None;
        }
        if sent_away.len() >= PHONE_COUNT_MAX
            && let Some(oldest) =
                sent_away.iter().min_by_key(|(_, at)| **at).map(|(agent_id, _)| agent_id.clone())
        {
            sent_away.remove(&oldest);
        }
        sent_away.insert(agent_id.clone(), now);
        Some(site)
    }
}

/// Asks the other media nodes how they are, again and again.
pub(crate) async fn watch(node: Arc<Node>) {
    let own = node.config.site.as_str();
    if own.is_empty() {
        return std::future::pending().await;
    }
    loop {
        node.sites.lock().note_own(node.open().is_some(), node.now());
        let divided = node.directory.read().traffic().is_some();
        if divided {
            let told = ask_all(&node).await;
            node.sites.lock().note_others(own, &told, node.now());
        }
        tokio::time::sleep(ASKED_EVERY).await;
    }
}

/// What a media node says of itself. `None` when it does not answer in time.
pub async fn describe_node(address: &str, within: Duration) -> Option<DescribeNodeResponse> {
    let mut client = MediaServiceClient::new(channel_to(Identity::Media, address, within));
    let answer = tokio::time::timeout(within, client.describe_node(DescribeNodeRequest {})).await;
    Some(answer.ok()?.ok()?.into_inner())
}

/// The answers of all other nodes that answer. The leases tell where they are.
async fn ask_all(node: &Node) -> Vec<DescribeNodeResponse> {
    let client = node.agent_state.with_time_max(ANSWER_TIME_MAX);
    let Ok(listed) = client.list_leases(ListLeasesRequest { stale_ok: true }).await else {
        return Vec::new();
    };
    let own = node.platform.node_id.as_str();
    // The lease of a lost node has no address while another node takes its calls over.
    let others = listed.leases.into_iter().filter(|it| !it.address.is_empty());
    let others = others.filter(|it| it.resource.starts_with("media/") && it.holder != own);
    let ask = |address: String| async move { describe_node(&address, ANSWER_TIME_MAX).await };
    join_all(others.map(|it| ask(it.address))).await.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_site_is_as_old_as_its_oldest_node_here_and_as_its_newest_elsewhere() {
        let told = |site: &str, takes_calls, up_ms| DescribeNodeResponse {
            site: site.to_owned(),
            takes_calls,
            up_ms,
            ..Default::default()
        };
        let mut sites = Sites::default();
        let now = Timestamp(100_000);
        sites.note_own(true, now);
        let others = [
            told("north", true, 50_000),
            told("south", true, 60_000),
            told("south", true, 10_000),
            told("west", false, 0),
            told("", true, 9),
        ];
        sites.note_others("north", &others, now);
        let up = |sites: &Sites, now| {
            sites
                .up("north", now)
                .into_iter()
                .map(|(site, up)| format!("{site} {}", up.0))
                .collect::<Vec<_>>()
        };
        assert_eq!(up(&sites, now), ["north 50000", "south 10000"]);
        // A short pause is none. After a long one the site has returned.
        sites.note_own(false, now + Millis(9_000));
        assert_eq!(up(&sites, now + Millis(9_000))[0], "north 59000");
        sites.note_own(false, now + Millis(11_000));
        sites.note_own(true, now + Millis(12_000));
        assert_eq!(up(&sites, now + Millis(12_000))[0], "north 0");
    }
}
