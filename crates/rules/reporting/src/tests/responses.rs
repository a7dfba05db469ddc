//! The response times of a chat, for the company, its queues and its agents.

use super::scope::{Story, anna, ben};
use crate::*;
use trunkline_model::facts::MessageAuthor::{self, Agent, Bot, Customer};
use trunkline_model::facts::{About, CaseWorkReason, CompletionResult, ContactFact, DeliveryStatus};
use trunkline_model::samples::{Call, id};
use trunkline_model::vocabulary::{Channel, ContactEndCause, Millis, Timestamp};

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

/// Of first response, next response and resolution: the seconds of the answered waits, their count, and the unanswered ones.
fn times(story: &Story, scope: Scope<'_>) -> [(i64, u64, u64); 3] {
    story
        .figures(scope)
        .responses
        .map(|it| (it.total_ms().0 / 1_000, it.answered_count(), it.unanswered_count))
}

#[test]
fn a_clock_runs_from_the_first_unanswered_message_through_a_transfer() {
    let (mut story, anna, ben) = (Story::new(), anna(), ben("que_support"));
    story.contacts(0, [anna.arrived(), described(&anna), message(&anna, 1, Customer), anna.requested()]);
    story.contacts(4, [message(&anna, 2, Customer)]);
    story.answers(10, &anna);
    story.contacts(30, [message(&anna, 3, Agent), message(&anna, 4, Agent)]);
    story.contacts(50, [message(&anna, 5, Customer)]);
    story.leaves(60, &anna);
    story.contacts(60, [anna.transferred(None), ben.requested()]);
    story.answers(70, &ben);
    story.contacts(95, [message(&ben, 6, Agent)]);
    story.contacts(100, [message(&ben, 7, Customer)]);
    story.leaves(120, &ben);
    story.contacts(120, [ben.ended(ContactEndCause::Completed)]);
    assert_eq!(times(&story, Scope::COMPANY), [(30, 1, 0), (45, 1, 1), (120, 1, 0)]);
    assert_eq!(times(&story, Scope::queue(&anna.queue_id)), [(30, 1, 0), (0, 0, 0), (0, 0, 0)]);
    assert_eq!(times(&story, Scope::queue(&ben.queue_id)), [(0, 0, 0), (45, 1, 1), (120, 1, 0)]);
    assert_eq!(times(&story, Scope::agent(&ben.agent_id)), [(0, 0, 0), (45, 1, 0), (120, 1, 0)]);
    assert_eq!(Scope::COMPANY.offered(&story.stays()).unwrap().responses.len(), 4);
    assert_eq!(story.figures(Scope::COMPANY).channels.map(|it| it.entered), [0, 1, 0, 0]);
}

#[test]
fn a_bot_stops_no_clock_and_the_wait_for_an_agent_begins_at_its_hand_over() {
    let (mut story, anna) = (Story::new(), anna());
    story.contacts(0, [anna.arrived(), described(&anna), message(&anna, 1, Customer)]);
    story.contacts(1, [message(&anna, 2, Bot)]);
    story.contacts(40, [anna.requested()]);
    story.answers(45, &anna);
    story.contacts(52, [message(&anna, 3, Agent)]);
    assert_eq!(times(&story, Scope::COMPANY), [(12, 1, 0), (0, 0, 0), (0, 0, 1)]);
}

#[test]
fn an_abandoned_chat_is_neither_answered_nor_resolved() {
    let (mut story, anna) = (Story::new(), anna());
    story.contacts(0, [anna.arrived(), described(&anna), message(&anna, 1, Customer), anna.requested()]);
    story.contacts(90, [anna.abandoned(), anna.ended(ContactEndCause::Abandoned)]);
    assert_eq!(times(&story, Scope::COMPANY), [(0, 0, 1), (0, 0, 0), (0, 0, 1)]);
}

