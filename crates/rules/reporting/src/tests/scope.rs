//! One contact with several queues and agents, counted for the company, for its queues and for its agents.

use crate::*;
use trunkline_model::facts::{AgentFact, ContactFact, DirectoryFact, FlowOutReason, ReleaseOutcome};
use trunkline_model::kernel::Projection;
use trunkline_model::samples::{self, Call, FactRecorder, id, revision, signed_in};
use trunkline_model::vocabulary::{ContactEndCause, Millis};
use trunkline_work::WorkActivity::{Consult, Dial, Hold, StandBy, Talk, WrapUp};

/// One contact of a company whose threshold is 20 s. Times are in seconds.
pub(super) struct Story {
    reporting: Reporting,
    pen: FactRecorder,
}

impl Story {
    pub fn new() -> Self {
        let mut it = Self { reporting: Reporting::default(), pen: FactRecorder::default() };
        for fact in [revision(1, 0), DirectoryFact::CompanyDefined(samples::company("aurora"))] {
            it.reporting.definitions.fold(&it.pen.write(0, fact));
        }
        it.agents(0, [signed_in(&id("agt_anna")), signed_in(&id("agt_ben"))]);
        it
    }

    pub fn contacts(&mut self, secs: i64, facts: impl IntoIterator<Item = ContactFact>) {
        facts.into_iter().for_each(|it| _ = self.reporting.fold_contact(&self.pen.write(secs * 1_000, it)));
    }

    fn agents(&mut self, secs: i64, facts: impl IntoIterator<Item = AgentFact>) {
        self.reporting.fold_agents(&self.pen.outcome(secs * 1_000, facts));
    }

    pub fn answers(&mut self, secs: i64, call: &Call) {
        self.agents(secs, [call.reserved(), call.accepted()]);
        self.contacts(secs, [call.connected()]);
    }

    /// The agent leaves, and wraps up for 10 s.
    pub fn leaves(&mut self, secs: i64, call: &Call) {
        self.contacts(secs, [call.disconnected()]);
        self.agents(secs, [call.released(ReleaseOutcome::Completed), call.wrapping_up(0)]);
        self.agents(secs + 10, [call.wrapped_up()]);
    }

    pub fn stays(&self) -> Vec<CountedVisit> {
        let record = self.reporting.contacts.records().next().unwrap();
        let mut stays = stays(record, &self.reporting.agents, Timestamp(0));
        stays.iter_mut().for_each(|it| self.reporting.definitions.set_threshold(it));
        stays
    }

    pub fn figures(&self, scope: Scope<'_>) -> Figures {
        let mut figures = Figures::default();
        figures.add_contact(&self.stays(), scope);
        figures
    }

    /// The names of the counts that include the contact. Checks that exactly their drill-downs list it, and that none counts it
    /// twice.
    #[track_caller]
    fn counted_in(&self, scope: Scope<'_>) -> String {
        let figures = self.figures(scope);
        let mut names = Vec::new();
        for (name, count) in FIGURE_COUNTS {
            let mut drill_down = DrillDown {
                target: DrillTarget::Report(count, None),
                definitions: self.reporting.definitions.clone(),
                period: Timestamp(0)..Timestamp(i64::MAX),
                queue_id: scope.queues.first().cloned(),
                agent_id: scope.agent_id.cloned(),
                waited: Millis::ZERO..=Millis(i64::MAX),
            };
            assert_eq!(count(&figures), u64::from(drill_down.counts(&mut self.stays())), "{name}");
            names.extend((count(&figures) > 0).then_some(name));
        }
        names.join(" ")
    }

