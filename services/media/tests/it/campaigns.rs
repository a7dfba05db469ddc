//! A node calls leads under permits, over real sockets.

use std::time::{Duration, SystemTime};

use trunkline_media::sip::message::{Message, Method};
use trunkline_media::{MediaConfig, TtsConfig};
use trunkline_media_api::v1::campaign_call_service_client::CampaignCallServiceClient;
use trunkline_media_api::v1::{DescribePoolsRequest, DescribePoolsResponse, DialLeadRequest, PermitRefusal};
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;
use trunkline_proto::contacts::v1::AttemptMode as Mode;

use crate::support::rtp::Rtp;
use crate::support::ua::Ua;
use crate::support::*;

const LEAD: &str = "+4930777777";
const CALLER_ID: &str = "+4930555000";

/// A node with two trunks, and the dialler's way to it.
pub(crate) struct Rig {
    pub world: World,
    pub node: Node,
    pub carriers: [Ua; 2],
    dialler: CampaignCallServiceClient<tonic::transport::Channel>,
    epoch: u64,
}

fn now() -> i64 {
    SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap()
}

impl Rig {
    /// The first trunk is preferred. Each has so many lines, or no limit.
    async fn new(line_count: u32) -> Self {
        Self::with(line_count, Vec::new(), TtsConfig::default()).await
    }

    /// With further definitions.
    pub async fn with(line_count: u32, more: Vec<DirectoryFact>, tts: TtsConfig) -> Self {
        let unused = "127.0.0.1:0".parse().unwrap();
        let (world, mut carriers) = (World::new().await, [Ua::new(unused).await, Ua::new(unused).await]);
        let trunk = |(number, carrier): (u32, &Ua)| Trunk {
            weight: u32::from(number == 1),
            line_count,
            ..Trunk::new(id(&format!("trk_t{number}")), carrier.address.to_string())
        };
        let operator = Operator { trunks: (1..).zip(&carriers).map(trunk).collect(), ..samples::operator() };
        write_tone(&world.dir.path().join("prompts/notice.wav"), 20_000);
        let notice = DirectoryFact::FlowDefined(Flow {
            greeting_prompt: "notice".to_owned(),
            ..flow("notice", "sales")
        });
        world
            .define(
                [vec![samples::revision(2, 0), DirectoryFact::OperatorDefined(operator), notice], more]
                    .concat(),
            )
            .await;
        let node = world.start(MediaConfig { tts, ..world.config() }).await;
        for carrier in &mut carriers {
            carrier.peer = node.sip;
        }
        let dialler = CampaignCallServiceClient::new(
            tonic::transport::Endpoint::from_shared(format!("http://{}", node.grpc)).unwrap().connect_lazy(),
        );
        let mut rig = Self { world, node, carriers, dialler, epoch: 0 };
        rig.epoch = rig.pools_until(|it| it.takes_calls).await.media_epoch;
        rig
    }

    async fn pools_until(
        &mut self,
        wanted: impl Fn(&DescribePoolsResponse) -> bool,
    ) -> DescribePoolsResponse {
        let ask = async {
            loop {
                let pools = self.dialler.describe_pools(DescribePoolsRequest {}).await.unwrap().into_inner();
                if wanted(&pools) {
                    return pools;
                }
            }
        };
        tokio::time::timeout(PATIENCE, ask).await.expect("the pools in time")
    }

    pub fn permit(&self, number: u32, mode: Mode) -> DialLeadRequest {
        DialLeadRequest {
            attempt_id: format!("att_a{number}"),
            campaign_id: "cpg_x".to_owned(),
            lead_id: format!("led_l{number}"),
            company_id: "cmp_acme".to_owned(),
            queue_id: "que_sales".to_owned(),
            node_id: self.world.node_id.to_string(),
            media_epoch: self.epoch,
            expires_at_ms: now() + 60_000,
            mode: mode.into(),
            number: LEAD.to_owned(),
            caller_id: CALLER_ID.to_owned(),
            ring_ms: 30_000,
            flow_id: "flw_notice".to_owned(),
            abandon_prompt: "hello".to_owned(),
            ..DialLeadRequest::default()
        }
    }

