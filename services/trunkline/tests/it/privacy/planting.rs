//! Plants the markers of `markers.rs`, as callers, customers and staff would.

use std::path::Path;

use hmac::{Hmac, KeyInit as _, Mac as _};
use jiff::ToSpan as _;
use serde_json::{Value, json};
use sha2::Sha256;
use tokio::runtime::Runtime;
use trunkline_media::sip::message::Method;

use super::{BEN, DAY_MS, comes_to, nth_fact};
use crate::inboxes::provider::{Provider, call_webhook};
use crate::rtp::Rtp;
use crate::support::cluster::{Cluster, facts, list, text};
use crate::support::operator::{ALPHA, Answer, at_work};
use crate::support::{hold, until};
use crate::ua::Ua;

const CALLER: &str = "+4917177700101";
const WHATSAPP: &str = "+4917177700104";
const CALLBACK: &str = "+4917177700105";
pub(super) const SUPPRESSED: &str = "+4917177700107";
const EMAIL: &str = "marker-email@example.org";
/// Every secret of the WhatsApp inbox.
const SECRET: &str = "secret";
pub const PROOF: &str = "web form 4711";

pub fn company(path: &str) -> String {
    format!("/v1/companies/cmp_alpha/{path}")
}

/// The ways to the markers.
#[derive(Default)]
pub struct Planted {
    /// What a request for access or erasure names, each with the number of its contacts.
    pub addresses: Vec<(String, i64)>,
    /// The routes that show markers.
    pub paths: Vec<String>,
}

/// Starts a cluster and plants every marker. `dir` is for files that are not the cluster's.
pub fn plant(data: &Path, dir: &Path) -> (Cluster, Planted) {
    for name in ["token", "app_secret", "verify_token"] {
        std::fs::write(dir.join(format!("inb_whatsapp.{name}")), SECRET).unwrap();
    }
    let provider = Provider::start(|request, _| match request.path.as_str() {
        "/crm" => (200, json!({"answer": "marker-answer"}).to_string()),
        "/model" => (200, completion(&request.body)),
        _ => (200, json!({"messages": [{"id": "wamid.1"}]}).to_string()),
    });
    let model = format!("quality.llm.url={}/model", provider.url);
    let secrets = format!("channels.secret_dir={}", dir.display());
    let settings = [
        secrets.as_str(),
        model.as_str(),
        "channels.allowed_networks=127.0.0.1/32",
        "media.lookup_networks=127.0.0.1/32",
    ];
    let cluster =
        Cluster::start(data, &settings.into_iter().flat_map(|it| ["--set", it]).collect::<Vec<_>>());
    let runtime = Runtime::new().unwrap();
    let carrier = runtime.block_on(Ua::new(cluster.sip()));
    let today = crate::support::today("UTC");
    let document = include_str!("operator.yaml")
        .replace("$CARRIER", &carrier.address.to_string())
        .replace("$PROVIDER", &provider.url)
        .replace("$MAIL", provider.url.trim_start_matches("http://"))
        .replace("$YESTERDAY", &(today - 1.days()).to_string())
        .replace("$LATER", &(today + 7.days()).to_string());
    cluster.apply_text(dir, &document);
    until("the company at reporting", || cluster.get(&company("erasures")));
    until("the agent", || hold(cluster.agents()?.len() == 1, "none"));

    let _phone = at_work(&cluster, dir, "agt_1", &[Answer::Talk]);
    let mut planter = Planter { cluster: &cluster, planted: Planted::default() };
    let contact_id = planter.call(&runtime, &carrier);
    planter.evaluation(&contact_id);
    planter.whatsapp();
    planter.offline_form();
    planter.drafts();
    planter.post("/v1/agents/agt_1:signOut", &json!({}));
    planter.contacts_of_programs();
    planter.campaign();
    let planted = planter.planted;
    (cluster, planted)
}

/// A model that gives a conversation the points that its customer names.
fn completion(request: &str) -> String {
    let verdict = if request.contains("marker-quotation 3") { "3" } else { "0" };
    let tone = json!({"line": 1, "quotation": "marker-quotation", "verdict": verdict});
    let content = json!({"summary": "marker-summary", "tone": tone}).to_string();
    json!({"choices": [{"message": {"content": content}}]}).to_string()
}