    /// Talk, hold and wrap-up of an agent. Checks them against the agent's timesheet.
    #[track_caller]
    fn times(&self, call: &Call) -> [i64; 3] {
        let work = self.figures(Scope::agent(&call.agent_id)).work;
        let sheet = &self.reporting.agents.sheets()[&call.agent_id];
        let [talk, dial, hold, consult, wrap_up] = [Talk, Dial, Hold, Consult, WrapUp].map(|activity| {
            let spans = sheet.contact_time.iter().filter(|(account, _)| account.activity == activity);
            spans.map(|(_, span)| *span).sum::<Millis>()
        });
        assert_eq!(
            [work.talk_ms, work.dialling_ms, work.hold_ms, work.consult_ms, work.wrap_up_ms],
            [talk, dial, hold + consult, consult, wrap_up]
        );
        [work.talk_ms, work.hold_ms, work.wrap_up_ms].map(|it| it.0 / 1_000)
    }
}

pub(super) fn anna() -> Call {
    samples::call("one")
}

pub(super) fn ben(queue_id: &str) -> Call {
    Call { visit: 2, queue_id: id(queue_id), offer_id: id("ofr_ben"), agent_id: id("agt_ben"), ..anna() }
}

#[test]
fn an_overflow_does_not_reset_the_wait_of_the_company() {
    let (mut story, first, ben) = (Story::new(), anna(), ben("que_support"));
    story.contacts(0, [first.arrived(), first.requested()]);
    story.contacts(18, [first.flowed_out(FlowOutReason::Overflowed), ben.requested()]);
    let live = story.reporting.live_board(&first.company_id, |_| true);
    assert_eq!(live.longest_waiting_since, Some(Timestamp(0)));
    story.answers(25, &ben);
    assert_eq!(story.counted_in(Scope::COMPANY), "entered answered answered_late handled");
    assert_eq!(story.figures(Scope::COMPANY).answered_wait_ms, Millis(25_000));
    assert_eq!(story.counted_in(Scope::queue(&first.queue_id)), "entered flowed_out");
    assert_eq!(story.counted_in(Scope::queue(&ben.queue_id)), "entered answered answered_in_time handled");
}

#[test]
fn a_blind_transfer_is_no_second_call_answered_in_time() {
    for (queue_id, in_target_queue) in [
        ("que_support", "entered answered answered_in_time handled"),
        ("que_orders", "entered answered answered_late handled transferred requeued"),
    ] {
        let (mut story, anna, ben) = (Story::new(), anna(), ben(queue_id));
        story.contacts(0, [anna.arrived(), anna.requested()]);
        story.answers(30, &anna);
        story.leaves(90, &anna);
        story.contacts(90, [anna.transferred(None), ben.requested()]);
        story.answers(91, &ben);
        story.leaves(121, &ben);
        let company = "entered answered answered_late handled transferred requeued";
        assert_eq!(story.counted_in(Scope::COMPANY), company);
        assert_eq!(story.counted_in(Scope::queue(&ben.queue_id)), in_target_queue);
        assert_eq!(story.counted_in(Scope::agent(&ben.agent_id)), "handled requeued");
        assert_eq!([story.times(&anna), story.times(&ben)], [[60, 0, 10], [30, 0, 10]]);
        let metrics = story.figures(Scope::COMPANY).metrics();
        let metric =
            |name| metrics.iter().find(|it| it.name == name).map(|it| (it.numerator, it.denominator));
        assert_eq!(
            (metric("transfer_rate"), metric("average_handling_time")),
            (Some((1, 1)), Some((110_000, 1)))
        );
        assert_eq!(Scope::COMPANY.offered(&story.stays()).map(|it| it.talk_ms), Some(Millis(90_000)));
    }
}

#[test]
fn a_caller_that_hangs_up_after_a_transfer_was_answered_and_is_counted_apart() {
    let (mut story, anna, ben) = (Story::new(), anna(), ben("que_support"));
    story.contacts(0, [anna.arrived(), anna.requested()]);
    story.answers(1, &anna);
    story.leaves(9, &anna);
    story.contacts(9, [anna.transferred(None), ben.requested()]);
    story.contacts(99, [ben.ended(ContactEndCause::Abandoned)]);
    let company = "entered answered answered_in_time handled transferred requeued requeued_abandoned";
    assert_eq!(story.counted_in(Scope::COMPANY), company);
    assert_eq!(story.counted_in(Scope::queue(&ben.queue_id)), "entered abandoned abandoned_long");
}

