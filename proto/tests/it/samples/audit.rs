use trunkline_model::facts::{AuditChain, AuditEntry, AuditFact};

use super::{NOON, Sample};

pub fn audit() -> Vec<Sample<AuditFact>> {
    let viewed = AuditEntry {
        source: "nod_g1/gateway".to_owned(),
        note_number: 7,
        at: NOON,
        action: "contact_viewed".to_owned(),
        actor_kind: "person".to_owned(),
        actor: "sam".to_owned(),
        role: "supervisor".to_owned(),
        address: "10.1.2.3".to_owned(),
        company_id: "cmp_aurora".to_owned(),
        subject: "ctc_a".to_owned(),
        detail: String::new(),
    };
    let issued = AuditEntry {
        action: "invoice_issued".to_owned(),
        subject: "inv_a".to_owned(),
        detail: "NW-000003 for 2026-11: 119.00 EUR".to_owned(),
        ..viewed.clone()
    };
    let refused = AuditEntry {
        source: "nod_g1/gateway".to_owned(),
        note_number: 8,
        at: NOON,
        action: "sign_in_refused".to_owned(),
        actor_kind: "person".to_owned(),
        ..AuditEntry::default()
    };
    let entry = |number, entry| {
        let chain = AuditChain { number, digest: "89ab".repeat(16), broken: None };
        AuditFact::ActionAudited(chain.next(entry))
    };
    vec![
        ("", entry(811, viewed), "entry 812: contact viewed of cmp_aurora by a person"),
        ("bare", entry(812, refused), "entry 813: sign in refused by a person"),
        ("detailed", entry(813, issued), "entry 814: invoice issued of cmp_aurora by a person"),
    ]
}
