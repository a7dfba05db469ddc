//! Transfers, consultations, and the trunks for external calls.

pub mod interpreters;
pub mod repairs;

use trunkline_model::facts::{
    CallLimits, CallRule, ContactFact, DirectoryFact, NumberPlan, NumberZone, Operator, Rewrite, Trunk,
};
use trunkline_model::samples;
use trunkline_model::vocabulary::{AgentId, ContactId, LegId, Millis, OfferId, Party};

use super::{NOON, Sample, id, number};

pub fn handed_on() -> Vec<Sample<ContactFact>> {
    let contact = || id::<ContactId>("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8");
    let agent = || id::<AgentId>("agt_anna");
    let offer = || id::<OfferId>("ofr_01jnf9h4aab7c8d9e0f1g2h38x");
    let leg = || id::<LegId>("leg_01jnf9h4b2n3p4q5r6s7t8v9w0");
    vec![
        (
            "",
            ContactFact::ConsultationRequested {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 2,
                agent_id: agent(),
                colleague_id: Some(id("agt_ben")),
                enqueued_at: NOON,
                node_id: id("nod_m1"),
                taken_over: false,
            },
            "agt_anna consults agt_ben",
        ),
        (
            "taken-over",
            ContactFact::ConsultationRequested {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 2,
                agent_id: agent(),
                colleague_id: Some(id("agt_ben")),
                enqueued_at: NOON,
                node_id: id("nod_m1"),
                taken_over: true,
            },
            "agt_ben takes the caller over from agt_anna",
        ),
        (
            "",
            ContactFact::ConsultationBegan {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 2,
                offer_id: offer(),
                agent_id: id("agt_ben"),
                leg_id: leg(),
                rang_ms: Millis(4_000),
            },
            "agt_ben is consulted after 4 s",
        ),
        (
            "",
            ContactFact::ConsultationEnded {
                contact_id: contact(),
                visit: 2,
                agent_id: Some(id("agt_ben")),
                talked_ms: Millis(30_000),
                by: Party::Agent,
            },
            "agt_ben was consulted for 30 s, ended by the agent",
        ),
        (
            "queue",
            ContactFact::ConsultationRequested {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 2,
                agent_id: agent(),
                colleague_id: None,
                enqueued_at: NOON,
                node_id: id("nod_m1"),
                taken_over: false,
            },
            "agt_anna consults que_aurora",
        ),
        (
            "queue",
            ContactFact::ConsultationEnded {
                contact_id: contact(),
                visit: 2,
                agent_id: None,
                talked_ms: Millis::ZERO,
                by: Party::Agent,
            },
            "no agent of the consulted queue answered, ended by the agent",
        ),
        (
            "",
            ContactFact::ContactJoined {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                leg_id: leg(),
                offer_id: Some(offer()),
                agent_id: Some(id("agt_ben")),
            },
            "agt_ben hears the caller",
        ),
        (
            "outside",
            ContactFact::ContactJoined {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                leg_id: leg(),
                offer_id: None,
                agent_id: None,
            },
            "the external number hears the caller",
        ),
        (
            "",
            ContactFact::ContactTransferred {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                agent_id: agent(),
                to_queue_id: None,
                to_agent_id: Some(id("agt_ben")),
                to_number: None,
            },
            "agt_anna transferred the caller to agt_ben",
        ),
        (
            "outside",
            ContactFact::ContactTransferred {
                contact_id: contact(),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                agent_id: agent(),
                to_queue_id: None,
                to_agent_id: None,
                to_number: Some(number("+4930123478")),
            },
            "agt_anna transferred the caller to +…78",
        ),
    ]
}

