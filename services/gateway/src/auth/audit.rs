//! Records API calls in the audit log. The schemas say which: those with the option `audited`.

use std::collections::HashMap;
use std::net::IpAddr;

use parking_lot::Mutex;
use prost_reflect::DynamicMessage;
use trunkline_model::facts::AuditEntry;
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime_host::audit::{AuditTrail, describe_call};

use crate::surface::Route;

/// How often the use of a key is audited.
const KEY_NOTED_EVERY: Millis = Millis(3_600_000);

#[derive(Debug, Clone, Default)]
pub(crate) struct Actor {
    /// `person` or `key`.
    pub(crate) kind: &'static str,
    /// The login, or the name of the key.
    pub(crate) name: String,
    pub(crate) role: &'static str,
    pub(crate) address: String,
}

impl Actor {
    pub(crate) fn person(login: &str, role: &'static str, address: IpAddr) -> Self {
        Self { kind: "person", name: login.to_owned(), role, address: address.to_string() }
    }

    pub(crate) fn key(name: &str, address: IpAddr) -> Self {
        Self { kind: "key", name: name.to_owned(), role: "", address: address.to_string() }
    }

    fn entry(&self, action: &str) -> AuditEntry {
        AuditEntry {
            action: action.to_owned(),
            actor_kind: self.kind.to_owned(),
            actor: self.name.clone(),
            role: self.role.to_owned(),
            address: self.address.clone(),
            ..AuditEntry::default()
        }
    }
}

pub(crate) struct Audit {
    trail: AuditTrail,
    /// When the use of each key was last audited.
    keys: Mutex<HashMap<String, Timestamp>>,
}

impl Audit {
    pub(crate) fn new(trail: AuditTrail) -> Self {
        Self { trail, keys: Mutex::default() }
    }

    /// Audits an action that is no call of a route.
    pub(crate) fn action(&self, action: &str, actor: &Actor) {
        self.trail.note(actor.entry(action));
    }

    /// Audits that a key is in use, once an hour.
    pub(crate) fn key_used(&self, actor: &Actor, now: Timestamp) {
        let due = {
            let mut keys = self.keys.lock();
            let noted_at = keys.get(&actor.name).copied();
            let due = noted_at.is_none_or(|at| now.since(at) >= KEY_NOTED_EVERY);
            if due {
                keys.insert(actor.name.clone(), now);
            }
            due
        };
        if due {
            self.action("key_used", actor);
        }
    }

