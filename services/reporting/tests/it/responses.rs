//! Response times and the channel mix, from memory, from the store, and after retention has erased the contact.

use std::time::Duration;

use trunkline_model::facts::{
    About, CaseWorkReason, Company, CompletionResult, ContactFact, DeliveryStatus, DirectoryFact,
    MessageAuthor, ReleaseOutcome,
};
use trunkline_model::samples::{self, Call, id, revision};
use trunkline_model::vocabulary::{
    Channel, ContactEndCause, Millis, ServiceLevel, Term, TermMetric, TermPeriod, Timestamp,
};
use trunkline_reporting::STORE_FILE;
use trunkline_reporting_api::v1::{GetReportRequest, ListContactsRequest, ListTermsRequest};

use crate::rebuild::stored_count;
use crate::support::*;

fn described(chat: &Call) -> ContactFact {
    let about = About { channel: Channel::Chat, ..About::default() };
    ContactFact::ContactDescribed { contact_id: chat.contact_id.clone(), about }
}

fn message(chat: &Call, number: u64, author: MessageAuthor) -> ContactFact {
    ContactFact::ContactMessageAdded {
        contact_id: chat.contact_id.clone(),
        company_id: chat.company_id.clone(),
        queue_id: chat.queue_id.clone(),
        channel: Channel::Chat,
        thread_id: "thr_1".to_owned(),
        message_number: number,
        author,
        agent_id: (author == MessageAuthor::Agent).then(|| chat.agent_id.clone()),
        first_reply: false,
    }
}

fn aurora(contact_day_count: u32) -> DirectoryFact {
    let term = Term {
        target_basis_points: 9_000,
        service_level: ServiceLevel { threshold_ms: Millis::from_secs(30), ..ServiceLevel::DEFAULT },
        ..Term::new("replies", TermMetric::NextResponseInTime, TermPeriod::Month)
    };
    DirectoryFact::CompanyDefined(Company {
        terms: vec![term],
        contact_day_count,
        ..samples::company("aurora")
    })
}

async fn check_figures(running: &mut Running) {
    let (company_id, period) = (company().to_string(), "2026-01-01".to_owned());
    let request = GetReportRequest {
        company_id: company_id.clone(),
        period,
        by: "agent".to_owned(),
        ..Default::default()
    };
    let report = running.client.get_report(request.clone()).await.unwrap().into_inner();
    let rows = report.rows.iter().flat_map(|row| {
        let responses = row.figures.iter().flat_map(|it| &it.responses);
        responses.map(|it| (row.agent_id.as_str(), it.kind.as_str(), it.total_ms))
    });
    let expected = [
        ("agt_anna", "first_response", 8_000),
        ("agt_ben", "next_response", 45_000),
        ("agt_ben", "resolution", 70_000),
    ];
    assert_eq!(rows.collect::<Vec<_>>(), expected);
    let total = report.total.unwrap();
    let mix: Vec<_> = total.channels.iter().map(|it| (it.channel.as_str(), it.entered_count)).collect();
    assert_eq!(mix, [("voice", 1), ("chat", 1)]);
    for (channel, expected) in [("voice", (1, 0)), ("chat", (1, 3)), ("email", (0, 0))] {
        let request = GetReportRequest { channel: channel.to_owned(), ..request.clone() };
        let total = running.client.get_report(request).await.unwrap().into_inner().total.unwrap();
        assert_eq!((total.entered_count, total.responses.len()), expected, "{channel}");
    }
    let request = ListTermsRequest { company_id, at_ms: 0, period: "2026-01".to_owned() };
    let term = running.client.list_terms(request).await.unwrap().into_inner().terms.remove(0);
    assert_eq!(
        (term.verdict.as_str(), term.threshold_ms, term.so_far.unwrap().denominator),
        ("missed", 30_000, 1)
    );
}

