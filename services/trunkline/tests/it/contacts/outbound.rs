//! Agents call customers and colleagues, from their phones and from a desktop. Tones prove who hears whom.

use serde_json::{Value, json};
use tempfile::TempDir;
use trunkline_media::sip::message::{Message, Method};

use crate::rtp::Rtp;
use crate::support::cluster::{Cluster, list, text};
use crate::support::operator::{DOCUMENT, go_ready, sign_in};
use crate::support::{hold, until};
use crate::ua::Ua;

const CUSTOMER: &str = "+4917139200001";
const FORBIDDEN: &str = "+499001234567";
/// Dials the customer on behalf of Alpha, whose number ends in the prefix.
const FOR_ALPHA: &str = "400*017139200001";

/// A phone or the carrier.
pub(super) struct Side {
    pub ua: Ua,
    pub sound: Rtp,
    user: &'static str,
    call_count: u32,
}

impl Side {
    pub async fn new(user: &'static str) -> Self {
        Self { ua: Ua::new("127.0.0.1:9".parse().unwrap()).await, sound: Rtp::new(), user, call_count: 0 }
    }

    pub async fn registered(cluster: &Cluster, user: &'static str) -> Self {
        let mut side = Self::new(user).await;
        side.ua.peer = cluster.sip();
        let register = Message::request(Method::Register, format!("sip:{}", cluster.sip()))
            .with("Via", side.ua.via())
            .with("Max-Forwards", "70")
            .with("From", format!("<sip:{user}@trunkline>;tag=phone"))
            .with("To", format!("<sip:{user}@trunkline>"))
            .with("Call-ID", user)
            .with("CSeq", "1 REGISTER")
            .with("Contact", format!("<{}>", side.ua.uri(user)));
        side.ua.with_password(register, user, &format!("test-{user}")).await;
        assert_eq!(side.ua.answer(Method::Register).await.status(), Some(200));
        side
    }

    async fn dials(&mut self, to: &str) -> Message {
        (self.call_count, self.sound) = (self.call_count + 1, Rtp::new());
        let mut invite = self.ua.invite(self.user, to, &format!("{}-{}", self.user, self.call_count));
        invite.body = self.sound.sdp();
        self.ua.with_password(invite, self.user, &format!("test-{}", self.user)).await
    }

    async fn status(&self) -> u16 {
        self.ua.answer(Method::Invite).await.status().unwrap()
    }

    async fn is_answered(&mut self, invite: &Message) {
        let ok = self.ua.answer(Method::Invite).await;
        assert_eq!(ok.status(), Some(200), "{ok:?}");
        let ack = self.ua.inside(Method::Ack, invite, &ok, 2);
        self.ua.send(&ack).await;
        self.sound.to(&ok);
    }

    pub async fn answers(&mut self) -> Message {
        let called = self.ua.request(Method::Invite).await;
        self.sound = Rtp::new();
        self.ua.answer_with(&called, self.sound.sdp()).await;
        self.ua.request(Method::Ack).await;
        self.sound.to(&called);
        called
    }

    /// Both hear each other. Then this side ends the call that it has answered.
    pub async fn talks_and_hangs_up(&mut self, called: &Message, other: &mut Self) {
        assert!(self.sound.reaches(&other.sound, 0x21) && other.sound.reaches(&self.sound, 0x35));
        let bye = self.ua.inside_called(Method::Bye, called, 1);
        self.ua.send(&bye).await;
        let bye = other.ua.request(Method::Bye).await;
        other.ua.respond(&bye, 200, false).await;
    }

    /// Dials, and gives up while the other side rings.
    async fn gives_up(&mut self, to: &str, other: &Self) {
        let invite = self.dials(to).await;
        let called = other.ua.request(Method::Invite).await;
        other.ua.respond(&called, 180, false).await;
        let mut cancel = Message::request(Method::Cancel, invite.uri().unwrap()).with("CSeq", "2 CANCEL");
        for name in ["Via", "Max-Forwards", "From", "To", "Call-ID"] {
            cancel.push(name, invite.value(&name.to_lowercase()).unwrap());
        }
        self.ua.send(&cancel).await;
        assert_eq!(self.status().await, 487);
        other.ua.request(Method::Cancel).await;
        other.ua.respond(&called, 487, false).await;
    }

