//! What an agent sees of the contact in hand, and what agents wrote about contacts.

use std::path::Path;

use crate::support;

use support::*;
use tonic::{Code, Status};
use trunkline_model::facts::{Agent, AgentFact, Company, DirectoryFact, ReleaseOutcome, Script, WrapUpCode};
use trunkline_model::samples::{self, Call, id};
use trunkline_model::vocabulary::{AgentId, Owner, Timestamp};
use trunkline_reporting::ReportingConfig;
use trunkline_reporting_api::v1::{
    self as api, GetContactRequest, GetDeskContactRequest, GetDeskContactResponse,
};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc;
use trunkline_runtime_log::SharedLog;

fn noted(call: &Call, note: &str) -> AgentFact {
    AgentFact::ContactNoted {
        agent_id: call.agent_id.clone(),
        offer_id: call.offer_id.clone(),
        contact_id: call.contact_id.clone(),
        note: note.to_owned(),
    }
}

fn sold(call: &Call) -> AgentFact {
    AgentFact::WrapUpEnded {
        agent_id: call.agent_id.clone(),
        offer_id: call.offer_id.clone(),
        contact_id: call.contact_id.clone(),
        finished_by_agent: true,
        wrap_up_code: "sale".to_owned(),
    }
}

fn script(name: &str, queues: &[&str]) -> DirectoryFact {
    DirectoryFact::ScriptDefined(Script {
        script_id: id(&format!("scr_{name}")),
        company_id: company(),
        queues: queues.iter().map(|it| id(it)).collect(),
        title: name.to_owned(),
        text: format!("# {name}"),
        pages: Vec::new(),
    })
}