pub fn carriers() -> Vec<Sample<DirectoryFact>> {
    vec![
        (
            "trunks",
            DirectoryFact::OperatorDefined(Operator {
                operator_id: id("opr_meridian"),
                name: "Meridian Service GmbH".to_owned(),
                trunks: vec![
                    Trunk {
                        caller_id: Some(number("+4930555000")),
                        ..Trunk::new(id("trk_first"), "sip.example.net:5060;transport=tcp".to_owned())
                    },
                    Trunk::new(id("trk_spare"), "192.0.2.9".to_owned()),
                ],
                number_zones: vec![NumberZone {
                    prefix: "+1212".to_owned(),
                    time_zone: "America/New_York".to_owned(),
                }],
                ..samples::operator()
            }),
            "operator opr_meridian defined, months in Europe/Berlin",
        ),
        (
            "account",
            DirectoryFact::OperatorDefined(Operator {
                trunks: vec![Trunk {
                    user: "account-7".to_owned(),
                    number: Some(number("+4930555000")),
                    ..Trunk::new(id("trk_first"), "192.0.2.9".to_owned())
                }],
                operator_id: id("opr_meridian"),
                ..samples::operator()
            }),
            "operator opr_meridian defined, months in Europe/Berlin",
        ),
        (
            "carriers",
            DirectoryFact::OperatorDefined(Operator {
                trunks: vec![Trunk {
                    number_plan: Some(NumberPlan {
                        country: "7".to_owned(),
                        national_prefix: "8".to_owned(),
                        international_prefix: "810".to_owned(),
                        national: true,
                        incoming: vec![Rewrite { from: "9".to_owned(), to: "89".to_owned() }],
                        outgoing: vec![Rewrite { from: "+7800".to_owned(), to: "8800".to_owned() }],
                    }),
                    user: "account-7".to_owned(),
                    registers: true,
                    number: None,
                    weight: 3,
                    line_count: 0,
                    inbound_line_count: 0,
                    per_second_count: 0,
                    ..Trunk::new(id("trk_first"), "sip.example.net".to_owned())
                }],
                call_rules: vec![CallRule { prefix: "+7".to_owned(), allowed: true }],
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
        (
            "call_limits",
            DirectoryFact::OperatorDefined(Operator {
                call_limits: CallLimits {
                    agent_count_max: 800,
                    number_count_max: 50,
                    external_ms_max: Millis(60_000),
                },
                ..samples::operator()
            }),
            "operator opr_northwind defined, months in Europe/Berlin",
        ),
    ]
}

pub fn attempts() -> Vec<Sample<ContactFact>> {
    use trunkline_model::facts::{AbandonCause, AttemptMode, AttemptOutcome};
    let begun = ContactFact::AttemptBegun {
        contact_id: id("ctc_a1"),
        company_id: id("cmp_aurora"),
        queue_id: id("que_sales"),
        campaign_id: id("cpg_renewals"),
        lead_id: id("led_7"),
        attempt_id: id("att_a1"),
        mode: AttemptMode::Predictive,
    };
    let answered = ContactFact::AttemptAnswered {
        contact_id: id("ctc_a1"),
        attempt_id: id("att_a1"),
        rang_ms: Millis(9_500),
    };
    let failed = |retry_after_ms| ContactFact::AttemptFailed {
        contact_id: id("ctc_a1"),
        attempt_id: id("att_a1"),
        outcome: AttemptOutcome::WrongNumber,
        sip_status: Some(404),
        q850_cause: 1,
        rang: true,
        rang_ms: Millis(1_500),
        retry_after_ms,
    };
    let abandoned = ContactFact::AttemptAbandoned {
        contact_id: id("ctc_a1"),
        attempt_id: id("att_a1"),
        cause: AbandonCause::NoAgent,
    };
    let opted_out = ContactFact::OptOutHeard {
        contact_id: id("ctc_a1"),
        attempt_id: id("att_a1"),
        campaign_id: id("cpg_renewals"),
        lead_id: id("led_7"),
    };
    vec![
        ("", begun, "cpg_renewals calls led_7 (predictive)"),
        ("", answered, "the lead answered after 9.500 s"),
        ("", failed(Millis::ZERO), "the lead was not reached after 1.500 s: wrong number (SIP 404)"),
        (
            "retry-after",
            failed(Millis(120_000)),
            "the lead was not reached after 1.500 s: wrong number (SIP 404)",
        ),
        ("", abandoned, "the call was abandoned: no agent"),
        ("", opted_out, "the lead opted out"),
        (
            "",
            ContactFact::AnswerClassified {
                contact_id: id("ctc_a1"),
                answered_by: trunkline_model::facts::AnsweredBy::Machine,
            },
            "machine detection says: machine",
        ),
        (
            "",
            ContactFact::MachineMessageRequested { contact_id: id("ctc_a1"), agent_id: Some(id("agt_anna")) },
            "the message for answering machines was requested",
        ),
        (
            "",
            ContactFact::MachineMessageLeft { contact_id: id("ctc_a1") },
            "the answering machine got the whole message",
        ),
    ]
}

pub fn stand_bys() -> Vec<Sample<trunkline_model::facts::AgentFact>> {
    use trunkline_model::facts::{AgentFact, ReleaseOutcome};
    let stood_by = AgentFact::AgentStoodBy {
        agent_id: id("agt_anna"),
        offer_id: id("ofr_s1"),
        campaign_id: id("cpg_renewals"),
        company_id: id("cmp_aurora"),
        queue_id: id("que_sales"),
        token: 4_096,
        node_id: id("nod_m1"),
        expires_at: super::NOON,
    };
    let recalled = AgentFact::StandByRecalled { agent_id: id("agt_anna"), offer_id: id("ofr_s1") };
    let ended = AgentFact::StandByEnded {
        agent_id: id("agt_anna"),
        offer_id: id("ofr_s1"),
        campaign_id: id("cpg_renewals"),
        company_id: id("cmp_aurora"),
        queue_id: id("que_sales"),
        stood_ms: Millis(12_500),
        outcome: ReleaseOutcome::Completed,
    };
    vec![
        ("", stood_by, "agt_anna stands by for cpg_renewals on nod_m1"),
        ("", recalled, "agt_anna is recalled from stand-by"),
        ("", ended, "agt_anna stood by for 12.500 s: completed"),
    ]
}