    async fn finds_busy(&mut self, to: &str, other: &Self) {
        self.dials(to).await;
        let called = other.ua.request(Method::Invite).await;
        other.ua.respond(&called, 486, false).await;
        assert_eq!(self.status().await, 486);
    }
}

/// A cluster whose agents may call German numbers through a carrier.
async fn cluster(dir: &TempDir) -> (Cluster, Side) {
    cluster_of(dir, &std::fs::read_to_string(DOCUMENT).unwrap()).await
}

async fn cluster_of(dir: &TempDir, document: &str) -> (Cluster, Side) {
    let mut carrier = Side::new("carrier").await;
    let operator = format!(
        "operator:\n  trunks: [{{ id: trk_carrier, address: '{}', number_plan: {{ country: 49, national_prefix: '0' }} }}]\n  \
         agents_may_call: ['+49']\n  agents_may_not_call: ['+49 900']\n",
        carrier.ua.address
    );
    let cluster = Cluster::with_operator(&dir.path().join("data"), &[]);
    cluster.apply_text(dir.path(), &document.replace("operator:\n", &operator));
    until("the rules at the media node", || {
        let listed = cluster.get("/v1/agents/agt_1/callQueues")?;
        hold(listed["queueIds"] == json!(["que_alpha", "que_alpha-long", "que_beta"]), listed)
    });
    carrier.ua.peer = cluster.sip();
    (cluster, carrier)
}

fn comes_to(cluster: &Cluster, activity: &str) {
    until(activity, || cluster.agents().and_then(|agents| hold(agents["agt_1"] == activity, &agents)));
}

#[tokio::test]
async fn an_agents_calls_to_customers_are_billed_and_stay_out_of_the_service_level() {
    let dir = TempDir::new().unwrap();
    let (cluster, mut carrier) = cluster(&dir).await;
    let mut phone = Side::registered(&cluster, "2001").await;
    let place = |body: Value| cluster.post("/v1/agents/agt_1:call", &body);
    let for_alpha = json!({"toNumber": CUSTOMER, "queueId": "que_alpha"});
    assert!(place(for_alpha.clone()).unwrap_err().contains("signed in"));
    sign_in(&cluster, "agt_1");
    phone.dials(FOR_ALPHA).await;
    assert_eq!(phone.status().await, 403, "the agent is not ready");
    assert!(place(json!({"toNumber": CUSTOMER})).unwrap_err().contains("several companies"));
    assert!(place(json!({"toNumber": FORBIDDEN, "queueId": "que_alpha"})).unwrap_err().contains("forbids"));
    let promised =
        cluster.post("/v1/agents/agt_1/callbacks", &json!({"number": FORBIDDEN, "queueId": "que_alpha"}));
    assert!(promised.unwrap_err().contains("forbids"));

    // From a desktop, the call waits until the agent is ready.
    place(for_alpha).unwrap();
    cluster.post("/v1/agents/agt_1:goReady", &json!({})).unwrap();
    phone.answers().await;
    let called = carrier.answers().await;
    carrier.talks_and_hangs_up(&called, &mut phone).await;
    comes_to(&cluster, "ready");

    for (to, status) in
        [(CUSTOMER, 485), ("400*09001234567", 403), ("999*017139200001", 404), ("+493023125400", 403)]
    {
        phone.dials(to).await;
        assert_eq!(phone.status().await, status, "{to}");
    }
    let invite = phone.dials(FOR_ALPHA).await;
    phone.ua.until(|it| it.status() == Some(183)).await;
    let called = carrier.answers().await;
    assert!(called.uri().unwrap().starts_with(&format!("sip:{CUSTOMER}@")), "{called:?}");
    assert!(called.value("from").unwrap().contains("+493023125400"), "the customer sees Alpha: {called:?}");
    phone.is_answered(&invite).await;
    comes_to(&cluster, "talking");
    carrier.talks_and_hangs_up(&called, &mut phone).await;
    comes_to(&cluster, "ready");
    phone.finds_busy(FOR_ALPHA, &carrier).await;
    comes_to(&cluster, "ready");
    phone.gives_up(FOR_ALPHA, &carrier).await;
    comes_to(&cluster, "ready");

    until("the ends of four contacts", || {
        let contacts = cluster.contacts()?;
        let mut causes: Vec<_> = contacts.iter().map(|it| text(it, "cause")).collect();
        causes.sort_unstable();
        hold(causes == ["called_off", "completed", "completed", "not_reached"], &causes)
    });
    until("the reports", || {
        let listed = cluster.get("/v1/companies/cmp_alpha/intervals")?;
        let sum = |name| {
            list(&listed, "cells").iter().map(|it| text(it, name).parse::<u64>().unwrap()).sum::<u64>()
        };
        hold(
            ["enteredCount", "callbackCount", "outboundCount", "outboundAnsweredCount"].map(sum)
                == [0, 0, 4, 2],
            &listed,
        )
    });
    until("two priced calls", || {
        let listed = cluster.get("/v1/companies/cmp_alpha/items")?;
        hold(list(&listed, "items").len() == 2, &listed)
    });
    cluster.stop_and_verify();
}

