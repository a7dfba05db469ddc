//! Time accounting when agents consult, conference and transfer. Media's contact and agent-state's machine play each variant;
//! timesheets, reports and billing fold the facts.
//!
//! Time belongs to participants: each agent has the time that it spent, and the caller pays for no second twice.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use expect_test::{Expect, expect};
use trunkline_agent_state_rules::{Action, CommandSequence, Wish};
use trunkline_billing_rules::{Meter, Work};
use trunkline_media_rules::*;
use trunkline_model::facts::{About, CallFailure, ContactFact, WrapUpMode};
use trunkline_model::kernel::Engine;
use trunkline_model::samples::{FactRecorder, id, phone};
use trunkline_model::vocabulary::*;
use trunkline_reporting_rules::Reporting;

use crate::priced_as_modelled::priced_as_modelled;
use crate::work_seconds::{MEDIA, NAMES, ROUTING, World, agent, queue};

/// One caller, and the agents Anna and Ben.
struct Centre {
    world: World,
    contact: Contact,
    log: Vec<(Timestamp, ContactFact)>,
    /// The visit, or the request for a colleague, that waits for an agent.
    wanted: u32,
    offers: BTreeMap<AgentId, OfferId>,
}

fn terms() -> QueueTerms {
    QueueTerms {
        queue_id: queue(WrapUpMode::Timed),
        priority: 0,
        required_skills: Vec::new(),
        wait_ms_max: Millis::ZERO,
        exits: Vec::new(),
        announcements: Vec::new(),
        recording: RecordingRule::Never,
    }
}

fn hold(agent_id: AgentId, offer_id: OfferId, token: u64, on_hold: bool, consulting: bool) -> Action {
    let (node_id, media_epoch) = (id("nod_m"), MEDIA);
    Action::HoldReservation { agent_id, offer_id, token, on_hold, consulting, node_id, media_epoch }
}

impl Centre {
    /// A caller comes at 0 s, and Anna answers at 10 s.
    fn new() -> Self {
        let service = Service { flow_id: Some(id("flw_main")), ..Service::straight(id("cmp_acme"), terms()) };
        let invited = IncomingCall {
            contact_id: id("ctc_1"),
            node_id: id("nod_m"),
            leg_id: id("leg_caller"),
            sip_call_id: String::new(),
            caller: Some(phone("+4930111111")),
            dialled: Some(phone("+4930222222")),
            forwarded_by: None,
            directory_revision: 1,
            plan: Plan::Serve(Box::new(service)),
        };
        Self::begun_by(Input::Invited(Box::new(invited)))
    }

    /// The contact begins at 0 s, and Anna answers at 10 s.
    fn begun_by(first: Input) -> Self {
        let mut world = World::new();
        for name in NAMES {
            world.ask(world.action(0, name, 0));
            world.ask(world.action(2, name, 0));
        }
        let contact = Contact::default();
        let mut centre = Self { world, contact, log: Vec::new(), wanted: 0, offers: BTreeMap::new() };
        centre.tell(0, first);
        centre.answers(10, "anna");
        centre
    }

    /// Gives the contact an input at this second, and carries out all its consequences.
    fn tell(&mut self, secs: i64, input: Input) {
        let now = Timestamp(secs * 1_000);
        self.world.now = now.0;
        self.contact.handle(now, input);
        while let Some(output) = self.contact.poll() {
            let (node_id, media_epoch) = (id("nod_m"), MEDIA);
            match output {
                Output::Record { at, facts } => {
                    for fact in facts {
                        if let ContactFact::ContactQueueRequested { visit, .. }
                        | ContactFact::ConsultationRequested { visit, .. } = &fact
                        {
                            self.wanted = *visit;
                        }
                        self.log.push((at, fact));
                    }
                }
                Output::RequestAccept { offer_id, agent_id, token } => {
                    let granted = offer_id.clone();
                    self.world.ask(Action::AcceptReservation {
                        agent_id,
                        offer_id,
                        token,
                        node_id,
                        media_epoch,
                    });
                    self.contact.handle(now, Input::AcceptGranted { offer_id: granted });
                }
                Output::Hold { offer_id, agent_id, token, on_hold } => {
                    self.world.ask(hold(agent_id, offer_id, token, on_hold, false));
                }
                Output::Consulting { offer_id, agent_id, token } => {
                    self.world.ask(hold(agent_id, offer_id, token, true, true));
                }
                Output::Release { offer_id, agent_id, token, outcome } => {
                    let epoch = MEDIA;
                    self.world.ask(Action::ReleaseReservation {
                        agent_id,
                        offer_id,
                        token,
                        outcome,
                        node_id,
                        epoch,
                        wrap_up_skipped: false,
                    });
                }
                _ => {}
            }
        }
    }

