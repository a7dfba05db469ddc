//! Answered legs with the dialog state that another media node needs to take them over.

use trunkline_model::facts::{ContactFact, SipDialog};
use trunkline_model::vocabulary::{Millis, Party};

use super::{Sample, id};

fn dialog() -> Box<SipDialog> {
    Box::new(SipDialog {
        call_id: "1-4711@127.0.0.1".to_owned(),
        local: "<sip:+4930555010@192.0.2.1>;tag=5f3a".to_owned(),
        remote: "<sip:+4915112345678@198.51.100.7>;tag=4711".to_owned(),
        remote_target: "sip:+4915112345678@198.51.100.7:5070".to_owned(),
        route_set: vec!["<sip:198.51.100.1;lr>".to_owned()],
        cseq: 3,
        peer: "198.51.100.1:5060".to_owned(),
        transport: "TCP".to_owned(),
        behind_nat: true,
        session_id: 4_711,
        payload_type: 8,
        withheld: true,
    })
}

pub fn dialogs() -> Vec<Sample<ContactFact>> {
    vec![
        (
            "dialog",
            ContactFact::LegAnswered {
                contact_id: id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8"),
                leg_id: id("leg_01jnf9h4b2n3p4q5r6s7t8v9w0"),
                party: Party::Caller,
                agent_id: None,
                dialog: Some(dialog()),
            },
            "the leg of the caller was answered",
        ),
        (
            "dialog",
            ContactFact::OutsideConnected {
                contact_id: id("ctc_01jnf9h3zqv7e0w1m2x4k5t6r8"),
                company_id: id("cmp_aurora"),
                queue_id: id("que_aurora"),
                visit: 1,
                leg_id: id("leg_01jnf9h4b2n3p4q5r6s7t8v9w0"),
                rang_ms: Millis(4_000),
                dialog: Some(dialog()),
            },
            "connected with an external number from que_aurora, rang 4 s",
        ),
    ]
}
