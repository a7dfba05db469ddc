//! Gives the outbound policy what it needs to know, and keeps count of the trunks' lines (ADR 0117).
//!
//! A node first takes a line and then asks the other nodes for theirs. So of two nodes that take the last line, at least one sees both.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use parking_lot::Mutex;
use tonic::transport::Channel;
use tracing::warn;
use trunkline_media_api::v1::trunk_usage_service_client::TrunkUsageServiceClient;
use trunkline_media_api::v1::{
    CountTrunkCallsRequest, CountTrunkCallsResponse, ReachedCallLimit, TrunkUsage,
};
use trunkline_media_rules::{
    CallKind, DailyCounts, DialContext, DialDenial, DialPermit, DialPolicy, DialRequest, LimitSubject,
    TrunkLines,
};
use trunkline_model::facts::Trunk;
use trunkline_model::vocabulary::{AgentId, CallerDigest, ContactId, Timestamp, TrunkId};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::channel_to;
use trunkline_runtime::telemetry::names;
use trunkline_runtime::tls::Identity;

use crate::node::Node;

/// How long a call waits for another node's counts. Another site may be some hundred milliseconds away.
const ANSWER_TIME_MAX: Duration = Duration::from_millis(500);
const ASKED_EVERY: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(crate) struct Outbound {
    policy: Mutex<DialPolicy>,
    pub(super) lines: Mutex<TrunkLines>,
    /// To the other nodes, by address.
    channels: Mutex<BTreeMap<String, Channel>>,
}

/// The line that a leg has on a trunk, unless the leg is a campaign's. Dropping it frees the line.
pub(crate) struct TrunkLine {
    node: Arc<Node>,
    trunk_id: Mutex<Option<TrunkId>>,
}

impl TrunkLine {
    /// `trunk_id` is given for a call that is on its trunk already, whatever the limit.
    pub fn new(node: &Arc<Node>, trunk_id: Option<TrunkId>) -> Arc<Self> {
        trunk_id.iter().for_each(|it| node.outbound.lines.lock().occupy(it));
        Arc::new(Self { node: Arc::clone(node), trunk_id: Mutex::new(trunk_id) })
    }

    /// Moves to a trunk. Returns whether that has room.
    pub async fn take(&self, trunk: &Trunk) -> bool {
        self.release();
        let campaign_count = self.node.campaigns.lock().line_count(&trunk.trunk_id);
        {
            let mut lines = self.node.outbound.lines.lock();
            if !lines.has_room(trunk, campaign_count + 1) {
                return false;
            }
            lines.occupy(&trunk.trunk_id);
        }
        *self.trunk_id.lock() = Some(trunk.trunk_id.clone());
        let within = self.node.is_within_lines(trunk).await;
        if !within {
            self.release();
        }
        within
    }

    pub fn release(&self) {
        self.trunk_id.lock().take().inspect(|it| self.node.outbound.lines.lock().release(it));
    }
}

impl Drop for TrunkLine {
    fn drop(&mut self) {
        self.release();
    }
}

impl Node {
    /// Whether a call would be permitted now, the dialler aside.
    pub async fn check_dial(&self, request: &DialRequest) -> Result<(), DialDenial> {
        self.decide_dial(request, |policy, context| policy.check(request, context)).await
    }

    pub async fn permit_dial(&self, request: &DialRequest, cleared: bool) -> Result<DialPermit, DialDenial> {
        let permit =
            self.decide_dial(request, |policy, context| policy.permit(request, context, cleared)).await;
        permit.inspect_err(|why| {
            self.platform.telemetry.counter(names::DIALS_REFUSED, &[("reason", why.code())]).inc();
        })
    }