/// A chat that Anna accepts after 10 s. The messages follow a second apart, and it ends at 60 s.
fn completed(authors: &[MessageAuthor], result: Option<CompletionResult>) -> Story {
    let (mut story, anna) = (Story::new(), anna());
    story.contacts(0, [anna.arrived(), described(&anna), anna.requested()]);
    story.answers(10, &anna);
    for (number, author) in (1_u32..).zip(authors) {
        story.contacts(10 + i64::from(number), [message(&anna, number.into(), *author)]);
    }
    story.contacts(60, result.map(|result| closed(&anna, result, authors.contains(&Agent))));
    story.leaves(60, &anna);
    story.contacts(60, [anna.ended(ContactEndCause::Completed)]);
    story
}

fn closed(chat: &Call, result: CompletionResult, replied: bool) -> ContactFact {
    let Call { contact_id, company_id, queue_id, agent_id, .. } = chat.clone();
    let arrived_at = Timestamp(0);
    ContactFact::ContactClosedUnanswered {
        contact_id,
        company_id,
        queue_id,
        agent_id,
        result,
        replied,
        arrived_at,
    }
}

/// The figures that list the contact.
fn figures_of(story: &Story, scope: Scope<'_>) -> String {
    let figures = story.figures(scope);
    let listing = FIGURE_COUNTS.iter().filter(|(_, count)| count(&figures) > 0);
    listing.map(|(name, _)| *name).collect::<Vec<_>>().join(" ")
}

#[test]
fn spam_is_offered_to_no_scope_and_in_no_average_and_keeps_its_agents_time() {
    for (result, name) in
        [(CompletionResult::Spam, "spam"), (CompletionResult::NoAnswerNeeded, "no_answer_needed")]
    {
        let (story, anna) = (completed(&[Customer], Some(result)), anna());
        for scope in [Scope::COMPANY, Scope::queue(&anna.queue_id), Scope::agent(&anna.agent_id)] {
            assert_eq!(figures_of(&story, scope), format!("handled {name}"));
            assert_eq!(times(&story, scope), [(0, 0, 0); 3]);
            assert_eq!(scope.offered(&story.stays()), None);
            let figures = story.figures(scope);
            assert_eq!((figures.work.talk_ms, figures.work.wrap_up_ms), (Millis(50_000), Millis(10_000)));
            let measured = figures.metrics().into_iter().filter(|it| it.denominator > 0);
            assert_eq!(measured.map(|it| it.name).collect::<Vec<_>>(), ["transfer_rate"]);
        }
    }
}

#[test]
fn work_on_a_case_is_handled_but_offered_to_no_scope_also_after_a_transfer() {
    let (mut story, anna, ben) = (Story::new(), anna(), ben("que_support"));
    let begun =
        ContactFact::CaseWorkBegun { contact_id: anna.contact_id.clone(), reason: CaseWorkReason::Due };
    story.contacts(0, [anna.arrived(), described(&anna), begun, anna.requested()]);
    story.answers(600, &anna);
    story.leaves(660, &anna);
    story.contacts(660, [anna.transferred(None), ben.requested()]);
    story.answers(670, &ben);
    story.leaves(700, &ben);
    story.contacts(700, [ben.ended(ContactEndCause::Completed)]);
    for (scope, talk_s) in
        [(Scope::COMPANY, 90), (Scope::queue(&anna.queue_id), 60), (Scope::queue(&ben.queue_id), 30)]
    {
        let figures = story.figures(scope);
        assert_eq!((figures.visits.entered, figures.requeued.answered), (0, 1));
        assert_eq!(figures.work.talk_ms, Millis::from_secs(talk_s));
        assert_eq!((times(&story, scope), scope.offered(&story.stays())), ([(0, 0, 0); 3], None));
    }
}