/// Anna talks from 0 s, calls Ben at 20 s, and he answers at 25 s.
fn consultation() -> (Story, Call, Call) {
    let (mut story, anna, ben) = (Story::new(), anna(), ben("que_orders"));
    story.contacts(0, [anna.arrived(), anna.requested()]);
    story.answers(0, &anna);
    story.contacts(20, [anna.consults(&ben, false)]);
    story.agents(20, [anna.consulting(), ben.reserved()]);
    story.contacts(25, [ben.consultation_began()]);
    story.agents(25, [ben.accepted(), ben.consulting()]);
    (story, anna, ben)
}

#[test]
fn a_consulted_colleague_has_time_and_no_contact() {
    let (mut story, anna, ben) = consultation();
    story.contacts(40, [ben.consultation_ended()]);
    story.agents(40, [ben.released(ReleaseOutcome::CallerGone), anna.held(false)]);
    story.leaves(50, &anna);
    assert_eq!([story.times(&anna), story.times(&ben)], [[30, 20, 10], [0, 15, 0]]);
    assert_eq!(story.counted_in(Scope::agent(&ben.agent_id)), "consulted held");
    assert_eq!(story.figures(Scope::COMPANY).work.consult_ms, Millis(35_000));
}

#[test]
fn both_agents_of_a_conference_and_a_warm_transfer_have_their_rows_and_the_rows_add_up() {
    let (mut story, anna, ben) = consultation();
    story.contacts(40, [ben.joined()]);
    story.agents(40, [anna.held(false), ben.held(false)]);
    story.leaves(50, &anna);
    story.contacts(50, [anna.transferred(Some(&ben))]);
    story.leaves(100, &ben);
    assert_eq!([story.times(&anna), story.times(&ben)], [[30, 20, 10], [60, 15, 10]]);
    assert_eq!(story.counted_in(Scope::agent(&ben.agent_id)), "handled held");
    assert_eq!(
        story.counted_in(Scope::COMPANY),
        "entered answered answered_in_time handled transferred held"
    );
    let mut rows = Figures::default();
    Scope::COMPANY.count_by_agent(&story.stays(), |_, it| rows.add(&it));
    let total = story.figures(Scope::COMPANY);
    assert_eq!((rows.visits, rows.work.total_ms()), (total.visits, Millis(145_000)));
    assert_eq!(total.work.total_ms(), Millis(145_000));
}

#[test]
fn a_supervisor_that_takes_over_has_time_and_the_agent_has_no_transfer() {
    let (mut story, anna, ben) = (Story::new(), anna(), ben("que_orders"));
    story.contacts(0, [anna.arrived(), anna.requested()]);
    story.answers(0, &anna);
    story.contacts(30, [anna.consults(&ben, true), ben.consultation_began(), ben.joined()]);
    story.agents(30, [ben.reserved(), ben.accepted()]);
    story.leaves(30, &anna);
    story.contacts(30, [anna.transferred(Some(&ben))]);
    story.leaves(100, &ben);
    assert_eq!([story.times(&anna), story.times(&ben)], [[30, 0, 10], [70, 0, 10]]);
    assert_eq!(story.counted_in(Scope::COMPANY), "entered answered answered_in_time handled");
}

fn called_back(call: &Call, attempt: u32) -> ContactFact {
    ContactFact::CallbackBegun { contact_id: call.contact_id.clone(), leg_id: id("leg_back"), attempt }
}

