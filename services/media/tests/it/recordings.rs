//! Conversations are recorded: each side on its channel, encrypted on disk, and nothing of a pause.

use crate::support;

use support::phone::{self, offer_until_it_rings};
use support::rtp::Rtp;
use support::ua::Ua;
use support::*;
use tonic::Code;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media::wire::wav::STEREO_HEADER_LEN;
use trunkline_media_api::v1::{GetRecordingRequest, RecordCallRequest, RecordingAction};
use trunkline_model::facts::*;
use trunkline_model::samples::revision;
use trunkline_model::vocabulary::*;

/// What each side says, and what both say during a pause.
pub const CALLER: u8 = 0x21;
pub const ANNA: u8 = 0x35;
const SECRET: u8 = 0x47;

pub struct Talk {
    pub world: World,
    pub node: Node,
    pub contact_id: ContactId,
    caller: Ua,
    invite: Message,
    ok: Message,
    pub sound: Rtp,
    phone: Ua,
    /// The INVITE that the phone answered.
    ringing: Message,
    pub anna: Rtp,
}

impl Talk {
    pub async fn new(recording: RecordingRule) -> Self {
        let world = World::new().await;
        let queue = Queue { recording, ..sales() };
        world.define(vec![revision(2, 0), DirectoryFact::QueueDefined(queue)]).await;
        Self::in_world(world).await
    }

    pub async fn in_world(world: World) -> Self {
        let mut node = world.start(world.config()).await;
        let (caller, mut sound, invite, ok) = node.caller("4930111111", SALES, "recorded").await;
        let contact_id = world.queued().await;
        let phone = phone::phone(&world, &node).await;
        let ringing = offer_until_it_rings(&world, &mut node, &phone, &contact_id).await;
        let mut anna = phone.pick_up(&ringing, Rtp::new()).await;
        world.fact("ContactConnected").await;
        assert!(sound.reaches(&anna, 0xff) && anna.reaches(&sound, 0xff));
        Self { world, node, contact_id, caller, invite, ok, sound, phone, ringing, anna }
    }

    pub async fn anna_leaves(&mut self) {
        self.phone.hang_up(&self.ringing, 1).await;
    }

    fn speak(&mut self, caller: u8, anna: u8) {
        for _ in 0..50 {
            self.sound.say(caller);
            self.anna.say(anna);
        }
    }

    async fn record(&mut self, action: RecordingAction) -> Result<(), String> {
        let (contact_id, agent_id) = (self.contact_id.to_string(), "agt_anna".to_owned());
        let request = RecordCallRequest { contact_id, agent_id, action: action.into() };
        let done = self.node.calls.record_call(request).await;
        done.map(drop).map_err(|status| status.message().to_owned())
    }

    pub async fn hang_up(&mut self) -> Vec<&'static str> {
        let facts = self.ends().await;
        self.anna_is_let_go().await;
        facts
    }

    /// Media hangs up on Anna.
    pub async fn anna_is_let_go(&mut self) {
        self.phone.request(Method::Bye).await;
    }

    pub async fn ends(&mut self) -> Vec<&'static str> {
        self.caller.bye(&self.invite, &self.ok).await;
        names(&self.world.ended(1).await)
    }
}

pub async fn heard(node: &mut Node, company_id: &str, contact_id: &ContactId) -> Result<Vec<u8>, Code> {
    let (company_id, contact_id) = (company_id.to_owned(), contact_id.to_string());
    let request = GetRecordingRequest { company_id, contact_id, recording: 1 };
    let mut parts = node.recordings.get_recording(request).await.map_err(|it| it.code())?.into_inner();
    let (mut file, mut byte_count) = (Vec::new(), None);
    while let Some(part) = parts.message().await.map_err(|it| it.code())? {
        byte_count.get_or_insert(part.byte_count);
        file.extend_from_slice(&part.audio);
    }
    assert_eq!(byte_count, Some(file.len() as u64));
    Ok(file)
}

/// For how many milliseconds a channel has a code.
pub fn lasts(file: &[u8], channel: usize, code: u8) -> usize {
    file[STEREO_HEADER_LEN..].as_chunks::<2>().0.iter().filter(|frame| frame[channel] == code).count() / 8
}