struct Planter<'a> {
    cluster: &'a Cluster,
    planted: Planted,
}

impl Planter<'_> {
    /// Repeats the request until its service has read the facts that it needs.
    #[track_caller]
    fn post(&self, path: &str, body: &Value) -> Value {
        until(path, || self.cluster.post(path, body))
    }

    fn close(&self, contact_id: &str) {
        self.post(&company(&format!("contacts/{contact_id}:close")), &json!({}));
    }

    /// A forwarded call passes the IVR, gets a note and a script's answers, and is transferred to an external number.
    fn call(&mut self, runtime: &Runtime, carrier: &Ua) -> String {
        let (mut caller, mut sound) =
            (runtime.block_on(Ua::at("127.0.0.77", self.cluster.sip())), Rtp::new());
        let address = caller.address;
        let mut invite = caller
            .invite(&CALLER[1..], &ALPHA[1..], "17177700101-marker-call-id")
            .with("Diversion", "<sip:+4917177700102@carrier.example>")
            .with("Record-Route", format!("<sip:marker-route@{address};lr>"));
        invite.set("From", format!("<sip:{}@{address}>;tag=marker-from", &CALLER[1..]));
        invite.set("To", format!("\"marker-to\" <sip:{}@{}>", &ALPHA[1..], caller.peer));
        invite.set("Contact", format!("<sip:marker-contact@{address}>"));
        invite.body = sound.sdp();
        let ok = runtime.block_on(caller.establish(&invite));
        sound.to(&ok);
        let contact_id = nth_fact(self.cluster, "PromptStarted", 1);
        "90817263".chars().for_each(|digit| sound.press(digit.to_string().parse().unwrap()));
        nth_fact(self.cluster, "RecordingStarted", 1);
        comes_to(self.cluster, "agt_1", "talking");
        self.post("/v1/agents/agt_1:noteContact", &json!({"note": "marker-note"}));
        self.post(
            &format!("/v1/agents/agt_1/contacts/{contact_id}:saveScriptAnswers"),
            &json!({"scriptId": "scr_order", "page": "order", "answers": [{"field": "wish", "value": "marker-script"}]}),
        );
        let transfer = json!({"agentId": "agt_1", "toNumber": "+4917177700103"});
        self.post(&format!("/v1/contacts/{contact_id}:transfer"), &transfer);
        let called = runtime.block_on(carrier.request(Method::Invite));
        let _outside = runtime.block_on(carrier.pick_up(&called, Rtp::new()));
        nth_fact(self.cluster, "OutsideConnected", 1);
        runtime.block_on(caller.bye(&invite, &ok));
        runtime.block_on(carrier.accept(Method::Bye));
        nth_fact(self.cluster, "ContactEnded", 1);
        self.planted.addresses.push((CALLER.to_owned(), 1));
        self.planted.paths.extend([company("contacts"), company(&format!("contacts/{contact_id}"))]);
        contact_id
    }

    /// The call is scored, coached, appealed and corrected, and is the example of a trial's defect.
    fn evaluation(&mut self, contact_id: &str) {
        let assigned = self.post(&company(&format!("contacts/{contact_id}/assignments")), &json!({}));
        let evaluation_id = text(&assigned["evaluation"], "evaluation_id");
        let path = company(&format!("contacts/{contact_id}/assignments/{evaluation_id}"));
        let assessment = json!({
            "answers": [{"key": "tone", "pointCount": 1}], "feedback": "marker-feedback",
            "marks": [{"recording": 1, "key": "tone", "comment": "marker-mark"}],
        });
        self.post(
            &format!("{path}:submit"),
            &json!({"author": "sven", "released": true, "assessment": assessment}),
        );
        self.post(&format!("{path}:coach"), &json!({"author": "sven", "comment": "marker-coaching"}));
        let appeal = json!({"keys": ["tone"], "comment": "marker-appeal"});
        self.post(&format!("/v1/agents/agt_1/evaluations/{evaluation_id}:appeal"), &appeal);
        let decision = json!({"author": "vera", "answers": [{"key": "tone", "pointCount": 2}], "comment": "marker-decision"});
        self.post(&format!("{path}:decide"), &decision);
        let correction = json!({
            "author": "vera", "baseRevision": 2, "answers": [{"key": "tone", "pointCount": 3}], "comment": "marker-correction",
        });
        self.post(&format!("{path}:correct"), &correction);
        let defect = json!({
            "defectId": "dfc_1", "severity": "DEFECT_SEVERITY_BLOCKING", "title": "Tone", "author": "sven",
            "examples": [{"contactId": contact_id, "comment": "marker-example"}],
        });
        self.post(&company("trial/defects"), &defect);
        self.post(
            &company("trial/defects/dfc_1:update"),
            &json!({"author": "sven", "comment": "marker-defect"}),
        );
        self.planted.paths.extend([path, company("trial")]);
    }

    fn whatsapp(&mut self) {
        let message = json!({
            "id": "w1", "from": &WHATSAPP[1..], "from_user_id": "DE.1", "type": "text", "text": {"body": "Hello"},
            "timestamp": jiff::Timestamp::now().as_second().to_string(),
        });
        let value = json!({"metadata": {"phone_number_id": "17"}, "messages": [message]});
        let body = json!({"entry": [{"changes": [{"value": value}]}]}).to_string();
        let mac = Hmac::<Sha256>::new_from_slice(SECRET.as_bytes()).unwrap().chain_update(&body);
        let signature = format!("sha256={}", hex::encode(&mac.finalize().into_bytes()[..]));
        self.send("/inboxes/inb_whatsapp/webhook", ("X-Hub-Signature-256", &signature), &body);
        self.reply(
            json!({"template": {"template": "again", "language": "en", "parameters": ["marker-parameter"]}}),
        );
        self.planted.addresses.push((WHATSAPP.to_owned(), 1));
    }

    /// A web chat's offline form opens a thread of e-mails, in which a reply can have a Cc.
    fn offline_form(&mut self) {
        let message = json!({"id": "one", "text": "Hello", "email": EMAIL, "offline": true, "pageUrl": "https://shop.example/marker-page"});
        self.send(
            "/chat/inb_site/messages",
            ("X-Visitor-Token", "the-token-of-one-visitor"),
            &message.to_string(),
        );
        let mail =
            json!({"to": ["marker-recipient@example.org"], "bcc": [EMAIL], "html": "<b>marker-html</b>"});
        self.reply(json!({"cc": ["marker-cc@example.org"], "mail": mail}));
        self.planted.addresses.push((EMAIL.to_owned(), 1));
    }

    /// A customer's chats are evaluated until a draft is shown, because only then is its quotation stored. The last is summarised.
    fn drafts(&mut self) {
        let address = "regular@example.org";
        let chat = |nth: i64| {
            let points = 3 * (nth % 2);
            let message = json!({"externalId": format!("m{nth}"), "address": address, "text": format!("marker-quotation {points}")});
            let posted = self.post(&company("inboxes/inb_app/messages"), &message);
            let contact_id = text(&posted, "contact_id");
            self.post(&format!("/v1/contacts/{contact_id}:take"), &json!({"agentId": "agt_1"}));
            self.close(contact_id);
            let contact = company(&format!("contacts/{contact_id}"));
            let assigned = self.post(&format!("{contact}/assignments"), &json!({}));
            let path = format!("{contact}/assignments/{}", text(&assigned["evaluation"], "evaluation_id"));
            let assessment = json!({"answers": [{"key": "tone", "pointCount": points}]});
            // The next message must not join this contact.
            until("the end of the contact at channels", || {
                let thread =
                    self.cluster.get(&company(&format!("threads/{}", text(&posted, "thread_id"))))?;
                hold(thread["thread"]["state"] == "THREAD_STATE_FINISHED", thread)
            });
            (contact, path, json!({"author": "sven", "released": true, "assessment": assessment}))
        };
        let ready = |path: &str| {
            until(path, || {
                self.cluster
                    .get(path)
                    .and_then(|it| hold(it.to_string().contains("STATE_READY"), &it).map(|()| it))
            })
        };
        let mut count = 50;
        for (_, path, scores) in (0..count).map(chat) {
            self.post(&format!("{path}:submit"), &scores);
        }
        let paths = loop {
            let (contact, path, _) = chat(count);
            count += 1;
            let paths = [format!("{path}/draft"), format!("{contact}/summary")];
            if !list(&ready(&paths[0]), "answers").is_empty() {
                break paths;
            }
            assert!(count < 100, "no draft is shown");
        };
        self.post(&paths[1], &json!({}));
        ready(&paths[1]);
        self.planted.addresses.push((address.to_owned(), count));
        self.planted.paths.extend(paths);
    }

    fn send(&self, path: &str, header: (&str, &str), body: &str) {
        until(path, || {
            let answer = call_webhook(self.cluster.http(), path, header, body);
            hold(answer.0 == 200, answer)
        });
    }

    /// The agent replies in the newest thread, whose contact is then closed.
    fn reply(&mut self, mut reply: Value) {
        let all = facts(&self.cluster.data, "threads").unwrap();
        let opened = all.iter().rfind(|it| text(it, "name") == "ThreadOpened").unwrap();
        let path = company(&format!("threads/{}", text(opened, "stream")));
        let thread = until("the agent to get the contact", || {
            let thread = self.cluster.get(&path)?["thread"].clone();
            let take = format!("/v1/contacts/{}:take", text(&thread, "contact_id"));
            self.cluster.post(&take, &json!({"agentId": "agt_1"})).map(|_| thread)
        });
        reply["lastSeenNumber"] = thread["lastNumber"].clone();
        let contact_id = text(&thread, "contact_id");
        self.post(&format!("/v1/agents/agt_1/contacts/{contact_id}:reply"), &reply);
        self.close(contact_id);
        self.planted.paths.push(path);
    }

    /// An app's message, a callback and a ticket. Ben's callback is another person's, and stays.
    fn contacts_of_programs(&mut self) {
        let message = json!({
            "externalId": "marker-external-id", "address": "marker-address", "name": "marker-name", "subject": "marker-subject",
            "text": "marker-text", "files": [{"fileName": "marker-file", "content": "bWFya2VyLWZpbGU="}],
        });
        let message = self.post(&company("inboxes/inb_app/messages"), &message);
        let due_at_ms = jiff::Timestamp::now().as_millisecond() + DAY_MS;
        let [callback, _] = [CALLBACK, BEN].map(|number| {
            let body =
                json!({"queueId": "que_calls", "number": number, "dueAtMs": due_at_ms, "author": "crm"});
            self.post(&company("callbacks"), &body)
        });
        let ticket = json!({
            "queueId": "que_chat", "reference": "marker-reference", "subject": "marker-ticket",
            "link": "https://crm.example/marker-link", "author": "crm",
        });
        let ticket = self.post(&company("contacts"), &ticket);
        let [of_message, callback, ticket] = [&message, &callback, &ticket].map(|it| text(it, "contact_id"));
        [of_message, callback, ticket].into_iter().for_each(|it| self.close(it));
        self.planted.addresses.extend(["marker-address", CALLBACK, ticket].map(|it| (it.to_owned(), 1)));
        self.planted.paths.extend([callback, ticket].map(|it| company(&format!("contacts/{it}"))));
        self.planted.paths.push(company(&format!("threads/{}", text(&message, "thread_id"))));
    }

    /// A lead that its e-mail column leads to, and a number with a do-not-call entry and a withdrawn consent.
    fn campaign(&mut self) {
        let lead = json!({"values": {"phone": "+4917177700106", "email": EMAIL, "name": "marker-cell"}});
        let added = self.post(&company("campaigns/cpg_alpha/leads"), &json!({"leads": [lead]}));
        self.post(&company("do-not-call"), &json!({"numbers": [SUPPRESSED]}));
        self.post(&company("consents"), &json!({"number": SUPPRESSED, "granted": false, "proof": PROOF}));
        self.planted.addresses.push((SUPPRESSED.to_owned(), 0));
        let rows = format!("campaigns/cpg_alpha/lists/{}/rows", text(&added["list"], "list_id"));
        self.planted.paths.extend([company(&rows), company("do-not-call")]);
    }
}
