//! Messages of digital contacts, their prices, and the integrations of a company.

use trunkline_model::facts::{
    BillingFact, Bitrix24, Bitrix24User, Company, CompletionResult, ContactFact, DeliveryStatus,
    DirectoryFact, MessageAuthor, Queue, Webhook,
};
use trunkline_model::samples;
use trunkline_model::vocabulary::{Channel, Millis};

use super::{NOON, Sample, id};

pub fn added() -> Vec<Sample<ContactFact>> {
    let fact = ContactFact::ContactMessageAdded {
        contact_id: id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8"),
        company_id: id("cmp_aurora"),
        queue_id: id("que_chat"),
        channel: Channel::Chat,
        thread_id: "thr_1".to_owned(),
        message_number: 2,
        author: MessageAuthor::Agent,
        agent_id: Some(id("agt_anna")),
        first_reply: true,
    };
    let closed = ContactFact::ContactClosedUnanswered {
        contact_id: id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8"),
        company_id: id("cmp_aurora"),
        queue_id: id("que_chat"),
        agent_id: id("agt_anna"),
        result: CompletionResult::NoAnswerNeeded,
        replied: true,
        arrived_at: NOON,
    };
    let updated = ContactFact::ContactReplyUpdated {
        contact_id: id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8"),
        company_id: id("cmp_aurora"),
        queue_id: id("que_chat"),
        thread_id: id("thr_1"),
        message_number: 2,
        author: MessageAuthor::Agent,
        written_at: NOON - Millis::from_secs(600),
        status: DeliveryStatus::Failed,
        answered_at: Some(NOON),
        needs_agent: true,
    };
    vec![
        ("", fact, "message 2 written by agt_anna"),
        ("", updated, "reply 2 is failed, and a later one is sent"),
        ("", closed, "closed by agt_anna without a last reply: no answer needed"),
    ]
}

pub fn counted() -> Vec<Sample<BillingFact>> {
    let fact = BillingFact::MessageCounted {
        item_id: id("itm_m-01jnf9h3zqv7e0w1m2x4k5t6r8-2"),
        company_id: id("cmp_aurora"),
        contact_id: id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8"),
        queue_id: id("que_chat"),
        channel: Channel::Chat,
        author: MessageAuthor::Agent,
        first_reply: true,
        occurred_at: NOON,
        causes: vec![id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-6")],
    };
    let attempt = |linked_call| BillingFact::AttemptCounted {
        item_id: id("itm_a-01jnf9h3zqv7e0w1m2x4k5t6r8"),
        company_id: id("cmp_aurora"),
        contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8")),
        queue_id: id("que_aurora"),
        wrap_up_code: "sale".to_owned(),
        first_attempt: false,
        first_reached: true,
        first_result: true,
        linked_call,
        occurred_at: NOON,
        causes: vec![id("evt_d-01jnf9h3zqv7e0w1m2x4k5t6r8-2")],
    };
    let exempted = BillingFact::ContactExempted {
        item_id: id("itm_x-01jnf9h3zqv7e0w1m2x4k5t6r8"),
        company_id: id("cmp_aurora"),
        contact_id: id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8"),
        result: CompletionResult::Spam,
        began_at: NOON - Millis::from_secs(60),
        ended_at: NOON,
        causes: vec![id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-9")],
    };
    let updated = BillingFact::DeliveryUpdated {
        item_id: id("itm_m-01jnf9h3zqv7e0w1m2x4k5t6r8-2-d9"),
        company_id: id("cmp_aurora"),
        contact_id: Some(id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8")),
        revision: 9,
        sent: false,
        answered: true,
        began_at: NOON - Millis::from_secs(600),
        ended_at: NOON,
        causes: vec![id("evt_c-01jnf9h3zqv7e0w1m2x4k5t6r8-9")],
    };
    vec![
        ("", fact, "agent message counted for cmp_aurora"),
        ("", updated, "message free for cmp_aurora: not delivered"),
        ("", attempt(false), "attempt counted for cmp_aurora"),
        ("", exempted, "free for cmp_aurora: spam"),
        ("linked_call", attempt(true), "linked call counted for cmp_aurora"),
    ]
}

pub fn integrations() -> Vec<Sample<DirectoryFact>> {
    let events = Webhook {
        name: "CRM".to_owned(),
        events: vec!["contact.ended".to_owned()],
        personal_data: true,
        ..Webhook::new(id("whk_crm"), "https://crm.example/events")
    };
    let users = vec![Bitrix24User { agent_id: id("agt_anna"), user_number: 7 }];
    let portal = Webhook {
        bitrix24: Some(Bitrix24 { default_user_number: 1, users, creates_leads: true }),
        ..Webhook::new(id("whk_portal"), "https://portal.example/rest/1/")
    };
    let company = Company { webhooks: vec![events, portal], ..samples::company("aurora") };
    let queue = Queue { screen_pop: "https://crm.example/{caller}".to_owned(), ..samples::queue("aurora") };
    vec![
        (
            "webhooks",
            DirectoryFact::CompanyDefined(company),
            "company cmp_aurora defined, answered within 20 s counts",
        ),
        (
            "screen_pop",
            DirectoryFact::QueueDefined(queue),
            "queue que_aurora of cmp_aurora defined: priority 0, rings 15 s, wraps up 0 s",
        ),
    ]
}
