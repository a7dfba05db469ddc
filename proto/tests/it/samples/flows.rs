//! Callers on their way through flows.

use trunkline_model::facts::{BotOutcome, ContactFact};
use trunkline_model::vocabulary::{
    Asking, BotParameter, CallerDigest, ContactId, Destination, FlowStep, Millis, NumberOf, PhoneNumber,
    StepAction, StepTarget, StepWay, VoiceBot,
};

use super::{Sample, id};

pub fn flows() -> Vec<Sample<ContactFact>> {
    let contact = || id::<ContactId>("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8");
    vec![
        (
            "forwarded",
            ContactFact::ContactArrived {
                contact_id: contact(),
                company_id: Some(id("cmp_aurora")),
                caller: None,
                dialled: None,
                node_id: id("nod_m1"),
                sip_call_id: "3-4711@127.0.0.1".to_owned(),
                flow_id: Some(id("flw_aurora")),
                directory_revision: 2,
                forwarded_by: PhoneNumber::parse("+4930555020").ok(),
            },
            "arrived from unknown caller for cmp_aurora, flow flw_aurora, forwarded by +…20, on nod_m1",
        ),
        (
            "",
            ContactFact::FlowEntered {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                flow_id: id("flw_evening"),
            },
            "goes through flw_evening",
        ),
        (
            "",
            ContactFact::FlowStepTaken {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                flow_id: id("flw_aurora"),
                step: "customer".to_owned(),
                outcome: String::new(),
                digits: "4711".to_owned(),
                language: String::new(),
                failure: String::new(),
            },
            "took step customer of flw_aurora, typed 4 digits",
        ),
        (
            "menu",
            ContactFact::FlowStepTaken {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                flow_id: id("flw_aurora"),
                step: "choose".to_owned(),
                outcome: "1".to_owned(),
                digits: String::new(),
                language: String::new(),
                failure: String::new(),
            },
            "took step choose of flw_aurora: 1",
        ),
        (
            "language",
            ContactFact::FlowStepTaken {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                flow_id: id("flw_aurora"),
                step: "german".to_owned(),
                outcome: String::new(),
                digits: String::new(),
                language: "de".to_owned(),
                failure: String::new(),
            },
            "took step german of flw_aurora, prompts in de",
        ),
        (
            "failure",
            ContactFact::FlowStepTaken {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                flow_id: id("flw_aurora"),
                step: "crm".to_owned(),
                outcome: "failed".to_owned(),
                digits: String::new(),
                language: String::new(),
                failure: "no answer within 2000 ms".to_owned(),
            },
            "took step crm of flw_aurora: failed (no answer within 2000 ms)",
        ),
        (
            "",
            ContactFact::BotStarted {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                flow_id: Some(id("flw_aurora")),
                step: "assistant".to_owned(),
                queue_id: id("que_sales"),
                priority: -5,
                caller_digest: CallerDigest::new(4_711),
            },
            "is connected to the bot of step assistant",
        ),
        (
            "",
            ContactFact::BotEnded {
                contact_id: contact(),
                outcome: BotOutcome::Failed,
                talked_ms: Millis(12_500),
                failure: "the bot answers no ping".to_owned(),
            },
            "left the bot after 12.500 s: failed (the bot answers no ping)",
        ),
        (
            "",
            ContactFact::VoicemailBegun { contact_id: contact(), company_id: id("cmp_aurora") },
            "leaves a message",
        ),
        (
            "",
            ContactFact::CallPlaced {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_sales"),
                agent_id: id("agt_anna"),
            },
            "is called by agt_anna for que_sales",
        ),
    ]
}

pub fn flow_steps() -> Vec<FlowStep> {
    let asking = || Asking { prompt: "menu".to_owned(), wait_ms: Millis(5_000), tries: 3 };
    let acts = [
        StepAction::Say { prompt: "hello".to_owned() },
        StepAction::Menu(asking()),
        StepAction::Digits { asking: asking(), count_min: 4, count_max: 10, secret: true },
        StepAction::Hours { calendar_id: id("cal_berlin") },
        StepAction::Language { language: "de".to_owned() },
        StepAction::Priority { by: -5 },
        StepAction::Number { of: NumberOf::Dialled },
        StepAction::Lookup { url: "https://crm.example/callers".to_owned(), wait_ms: Millis(2_000) },
    ];
    let step = |(index, act)| FlowStep {
        name: format!("step-{index}"),
        act,
        ways: vec![StepWay { when: "1".to_owned(), way: StepTarget::Step(format!("step-{}", index + 1)) }],
        otherwise: StepTarget::To(Destination::Queue(id("que_aurora"))),
    };
    acts.into_iter().enumerate().map(step).collect()
}

pub fn bot_step() -> FlowStep {
    let bot = VoiceBot {
        parameters: vec![BotParameter { name: "persona".to_owned(), value: "aurora".to_owned() }],
        close_answer: "resolved".to_owned(),
        ..VoiceBot::at("wss://bots.example/orders")
    };
    FlowStep {
        name: "assistant".to_owned(),
        act: StepAction::Bot(bot),
        ways: Vec::new(),
        otherwise: StepTarget::To(Destination::end()),
    }
}