    /// Routing offers the contact to an agent 2 s before that one answers.
    fn answers(&mut self, secs: i64, name: &str) {
        let offer_id: OfferId = id(&format!("ofr_{name}-{secs}"));
        let expires_at = Timestamp((secs + 10) * 1_000);
        self.world.now = Timestamp((secs - 2) * 1_000).0;
        let wish = Wish {
            offer_id: offer_id.clone(),
            agent_id: agent(name),
            contact_id: id("ctc_1"),
            company_id: id("cmp_acme"),
            queue_id: queue(WrapUpMode::Timed),
            node_id: id("nod_m"),
            expires_at,
            ring_many: false,
            channel: Channel::Voice,
            beside: self.contact.consults().is_some(),
        };
        self.world.ask(Action::ReserveAgents { cell: Cell(0), routing_epoch: ROUTING, wishes: vec![wish] });
        let held = self.world.machine.state().agents[&agent(name)].held().next().expect("a reservation");
        let offer = Offer {
            offer_id: offer_id.clone(),
            agent_id: agent(name),
            token: held.token,
            visit: self.wanted,
            expires_at,
            leg_id: id(&format!("leg_{name}")),
            device_uri: Some("sip:phone@1".to_owned()),
        };
        self.offers.insert(agent(name), offer_id.clone());
        self.tell(secs - 2, Input::Offer(Box::new(offer)));
        self.tell(secs, Input::AgentAnswered { offer_id });
    }

    fn hangs_up(&mut self, secs: i64, name: &str) {
        let offer_id = self.offers[&agent(name)].clone();
        self.tell(secs, Input::AgentBye { offer_id });
    }

    /// The seconds that each fold gives to each participant.
    fn bill(mut self) -> String {
        self.world.now += 10_000;
        self.world.ask(Action::Expire);
        for name in NAMES {
            let said = CommandSequence::default();
            self.world.ask(Action::SignOut { agent_id: agent(name), reason: String::new(), said });
        }
        let (mut pen, mut meter, mut reporting) =
            (FactRecorder::default(), Meter::default(), Reporting::default());
        let mut work: Vec<Work> = Vec::new();
        for record in self.world.records() {
            reporting.fold_agents(&record);
            work.extend(meter.fold_agents(&record));
        }
        for (at, fact) in &self.log {
            let recorded = pen.write(at.0, fact.clone());
            reporting.fold_contact(&recorded);
            work.extend(meter.fold_contact(&recorded));
        }
        priced_as_modelled(&self.log, &work);
        let mut text = String::new();
        for name in NAMES {
            let booked = &reporting.agents.sheets()[&agent(name)].booked;
            let paid = booked.iter().filter(|(account, _)| account.company_id.is_some());
            let sheet: Vec<String> =
                paid.map(|(account, it)| format!("{} {}", account.activity.as_str(), it.0 / 1_000)).collect();
            writeln!(text, "{name}: {}", sheet.join(", ")).unwrap();
        }
        for it in &work {
            let mut spent: BTreeMap<&str, i64> = BTreeMap::new();
            for span in &it.activities {
                *spent.entry(span.activity.as_str()).or_default() += span.to.since(span.from).0 / 1_000;
            }
            let whom = it.agent_id.as_ref().map_or("nobody".to_owned(), ToString::to_string);
            let measured = it.measured.as_ref().map_or(-1, |it| it.0 / 1_000);
            if let Some(unit) = it.unit.filter(|_| it.session_id.is_none()) {
                writeln!(text, "charged {unit:?} of {whom}: {measured} {spent:?}").unwrap();
            } else if it.session_id.is_none() {
                writeln!(text, "charged without an agent: {spent:?}").unwrap();
            }
        }
        let record = reporting.contacts.records().next().unwrap();
        let talked: Vec<String> = record
            .history
            .agents
            .iter()
            .filter_map(|it| Some(format!("{} {}", it.agent_id, it.ended_at?.since(it.joined_at?).0 / 1_000)))
            .collect();
        writeln!(text, "report: {} visits, talked {}", record.history.queues.len(), talked.join(", "))
            .unwrap();
        text
    }
}

