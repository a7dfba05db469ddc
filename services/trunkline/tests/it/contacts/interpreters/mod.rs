//! Calls to an interpreter line that Asterisk answers, from the typed-in access codes to the invoice.

#[path = "../../../../../../loadtest/bench/src/call/asterisk/server.rs"]
mod asterisk;
mod service;

use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_media::sip::message::{Message, Method};

use self::service::{ACCOUNT, CODE, InterpretingService, NUMBER, TONE, isolated};
use super::outbound::Side;
use crate::rtp::Rtp;
use crate::support::cluster::{Cluster, ask, field, int, list, text, told, verify};
use crate::support::operator::{ALPHA, OPERATOR_KEY, document_with, go_ready, sign_in};
use crate::support::{hold, today, until};
use crate::ua::Ua;

const COMPANY: &str = "/v1/companies/cmp_alpha";
/// It does not cover the line. It is applied after the secrets, and shows when the media node has read them.
const RULE: &str = "  agents_may_call: ['+33']\n";
const WRONG_CODE: &str = "8642097532";

fn document(trunk: &str) -> String {
    let line = format!(
        "    name: Alpha GmbH
    interpreter_lines:
      - id: itp_lingua
        name: Lingua Phone
        number: '{NUMBER}'
        digits: ',{{account}}#,{{language}}#,{{code}}#'
        languages: [{{ language: es, digits: '1' }}, {{ language: uk, digits: '244' }}]
"
    );
    let operator = format!("\noperator:\n  trunks: [{{ id: trk_lingua, address: '{trunk}' }}]\n{RULE}");
    document_with(&[
        ("\noperator:\n", &operator),
        ("    name: Alpha GmbH\n", &line),
        (
            "        unit: talk_time\n        price: 0.12 EUR per minute\n        first_increment: 6s\n        increment: 6s\n",
            "        prices: [{ name: interpreters, measure: interpreter_time, price: 60 EUR per minute, increment: 1ms }]\n",
        ),
    ])
}

/// A caller and an agent in conversation, in a cluster that logs at debug level and has Asterisk as its trunk.
struct Conversation {
    cluster: Cluster,
    service: InterpretingService,
    agent: Side,
    caller: Ua,
    caller_sound: Rtp,
    /// The caller's INVITE and its 200.
    dialog: (Message, Message),
    contact_id: String,
    /// The access code that was typed in.
    code: &'static str,
}

impl Conversation {
    async fn start(dir: &Path, code: &'static str) -> Self {
        let service = InterpretingService::start(&dir.join("asterisk")).await;
        let cluster = Cluster::start(&dir.join("data"), &["--set", "telemetry.log_filter=debug"]);
        let last = document(&service.server.sip);
        cluster.apply_text(dir, &last.replace(RULE, ""));
        for (name, value) in [("account", ACCOUNT), ("code", code)] {
            let (path, body) = (format!("/v1/secrets/itp_lingua.{name}"), json!({"value": value}));
            until("the secret", || {
                ask(cluster.http(), "PUT", &path, OPERATOR_KEY, Some(&body))
                    .and_then(|it| hold(it.0 == 200, it))
            });
        }
        cluster.apply_text(dir, &last);
        until("the trunk at the media node", || {
            let listed = cluster.get("/v1/agents/agt_1/callQueues")?;
            hold(!list(&listed, "queue_ids").is_empty(), &listed)
        });
        let mut agent = Side::registered(&cluster, "2001").await;
        sign_in(&cluster, "agt_1");
        go_ready(&cluster, "agt_1");
        let (mut caller, mut caller_sound) = (Ua::new(cluster.sip()).await, Rtp::new());
        let dialog = caller.call_with("4917139200001", &ALPHA[1..], "caller", caller_sound.sdp()).await;
        caller_sound.to(&dialog.1);
        agent.answers().await;
        let mut conversation =
            Self { cluster, service, agent, caller, caller_sound, dialog, contact_id: String::new(), code };
        let call = conversation.call_when("the line at the desk", |it| {
            it["phase"] == "CALL_PHASE_TALKING" && !list(it, "interpreter_lines").is_empty()
        });
        text(&call, "contact_id").clone_into(&mut conversation.contact_id);
        conversation
    }