    async fn decide_dial<T>(
        &self,
        request: &DialRequest,
        decide: impl FnOnce(&mut DialPolicy, &DialContext<'_>) -> T,
    ) -> T {
        let (trunks, digest) = (self.defined_trunks(), request.number_digest());
        // A campaign's call got its line with the dialler's permit.
        let limited = request.kind != CallKind::Campaign && trunks.iter().any(|it| it.line_count > 0);
        let mut elsewhere = DailyCounts::default();
        if limited || digest.is_some() {
            elsewhere = self.ask_others(request.agent_id(), digest).await;
        }
        let line_free = !limited || trunks.iter().any(|it| self.has_room(it, 1));
        let (directory, mut policy) = (self.directory.read(), self.outbound.policy.lock());
        let decided = decide(
            &mut policy,
            &DialContext { directory: &directory, now: self.now(), elsewhere, line_free },
        );
        for subject in policy.take_unreported() {
            let (limit, of) = match &subject {
                LimitSubject::Agent(it) => ("calls_per_agent", it.as_str()),
                LimitSubject::Queue(it) => ("calls_per_number", it.as_str()),
            };
            warn!(limit, of, "a daily limit of calls is reached");
            self.platform.telemetry.counter(names::CALL_LIMITS_REACHED, &[("limit", limit)]).inc();
        }
        decided
    }

    /// Moves a campaign's call to a trunk. Returns whether that has room.
    pub async fn take_campaign_line(&self, contact_id: &ContactId, trunk: &Trunk) -> bool {
        let share = self.trunk_share(trunk);
        let taken = self.campaigns.lock().take_line(self.now(), contact_id, &share);
        taken && self.is_within_lines(trunk).await
    }

    async fn is_within_lines(&self, trunk: &Trunk) -> bool {
        if trunk.line_count > 0 {
            self.ask_others(None, None).await;
        }
        self.has_room(trunk, 0)
    }

    fn has_room(&self, trunk: &Trunk, count: u32) -> bool {
        let campaign_count = self.campaigns.lock().line_count(&trunk.trunk_id);
        self.outbound.lines.lock().has_room(trunk, campaign_count + count)
    }

    fn defined_trunks(&self) -> Vec<Trunk> {
        self.directory.read().operator(self.now()).map(|it| it.trunks.clone()).unwrap_or_default()
    }

    /// Notes the lines of the other live nodes, and returns the sum of their counts.
    async fn ask_others(&self, agent_id: Option<&AgentId>, number: Option<CallerDigest>) -> DailyCounts {
        let request = &CountTrunkCallsRequest {
            agent_id: agent_id.map(ToString::to_string).unwrap_or_default(),
            caller_digest: number.map_or(0, CallerDigest::reveal),
        };
        let others: Vec<_> = {
            let (neighbours, mut channels) = (self.neighbours.lock(), self.outbound.channels.lock());
            channels.retain(|address, _| neighbours.held().any(|(_, it)| it == address));
            let others = neighbours.held().filter(|(node_id, _)| **node_id != self.platform.node_id);
            let connect = |address: &String| channel_to(Identity::Media, address, ANSWER_TIME_MAX);
            let mut channel =
                |address: &str| channels.entry(address.to_owned()).or_insert_with_key(connect).clone();
            others.map(|(node_id, address)| (node_id.clone(), channel(address))).collect()
        };
        let answers = join_all(others.into_iter().map(|(node_id, channel)| async move {
            let mut client = TrunkUsageServiceClient::new(channel);
            let answer = deadline::timeout(ANSWER_TIME_MAX, client.count_trunk_calls(request.clone())).await;
            (node_id, answer.ok().and_then(Result::ok).map(tonic::Response::into_inner))
        }))
        .await;
        let answered = || answers.iter().filter_map(|(_, answer)| answer.as_ref());
        let lines = |it: &CountTrunkCallsResponse| {
            it.trunks.iter().filter_map(|it| Some((it.trunk_id.parse().ok()?, it.line_count))).collect()
        };
        let noted = answers.iter().map(|(node_id, answer)| (node_id.clone(), answer.as_ref().map(lines)));
        self.outbound.lines.lock().note_others(noted);
        DailyCounts {
            agent_count: answered().map(|it| it.agent_call_count).sum(),
            number_count: answered().map(|it| it.number_call_count).sum(),
        }
    }

    pub fn trunk_calls(
        &self,
        agent_id: Option<&AgentId>,
        number: Option<CallerDigest>,
    ) -> CountTrunkCallsResponse {
        let usage = |trunk: Trunk| {
            let campaign_count = self.campaigns.lock().line_count(&trunk.trunk_id);
            let line_count = campaign_count + self.outbound.lines.lock().own_count(&trunk.trunk_id);
            TrunkUsage { trunk_id: trunk.trunk_id.to_string(), line_count }
        };
        let trunks = self.defined_trunks().into_iter().filter(|it| it.line_count > 0).map(usage).collect();
        let directory = self.directory.read();
        let counts = self.outbound.policy.lock().counts(&directory, self.now(), agent_id, number);
        CountTrunkCallsResponse {
            agent_call_count: counts.agent_count,
            number_call_count: counts.number_count,
            trunks,
        }
    }

    pub fn reached_call_limits(&self) -> Vec<ReachedCallLimit> {
        let directory = self.directory.read();
        let reached = self.outbound.policy.lock().reached(&directory, self.now());
        let wire = |(subject, since): (LimitSubject, Timestamp)| {
            let (agent_id, queue_id) = match subject {
                LimitSubject::Agent(it) => (it.to_string(), String::new()),
                LimitSubject::Queue(it) => (String::new(), it.to_string()),
            };
            ReachedCallLimit { agent_id, queue_id, since_ms: since.0 }
        };
        reached.into_iter().map(wire).collect()
    }
}

/// Keeps the other nodes' lines known between calls: the dialler paces by the free ones.
pub(crate) async fn watch_lines(node: Arc<Node>) {
    loop {
        if node.defined_trunks().iter().any(|it| it.line_count > 0) {
            node.ask_others(None, None).await;
        }
        tokio::time::sleep(ASKED_EVERY).await;
    }
}