#[track_caller]
fn check(play: impl FnOnce(&mut Centre), then: Expect) {
    let mut centre = Centre::new();
    play(&mut centre);
    then.assert_eq(&centre.bill());
}

fn transfer(target: Target, to: NextDestination) -> Input {
    Input::Transfer(Box::new(Transfer { target, to, owner: None, note: String::new() }))
}

fn number(otherwise: NextDestination) -> NextDestination {
    NextDestination::External(Box::new(ExternalNumber {
        agent_id: None,
        leg_id: id("leg_outside"),
        number: phone("+49305550900"),
        trunk_id: None,
        ring_ms: Millis::from_secs(30),
        otherwise,
    }))
}

fn outside(signal: CallSignal) -> Input {
    Input::Called { leg_id: id("leg_outside"), signal }
}

fn ben() -> Input {
    Input::Consult(ConsultedParty::Agent(agent("ben")))
}

#[test]
fn after_a_blind_transfer_each_agent_has_its_own_talk() {
    check(
        |it| {
            it.tell(70, transfer(Target::Agent(agent("ben")), NextDestination::Queue(Box::new(terms()))));
            it.answers(80, "ben");
            it.tell(110, Input::CallerBye);
        },
        expect![[r#"
            anna: ring 2, talk 60, wrap_up 2
            ben: ring 2, talk 30, wrap_up 2
            charged TalkTime of agt_anna: 60 {"talk": 60}
            charged WorkTime of agt_anna: 62 {"ring": 2, "talk": 60, "wrap_up": 2}
            charged TalkTime of agt_ben: 30 {"talk": 30}
            charged WorkTime of agt_ben: 32 {"ring": 2, "talk": 30, "wrap_up": 2}
            report: 2 visits, talked agt_anna 60, agt_ben 30
        "#]],
    );
}

#[test]
fn a_number_outside_talks_without_an_agent() {
    check(
        |it| {
            it.tell(70, transfer(Target::Number(phone("+49305550900")), number(NextDestination::end())));
            it.tell(80, outside(CallSignal::Answered));
            it.tell(110, Input::CallerBye);
        },
        expect![[r#"
            anna: ring 2, talk 60, wrap_up 2
            ben: 
            charged TalkTime of agt_anna: 60 {"talk": 60}
            charged WorkTime of agt_anna: 62 {"ring": 2, "talk": 60, "wrap_up": 2}
            charged without an agent: {"outside": 30}
            report: 1 visits, talked agt_anna 60
        "#]],
    );
}

#[test]
fn a_consultation_is_neither_talk_nor_hold() {
    check(
        |it| {
            it.tell(70, ben());
            it.answers(80, "ben");
            it.tell(110, Input::CancelConsultation);
            it.tell(130, Input::CallerBye);
        },
        expect![[r#"
            anna: ring 2, talk 80, consult 40, wrap_up 2
            ben: ring 2, consult 30
            charged WorkTime of agt_ben: 30 {"consultation": 30, "ring": 2}
            charged TalkTime of agt_anna: 120 {"consultation": 40, "talk": 80}
            charged WorkTime of agt_anna: 122 {"consultation": 40, "ring": 2, "talk": 80, "wrap_up": 2}
            report: 1 visits, talked agt_anna 120
        "#]],
    );
}

#[test]
fn a_caller_left_to_the_colleague_is_the_colleague_s_from_then_on() {
    check(
        |it| {
            it.tell(70, ben());
            it.answers(80, "ben");
            it.tell(110, Input::CompleteTransfer);
            it.tell(170, Input::CallerBye);
        },
        expect![[r#"
            anna: ring 2, talk 60, consult 40, wrap_up 2
            ben: ring 2, talk 60, consult 30, wrap_up 2
            charged TalkTime of agt_anna: 100 {"consultation": 40, "talk": 60}
            charged WorkTime of agt_anna: 102 {"consultation": 40, "ring": 2, "talk": 60, "wrap_up": 2}
            charged TalkTime of agt_ben: 60 {"talk": 60}
            charged WorkTime of agt_ben: 92 {"consultation": 30, "ring": 2, "talk": 60, "wrap_up": 2}
            report: 1 visits, talked agt_anna 100, agt_ben 60
        "#]],
    );
}

#[test]
fn three_together_are_two_agents_who_talk() {
    check(
        |it| {
            it.tell(70, ben());
            it.answers(80, "ben");
            it.tell(90, Input::Conference);
            it.hangs_up(120, "anna");
            it.tell(170, Input::CallerBye);
        },
        expect![[r#"
            anna: ring 2, talk 90, consult 20, wrap_up 2
            ben: ring 2, talk 80, consult 10, wrap_up 2
            charged TalkTime of agt_anna: 110 {"consultation": 20, "talk": 90}
            charged WorkTime of agt_anna: 112 {"consultation": 20, "ring": 2, "talk": 90, "wrap_up": 2}
            charged TalkTime of agt_ben: 80 {"talk": 80}
            charged WorkTime of agt_ben: 92 {"consultation": 10, "ring": 2, "talk": 80, "wrap_up": 2}
            report: 1 visits, talked agt_anna 110, agt_ben 80
        "#]],
    );
}

#[test]
fn a_number_outside_that_is_consulted_costs_its_own_time() {
    let call = || {
        Input::Consult(ConsultedParty::Number { leg_id: id("leg_outside"), number: phone("+49305550900") })
    };
    check(
        |it| {
            it.tell(70, call());
            it.tell(80, outside(CallSignal::Answered));
            it.tell(110, outside(CallSignal::HungUp));
            it.tell(130, Input::CallerBye);
        },
        expect![[r#"
            anna: ring 2, talk 80, consult 40, wrap_up 2
            ben: 
            charged TalkTime of agt_anna: 120 {"consultation": 40, "talk": 80}
            charged WorkTime of agt_anna: 122 {"consultation": 40, "ring": 2, "talk": 80, "wrap_up": 2}
            charged without an agent: {"outside": 30}
            report: 1 visits, talked agt_anna 120
        "#]],
    );
    check(
        |it| {
            it.tell(70, call());
            it.tell(80, outside(CallSignal::Answered));
            it.tell(110, Input::CompleteTransfer);
            it.tell(170, Input::CallerBye);
        },
        expect![[r#"
            anna: ring 2, talk 60, consult 40, wrap_up 2
            ben: 
            charged TalkTime of agt_anna: 100 {"consultation": 40, "talk": 60}
            charged WorkTime of agt_anna: 102 {"consultation": 40, "ring": 2, "talk": 60, "wrap_up": 2}
            charged without an agent: {"outside": 90}
            report: 1 visits, talked agt_anna 100
        "#]],
    );
}

#[test]
fn an_agent_that_calls_a_customer_is_charged_from_the_answer() {
    let bill = |signal| {
        let (placed, owner) = placed_terms(agent("anna"), Timestamp(0));
        let (number, time_zone) = (phone("+4930111111"), "UTC".to_owned());
        let promise = Promise { number, time_zone, terms: placed, due_at: None, owner: Some(owner) };
        let mut centre = Centre::begun_by(Input::Placed(Box::new(OpenedContact {
            contact_id: id("ctc_1"),
            node_id: id("nod_m"),
            service: Box::new(Service::straight(id("cmp_acme"), terms())),
            about: About::default(),
            directory_revision: 1,
            callback: Box::new(promise),
        })));
        centre.tell(30, Input::Called { leg_id: id("leg_1-1"), signal });
        centre.tell(90, Input::CallerBye);
        centre.bill()
    };
    expect![[r#"
        anna: ring 2, dial 20, talk 60, wrap_up 2
        ben: 
        charged TalkTime of agt_anna: 60 {"talk": 60}
        charged WorkTime of agt_anna: 62 {"ring": 22, "talk": 60, "wrap_up": 2}
        report: 1 visits, talked agt_anna 60
    "#]]
    .assert_eq(&bill(CallSignal::Answered));
    expect![[r#"
        anna: ring 2, dial 20
        ben: 
        charged WorkTime of agt_anna: 0 {"ring": 22}
        report: 1 visits, talked 
    "#]]
    .assert_eq(&bill(CallSignal::Failed(CallFailure::Unanswered)));
}