    #[track_caller]
    fn assert_no_code_in(&self, what: &str, shown: &str) {
        let leak = shown.lines().find(|line| line.contains(ACCOUNT) || line.contains(self.code));
        assert_eq!(leak, None, "{what} has an access code");
    }

    /// As [`Cluster::get`]. No answer may have an access code.
    fn get(&self, path: &str) -> Result<Value, String> {
        let answer = self.cluster.get(path);
        self.assert_no_code_in(path, &format!("{answer:?}"));
        answer
    }

    #[track_caller]
    fn call_when(&self, what: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        until(what, || {
            let call = self.get("/v1/agents/agt_1/call")?["call"].clone();
            hold(wanted(&call), &call).map(|()| call)
        })
    }

    #[track_caller]
    fn command(&self, verb: &str, mut body: Value) {
        body["agentId"] = "agt_1".into();
        self.cluster.post(&format!("/v1/contacts/{}:{verb}", self.contact_id), &body).unwrap();
    }

    #[track_caller]
    fn call_interpreter(&self, language: &str) {
        self.command("callInterpreter", json!({"interpreterLineId": "itp_lingua", "language": language}));
    }

    /// The caller hangs up. Gives the contact's one call to the line.
    async fn end(&mut self) -> Value {
        self.caller.bye(&self.dialog.0, &self.dialog.1).await;
        self.agent.ua.accept(Method::Bye).await;
        self.service.server.wait_for(&["core show channels"], "\n0 active channels", 1).await.unwrap();
        let contact = until("the end of the contact", || {
            let story = self.get(&format!("{COMPANY}/contacts/{}", self.contact_id))?;
            let ended = list(&story, "facts").iter().any(|it| it["name"] == "ContactEnded");
            hold(ended && int(&story["contact"], "ended_at_ms") > 0, &story)
                .map(|()| story["contact"].clone())
        });
        let [call] = list(&contact, "interpreter_calls") else { panic!("{contact}") };
        call.clone()
    }

    /// Waits until billing has the contact, and checks the reconciliation. Gives the running invoice.
    fn invoice(&self, billed_ms: i64) -> Value {
        let month = today("Europe/Berlin").strftime("%Y-%m").to_string();
        until("the end of the wrap-up", || {
            self.cluster.agents().and_then(|agents| hold(agents["agt_1"] == "ready", &agents))
        });
        self.cluster.equals_replay();
        until("the reconciliation", || {
            let statement = self.get(&format!("{COMPANY}/reconciliation?month={month}"))?;
            let sections = list(&statement, "sections").iter().filter(|it| it["source"] == "contacts");
            let rows: Vec<&Value> = sections.flat_map(|it| list(it, "rows")).collect();
            let of_kind = |kind: &'static str| rows.iter().filter(move |it| it["kind"] == kind);
            let agrees = of_kind("billed").map(|it| int(it, "duration_ms")).sum::<i64>() == billed_ms;
            let explained = of_kind("unexplained").count() == 0 && int(&statement, "unexplained_count") == 0;
            hold(agrees && explained, (billed_ms, &statement))
        });
        self.get(&format!("{COMPANY}/invoices/running")).unwrap()
    }

    /// Stops the cluster, and searches its log output, its facts and its files for the access codes.
    fn stop_and_search(self) {
        let (data, logged) = (self.cluster.data.clone(), self.cluster.logged());
        assert!(logged.contains(" DEBUG "));
        self.assert_no_code_in("the log output", &logged);
        let secrets = [ACCOUNT, self.code];
        self.cluster.stop();
        let facts = crate::privacy::readable(&data);
        assert!(facts.contains("itp_lingua.code") && !secrets.iter().any(|it| facts.contains(it)));
        assert_ne!(files_with(&data, "cmp_alpha"), "");
        assert_eq!(secrets.map(|it| files_with(&data, it)), ["", ""]);
        verify(&data);
    }
}

