//! The demo's e-mail: Aurora's premium customers write to the sample mailbox, and a simulated agent opens their cases.

use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use trunkline_rig::http::{Rest, field, int, list, text};
use trunkline_rig::{Cluster, Failure, until};

use super::stand_ins::MailServer;
use crate::plan::OPERATOR_KEY;
use crate::stage::{agent_does, say};

const SIMULATED: &str = "agt_aurora-gesa";
/// The e-mail agent that the visitor plays. The queue prefers it.
const VISITOR: &str = "agt_aurora-henrik";
pub const VISITOR_LOGIN: &str = "henrik";
/// The visitor's agent gets an e-mail at most this often.
const VISITOR_EVERY: Duration = Duration::from_secs(30);
const STEP_EVERY: Duration = Duration::from_secs(2);

/// A customer with a case, who also calls the visitor's agent.
#[derive(Debug)]
pub struct Customer {
    name: &'static str,
    /// One of the history's callers.
    pub number: &'static str,
    subject: &'static str,
    reason: &'static str,
    question: &'static str,
    answer: &'static str,
    /// What the customer replies, once the visitor's agent is available.
    follow_up: &'static str,
}

pub const CUSTOMERS: [Customer; 3] = [
    Customer {
        name: "Miriam Falk",
        number: "+496990009101",
        subject: "Move booking AT-51907 by a week",
        reason: "Booking/Change",
        question: "Could we fly to Lisbon a week later, and keep the hotel?",
        answer: "I have asked the airline for two seats, and will write when they are confirmed.",
        follow_up: "Thank you. What will the change cost?",
    },
    Customer {
        name: "Robert Engel",
        number: "+496990009102",
        subject: "Suitcase missing, booking AT-50342",
        reason: "Travel/Luggage",
        question: "My suitcase did not arrive in Palermo. What do I do now?",
        answer: "The airline is tracing it. Please keep the receipts for what you have to buy.",
        follow_up: "Where do I send the receipts?",
    },
    Customer {
        name: "Leyla Aksoy",
        number: "+496990009103",
        subject: "Refund for booking AT-49775",
        reason: "Booking/Cancellation",
        question: "I had to cancel our trip to Crete. When will the deposit be refunded?",
        answer: "I have passed it to our accounts team. A refund takes about five working days.",
        follow_up: "Can you send me a confirmation for my insurance?",
    },
];

/// Adds Aurora's e-mail queue and its agents to a document that has the teams and the live calls.
pub fn with_mail(document: &str) -> String {
    let before = |anchor: &'static str, added: &str| (anchor, format!("{added}{anchor}"));
    let email = "channels: [{ channel: email, capacity: 3 }], ";
    let queue = "      - { id: que_aurora-mail, name: Aurora e-mail, channel: email, required_skills: [skl_travel], \
                 prefer: [skl_premium], offer_timeout: 2m, wrap_up: 15s }\n";
    let person = format!(
        "  - {{ login: {VISITOR_LOGIN}, name: Henrik, role: agent, agent: {VISITOR}, password: *demo }}\n"
    );
    let edits = [
        before("      - id: que_aurora-changes\n", queue),
        before("sip_user: gesa,", email),
        ("], sip_user: henrik,", format!(", skl_premium], {email}sip_user: henrik,")),
        before("  - { login: ines@", &person),
    ];
    edits.iter().fold(document.to_owned(), |text, (from, to)| text.replacen(from, to, 1))
}

/// The demo's nth e-mail. Each customer's first one begins a thread, and the later ones continue it.
fn message(nth: usize) -> String {
    let first = nth % CUSTOMERS.len();
    let Customer { name, subject, question, follow_up, .. } = &CUSTOMERS[first];
    let (headers, body) = match nth == first {
        true => (format!("Subject: {subject}"), question),
        false => (format!("Subject: Re: {subject}\r\nIn-Reply-To: <demo-{first}@mail.example>"), follow_up),
    };
    let user = name.to_lowercase().replace(' ', ".");
    format!(
        "From: {name} <{user}@mail.example>\r\nTo: help@aurora.example\r\nMessage-ID: <demo-{nth}@mail.example>\r\n\
         {headers}\r\n\r\n{body}\r\n\r\n{name}\r\n(A sample e-mail of the demo.)\r\n"
    )
}

/// The simulated sides of the e-mail threads.
#[derive(Debug)]
pub struct MailDesk {
    server: Arc<MailServer>,
    api: Rest,
}