fn told(names: &[&str]) -> Vec<String> {
    names.iter().filter(|name| name.starts_with("Recording")).map(|name| (*name).to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_side_is_on_its_channel_and_nothing_of_a_pause() {
    let mut talk = Talk::new(RecordingRule::Always).await;
    talk.world.fact("RecordingStarted").await;
    talk.speak(CALLER, ANNA);
    talk.record(RecordingAction::Pause).await.unwrap();
    talk.speak(SECRET, SECRET);
    talk.record(RecordingAction::Resume).await.unwrap();
    talk.speak(CALLER, ANNA);
    let refused = talk.record(RecordingAction::End).await.unwrap_err();
    assert!(refused.contains("can only be paused"), "{refused}");
    let facts = talk.hang_up().await;
    assert_eq!(
        told(&facts),
        ["RecordingStarted", "RecordingPaused", "RecordingResumed", "RecordingEnded"],
        "{facts:?}"
    );
    let file = heard(&mut talk.node, "cmp_acme", &talk.contact_id).await.unwrap();
    for (channel, own, other) in [(0, CALLER, ANNA), (1, ANNA, CALLER)] {
        let lasted = lasts(&file, channel, own);
        // On a busy machine a side speaks more slowly, and its clock is set anew.
        assert!((1_200..=2_000).contains(&lasted), "{lasted} ms on channel {channel}");
        assert_eq!((lasts(&file, channel, other), lasts(&file, channel, SECRET)), (0, 0));
    }
    assert_eq!(heard(&mut talk.node, "cmp_other", &talk.contact_id).await, Err(Code::NotFound));
    assert_eq!(heard(&mut talk.node, "cmp_acme", &id("ctc_nobody")).await, Err(Code::NotFound));
    assert_eq!(heard(&mut talk.node, "cmp_acme/..", &talk.contact_id).await, Err(Code::InvalidArgument));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_lost_node_had_recorded_is_kept() {
    let mut talk = Talk::new(RecordingRule::Always).await;
    talk.world.fact("RecordingStarted").await;
    // It is on disk three seconds later.
    (0..3).for_each(|_| talk.speak(CALLER, ANNA));
    talk.node.served.abort();
    let Talk { world, contact_id, .. } = talk;
    let mut again = world.start(world.config()).await;
    let facts = world.ended(1).await;
    let ended = facts.iter().find_map(|it| match &it.fact {
        ContactFact::RecordingEnded { reason, .. } => Some(*reason),
        _ => None,
    });
    assert_eq!(ended, Some(RecordingEnd::MediaLost), "{:?}", names(&facts));
    let file = heard(&mut again, "cmp_acme", &contact_id).await.unwrap();
    assert!(lasts(&file, 0, CALLER) >= 500 && lasts(&file, 1, ANNA) >= 500);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_disk_that_takes_nothing_ends_the_recording_and_not_the_call() {
    let world = World::new().await;
    let queue = Queue { recording: RecordingRule::OnRequest, ..sales() };
    world.define(vec![revision(2, 0), DirectoryFact::QueueDefined(queue)]).await;
    let mut talk = Talk::in_world(world).await;
    let refused = talk.record(RecordingAction::Pause).await.unwrap_err();
    assert!(refused.contains("is not being recorded"), "{refused}");
    // A file stands where the company's folder should be.
    let folder = talk.world.dir.path().join("media/recordings/desk/cmp_acme");
    std::fs::write(&folder, "in the way").unwrap();
    talk.record(RecordingAction::Begin).await.unwrap();
    let facts = talk
        .world
        .facts_until("end of the recording", |facts| names(facts).contains(&"RecordingEnded"))
        .await;
    assert!(matches!(
        facts.last().unwrap().fact,
        ContactFact::RecordingEnded { reason: RecordingEnd::Cut, .. }
    ));
    assert!(talk.sound.reaches(&talk.anna, CALLER), "the call goes on");
    std::fs::remove_file(&folder).unwrap();
    // The next recording has the next number.
    talk.record(RecordingAction::Begin).await.unwrap();
    talk.record(RecordingAction::End).await.unwrap();
    let facts = talk.hang_up().await;
    assert_eq!(told(&facts), ["RecordingStarted", "RecordingEnded", "RecordingStarted", "RecordingEnded"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_leg_is_measured_once_with_its_own_loss_before_the_contact_ends() {
    let world = World::new().await;
    let carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let operator = DirectoryFact::OperatorDefined(support::carrier::operator_with(&carrier));
    world.define(vec![revision(2, 0), operator]).await;
    let mut talk = Talk::in_world(world).await;
    talk.sound.lose(3);
    talk.anna.lose(7);
    assert!(talk.sound.reaches(&talk.anna, CALLER) && talk.anna.reaches(&talk.sound, ANNA));
    talk.hang_up().await;
    let facts = talk.world.ended(1).await;
    let measured = |it: &Recorded<ContactFact>| match it.fact.clone() {
        ContactFact::LegMeasured { company_id, party, agent_id, trunk_id, quality, .. } => {
            assert_eq!((company_id, quality.codec.as_str()), (Some(id("cmp_acme")), "PCMU"));
            Some((quality.inbound_lost_count, party, agent_id, trunk_id))
        }
        _ => None,
    };
    let mut legs: Vec<_> = facts.iter().filter_map(measured).collect();
    legs.sort_by_key(|it| it.0);
    assert_eq!(
        legs,
        [(3, Party::Caller, None, Some(id("trk_carrier"))), (7, Party::Agent, Some(id("agt_anna")), None)]
    );
    assert_eq!(facts.last().unwrap().fact.name(), "ContactEnded");
}