/// The files below `dir` that have `words`, one a line.
fn files_with(dir: &Path, words: &str) -> String {
    let (_, found, errors) = told(&Command::new("grep").args(["-rlF", words]).arg(dir).output().unwrap());
    assert_eq!(errors, "");
    found
}

/// Whether the interpreter's tone has arrived since the last look. No DTMF event (RFC 4733) may have.
fn has_tone(sound: &Rtp) -> bool {
    let payloads: Vec<Vec<u8>> = sound.come().collect();
    assert!(payloads.iter().all(|it| it.len() != 4), "a digit reached a party of the call");
    payloads.iter().any(|payload| payload.windows(TONE.len()).any(|it| it == TONE))
}

fn phase(call: &Value) -> &str {
    text(&call["consultation"], "phase").trim_start_matches("CONSULTATION_PHASE_")
}

#[test]
#[ignore = "needs TRUNKLINE_ASTERISK and a network namespace"]
fn asterisk_reads_the_access_codes_and_its_interpreter_is_heard_and_billed() {
    isolated("asterisk_reads_the_access_codes_and_its_interpreter_is_heard_and_billed", async {
        let dir = TempDir::new().unwrap();
        let mut it = Conversation::start(dir.path(), CODE).await;
        it.call_interpreter("uk");
        it.call_when("the briefing", |call| {
            assert!(!has_tone(&it.caller_sound), "the caller hears the line before Join");
            has_tone(&it.agent.sound) && phase(call) == "TALKING"
        });
        assert_eq!(it.service.entries(), [format!("{ACCOUNT} 244 {CODE}")]);

        it.command("join", json!({}));
        it.call_when("the interpreter at the caller", |call| {
            has_tone(&it.caller_sound) && phase(call) == "CONFERENCE"
        });
        let call = it.end().await;
        assert_eq!((text(&call, "line_id"), text(&call, "language")), ("itp_lingua", "uk"));
        let times =
            ["called", "answered", "joined", "ended"].map(|name| int(&call, &format!("{name}_at_ms")));
        let interpreted_ms = int(&call, "interpreted_ms");
        assert!(times[0] > 0 && times.is_sorted(), "{call}");
        // An outage does not count, and a pause of the machine can be one.
        assert!((1..=times[3] - times[2]).contains(&interpreted_ms), "{call}");

        let invoice = it.invoice(interpreted_ms);
        let [line] = list(&invoice, "lines") else { panic!("{invoice}") };
        assert_eq!(text(line, "name"), "Interpreters");
        assert_eq!((int(line, "billed_ms"), int(line, "item_count")), (interpreted_ms, 1), "{line}");
        it.stop_and_search();
    });
}

#[test]
#[ignore = "needs TRUNKLINE_ASTERISK and a network namespace"]
fn asterisk_hangs_up_on_a_wrong_code_and_the_agent_returns_to_the_caller_at_no_charge() {
    isolated("asterisk_hangs_up_on_a_wrong_code_and_the_agent_returns_to_the_caller_at_no_charge", async {
        let dir = TempDir::new().unwrap();
        let mut it = Conversation::start(dir.path(), WRONG_CODE).await;
        it.call_interpreter("es");
        assert_eq!(it.service.entries(), [format!("{ACCOUNT} 1 {WRONG_CODE}")]);
        let call = it.call_when("the end of the consultation", |call| call["consultation"].is_null());
        assert_eq!((text(&call, "phase"), field(&call, "held")), ("CALL_PHASE_TALKING", &json!(false)));
        assert!(!has_tone(&it.agent.sound) && !has_tone(&it.caller_sound));
        assert!(it.agent.sound.reaches(&it.caller_sound, 0x21));
        assert!(it.caller_sound.reaches(&it.agent.sound, 0x35));

        let call = it.end().await;
        assert!(int(&call, "answered_at_ms") > 0 && int(&call, "ended_at_ms") > 0, "{call}");
        assert_eq!((int(&call, "joined_at_ms"), int(&call, "interpreted_ms")), (0, 0), "{call}");
        let invoice = it.invoice(0);
        assert_eq!((list(&invoice, "lines").len(), int(&invoice, "total_micros")), (0, 0), "{invoice}");
        it.stop_and_search();
    });
}