    /// Audits an answered call, if its route is audited. `answer` is absent for a file.
    pub(crate) fn call(
        &self,
        actor: &Actor,
        route: &Route,
        request: &DynamicMessage,
        answer: Option<&DynamicMessage>,
    ) {
        let Some(action) = &route.audited else { return };
        let Some(AuditEntry { company_id, subject, detail, .. }) = describe_call(request, answer) else {
            return;
        };
        self.trail.note(AuditEntry { company_id, subject, detail, ..actor.entry(action) });
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::surface::Surface;

    /// The audit entry that a call would produce.
    fn noted(rpc: &str, request: serde_json::Value, answer: serde_json::Value) -> Option<(String, String)> {
        let surface = Surface::of_schemas().unwrap();
        let route = surface.rpc(&format!("/trunkline.{rpc}")).unwrap();
        let request = DynamicMessage::deserialize(route.rpc.input(), request).unwrap();
        let answer = DynamicMessage::deserialize(route.rpc.output(), answer).unwrap();
        let it = describe_call(&request, Some(&answer))?;
        let about = format!("{} {} {}", it.company_id, it.subject, it.detail);
        route.audited.clone().map(|action| (action, about.trim_end().to_owned()))
    }

    #[test]
    fn who_looks_at_a_contact_or_changes_the_configuration_is_noted_and_who_reads_an_overview_is_not() {
        let contact = json!({"companyId": "cmp_a", "contactId": "ctc_1"});
        let seen = noted("reporting.v1.ReportingService/GetContact", contact, json!({}));
        assert_eq!(seen, Some(("contact_viewed".to_owned(), "cmp_a ctc_1".to_owned())));
        let list =
            noted("reporting.v1.ReportingService/ListContacts", json!({"companyId": "cmp_a"}), json!({}));
        assert_eq!(list, None);
        let apply = |answer| {
            noted("directory.v1.DirectoryService/ApplyDirectory", json!({"baseRevision": "4"}), answer)
        };
        let applied = Some(("configuration_applied".to_owned(), " revision 5".to_owned()));
        assert_eq!(apply(json!({"revision": "5"})), applied);
        assert_eq!(apply(json!({"revision": "4"})), None, "nothing changed");
        assert_eq!(apply(json!({"revision": "5", "problems": [{"reason": "no"}]})), None);
        let save = |result| {
            let rpc = "directory.v1.SettingsService/ChangeQualitySettings";
            noted(rpc, json!({"companyId": "cmp_a"}), json!({"result": result})).map(|it| it.1)
        };
        let proposed = save(json!({"revision": "5", "summary": "evaluation_forms", "waiting": true}));
        assert_eq!(proposed.as_deref(), Some("cmp_a revision 5 evaluation_forms; waits for approval"));
        assert_eq!(save(json!({"problems": [{"reason": "no"}]})), None);
    }

    #[test]
    fn money_and_forced_states_are_noted_with_company_amount_and_reason() {
        let document = json!({
            "invoiceId": "inv_2", "number": "NW-2", "month": "2026-11", "currency": "EUR",
            "netMicros": "100000000", "totalMicros": "119000000",
        });
        let dispute = |answer: &str, credited: i64| {
            json!({"dispute": {
                "disputeId": "dsp_1", "invoiceId": "inv_1", "claimedMicros": "2500000", "answer": answer,
                "creditedMicros": credited, "creditNoteId": "inv_2",
            }})
        };
        let correction = json!({"companyId": "cmp_a", "invoiceId": "inv_1", "reason": "wrong address"});
        let answer = json!({"companyId": "cmp_a", "disputeId": "dsp_1", "answer": "checked"});
        let claim = json!({"companyId": "cmp_a", "invoiceId": "inv_1", "contactId": "ctc_1", "claim": "paid by 4111111111111111"});
        let billing = [
            ("IssueInvoice", json!({"companyId": "cmp_a"}), json!({"invoice": document})),
            ("CancelInvoice", correction.clone(), json!({"creditNote": document})),
            ("CreditInvoice", correction, json!({"creditNote": document})),
            ("OpenDispute", claim, dispute("", 0)),
            ("AnswerDispute", answer.clone(), dispute("checked", 1_930_000)),
            ("AnswerDispute", answer, dispute("checked", 0)),
            ("WithdrawDispute", json!({"companyId": "cmp_a", "disputeId": "dsp_1"}), dispute("", 0)),
        ];
        let billing = billing.map(|(rpc, request, answer)| {
            noted(&format!("billing.v1.BillingService/{rpc}"), request, answer)
        });
        let force = json!({"agentId": "agt_anna", "presence": "PRESENCE_WANTED_NOT_READY", "notReadyReason": "lunch", "reason": "left"});
        let forced = noted("agent_state.v1.AgentStateService/ForcePresence", force, json!({}));
        let decision =
            json!({"companyId": "cmp_a", "articleId": "art_1", "version": 2, "reason": "too early"});
        let decided = noted("channels.v1.KnowledgeService/DecideArticle", decision, json!({}));
        let lines: Vec<_> = billing
            .into_iter()
            .chain([forced, decided])
            .flatten()
            .map(|(action, about)| format!("{action}: {}", about.trim()))
            .collect();
        assert_eq!(
            lines,
            [
                "invoice_issued: cmp_a inv_2 NW-2 for 2026-11: 100.00 EUR net, 119.00 EUR with VAT",
                "invoice_cancelled: cmp_a inv_1 credit note NW-2 for 2026-11: 100.00 EUR net, 119.00 EUR with VAT; reason: wrong address",
                "invoice_credited: cmp_a inv_1 credit note NW-2 for 2026-11: 100.00 EUR net, 119.00 EUR with VAT; reason: wrong address",
                "dispute_opened: cmp_a dsp_1 invoice inv_1: 2.50 net claimed; reason: paid by ************1111",
                "dispute_answered: cmp_a dsp_1 invoice inv_1: 2.50 net claimed, 1.93 credited by inv_2; reason: checked",
                "dispute_answered: cmp_a dsp_1 invoice inv_1: 2.50 net claimed, refused; reason: checked",
                "dispute_withdrawn: cmp_a dsp_1 invoice inv_1: 2.50 net claimed",
                "agent_forced: agt_anna not ready (lunch); reason: left",
                "article_decided: cmp_a art_1 version 2 rejected; reason: too early",
            ]
        );
    }

    /// Covers future routes too: every change to people, keys, money and the configuration is audited.
    #[test]
    fn every_change_that_administrators_alone_may_make_is_noted() {
        for route in &Surface::of_schemas().unwrap().routes {
            let grave = ["/v1/directory", "/v1/people", "/v1/keys", "/v1/billing"]
                .iter()
                .any(|it| route.template.starts_with(it));
            let reads = route.method == http::Method::GET || route.template.ends_with(":plan");
            if grave && !reads {
                assert!(route.audited.is_some(), "{} {}", route.method, route.template);
            }
        }
    }
}