#[tokio::test]
async fn a_do_not_call_number_is_called_only_at_its_request_or_for_another_company() {
    let dir = TempDir::new().unwrap();
    let (cluster, mut carrier) = cluster(&dir).await;
    let mut phone = Side::registered(&cluster, "2001").await;
    let (call, promise, schedule) =
        ("/v1/agents/agt_1:call", "/v1/agents/agt_1/callbacks", "/v1/companies/cmp_alpha/callbacks");
    let (placed, callback) = (
        json!({"toNumber": CUSTOMER, "queueId": "que_alpha"}),
        json!({"number": CUSTOMER, "queueId": "que_alpha"}),
    );
    sign_in(&cluster, "agt_1");

    // The entry comes while the callback waits for an agent.
    cluster.post(promise, &callback).unwrap();
    until("the company at the dialler", || {
        cluster.post("/v1/companies/cmp_alpha/do-not-call", &json!({"numbers": [CUSTOMER]}))
    });
    cluster.post("/v1/agents/agt_1:goReady", &json!({})).unwrap();
    phone.answers().await;
    phone.ua.accept(Method::Bye).await;
    comes_to(&cluster, "ready");

    let by_program = json!({"number": CUSTOMER, "queueId": "que_alpha", "author": "crm"});
    for (path, body) in [(call, &placed), (promise, &callback), (schedule, &by_program)] {
        let refused = cluster.post(path, body).unwrap_err();
        assert!(refused.contains("on the company's do-not-call list"), "{path}: {refused}");
    }
    phone.dials(FOR_ALPHA).await;
    let refused = phone.ua.answer(Method::Invite).await;
    assert!(
        refused.status() == Some(403) && refused.value("warning").unwrap().contains("do-not-call"),
        "{refused:?}"
    );

    for (path, body) in [
        (call, json!({"toNumber": CUSTOMER, "queueId": "que_beta"})),
        (call, json!({"toNumber": CUSTOMER, "queueId": "que_alpha", "customerRequested": true})),
        (promise, json!({"number": CUSTOMER, "queueId": "que_alpha", "customerRequested": true})),
    ] {
        cluster.post(path, &body).unwrap();
        phone.answers().await;
        let called = carrier.answers().await;
        carrier.talks_and_hangs_up(&called, &mut phone).await;
        comes_to(&cluster, "ready");
    }
    until("the ends of four contacts", || {
        let contacts = cluster.contacts()?;
        let mut causes: Vec<_> = contacts.iter().map(|it| text(it, "cause")).collect();
        causes.sort_unstable();
        hold(causes == ["called_off", "completed", "completed", "completed"], &causes)
    });
    let explained =
        cluster.post("/v1/companies/cmp_alpha/leads/explain", &json!({"number": CUSTOMER})).unwrap();
    let mut checks: Vec<_> = list(&explained, "callChecks")
        .iter()
        .rev()
        .map(|it| format!("{} {}", &text(it, "stage")[11..], text(it, "rule")))
        .collect();
    checks.dedup();
    assert_eq!(checks, ["DIAL do_not_call", "REQUEST do_not_call", "REQUEST ", "DIAL ", "REQUEST ", "DIAL "]);
    cluster.stop_and_verify();
}