#[test]
fn a_callback_counts_once_with_the_work_of_every_attempt() {
    let (mut story, first) = (Story::new(), anna());
    let (vain, reached) = (ben("que_orders"), Call { visit: 3, ..anna() });
    story.contacts(0, [first.arrived(), first.requested()]);
    story
        .contacts(9, [first.flowed_out(FlowOutReason::CallbackPromised), first.promised(), vain.requested()]);
    story.agents(20, [vain.reserved(), vain.accepted()]);
    story.contacts(20, [called_back(&vain, 1)]);
    story.contacts(50, [vain.flowed_out(FlowOutReason::CallbackFailed)]);
    story.agents(50, [vain.released(ReleaseOutcome::CallerGone), vain.wrapping_up(0)]);
    story.agents(55, [vain.wrapped_up()]);
    story.contacts(100, [reached.requested()]);
    story.agents(100, [reached.reserved(), reached.accepted()]);
    story.contacts(100, [called_back(&reached, 2)]);
    story.contacts(108, [reached.connected()]);
    story.leaves(128, &reached);
    assert_eq!(story.counted_in(Scope::COMPANY), "entered flowed_out callback callback_answered handled");
    assert_eq!([story.times(&vain), story.times(&reached)], [[0, 0, 5], [20, 0, 10]]);
    assert_eq!(story.figures(Scope::COMPANY).work.dialling_ms, Millis(38_000));
}

#[test]
fn an_outbound_call_is_neither_offered_nor_a_callback() {
    let (mut story, anna) = (Story::new(), anna());
    story.contacts(0, [anna.arrived(), anna.placed(), anna.requested()]);
    story.answers(3, &anna);
    assert_eq!(story.counted_in(Scope::COMPANY), "outbound outbound_answered handled");
    assert_eq!(Scope::COMPANY.offered(&story.stays()), None);
}

#[test]
fn a_contact_and_the_report_have_the_same_wait_after_a_lost_node() {
    let (mut story, first, ben) = (Story::new(), anna(), ben("que_support"));
    story.contacts(0, [first.arrived(), first.requested()]);
    story.contacts(5, [first.flowed_out(FlowOutReason::MediaLost)]);
    story.contacts(9, [ben.requested()]);
    story.answers(15, &ben);
    let record = story.reporting.contacts.records().next().unwrap();
    assert_eq!([record.waited_ms(), story.figures(Scope::COMPANY).answered_wait_ms], [Millis(15_000); 2]);
}

#[test]
fn an_unanswered_outbound_call_is_in_the_row_of_its_agent() {
    let (mut story, anna) = (Story::new(), anna());
    story.contacts(0, [anna.arrived(), anna.placed(), anna.requested()]);
    story.agents(1, [anna.reserved(), anna.accepted()]);
    story.contacts(6, [anna.flowed_out(FlowOutReason::CallbackFailed)]);
    story.agents(6, [anna.released(ReleaseOutcome::CallerGone)]);
    assert_eq!(story.counted_in(Scope::agent(&anna.agent_id)), "outbound");
}

#[test]
fn a_call_has_a_handle_time_only_when_its_last_agent_has_wrapped_up() {
    let (mut story, anna, ben) = (Story::new(), anna(), ben("que_support"));
    let handle_time = |story: &Story| {
        let metrics = story.figures(Scope::COMPANY).metrics();
        let found = metrics.into_iter().find(|it| it.name == "average_handling_time").unwrap();
        let judged = Scope::COMPANY.offered(&story.stays()).unwrap();
        assert_eq!(judged.in_progress, found.denominator == 0);
        (found.numerator, found.denominator)
    };
    story.contacts(0, [anna.arrived(), anna.requested()]);
    story.answers(5, &anna);
    assert_eq!(handle_time(&story), (0, 0));
    story.leaves(65, &anna);
    story.contacts(65, [anna.transferred(None), ben.requested()]);
    story.answers(80, &ben);
    assert_eq!(handle_time(&story), (0, 0));
    story.contacts(100, [ben.disconnected(), ben.ended(ContactEndCause::Completed)]);
    story.agents(100, [ben.released(ReleaseOutcome::Completed), ben.wrapping_up(0)]);
    assert_eq!(handle_time(&story), (0, 0));
    story.agents(110, [ben.wrapped_up()]);
    assert_eq!(handle_time(&story), (100_000, 1));
}

