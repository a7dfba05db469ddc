//! The response times of a chat, for the company, its queues and its agents.

use super::scope::{Story, anna, ben};
use crate::*;
use trunkline_model::facts::MessageAuthor::{self, Agent, Bot, Customer};
use trunkline_model::facts::{About, ContactFact};
use trunkline_model::samples::Call;
use trunkline_model::vocabulary::{Channel, ContactEndCause};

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
