//! A contact with several queues and agents in reports, lists and its page, from memory and from the store.

use trunkline_model::facts::{AgentFact, Company, DirectoryFact, FlowOutReason, ReleaseOutcome};
use trunkline_model::samples::{self, Call, id, revision};
use trunkline_model::vocabulary::{ContactEndCause, Millis, ServiceLevel, Term, TermMetric, TermPeriod};
use trunkline_reporting::STORE_FILE;
use trunkline_reporting_api::v1::{
    GetContactRequest, GetReportRequest, ListContactsRequest, ListIntervalsRequest, ListTermsRequest,
};
use trunkline_runtime_log::SharedLog;

use crate::rebuild::stored_count;
use crate::support::*;

const DAY: i64 = 86_400_000;

fn wrapped_up(call: &Call, code: &str) -> AgentFact {
    let Call { agent_id, offer_id, contact_id, .. } = call.clone();
    AgentFact::WrapUpEnded {
        agent_id,
        offer_id,
        contact_id,
        finished_by_agent: true,
        wrap_up_code: code.to_owned(),
    }
}

/// Contact 1 overflows, is answered after 25 s by Anna, and goes to Ben in a warm transfer. The callers of contacts 2
/// and 3 give up after 2 s and 9 s. Anna places call 4.
async fn write_day(log: &SharedLog) -> LogWriters {
    let mut scribes = LogWriters::open(log).await;
    let service_level = ServiceLevel { short_ms: Millis::from_secs(3), ..ServiceLevel::DEFAULT };
    let term = Term::new("abandons", TermMetric::Abandonment, TermPeriod::Day);
    let terms = vec![Term { service_level, target_basis_points: 500, ..term }];
    let aurora = DirectoryFact::CompanyDefined(Company { terms, ..samples::company("aurora") });
    scribes.directory.write(-500, [revision(2, START - 500), aurora]).await;

    let LogWriters { contacts, agents, .. } = &mut scribes;
    let first = call(1);
    let anna = Call { visit: 2, queue_id: id("que_support"), ..first.clone() };
    let ben = Call { visit: 3, offer_id: id("ofr_ben"), agent_id: id("agt_ben"), ..anna.clone() };
    contacts.write(0, [first.arrived(), first.requested()]).await;
    contacts.write(18_000, [first.flowed_out(FlowOutReason::Overflowed), anna.requested()]).await;
    agents.write(25_000, [anna.reserved(), anna.accepted()]).await;
    contacts.write(25_000, [anna.connected()]).await;
    contacts.write(35_000, [anna.consults(&ben, false), ben.consultation_began()]).await;
    agents.write(35_000, [anna.consulting(), ben.reserved(), ben.accepted(), ben.consulting()]).await;
    contacts.write(40_000, [ben.joined(), anna.disconnected(), anna.transferred(Some(&ben))]).await;
    agents
        .write(40_000, [ben.held(false), anna.released(ReleaseOutcome::Completed), anna.wrapping_up(0)])
        .await;
    contacts.write(60_000, [ben.disconnected(), ben.ended(ContactEndCause::Completed)]).await;
    agents.write(60_000, [ben.released(ReleaseOutcome::Completed), ben.wrapping_up(0)]).await;
    let Call { agent_id, offer_id, contact_id, .. } = ben.clone();
    let noted = AgentFact::ContactNoted { agent_id, offer_id, contact_id, note: "Two seats".to_owned() };
    agents.write(62_000, [noted, wrapped_up(&ben, "sale")]).await;
    // The first agent finishes last.
    agents.write(70_000, [wrapped_up(&anna, "passed_on")]).await;
    for (call, waited) in [(call(2), 2_000), (call(3), 9_000)] {
        contacts.write(80_000, [call.arrived(), call.requested()]).await;
        contacts.write(80_000 + waited, [call.abandoned(), call.ended(ContactEndCause::Abandoned)]).await;
    }
    let placed = call(4);
    contacts.write(90_000, [placed.arrived(), placed.placed(), placed.requested(), placed.connected()]).await;
    contacts.write(97_000, [placed.disconnected(), placed.ended(ContactEndCause::Completed)]).await;
    agents.write(90_000, [placed.reserved(), placed.accepted()]).await;
    agents.write(97_000, [placed.released(ReleaseOutcome::Completed)]).await;
    // As after an import, routing reads the first contact long after its end.
    scribes.routing.write(DAY, [first.queued()]).await;
    scribes
}