impl MailDesk {
    /// Returns when each customer has an answered e-mail and a case.
    pub async fn start(server: Arc<MailServer>, cluster: &Cluster) -> Result<Self, Failure> {
        let desk = Self { server, api: cluster.rest(OPERATOR_KEY) };
        agent_does(&desk.api, SIMULATED, "signIn", json!({})).await?;
        agent_does(&desk.api, SIMULATED, "goReady", json!({})).await?;
        for nth in 0..CUSTOMERS.len() {
            desk.server.deliver(message(nth)).await?;
        }
        let contacts = format!("/v1/companies/{}/contacts?agentId={SIMULATED}", super::AURORA);
        until("the answers to the first e-mails", async || {
            tokio::time::sleep(STEP_EVERY).await;
            Box::pin(desk.work()).await?;
            let all = desk.api.get(&contacts).await?;
            let count = list(&all, "contacts").iter().filter(|it| int(it, "ended_at_ms") > 0).count();
            (count >= CUSTOMERS.len())
                .then_some(())
                .ok_or_else(|| Failure::new(format!("{count} are answered")))
        })
        .await?;
        Ok(desk)
    }

    /// Writes to the visitor's agent while that is idle. The simulated agent answers what the visitor leaves. Never returns.
    pub async fn run(self) {
        let (mut sent_count, mut due) = (CUSTOMERS.len(), Instant::now());
        loop {
            tokio::time::sleep(STEP_EVERY).await;
            // A refusal is ordinary: a supervisor may have stepped in. The next step starts from what is true then.
            let _ = Box::pin(self.work()).await;
            let visitor = self.agent(VISITOR).await;
            let idle =
                text(&visitor, "activity") == "AGENT_ACTIVITY_READY" && list(&visitor, "slots").is_empty();
            if idle && due <= Instant::now() {
                self.server.deliver(message(sent_count)).await.unwrap_or_else(|it| say(&it.to_string()));
                (sent_count, due) = (sent_count + 1, Instant::now() + VISITOR_EVERY);
            }
        }
    }

    /// Null while the cluster does not answer.
    async fn agent(&self, agent_id: &str) -> Value {
        let all = self.api.get(&format!("/v1/agents?agentIds={agent_id}")).await.unwrap_or_default();
        list(&all, "agents").first().cloned().unwrap_or_default()
    }

    /// Takes one step with each e-mail of the simulated agent.
    async fn work(&self) -> Result<(), Failure> {
        for slot in list(&self.agent(SIMULATED).await, "slots") {
            let contact_id = text(slot, "contact_id");
            let verb = match text(slot, "activity") {
                "AGENT_ACTIVITY_RESERVED" => "take",
                "AGENT_ACTIVITY_TALKING" => self.answer(contact_id).await.map(|()| "complete")?,
                _ => continue,
            };
            self.api
                .post(&format!("/v1/contacts/{contact_id}:{verb}"), &json!({"agentId": SIMULATED}))
                .await?;
        }
        Ok(())
    }

    async fn answer(&self, contact_id: &str) -> Result<(), Failure> {
        let at_desk = format!("/v1/agents/{SIMULATED}/contacts/{contact_id}");
        let read = self.api.get(&format!("{at_desk}/thread")).await?;
        let thread = field(&read, "thread");
        let name = text(field(thread, "customer"), "name");
        let Some(customer) = CUSTOMERS.iter().find(|it| it.name == name) else { return Ok(()) };
        self.api.post(&format!("{at_desk}/reasons"), &json!({"reason": customer.reason})).await?;
        if field(thread, "case").is_null() {
            // The link gives the customer's calls a name and this case.
            self.api.post(&format!("{at_desk}:link"), &json!({"address": customer.number})).await?;
            let case =
                json!({"status": "CASE_STATUS_OPEN", "publicText": customer.answer, "dueInMs": "86400000"});
            self.api.post(&format!("{at_desk}/case"), &case).await?;
        }
        if list(&read, "messages").last().is_some_and(|it| text(it, "kind") == "MESSAGE_KIND_CUSTOMER") {
            let number = int(thread, "last_number");
            let answer =
                if number == 1 { customer.answer } else { "I will find out, and write again today." };
            let reply = json!({"text": answer, "lastSeenNumber": number.to_string()});
            self.api.post(&format!("{at_desk}:reply"), &reply).await?;
        }
        Ok(())
    }
}