#[tokio::test]
async fn colleagues_call_each_other_and_no_company_gets_a_contact() {
    let dir = TempDir::new().unwrap();
    let (cluster, mut carrier) = cluster(&dir).await;
    let (mut one, mut two) =
        (Side::registered(&cluster, "2001").await, Side::registered(&cluster, "2002").await);
    for (to, status) in [("2003", 480), ("2001", 403), ("zoe", 404)] {
        one.dials(to).await;
        assert_eq!(one.status().await, status, "{to}");
    }
    one.finds_busy("2002", &two).await;
    one.gives_up("2002", &two).await;
    let invite = one.dials("2002").await;
    let called = two.answers().await;
    assert!(called.value("from").unwrap().starts_with("\"One\" <sip:2001@"), "{called:?}");
    one.is_answered(&invite).await;
    let place = || cluster.post("/v1/agents/agt_1:call", &json!({"toAgentId": "agt_2"}));
    assert!(place().unwrap_err().contains("agt_1 is on a call"));
    two.talks_and_hangs_up(&called, &mut one).await;

    place().unwrap();
    let own = one.answers().await;
    two.answers().await;
    one.talks_and_hangs_up(&own, &mut two).await;
    assert_eq!(cluster.contacts().unwrap(), [Value::Null; 0]);

    // A colleague with a customer is not disturbed.
    sign_in(&cluster, "agt_2");
    go_ready(&cluster, "agt_2");
    let invite = two.dials(FOR_ALPHA).await;
    let called = carrier.answers().await;
    two.is_answered(&invite).await;
    assert!(place().unwrap_err().contains("agt_2 is on a call"));
    carrier.talks_and_hangs_up(&called, &mut two).await;
    cluster.stop();
}

#[tokio::test]
async fn an_agent_and_a_number_at_their_daily_limits_get_no_call_and_raise_alerts() {
    let dir = TempDir::new().unwrap();
    // It is about noon there, so the day does not end during the test.
    let hour = jiff::Timestamp::now().as_second() / 3_600 % 24;
    let limited = format!(
        "time_zone: Etc/GMT{:+}\n  call_limits: {{ calls_per_agent: 2, calls_per_number: 1 }}",
        hour - 12
    );
    let document =
        std::fs::read_to_string(DOCUMENT).unwrap().replacen("time_zone: Europe/Berlin", &limited, 1);
    let (cluster, carrier) = cluster_of(&dir, &document).await;
    let mut phone = Side::registered(&cluster, "2001").await;
    sign_in(&cluster, "agt_1");
    go_ready(&cluster, "agt_1");
    let place = |number: &str| {
        cluster.post("/v1/agents/agt_1:call", &json!({"toNumber": number, "queueId": "que_alpha"}))
    };
    phone.finds_busy(FOR_ALPHA, &carrier).await;
    comes_to(&cluster, "ready");
    assert!(place(CUSTOMER).unwrap_err().contains("calls_per_number"));
    phone.finds_busy("400*017139200002", &carrier).await;
    comes_to(&cluster, "ready");
    assert!(place("+4917139200003").unwrap_err().contains("calls_per_agent"));
    phone.dials("400*017139200003").await;
    assert_eq!(phone.status().await, 403);

    let alerts = |query: &str| -> Result<Vec<String>, String> {
        let answer = cluster.get(&format!("/v1/floor/alerts{query}"))?;
        let open = list(&answer, "alerts").iter().filter(|it| text(it, "acknowledgedUntilMs") == "0");
        let of_limits =
            open.filter(|it| text(it, "kind").ends_with("CALL_LIMIT")).map(|it| &it["subjects"][0]);
        Ok(of_limits.map(|it| format!("{}{}", text(it, "queueId"), text(it, "agentId"))).collect())
    };
    until("both alerts", || alerts("").and_then(|it| hold(it == ["que_alpha", "agt_1"], &it)));
    assert_eq!(alerts("?companyId=cmp_beta").unwrap(), ["agt_1"]);
    let acknowledgement =
        json!({"kind": "ALERT_KIND_AGENT_CALL_LIMIT", "agentIds": ["agt_1"], "author": "test"});
    cluster.post("/v1/floor/alerts:acknowledge", &acknowledgement).unwrap();
    until("one open alert", || alerts("").and_then(|it| hold(it == ["que_alpha"], &it)));
    cluster.stop_and_verify();
}