fn first_day() -> ListContactsRequest {
    ListContactsRequest {
        company_id: company().to_string(),
        from_ms: START,
        to_ms: START + 3_600_000,
        ..Default::default()
    }
}

async fn check_reports(running: &mut Running) {
    let (company_id, period) = (company().to_string(), "2026-01-01".to_owned());
    let request = GetReportRequest { company_id, period, by: "agent".to_owned(), ..Default::default() };
    let report = running.client.get_report(request).await.unwrap().into_inner();
    let rows = report.rows.iter().map(|row| (row.agent_id.as_str(), row.figures.as_ref().unwrap()));
    let rows: Vec<_> =
        rows.map(|(id, it)| (id, it.handled_count, it.talk_ms, it.hold_ms, it.wrap_up_ms)).collect();
    assert_eq!(
        rows,
        [("", 0, 0, 0, 0), ("agt_anna", 2, 17_000, 5_000, 30_000), ("agt_ben", 1, 20_000, 5_000, 2_000)]
    );
    let total = report.total.unwrap();
    assert_eq!((total.entered_count, total.answered_wait_ms, total.talk_ms), (3, 25_000, 37_000));
    assert_eq!(
        [total.handled_count, total.transferred_count, total.outbound_count, total.callback_count],
        [2, 1, 1, 0]
    );

    let request = ListIntervalsRequest { company_id: company().to_string(), ..Default::default() };
    let cells = running.client.list_intervals(request).await.unwrap().into_inner().cells;
    let sums = cells.iter().fold((0, 0), |(talk, hold), it| (talk + it.talk_ms, hold + it.hold_ms));
    assert_eq!(sums, (total.talk_ms, total.hold_ms));

    let request =
        ListTermsRequest { company_id: company().to_string(), at_ms: 0, period: "2026-01".to_owned() };
    let term = running.client.list_terms(request).await.unwrap().into_inner().terms.remove(0);
    assert_eq!((term.verdict.as_str(), term.missed_period_count, term.period_count), ("missed", 1, 31));
    assert_eq!((term.short_abandon_ms, term.short_abandon_count), (3_000, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_report_has_the_agreed_service_level_and_a_consulted_queue_lists_the_contact() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = LogWriters::open(&log).await;
    let service_level = ServiceLevel { threshold_ms: Millis::from_secs(30), ..ServiceLevel::DEFAULT };
    let term = Term { service_level, ..Term::new("level", TermMetric::ServiceLevel, TermPeriod::Month) };
    let aurora = DirectoryFact::CompanyDefined(Company { terms: vec![term], ..samples::company("aurora") });
    scribes.directory.write(-500, [revision(2, START - 500), aurora]).await;
    let anna = call(1);
    let ben =
        Call { visit: 2, queue_id: id("que_x"), offer_id: id("ofr_ben"), agent_id: id("agt_ben"), ..call(1) };
    let contacts = &mut scribes.contacts;
    contacts.write(0, [anna.arrived(), anna.requested()]).await;
    contacts.write(25_000, [anna.connected(), anna.consults_queue(&ben)]).await;
    contacts.write(90_000, [ben.consultation_ended(), anna.disconnected()]).await;
    contacts.write(90_000, [anna.ended(ContactEndCause::Completed)]).await;
    let mut running = Running::start(&log, dir.path(), 500).await;

    let (company_id, period) = (company().to_string(), "2026-01-01".to_owned());
    let request = GetReportRequest { company_id, period, by: "queue".to_owned(), ..Default::default() };
    let report = running.client.get_report(request).await.unwrap().into_inner();
    assert_eq!(report.rows.iter().map(|it| it.queue_id.as_str()).collect::<Vec<_>>(), ["que_orders"]);
    for figures in [report.total, report.rows[0].figures.clone()] {
        let level = figures.unwrap().service_level.unwrap();
        assert_eq!((level.numerator, level.denominator), (1, 1), "late by the company's 20 s");
    }
    let request = ListContactsRequest { queue_id: "que_x".to_owned(), ..first_day() };
    let listed = running.client.list_contacts(request).await.unwrap().into_inner().contacts.remove(0);
    assert_eq!((listed.queue_id.as_str(), listed.waited_ms), ("que_orders", 25_000));
    assert_eq!([&listed.flow_out_reason, &listed.queue_segments[1].entry], ["", "consultation"]);
    running.stop().await;
}

async fn check_lists(running: &mut Running) {
    let figure = |name: &str| ListContactsRequest { figure: name.to_owned(), ..first_day() };
    let term = |name: &str| ListContactsRequest { term: "abandons".to_owned(), ..figure(name) };
    for (request, expected) in [
        (ListContactsRequest { queue_id: "que_orders".to_owned(), ..first_day() }, "4 3 2 1"),
        (ListContactsRequest { queue_id: "que_support".to_owned(), ..first_day() }, "1"),
        (ListContactsRequest { agent_id: "agt_anna".to_owned(), ..first_day() }, "4 1"),
        (ListContactsRequest { agent_id: "agt_ben".to_owned(), ..first_day() }, "1"),
        (ListContactsRequest { origin: "manual_outbound".to_owned(), ..first_day() }, "4"),
        (ListContactsRequest { channel: "chat".to_owned(), ..first_day() }, ""),
        (
            ListContactsRequest {
                channel: "voice".to_owned(),
                wrap_up_code: "sale".to_owned(),
                ..first_day()
            },
            "1",
        ),
        (ListContactsRequest { wrap_up_code: "passed_on".to_owned(), ..first_day() }, ""),
        (ListContactsRequest { without_result: true, ..first_day() }, "4 3 2"),
        (figure("entered"), "3 2 1"),
        (figure("answered_late"), "1"),
        (figure("flowed_out"), ""),
        (ListContactsRequest { queue_id: "que_orders".to_owned(), ..figure("flowed_out") }, "1"),
        (
            ListContactsRequest {
                queue_id: "que_support".to_owned(),
                from_ms: START + 10_000,
                ..figure("entered")
            },
            "1",
        ),
        (figure("abandoned_short"), "2"),
        (figure("transferred"), "1"),
        (term(""), "3"),
        (term("denominator"), "3 1"),
        (term("abandoned_short"), "2"),
    ] {
        let page = running.client.list_contacts(request.clone()).await.unwrap().into_inner();
        let found: Vec<_> =
            page.contacts.iter().map(|it| it.contact_id.trim_start_matches("ctc_c")).collect();
        assert_eq!(
            (found.join(" ").as_str(), page.total_count),
            (expected, found.len() as u64),
            "{request:?}"
        );
    }
    let unknown_origin = ListContactsRequest { origin: "fax".to_owned(), ..first_day() };
    for request in [figure("sold"), term("entered"), unknown_origin] {
        let refused = running.client.list_contacts(request).await.unwrap_err();
        assert!(refused.message().contains("is none of"), "{refused:?}");
    }
}

async fn check_page(running: &mut Running) {
    let request = GetContactRequest { company_id: company().to_string(), contact_id: "ctc_c1".to_owned() };
    let page = running.client.get_contact(request).await.unwrap().into_inner();
    let contact = page.contact.unwrap();
    assert_eq!(
        [&page.wrap_up_code, &contact.wrap_up_code, &contact.notes[0].text],
        ["sale", "sale", "Two seats"]
    );
    let roles: Vec<_> = contact.agent_segments.iter().map(|it| it.role.as_str()).collect();
    assert_eq!(roles, ["first_handler", "warm_transfer"]);
    let position = |name: &str| page.facts.iter().position(|it| it.name == name);
    let transfer = &page.facts[position("ContactTransferred").unwrap()];
    assert_eq!([&transfer.agent_id, &transfer.other_agent_id], ["agt_anna", "agt_ben"]);
    let order = ["AgentReserved", "ContactConnected"].map(|it| position(it).unwrap());
    assert!(order.is_sorted() && position("ContactQueued").is_none(), "{:?}", page.facts);
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_lists_and_the_page_agree_on_a_contact_with_two_queues_and_two_agents() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut scribes = write_day(&log).await;
    // The contacts are in memory at the first start. A later one sends them to the store, which the third start reads.
    for later in 5..8 {
        let mut running = Running::start(&log, dir.path(), 50).await;
        check_reports(&mut running).await;
        check_lists(&mut running).await;
        check_page(&mut running).await;
        running.stop().await;
        scribes.contacts.write(2 * DAY, [call(later).arrived()]).await;
    }
    assert_eq!(stored_count(&dir.path().join(STORE_FILE), "closed"), 4);
}