/// The answer, as soon as what was written is folded.
async fn at_desk(running: &Running, call: &Call) -> Result<GetDeskContactResponse, Status> {
    let request = GetDeskContactRequest {
        agent_id: call.agent_id.to_string(),
        contact_id: call.contact_id.to_string(),
    };
    Ok(running.client.clone().get_desk_contact(request).await?.into_inner())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_desk_shows_the_contact_in_hand_with_scripts_codes_and_earlier_notes() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    let mut directory = LogWriter::open(&log, "directory/0", 2).await;
    let codes = vec![WrapUpCode { code: "sale".to_owned(), meaning: "Signed".to_owned() }];
    let aurora =
        DirectoryFact::CompanyDefined(Company { wrap_up_codes: codes, ..samples::company("aurora") });
    let scripts = [script("all", &[]), script("mine", &["que_orders"]), script("other", &["que_bookings"])];
    directory.write(0, [aurora].into_iter().chain(scripts)).await;
    let (before, now) = (call(1), call(2));
    scribes.contacts.write(1_000, [before.arrived(), before.requested()]).await;
    scribes.agents.write(2_000, [before.reserved()]).await;
    scribes.agents.write(3_000, [before.accepted()]).await;
    scribes.agents.write(4_000, [noted(&before, "Wants a window seat")]).await;
    let wrapping_up = before.wrapping_up(START + 9_000);
    scribes.agents.write(5_000, [before.released(ReleaseOutcome::Completed), wrapping_up]).await;
    scribes.agents.write(6_000, [noted(&before, "<b>Calls again</b>")]).await;
    scribes.agents.write(7_000, [sold(&before)]).await;
    scribes.contacts.write(20_000, [now.arrived(), now.requested()]).await;
    scribes.agents.write(21_000, [now.reserved()]).await;

    let running = Running::start(&log, dir.path(), 50).await;
    let told = at_desk(&running, &now).await.unwrap();
    assert_eq!((told.company_name.as_str(), told.queue_name.as_str()), ("aurora", "orders"));
    assert_eq!(told.contact.unwrap().contact_id, "ctc_c2");
    assert_eq!(told.scripts.iter().map(|it| it.title.as_str()).collect::<Vec<_>>(), ["all", "mine"]);
    assert_eq!(told.wrap_up_codes[0].meaning, "Signed");
    assert!(told.notes.is_empty());
    let [past] = &told.past_contacts[..] else { panic!("{:?}", told.past_contacts) };
    let texts: Vec<&str> = past.notes.iter().map(|it| it.text.as_str()).collect();
    assert_eq!(
        (texts, past.wrap_up_code.as_str()),
        (vec!["Wants a window seat", "<b>Calls again</b>"], "sale")
    );

    let status = at_desk(&running, &before).await.unwrap_err();
    assert_eq!((status.code(), grpc::reason_of(&status)), (Code::NotFound, Some("NOT_AT_DESK")));
    let request =
        GetContactRequest { company_id: company().to_string(), contact_id: before.contact_id.to_string() };
    let story = running.client.clone().get_contact(request).await.unwrap().into_inner();
    assert_eq!((story.notes.len(), story.wrap_up_code.as_str()), (2, "sale"));
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reloaded_desk_learns_that_the_recording_is_paused_and_a_colleague_rings() {
    use trunkline_model::facts::ContactFact;
    use trunkline_model::vocabulary::Party;
    use trunkline_reporting_api::v1::{ConsultationState, RecordingState};

    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    let (paused, resumed) = (call(1), call(2));
    for call in [&paused, &resumed] {
        let (contact_id, recording) = (call.contact_id.clone(), 1);
        let started = ContactFact::RecordingStarted {
            contact_id: contact_id.clone(),
            company_id: company(),
            queue_id: call.queue_id.clone(),
            recording,
            by: Party::System,
        };
        let pause = ContactFact::RecordingPaused { contact_id, recording };
        scribes.contacts.write(1_000, [call.arrived(), call.requested(), started, pause]).await;
        scribes.agents.write(1_000, [call.reserved(), call.accepted()]).await;
    }
    let consults = ContactFact::ConsultationRequested {
        contact_id: paused.contact_id.clone(),
        company_id: company(),
        queue_id: paused.queue_id.clone(),
        visit: 2,
        agent_id: paused.agent_id.clone(),
        colleague_id: Some(id("agt_expert")),
        enqueued_at: Timestamp(START),
        node_id: paused.node_id.clone(),
        taken_over: false,
    };
    scribes.contacts.write(2_000, [consults]).await;
    let resume = ContactFact::RecordingResumed { contact_id: resumed.contact_id.clone(), recording: 1 };
    scribes.contacts.write(2_000, [resume]).await;

    let running = Running::start(&log, dir.path(), 50).await;
    let state =
        |it: GetDeskContactResponse| (it.recording_state(), it.consultation_state(), it.consulted_agent_id);
    assert_eq!(
        state(at_desk(&running, &paused).await.unwrap()),
        (RecordingState::Paused, ConsultationState::Ringing, "agt_expert".to_owned())
    );
    assert_eq!(
        state(at_desk(&running, &resumed).await.unwrap()),
        (RecordingState::Recording, ConsultationState::Unspecified, String::new())
    );
    running.stop().await;
}

/// The service at a minute after the start of the logs, which is on the morning of a day.
async fn a_minute_later(log: &SharedLog, dir: &Path) -> Running {
    let config = ReportingConfig { checkpoint_every_ms: 50, ..ReportingConfig::default() };
    Running::with(log, dir, config, Clock::manual(Timestamp(START + 60_000)).0).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_chat_is_transferred_to_chat_queues_and_a_call_to_voice_queues() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut writers = LogWriters::open(&log).await;
    let mut queue = samples::queue("chats");
    queue.plan.channel = trunkline_model::vocabulary::Channel::Chat;
    let chat = Call { queue_id: queue.queue_id.clone(), ..call(1) };
    // Ben is ready and has no phone. Vic takes only calls.
    let (mut ben, vic) = (samples::agent("ben"), samples::agent("vic"));
    let (channel, agent_id) = (queue.plan.channel, ben.agent_id.clone());
    ben.channels = vec![trunkline_model::vocabulary::ChannelRule {
        channel,
        capacity: 3,
        interrupted_by: Default::default(),
    }];
    let defined = [
        DirectoryFact::QueueDefined(queue),
        DirectoryFact::AgentDefined(ben),
        DirectoryFact::AgentDefined(vic),
    ];
    writers.directory.write(0, defined).await;
    writers
        .agents
        .write(2_000, [samples::signed_in(&agent_id), AgentFact::AgentBecameReady { agent_id }])
        .await;
    let contacts = [chat, call(2)];
    for it in &contacts {
        writers.contacts.write(4_000, [it.arrived(), it.requested(), it.connected()]).await;
        writers.agents.write(4_000, [it.reserved(), it.accepted()]).await;
    }

    let running = a_minute_later(&log, dir.path()).await;
    let colleagues = ["agt_ben Available", "agt_ben Unreachable, agt_vic SignedOut"];
    for (it, colleagues) in contacts.iter().zip(colleagues) {
        let (agent_id, contact_id) = (it.agent_id.to_string(), it.contact_id.to_string());
        let request = api::ListTransferTargetsRequest { agent_id, contact_id, search: String::new() };
        let targets = running.client.clone().list_transfer_targets(request).await.unwrap().into_inner();
        let line = |it: &api::Colleague| format!("{} {:?}", it.colleague_id, it.presence());
        assert_eq!(targets.colleagues.iter().map(line).collect::<Vec<_>>().join(", "), colleagues);
        let queues: Vec<String> = targets.queues.into_iter().map(|it| it.backlog.unwrap().queue_id).collect();
        assert_eq!(queues, [it.queue_id.to_string()]);
    }
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_agent_finds_available_colleagues_first_and_only_the_queues_of_its_contact() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut writers = LogWriters::open(&log).await;
    let mut directory = LogWriter::open(&log, "directory/0", 2).await;
    let names = ["bea", "carl", "dora", "zoe"];
    directory.write(0, names.map(|it| DirectoryFact::AgentDefined(samples::agent(it)))).await;
    let (served, waiting) = (call(1), call(2));
    let [_, carl, dora, zoe] = names.map(|it| id::<AgentId>(&format!("agt_{it}")));
    for agent_id in [&carl, &dora, &zoe] {
        let ready = AgentFact::AgentBecameReady { agent_id: agent_id.clone() };
        writers.agents.write(2_000, [samples::signed_in(agent_id), ready]).await;
    }
    let lunch = AgentFact::AgentBecameNotReady { agent_id: dora, reason: "lunch".to_owned(), until: None };
    writers.agents.write(3_000, [lunch]).await;
    writers.agents.write(3_000, [samples::registered(&zoe, &served.node_id)]).await;
    writers.contacts.write(4_000, [served.arrived(), served.requested(), served.connected()]).await;
    writers.agents.write(4_000, [served.reserved(), served.accepted()]).await;
    writers.contacts.write(5_000, [waiting.arrived(), waiting.requested()]).await;

    let running = a_minute_later(&log, dir.path()).await;
    let search = async |contact: &Call, search: &str| {
        let (agent_id, contact_id) = (contact.agent_id.to_string(), contact.contact_id.to_string());
        let request = api::ListTransferTargetsRequest { agent_id, contact_id, search: search.to_owned() };
        running.client.clone().list_transfer_targets(request).await.map(tonic::Response::into_inner)
    };
    let all = search(&served, "").await.unwrap();
    let line = |it: &api::Colleague| format!("{} {:?} {}", it.colleague_id, it.presence(), it.reason);
    assert_eq!(
        all.colleagues.iter().map(line).collect::<Vec<_>>(),
        ["agt_zoe Available ", "agt_dora Break lunch", "agt_carl Unreachable ", "agt_bea SignedOut "]
    );
    assert_eq!(all.colleagues[1].since_ms, START + 3_000);
    let [queue] = &all.queues[..] else { panic!("{:?}", all.queues) };
    let waiting_count = queue.backlog.as_ref().unwrap().waiting_count;
    assert_eq!((waiting_count, queue.available_agent_count, queue.signed_in_agent_count), (1, 1, 3));
    let found = search(&served, " DOR ").await.unwrap();
    assert_eq!((found.colleague_count, found.queues.len()), (1, 0));
    assert_eq!(search(&waiting, "").await.unwrap_err().code(), Code::NotFound);
    assert_eq!(search(&served, &"x".repeat(201)).await.unwrap_err().code(), Code::InvalidArgument);

    let request = api::ListAgentQueuesRequest { agent_id: served.agent_id.to_string() };
    let queues = running.client.clone().list_agent_queues(request).await.unwrap().into_inner().queues;
    assert_eq!(queues, Vec::from_iter(queue.backlog.clone()));
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn colleagues_are_found_and_sorted_by_the_russian_alphabet() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let _writers = LogWriters::open(&log).await;
    let mut directory = LogWriter::open(&log, "directory/0", 2).await;
    let named = [("a", "Жукова Алена"), ("b", "Ёлкина Алёна"), ("c", "Егорова Алёна"), ("d", "Ким Олег")];
    let agents = named.map(|(id, name)| Agent { name: name.to_owned(), ..samples::agent(id) });
    directory.write(0, agents.map(DirectoryFact::AgentDefined)).await;
    let running = a_minute_later(&log, dir.path()).await;
    let (agent_id, search) = ("agt_anna".to_owned(), "алена".to_owned());
    let request = api::ListTransferTargetsRequest { agent_id, contact_id: String::new(), search };
    let found = running.client.clone().list_transfer_targets(request).await.unwrap().into_inner().colleagues;
    assert_eq!(
        found.iter().map(|it| it.colleague_id.as_str()).collect::<Vec<_>>(),
        ["agt_c", "agt_b", "agt_a"]
    );
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_agents_day_and_callbacks_are_its_own_and_survive_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut writers = LogWriters::open(&log).await;
    writers.call(1, 2_000).await;
    for (n, owner) in [(2, "agt_anna"), (3, "agt_bea")] {
        let owner = Some(Owner { agent_id: id(owner), until: Timestamp(START + 900_000) });
        let call = Call { owner, ..call(n) };
        writers.contacts.write(50_000, [call.arrived(), call.promised()]).await;
    }
    for _ in 0..2 {
        let running = a_minute_later(&log, dir.path()).await;
        let (mut client, agent_id) = (running.client.clone(), "agt_anna".to_owned());
        let request = api::GetAgentDayRequest { agent_id: agent_id.clone() };
        let day = client.get_agent_day(request).await.unwrap().into_inner();
        assert_eq!((day.handled_count, day.handling_ms, day.contacts.len()), (1, 40_000, 1));
        assert_eq!(day.lines.iter().map(|it| it.duration_ms).sum::<i64>(), 60_000);
        let callbacks = client
            .list_agent_callbacks(api::ListAgentCallbacksRequest { agent_id, ..Default::default() })
            .await;
        let callbacks = callbacks.unwrap().into_inner().callbacks;
        let ids: Vec<String> = callbacks.into_iter().map(|it| it.contact.unwrap().contact_id).collect();
        assert_eq!(ids, ["ctc_c2"]);
        let unknown = client.get_agent_day(api::GetAgentDayRequest { agent_id: "agt_none".to_owned() }).await;
        assert_eq!(unknown.unwrap_err().code(), Code::NotFound);
        running.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_screen_pop_has_the_number_and_the_digits_and_a_withheld_number_opens_nothing() {
    use trunkline_model::facts::{ContactFact, Queue};

    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    let screen_pop = "https://crm.example/{step.order}?phone={caller}".to_owned();
    scribes
        .directory
        .write(0, [DirectoryFact::QueueDefined(Queue { screen_pop, ..samples::queue("orders") })])
        .await;
    let (known, withheld) = (call(1), call(2));
    for call in [&known, &withheld] {
        let mut arrived = call.arrived();
        if let ContactFact::ContactArrived { caller, .. } = &mut arrived {
            caller.take_if(|_| *call == withheld);
        }
        let entered = ContactFact::FlowStepTaken {
            contact_id: call.contact_id.clone(),
            company_id: company(),
            flow_id: id("flw_main"),
            step: "order".to_owned(),
            outcome: String::new(),
            digits: "4711".to_owned(),
            language: String::new(),
            failure: String::new(),
        };
        scribes.contacts.write(1_000, [arrived, entered, call.requested()]).await;
        scribes.agents.write(2_000, [call.reserved()]).await;
    }
    let running = Running::start(&log, dir.path(), 50).await;
    assert_eq!(
        at_desk(&running, &known).await.unwrap().screen_pop_url,
        "https://crm.example/4711?phone=%2B4930123456"
    );
    assert_eq!(at_desk(&running, &withheld).await.unwrap().screen_pop_url, "");
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_script_keeps_its_version_and_its_answers_after_a_transfer_and_a_restart() {
    use trunkline_model::facts::{ScriptField, ScriptPage, encode_answers};

    let version = |title: &str| {
        let DirectoryFact::ScriptDefined(script) = script("order", &["que_orders"]) else {
            panic!("a script")
        };
        let page = |name: &str| {
            let fields = vec![ScriptField { name: name.to_owned(), ..ScriptField::default() }];
            ScriptPage { name: name.to_owned(), fields, ..ScriptPage::default() }
        };
        DirectoryFact::ScriptDefined(Script {
            title: title.to_owned(),
            pages: vec![page("seats"), page("city")],
            ..script
        })
    };
    let answered = |call: &Call, seats: &str| AgentFact::ScriptAnswered {
        agent_id: call.agent_id.clone(),
        offer_id: call.offer_id.clone(),
        contact_id: call.contact_id.clone(),
        company_id: company(),
        script_id: id("scr_order"),
        answers: encode_answers(&[("seats".to_owned(), seats.to_owned())]),
        page: "city".to_owned(),
        completed: false,
    };
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    scribes.directory.write(0, [samples::revision(2, START), version("old")]).await;
    let (anna, later) = (call(1), call(2));
    let ben = Call {
        agent_id: id("agt_ben"),
        offer_id: id("ofr_ben"),
        queue_id: id("que_bookings"),
        ..anna.clone()
    };
    scribes.contacts.write(1_000, [anna.arrived(), anna.requested(), anna.connected()]).await;
    scribes.agents.write(1_000, [anna.reserved(), anna.accepted(), answered(&anna, "1")]).await;
    scribes.directory.write(2_000, [samples::revision(3, START + 2_000), version("new")]).await;
    scribes.agents.write(3_000, [answered(&anna, "2"), anna.released(ReleaseOutcome::Completed)]).await;
    scribes.agents.write(4_000, [ben.reserved(), ben.accepted()]).await;
    scribes.contacts.write(5_000, [later.arrived(), later.requested(), later.connected()]).await;
    scribes.agents.write(5_000, [later.reserved(), later.accepted()]).await;
    for _ in 0..2 {
        let running = Running::start(&log, dir.path(), 50).await;
        let told = at_desk(&running, &ben).await.unwrap();
        let ([script], [saved]) = (&told.scripts[..], &told.contact.as_ref().unwrap().script_answers[..])
        else {
            panic!("{told:?}")
        };
        assert_eq!((script.title.as_str(), &script.visited_pages), ("old", &vec!["seats".to_owned()]));
        let seats = api::ScriptAnswer { field: "seats".to_owned(), value: "2".to_owned() };
        assert_eq!((saved.page.as_str(), &saved.answers), ("city", &vec![seats]));
        assert_eq!(at_desk(&running, &later).await.unwrap().scripts[0].title, "new");
        running.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_agents_day_keeps_only_the_figures_of_a_company_that_the_agent_has_left() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut writers = LogWriters::open(&log).await;
    writers.call(1, 2_000).await;
    writers.agents.write(50_000, [noted(&call(1), "Wants a window seat")]).await;
    let mut queue = samples::queue("orders");
    for has_left in [false, true] {
        if has_left {
            queue.required_skills = vec![trunkline_model::vocabulary::Clause::has(id("skl_german"))];
            writers.directory.write(0, [DirectoryFact::QueueDefined(queue.clone())]).await;
        }
        let running = a_minute_later(&log, dir.path()).await;
        let request = api::GetAgentDayRequest { agent_id: "agt_anna".to_owned() };
        let day = running.client.clone().get_agent_day(request).await.unwrap().into_inner();
        let [contact] = &day.contacts[..] else { panic!("{day:?}") };
        assert_eq!((day.handled_count, day.handling_ms), (1, 40_000));
        assert_eq!([contact.caller.is_empty(), contact.notes.is_empty()], [has_left; 2]);
        running.stop().await;
    }
}