#[test]
fn a_campaign_call_leaves_the_service_level_alone_and_its_stand_by_is_the_companys_time() {
    let (mut story, call) = (Story::new(), anna());
    let Call { contact_id, company_id, queue_id, agent_id, offer_id, .. } = call.clone();
    let stood_by = AgentFact::AgentStoodBy {
        agent_id: agent_id.clone(),
        offer_id: offer_id.clone(),
        campaign_id: id("cpg_renewals"),
        company_id: company_id.clone(),
        queue_id: queue_id.clone(),
        token: 1,
        node_id: id("nod_1"),
        expires_at: Timestamp(600_000),
    };
    let ended = AgentFact::StandByEnded {
        agent_id,
        offer_id,
        campaign_id: id("cpg_renewals"),
        company_id: company_id.clone(),
        queue_id: queue_id.clone(),
        stood_ms: Millis::from_secs(30),
        outcome: ReleaseOutcome::Completed,
    };
    let begun = ContactFact::AttemptBegun {
        contact_id,
        company_id,
        queue_id,
        campaign_id: id("cpg_renewals"),
        lead_id: id("led_1"),
        attempt_id: id("att_1"),
        mode: trunkline_model::facts::AttemptMode::Predictive,
    };
    story.agents(10, [stood_by]);
    story.contacts(20, [call.arrived(), begun]);
    story.contacts(40, [call.requested()]);
    story.agents(40, [ended]);
    story.answers(40, &call);
    story.leaves(100, &call);

    let figures = story.figures(Scope::COMPANY);
    assert_eq!((figures.outbound.answered, figures.visits.entered), (1, 0));
    assert_eq!(figures.tally, Figures::default().tally);
    assert_eq!(story.times(&call), [60, 0, 10]);
    let booked = &story.reporting.agents.sheets()[&call.agent_id].booked;
    let (account, span) = booked.iter().find(|(it, _)| it.activity == StandBy).unwrap();
    assert_eq!((account.company_id.as_ref(), *span), (Some(&call.company_id), Millis::from_secs(30)));
}

/// Anna talks from 0 s and consults the experts' queue at 20 s.
fn consultation_of_a_queue() -> (Story, Call, Call) {
    let (mut story, anna, ben) = (Story::new(), anna(), ben("que_experts"));
    story.contacts(0, [anna.arrived(), anna.requested()]);
    story.answers(0, &anna);
    story.contacts(20, [anna.consults_queue(&ben)]);
    story.agents(20, [anna.consulting()]);
    (story, anna, ben)
}

fn answers_consultation(story: &mut Story, secs: i64, colleague: &Call) {
    story.agents(secs, [colleague.reserved(), colleague.accepted(), colleague.consulting()]);
    story.contacts(secs, [colleague.consultation_began()]);
}

fn hands_over(story: &mut Story, secs: i64, agent: &Call, colleague: &Call) {
    story.contacts(secs, [colleague.joined()]);
    story.agents(secs, [agent.held(false), colleague.held(false)]);
    story.leaves(secs, agent);
    story.contacts(secs, [agent.transferred(Some(colleague))]);
}

#[test]
fn a_warm_transfer_to_a_queue_is_offered_to_it_with_the_wait_for_the_colleague() {
    let (mut story, anna, ben) = consultation_of_a_queue();
    answers_consultation(&mut story, 45, &ben);
    hands_over(&mut story, 50, &anna, &ben);
    story.leaves(110, &ben);
    let (front, experts) = (Scope::queue(&anna.queue_id), Scope::queue(&ben.queue_id));
    assert_eq!(story.counted_in(front), "entered answered answered_in_time handled transferred held");
    assert_eq!(story.counted_in(experts), "entered answered answered_late handled held");
    let company = "entered answered answered_in_time handled transferred held requeued";
    assert_eq!(story.counted_in(Scope::COMPANY), company);
    let Figures { answered_wait_ms, work, .. } = story.figures(experts);
    assert_eq!([answered_wait_ms, work.talk_ms, work.hold_ms].map(|it| it.0), [25_000, 60_000, 5_000]);
    assert_eq!(story.figures(front).work.talk_ms, Millis(20_000));
    assert_eq!(story.reporting.contacts.records().next().unwrap().last_queue(), Some(&ben.queue_id));
}