    pub async fn dial(&mut self, permit: DialLeadRequest) -> PermitRefusal {
        self.dialler.dial_lead(permit).await.unwrap().into_inner().refusal()
    }

    /// Dials, and returns the INVITE that the first trunk gets.
    pub async fn rings(&mut self, permit: DialLeadRequest) -> Message {
        assert_eq!(self.dial(permit).await, PermitRefusal::Unspecified);
        self.carriers[0].request(Method::Invite).await
    }

    async fn stand_by(&self, number: u64) {
        let fact = AgentFact::AgentStoodBy {
            agent_id: id("agt_anna"),
            offer_id: id(&format!("ofr_s{number}")),
            campaign_id: id("cpg_x"),
            company_id: id("cmp_acme"),
            queue_id: id("que_sales"),
            token: number,
            node_id: self.world.node_id.clone(),
            expires_at: Timestamp(now() + 540_000),
        };
        self.world.agent_state.tell_at(now(), fact).await;
    }

    pub async fn stop(self) {
        self.node.stop().await;
    }
}

/// Probes do not count. A longer wait proves more.
async fn gets_no_call(ua: &Ua, within_ms: u64) -> bool {
    tokio::time::timeout(Duration::from_millis(within_ms), ua.request(Method::Invite)).await.is_err()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_open_line_takes_lead_after_lead_and_closes_with_a_recall() {
    let mut rig = Rig::new(0).await;
    let needs_agent = |rig: &Rig, number| DialLeadRequest {
        stand_by_count_min: 1,
        ..rig.permit(number, Mode::Progressive)
    };
    assert_eq!(rig.dial(needs_agent(&rig, 9)).await, PermitRefusal::NoAgent);
    let anna = phone::phone(&rig.world, &rig.node).await;
    rig.stand_by(1).await;
    let line = anna.request(Method::Invite).await;
    let mut voice = anna.pick_up(&line, Rtp::new()).await;
    for number in 1..=2 {
        rig.pools_until(|it| it.pools.iter().any(|pool| pool.free_count == 1)).await;
        let invite = rig.rings(needs_agent(&rig, number)).await;
        assert!(invite.value("from").unwrap().contains(CALLER_ID));
        let mut lead = rig.carriers[0].pick_up(&invite, Rtp::new()).await;
        let connected = |facts: &[Recorded<ContactFact>]| {
            names(facts).iter().filter(|it| **it == "ContactConnected").count()
        };
        rig.world.facts_until("conversation", |facts| connected(facts) == number as usize).await;
        let code = u8::try_from(number).unwrap();
        assert!(lead.reaches(&voice, 0x20 + code) && voice.reaches(&lead, 0x30 + code));
        rig.carriers[0].hang_up(&invite, 1).await;
        assert_eq!(causes(&rig.world.ended(number as usize).await).last(), Some(&ContactEndCause::Completed));
        let (offer_id, _) = rig.world.agent_state.released.lock().await.recv().await.unwrap();
        assert_eq!(offer_id, format!("ofr_s{number}"));
        rig.stand_by(u64::from(number) + 1).await;
    }
    let recalled = AgentFact::StandByRecalled { agent_id: id("agt_anna"), offer_id: id("ofr_s3") };
    rig.world.agent_state.tell_at(now(), recalled).await;
    assert_eq!(rig.world.agent_state.released.lock().await.recv().await.unwrap().0, "ofr_s3");
    rig.world.agent_state.tell_at(now(), samples::signed_out(&id("agt_anna"))).await;
    let bye = anna.until(|it| it.method().is_some_and(|it| *it != Method::Ack)).await;
    assert_eq!((bye.method(), bye.call_id()), (Some(&Method::Bye), line.call_id()));
    anna.respond(&bye, 200, false).await;
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lead_without_an_agent_hears_the_message_after_two_seconds() {
    let mut rig = Rig::new(0).await;
    let invite = rig.rings(rig.permit(1, Mode::Predictive)).await;
    let _lead = rig.carriers[0].pick_up(&invite, Rtp::new()).await;
    rig.carriers[0].accept(Method::Bye).await;
    let facts = rig.world.ended(1).await;
    assert!(
        names(&facts).ends_with(&["AttemptAbandoned", "PromptStarted", "PromptFinished", "ContactEnded"]),
        "{:?}",
        names(&facts)
    );
    let (answered, abandoned) =
        (rig.world.fact("AttemptAnswered").await, rig.world.fact("AttemptAbandoned").await);
    assert!(abandoned.meta.occurred_at.since(answered.meta.occurred_at) >= Millis(2_000));
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_opt_out_key_ends_an_agentless_call() {
    let mut rig = Rig::new(0).await;
    let invite =
        rig.rings(DialLeadRequest { opt_out_key: "9".to_owned(), ..rig.permit(1, Mode::Agentless) }).await;
    let mut lead = rig.carriers[0].pick_up(&invite, Rtp::new()).await;
    lead.press("9".parse().unwrap());
    rig.carriers[0].accept(Method::Bye).await;
    let facts = rig.world.ended(1).await;
    assert!(names(&facts).contains(&"OptOutHeard"), "{:?}", names(&facts));
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_beep_during_the_flow_gets_the_message_for_machines() {
    let mut rig = Rig::new(0).await;
    let permit = DialLeadRequest {
        machines_detected: true,
        machine_prompt: "hello".to_owned(),
        ..rig.permit(1, Mode::Agentless)
    };
    let invite = rig.rings(permit).await;
    let mut mailbox = rig.carriers[0].pick_up(&invite, Rtp::new()).await;
    rig.world.fact("PromptStarted").await;
    mailbox.beep();
    rig.carriers[0].accept(Method::Bye).await;
    let story = names(&rig.world.ended(1).await).join(" ");
    let expected = "AnswerClassified PromptStarted AnswerClassified MachineMessageRequested PromptFinished PromptStarted \
                    PromptFinished MachineMessageLeft ContactEnded";
    assert!(story.ends_with(expected), "{story}");
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_permit_makes_one_call_and_a_late_stale_or_surplus_one_makes_none() {
    let mut rig = Rig::new(1).await;
    let permit = |number| rig.permit(number, Mode::Agentless);
    let rows = [
        (DialLeadRequest { expires_at_ms: now() - 1, ..permit(1) }, PermitRefusal::Late),
        (DialLeadRequest { media_epoch: rig.epoch - 1, ..permit(2) }, PermitRefusal::Stale),
        (DialLeadRequest { node_id: "nod_other".to_owned(), ..permit(3) }, PermitRefusal::Stale),
        (DialLeadRequest { number: "none".to_owned(), ..permit(4) }, PermitRefusal::Invalid),
        (permit(5), PermitRefusal::Unspecified),
        (permit(5), PermitRefusal::Unspecified),
        (permit(6), PermitRefusal::Unspecified),
        (permit(7), PermitRefusal::NoLine),
    ];
    let again = [(permit(5), PermitRefusal::Unspecified), (permit(7), PermitRefusal::NoLine)];
    for (permit, refusal) in rows {
        assert_eq!(rig.dial(permit.clone()).await, refusal, "{permit:?}");
    }
    for carrier in &rig.carriers {
        let invite = carrier.request(Method::Invite).await;
        carrier.respond(&invite, 486, false).await;
        carrier.request(Method::Ack).await;
    }
    rig.world.ended(2).await;
    for (permit, refusal) in again {
        assert_eq!(rig.dial(permit).await, refusal);
    }
    assert!(gets_no_call(&rig.carriers[0], 200).await);
    assert_eq!(names(&rig.world.ended(2).await).iter().filter(|it| **it == "AttemptBegun").count(), 2);
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_trunk_that_fails_before_ringing_is_followed_by_the_next() {
    use AttemptOutcome::{Blocked, Busy, Failed, WrongNumber};
    // The campaign's trunk, the first trunk's responses, its `Reason`, whether the second trunk is tried, and the outcome.
    let rows: [(&str, &[u16], &str, bool, AttemptOutcome); 5] = [
        ("", &[503], "", true, Busy),
        ("", &[180, 503], "", false, Failed),
        ("", &[503], "Q.850;cause=1", false, WrongNumber),
        ("trk_t1", &[503], "", false, Failed),
        ("", &[608], "", false, Blocked),
    ];
    for (trunk, statuses, reason, second, expected) in rows {
        let mut rig = Rig::new(0).await;
        let invite = rig
            .rings(DialLeadRequest { trunk_id: trunk.to_owned(), ..rig.permit(1, Mode::Predictive) })
            .await;
        for status in statuses {
            let response = Message::response(&invite, *status, "phone");
            rig.carriers[0]
                .send(&if reason.is_empty() { response } else { response.with("Reason", reason) })
                .await;
        }
        if second {
            let invite = rig.carriers[1].request(Method::Invite).await;
            rig.carriers[1].respond(&invite, 486, false).await;
        }
        let fact = rig.world.fact("AttemptFailed").await.fact;
        assert!(
            matches!(fact, ContactFact::AttemptFailed { outcome, .. } if outcome == expected),
            "{statuses:?}: {fact:?}"
        );
        assert!(second || gets_no_call(&rig.carriers[1], 50).await, "{statuses:?}");
        rig.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_lead_is_called_while_the_log_is_away() {
    let mut rig = Rig::new(0).await;
    rig.world.outage.begin();
    assert_eq!(rig.dial(rig.permit(1, Mode::Agentless)).await, PermitRefusal::Unspecified);
    assert!(gets_no_call(&rig.carriers[0], 1_500).await);
    rig.world.outage.end();
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_answer_that_crosses_the_cancel_hears_the_message_and_counts() {
    let mut rig = Rig::new(0).await;
    let invite = rig.rings(DialLeadRequest { ring_ms: 2_000, ..rig.permit(1, Mode::Predictive) }).await;
    rig.carriers[0].respond(&invite, 180, false).await;
    rig.carriers[0].accept(Method::Cancel).await;
    let _lead = rig.carriers[0].pick_up(&invite, Rtp::new()).await;
    rig.carriers[0].accept(Method::Bye).await;
    let names = names(&rig.world.ended(1).await);
    assert!(
        names.ends_with(&["AttemptAbandoned", "PromptStarted", "PromptFinished", "ContactEnded"]),
        "{names:?}"
    );
    rig.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn retry_after_pauses_the_trunk_on_a_503_and_is_recorded_for_a_busy_number() {
    let mut rig = Rig::new(0).await;
    let invite = rig.rings(rig.permit(1, Mode::Agentless)).await;
    let overloaded = Message::response(&invite, 503, "phone").with("Retry-After", "3000 (load);duration=60");
    rig.carriers[0].send(&overloaded).await;
    let invite = rig.carriers[1].request(Method::Invite).await;
    rig.carriers[1].send(&Message::response(&invite, 486, "phone").with("Retry-After", "900")).await;
    let fact = rig.world.fact("AttemptFailed").await.fact;
    assert!(matches!(fact, ContactFact::AttemptFailed { retry_after_ms: Millis(900_000), .. }), "{fact:?}");
    assert_eq!(rig.pools_until(|_| true).await.paused_trunk_ids, ["trk_t1"]);
    let fixed = DialLeadRequest { trunk_id: "trk_t1".to_owned(), ..rig.permit(2, Mode::Agentless) };
    assert_eq!(rig.dial(fixed).await, PermitRefusal::NoLine);
    rig.stop().await;
}