fn chats() -> ListContactsRequest {
    ListContactsRequest {
        company_id: company().to_string(),
        channel: "chat".to_owned(),
        ..Default::default()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transferred_chat_keeps_its_figures_across_restarts_and_erasure() {
    let dir = tempfile::tempdir().unwrap();
    let log = open_log(dir.path());
    let mut writers = LogWriters::open(&log).await;
    writers.directory.write(-500, [revision(2, START - 500), aurora(0)]).await;
    let anna = call(1);
    let ben = Call {
        visit: 2,
        queue_id: id("que_support"),
        offer_id: id("ofr_ben"),
        agent_id: id("agt_ben"),
        ..anna.clone()
    };
    let asked = message(&anna, 1, MessageAuthor::Customer);
    writers.contacts.write(2_000, [anna.arrived(), described(&anna), asked, anna.requested()]).await;
    writers.contacts.write(10_000, [anna.connected(), message(&anna, 2, MessageAuthor::Agent)]).await;
    writers.agents.write(10_000, [anna.reserved(), anna.accepted()]).await;
    writers.contacts.write(20_000, [message(&anna, 3, MessageAuthor::Customer)]).await;
    // The customer waits while reporting restarts.
    Running::start(&log, dir.path(), 10).await.stop().await;
    writers.contacts.write(30_000, [anna.disconnected(), anna.transferred(None), ben.requested()]).await;
    writers.agents.write(30_000, [anna.released(ReleaseOutcome::Completed)]).await;
    writers.agents.write(65_000, [samples::signed_in(&ben.agent_id), ben.reserved(), ben.accepted()]).await;
    writers.contacts.write(65_000, [ben.connected(), message(&ben, 4, MessageAuthor::Agent)]).await;
    writers.contacts.write(72_000, [ben.disconnected(), ben.ended(ContactEndCause::Completed)]).await;
    writers.agents.write(72_000, [ben.released(ReleaseOutcome::Completed)]).await;
    writers.call(2, 100_000).await;
    let mut running = Running::start(&log, dir.path(), 10).await;
    check_figures(&mut running).await;
    let chat = running.client.list_contacts(chats()).await.unwrap().into_inner().contacts.remove(0);
    assert_eq!((chat.customer_message_count, chat.agent_message_count, chat.responses.len()), (2, 2, 3));
    running.stop().await;

    let day = 86_400_000;
    // The log goes past the chat, so the checkpoint at the end of this run moves it into the store.
    let mut running = Running::start(&log, dir.path(), 60_000).await;
    let fact_count = running.state().await.fact_count;
    writers.contacts.write(3 * day, [call(3).arrived()]).await;
    running.hash_at(fact_count + 1).await;
    running.stop().await;
    writers.directory.write(3 * day, [revision(3, START + 3 * day), aurora(1)]).await;
    let mut running = Running::start(&log, dir.path(), 10).await;
    let erased = async {
        while running.client.list_contacts(chats()).await.unwrap().into_inner().total_count > 0 {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), erased).await.expect("retention erases the chat");
    check_figures(&mut running).await;
    running.stop().await;
}

/// Each agent's offered contacts, spam and contacts closed unanswered on 1 January, and the results of what the figure `spam` lists.
async fn check_results(running: &mut Running) {
    let (company_id, period) = (company().to_string(), "2026-01-01".to_owned());
    let request = GetReportRequest { company_id, period, by: "agent".to_owned(), ..Default::default() };
    let report = running.client.get_report(request).await.unwrap().into_inner();
    let rows = report.rows.iter().map(|row| {
        let figures = row.figures.as_ref().unwrap();
        let resolution = figures.responses.iter().find(|it| it.kind == "resolution");
        let closed_count = resolution.map_or(0, |it| it.closed_unanswered_count);
        (row.agent_id.as_str(), figures.entered_count, figures.spam_count, closed_count)
    });
    assert_eq!(rows.collect::<Vec<_>>(), [("agt_anna", 0, 1, 0), ("agt_ben", 1, 0, 1)]);
    let request = ListContactsRequest { figure: "spam".to_owned(), ..chats() };
    let listed = running.client.list_contacts(request).await.unwrap().into_inner().contacts;
    assert_eq!(listed.iter().map(|it| it.completion_result.as_str()).collect::<Vec<_>>(), ["spam"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backlog_counts_on_the_day_of_its_receipt_with_its_results_also_from_the_store() {
    let (dir, day) = (tempfile::tempdir().unwrap(), 86_400_000);
    let log = open_log(dir.path());
    let mut writers = LogWriters::open(&log).await;
    writers.directory.write(-500, [revision(2, START - 500), aurora(0)]).await;
    // The log is two days further when the messages are read.
    writers.contacts.write(2 * day, [call(3).arrived()]).await;
    let ben = Call { agent_id: id("agt_ben"), ..call(2) };
    for (chat, result) in [(call(1), CompletionResult::Spam), (ben, CompletionResult::Unanswered)] {
        let asked = message(&chat, 1, MessageAuthor::Customer);
        writers.contacts.write(2_000, [chat.arrived(), described(&chat), chat.requested(), asked]).await;
        writers.contacts.write(2 * day, [chat.connected()]).await;
        let Call { contact_id, company_id, queue_id, agent_id, .. } = chat.clone();
        let (replied, arrived_at) = (false, Timestamp(START + 2_000));
        let closed = ContactFact::ContactClosedUnanswered {
            contact_id,
            company_id,
            queue_id,
            agent_id,
            result,
            replied,
            arrived_at,
        };
        writers
            .contacts
            .write(2 * day, [closed, chat.disconnected(), chat.ended(ContactEndCause::Completed)])
            .await;
    }
    let mut running = Running::start(&log, dir.path(), 60_000).await;
    check_results(&mut running).await;
    // Both logs go past the chats, so the checkpoint at the end of this run moves them into the store.
    let fact_count = running.state().await.fact_count;
    writers.contacts.write(4 * day, [call(4).arrived()]).await;
    writers.agents.write(4 * day, [samples::signed_in(&id("agt_cleo"))]).await;
    running.hash_at(fact_count + 2).await;
    running.stop().await;
    assert_eq!(stored_count(&dir.path().join(STORE_FILE), "closed"), 2);
    let mut running = Running::start(&log, dir.path(), 10).await;
    check_results(&mut running).await;
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reply_that_leaves_days_later_corrects_its_stored_contact() {
    let (dir, day, chat) = (tempfile::tempdir().unwrap(), 86_400_000, call(1));
    let log = open_log(dir.path());
    let mut writers = LogWriters::open(&log).await;
    writers.directory.write(-500, [revision(2, START - 500), aurora(0)]).await;
    let asked = message(&chat, 1, MessageAuthor::Customer);
    writers.contacts.write(2_000, [chat.arrived(), described(&chat), chat.requested(), asked]).await;
    let (replied, ended) = (message(&chat, 2, MessageAuthor::Agent), chat.ended(ContactEndCause::Completed));
    writers.contacts.write(5_000, [chat.connected(), replied, chat.disconnected(), ended]).await;
    let first_response_ms = async |running: &mut Running| {
        let (company_id, period) = (company().to_string(), "2026-01-01".to_owned());
        let request = GetReportRequest { company_id, period, ..Default::default() };
        let total = running.client.get_report(request).await.unwrap().into_inner().total.unwrap();
        let first = total.responses.iter().find(|it| it.kind == "first_response").unwrap();
        (first.answered_count, first.total_ms)
    };
    let updated = ContactFact::ContactReplyUpdated {
        contact_id: chat.contact_id.clone(),
        company_id: company(),
        queue_id: chat.queue_id.clone(),
        thread_id: id("thr_1"),
        message_number: 2,
        author: MessageAuthor::Agent,
        written_at: Timestamp(START + 5_000),
        status: DeliveryStatus::Sent,
        answered_at: Some(Timestamp(START + 2 * day)),
        needs_agent: false,
    };
    for (nth, fact, expected_ms) in [(1, call(2).arrived(), 3_000), (2, updated, 2 * day - 2_000)] {
        let mut running = Running::start(&log, dir.path(), 60_000).await;
        let fact_count = running.state().await.fact_count;
        writers.contacts.write(nth * day, [fact]).await;
        writers.agents.write(nth * day, [samples::signed_in(&id(&format!("agt_{nth}")))]).await;
        running.hash_at(fact_count + 2).await;
        assert_eq!(first_response_ms(&mut running).await, (1, expected_ms));
        running.stop().await;
        assert_eq!(stored_count(&dir.path().join(STORE_FILE), "closed"), 1);
    }
    let mut running = Running::start(&log, dir.path(), 10).await;
    assert_eq!(first_response_ms(&mut running).await, (1, 2 * day - 2_000));
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn work_on_a_case_keeps_its_channel_in_the_store_without_a_response_time() {
    let (dir, day, chat) = (tempfile::tempdir().unwrap(), 86_400_000, call(1));
    let log = open_log(dir.path());
    let mut writers = LogWriters::open(&log).await;
    writers.directory.write(-500, [revision(2, START - 500), aurora(0)]).await;
    let begun =
        ContactFact::CaseWorkBegun { contact_id: chat.contact_id.clone(), reason: CaseWorkReason::Due };
    writers.contacts.write(2_000, [chat.arrived(), described(&chat), begun, chat.requested()]).await;
    writers
        .contacts
        .write(5_000, [chat.connected(), chat.disconnected(), chat.ended(ContactEndCause::Completed)])
        .await;
    writers.contacts.write(4 * day, [call(4).arrived()]).await;
    writers.agents.write(4 * day, [samples::signed_in(&id("agt_cleo"))]).await;
    Running::start(&log, dir.path(), 60_000).await.stop().await;
    assert_eq!(stored_count(&dir.path().join(STORE_FILE), "closed"), 1);
    let mut running = Running::start(&log, dir.path(), 10).await;
    for (channel, expected) in [("chat", 1), ("voice", 0)] {
        let (company_id, period, channel) =
            (company().to_string(), "2026-01-01".to_owned(), channel.to_owned());
        let request = GetReportRequest { company_id, period, channel, ..Default::default() };
        let total = running.client.get_report(request).await.unwrap().into_inner().total.unwrap();
        assert_eq!((total.handled_count, total.entered_count), (expected, 0));
    }
    running.stop().await;
}