#[test]
fn a_consulted_queue_has_the_colleagues_time_and_is_offered_nothing() {
    let (mut story, anna, ben) = consultation_of_a_queue();
    assert_eq!(story.reporting.live_board(&anna.company_id, |_| true).waiting_count, 0);
    answers_consultation(&mut story, 45, &ben);
    story.contacts(60, [ben.consultation_ended()]);
    story.agents(60, [ben.released(ReleaseOutcome::CallerGone), anna.held(false)]);
    story.leaves(70, &anna);
    assert_eq!(story.counted_in(Scope::queue(&ben.queue_id)), "consulted held");
    assert_eq!(story.figures(Scope::queue(&ben.queue_id)).work.total_ms(), Millis(15_000));
    assert_eq!(story.counted_in(Scope::COMPANY), "entered answered answered_in_time handled consulted held");
    let judged = Scope::COMPANY.offered(&story.stays()).unwrap();
    assert_eq!(judged.talk_ms + judged.hold_ms + judged.wrap_up_ms, Millis(95_000));
    let record = story.reporting.contacts.records().next().unwrap();
    assert_eq!((record.last_queue(), record.waited_ms()), (Some(&anna.queue_id), Millis::ZERO));
}

#[test]
fn an_unanswered_consultation_is_in_no_figure_and_leaves_a_later_transfer_its_offer() {
    let (mut story, anna, asked) = consultation_of_a_queue();
    story.contacts(60, [asked.consultation_ended()]);
    assert_eq!(story.figures(Scope::queue(&asked.queue_id)), Figures::default());
    let ben = Call { visit: 3, ..asked };
    story.leaves(60, &anna);
    story.contacts(60, [anna.transferred(None), ben.requested()]);
    story.answers(65, &ben);
    assert_eq!(story.counted_in(Scope::queue(&ben.queue_id)), "entered answered answered_in_time handled");
}

#[test]
fn a_call_that_the_centre_placed_is_offered_to_no_queue_after_a_transfer() {
    let (anna, full, ben) = (anna(), ben("que_full"), Call { visit: 3, ..ben("que_experts") });
    let attempt = ContactFact::AttemptBegun {
        contact_id: anna.contact_id.clone(),
        company_id: anna.company_id.clone(),
        queue_id: anna.queue_id.clone(),
        campaign_id: id("cpg_renewals"),
        lead_id: id("led_1"),
        attempt_id: id("att_1"),
        mode: trunkline_model::facts::AttemptMode::Predictive,
    };
    for placed in [attempt, anna.placed(), anna.promised()] {
        for warm in [false, true] {
            let mut story = Story::new();
            story.contacts(0, [anna.arrived(), placed.clone(), anna.requested()]);
            story.answers(0, &anna);
            if warm {
                story.contacts(10, [anna.consults_queue(&ben)]);
                answers_consultation(&mut story, 40, &ben);
                hands_over(&mut story, 40, &anna, &ben);
            } else {
                story.leaves(10, &anna);
                story.contacts(10, [anna.transferred(None), full.requested()]);
                story.contacts(15, [full.flowed_out(FlowOutReason::Overflowed), ben.requested()]);
                story.answers(40, &ben);
            }
            for scope in [Scope::COMPANY, Scope::queue(&full.queue_id), Scope::queue(&ben.queue_id)] {
                assert_eq!(scope.offered(&story.stays()), None, "{placed:?}");
                assert_eq!(story.figures(scope).visits, VisitCounts::default(), "{placed:?}");
            }
            let experts = story.figures(Scope::queue(&ben.queue_id));
            assert_eq!((experts.requeued.answered, experts.work.handled_count), (1, 1));
        }
    }
}