#[test]
fn transferred_spam_leaves_both_queues_and_counts_for_the_agent_that_said_so() {
    let (mut story, anna, ben) = (Story::new(), anna(), ben("que_support"));
    story.contacts(0, [anna.arrived(), described(&anna), message(&anna, 1, Customer), anna.requested()]);
    story.answers(10, &anna);
    story.leaves(20, &anna);
    story.contacts(20, [anna.transferred(None), ben.requested()]);
    story.answers(40, &ben);
    story.contacts(50, [closed(&ben, CompletionResult::Spam, false)]);
    story.leaves(50, &ben);
    story.contacts(50, [ben.ended(ContactEndCause::Completed)]);
    for (scope, expected) in [
        (Scope::COMPANY, "handled transferred spam"),
        (Scope::queue(&anna.queue_id), "handled transferred"),
        (Scope::agent(&anna.agent_id), "handled transferred"),
        (Scope::queue(&ben.queue_id), "handled spam"),
        (Scope::agent(&ben.agent_id), "handled spam"),
    ] {
        assert_eq!(figures_of(&story, scope), expected);
    }
}

#[test]
fn a_contact_is_resolved_unless_a_reply_is_missing() {
    use CompletionResult::{NoAnswerNeeded, Unanswered};
    let (none, open) = ((0, 0, 0), (0, 0, 1));
    for (authors, result, expected, figure) in [
        (&[Customer][..], Some(Unanswered), [open, none, open], " closed_unanswered"),
        (&[Customer, Agent, Customer], Some(Unanswered), [(1, 1, 0), open, open], " closed_unanswered"),
        (
            &[Customer, Agent, Customer],
            Some(NoAnswerNeeded),
            [(1, 1, 0), none, (60, 1, 0)],
            " last_message_no_answer_needed",
        ),
        // The visitor leaves, before any reply and after one.
        (&[Customer], None, [open, none, open], ""),
        (&[Customer, Agent, Customer], None, [(1, 1, 0), open, (60, 1, 0)], ""),
        // A task.
        (&[], None, [none, none, (60, 1, 0)], ""),
    ] {
        let story = completed(authors, result);
        assert_eq!(times(&story, Scope::COMPANY), expected, "{authors:?} {result:?}");
        let figures = format!("entered answered answered_in_time handled{figure}");
        assert_eq!(figures_of(&story, Scope::agent(&anna().agent_id)), figures);
    }
}

#[test]
fn a_failed_reply_stops_no_clock_and_the_one_that_leaves_does() {
    // Message n is written at 10 + n seconds.
    let updated = |number: u32, answered_s: Option<i64>| ContactFact::ContactReplyUpdated {
        contact_id: anna().contact_id,
        company_id: anna().company_id,
        queue_id: anna().queue_id,
        thread_id: id("thr_1"),
        message_number: number.into(),
        author: Agent,
        written_at: Timestamp((10 + i64::from(number)) * 1_000),
        status: DeliveryStatus::Failed,
        answered_at: answered_s.map(|it| Timestamp(it * 1_000)),
        needs_agent: false,
    };
    let twice = [Customer, Agent, Customer, Agent];
    for (authors, updates, expected) in [
        (&twice[..2], vec![], [(1, 1, 0), (0, 0, 0), (60, 1, 0)]),
        (&twice[..2], vec![updated(2, None)], [(0, 0, 1), (0, 0, 0), (0, 0, 1)]),
        (&twice[..2], vec![updated(2, None), updated(2, Some(911))], [(900, 1, 0), (0, 0, 0), (911, 1, 0)]),
        // The customer's second message falls into the first wait.
        (&twice[..], vec![updated(2, Some(14))], [(3, 1, 0), (0, 0, 0), (60, 1, 0)]),
        (&twice[..], vec![updated(4, None)], [(1, 1, 0), (0, 0, 1), (0, 0, 1)]),
    ] {
        let mut story = completed(authors, None);
        story.contacts(1_000, updates);
        assert_eq!(times(&story, Scope::COMPANY), expected);
        let missed = story.figures(Scope::COMPANY).responses.map(|it| it.closed_unanswered_count);
        assert_eq!(missed, expected.map(|it| it.2));
    }
}
