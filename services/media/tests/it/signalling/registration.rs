//! Phones register: with a right, a wrong, a stale and a replayed answer. Registrations are listed, refreshed and
//! removed.

use crate::support;

use md5::{Digest as _, Md5};
use support::ua::Ua;
use support::*;
use trunkline_media::MediaConfig;
use trunkline_media::sip::fields::split_list;
use trunkline_media::sip::message::{Message, Method};
use trunkline_media::sip::outbound::contact_of;
use trunkline_model::facts::{AgentFact, DirectoryFact, Operator, Trunk};
use trunkline_model::vocabulary::{Cell, Timestamp};
use trunkline_runtime_log::ReadFrom;
use trunkline_runtime_log::facts::FactReader;

pub(crate) struct Phone {
    ua: Ua,
    cseq: u32,
}

fn hash(sha256: bool, text: &str) -> String {
    if sha256 { hex::encode(sha2::Sha256::digest(text)) } else { hex::encode(Md5::digest(text)) }
}

fn challenge_param(challenge: &str, name: &str) -> String {
    let rest = challenge.strip_prefix("Digest ").unwrap();
    let prefix = format!("{name}=");
    let part = split_list(rest).into_iter().find_map(|part| part.strip_prefix(&prefix).map(str::to_owned));
    part.unwrap_or_default().trim_matches('"').to_owned()
}

/// The value of Authorization that answers a challenge.
fn credentials(challenge: &str, user: &str, password: &str, nc: u32) -> String {
    let sha256 = challenge_param(challenge, "algorithm") == "SHA-256";
    let nonce = challenge_param(challenge, "nonce");
    let ha1 = hash(sha256, &format!("{user}:trunkline:{password}"));
    let ha2 = hash(sha256, "REGISTER:sip:trunkline");
    let response = hash(sha256, &format!("{ha1}:{nonce}:{nc:08x}:abc:auth:{ha2}"));
    let algorithm = if sha256 { "SHA-256" } else { "MD5" };
    format!(
        "Digest username=\"{user}\", realm=\"trunkline\", nonce=\"{nonce}\", uri=\"sip:trunkline\", \
         response=\"{response}\", algorithm={algorithm}, cnonce=\"abc\", qop=auth, nc={nc:08x}"
    )
}

impl Phone {
    pub(crate) async fn new(node: &Node) -> Self {
        Self::of(Ua::new(node.sip).await)
    }

    pub(crate) fn of(ua: Ua) -> Self {
        Self { ua, cseq: 0 }
    }

    /// Registers with the right password; gives the final status.
    pub(crate) async fn register_anna(&mut self) -> Option<u16> {
        let contact = format!("<{}>", self.ua.uri("anna"));
        self.register_at(&contact).await.status()
    }

    /// Registers with the right password for an hour.
    pub(crate) async fn register_at(&mut self, contact: &str) -> Message {
        let challenge = self.challenge().await;
        let answer = credentials(&challenge, "anna", ANNA_PASSWORD, 1);
        self.register(&[("Authorization", &answer), ("Contact", contact), ("Expires", "3600")]).await
    }

    /// The phone, which can be called now.
    pub(crate) fn into_ua(self) -> Ua {
        self.ua
    }

    async fn register(&mut self, more: &[(&str, &str)]) -> Message {
        self.cseq += 1;
        let mut request = Message::request(Method::Register, "sip:trunkline")
            .with("Via", self.ua.via())
            .with("From", "<sip:anna@trunkline>;tag=phone")
            .with("To", "<sip:anna@trunkline>")
            .with("Call-ID", "registration")
            .with("CSeq", format!("{} REGISTER", self.cseq));
        for (name, value) in more {
            request.push(name, *value);
        }
        self.ua.exchange(&request).await
    }

    async fn challenge(&mut self) -> String {
        let answer = self.register(&[]).await;
        assert_eq!(answer.status(), Some(401));
        let challenges: Vec<&str> = answer.values("www-authenticate").collect();
        assert_eq!(challenges.len(), 1, "some phones refuse several");
        challenges[0].to_owned()
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_phone_registers_with_either_hash_and_with_nothing_else() {
    let (_world, node) = World::with_node().await;
    let mut phone = Phone { ua: Ua::new(node.sip).await, cseq: 0 };
    let contact = format!("<sip:anna@{}>", phone.ua.address);
    // A phone that comes again without an answer does not know the first hash.
    for algorithm in ["MD5", "SHA-256"] {
        let challenge = phone.challenge().await;
        assert_eq!(challenge_param(&challenge, "algorithm"), algorithm);
        if algorithm == "MD5" {
            continue;
        }
        let good = credentials(&challenge, "anna", ANNA_PASSWORD, 1);
        let answer =
            phone.register(&[("Authorization", &good), ("Contact", &contact), ("Expires", "60")]).await;
        assert_eq!(answer.status(), Some(200));
    }
    let challenge = phone.challenge().await;
    let good = credentials(&challenge, "anna", ANNA_PASSWORD, 1);
    let bad = credentials(&challenge, "anna", "guess", 1);
    let other = credentials(&challenge, "berta", ANNA_PASSWORD, 1);
    for wrong in [bad.as_str(), other.as_str(), "Basic YTpi", "Digest nonsense"] {
        let answer = phone.register(&[("Authorization", wrong), ("Contact", &contact)]).await;
        assert_eq!(answer.status(), Some(403), "{wrong}");
    }
    let answer = phone.register(&[("Authorization", &good), ("Contact", &contact), ("Expires", "60")]).await;
    assert_eq!(answer.status(), Some(200));
    assert_eq!(answer.list("contact"), [format!("{contact};expires=60")]);
    let replayed = phone.register(&[("Authorization", &good), ("Contact", &contact)]).await;
    assert_eq!(replayed.status(), Some(401));
    assert!(replayed.value("www-authenticate").unwrap().contains("stale=true"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restarted_phone_takes_its_own_place_and_one_behind_a_nat_is_called_where_it_came_from() {
    let (world, node) = World::with_node().await;
    let mut phone = Phone { ua: Ua::new(node.sip).await, cseq: 0 };
    let challenge = phone.challenge().await;
    let mut count = 0;
    let mut auth = || {
        count += 1;
        credentials(&challenge, "anna", ANNA_PASSWORD, count)
    };
    for port in [5062, 5064, 5066] {
        let contact = format!("<sip:anna@127.0.0.1:{port}>;reg-id=1;+sip.instance=\"<urn:uuid:1>\"");
        let answer = phone.register(&[("Authorization", &auth()), ("Contact", &contact)]).await;
        let listed = answer.list("contact");
        assert_eq!(listed.len(), 1, "{listed:?}");
        assert!(listed[0].starts_with(&format!("<sip:anna@127.0.0.1:{port}>")), "{listed:?}");
    }
    let hidden = "<sip:anna@192.0.2.7:5060>";
    let answer = phone.register(&[("Authorization", &auth()), ("Contact", hidden)]).await;
    assert!(answer.list("contact").iter().any(|it| it.starts_with(hidden)), "it sees its own address");
    let mut agents = FactReader::<AgentFact>::open(&world.log, Cell(0), ReadFrom::Start).await.unwrap();
    let expected = format!("sip:anna@192.0.2.7:5060;received={}", phone.ua.address);
    let found = async {
        loop {
            for fact in agents.next().await.unwrap().outcome.facts {
                if matches!(&fact.fact, AgentFact::DeviceRegistered { contact_uri, .. } if contact_uri.starts_with(&expected))
                {
                    return;
                }
            }
        }
    };
    tokio::time::timeout(PATIENCE, found).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bindings_are_bounded_listed_and_taken_back() {
    let (world, node) = World::with_node().await;
    let mut phone = Phone { ua: Ua::new(node.sip).await, cseq: 0 };
    let contact = format!("<sip:anna@{}>", phone.ua.address);
    let challenge = phone.challenge().await;
    let mut count = 0;
    let mut auth = || {
        count += 1;
        credentials(&challenge, "anna", ANNA_PASSWORD, count)
    };
    let brief = phone.register(&[("Authorization", &auth()), ("Contact", &contact), ("Expires", "5")]).await;
    assert_eq!((brief.status(), brief.value("min-expires")), (Some(423), Some("10")));
    let long =
        phone.register(&[("Authorization", &auth()), ("Contact", &contact), ("Expires", "999999")]).await;
    assert_eq!(long.list("contact"), [format!("{contact};expires=3600")]);
    for nonsense in ["*", "<mailto:x@y>", "<sip:>"] {
        let answer = phone.register(&[("Authorization", &auth()), ("Contact", nonsense)]).await;
        assert_eq!(answer.status(), Some(400), "{nonsense}");
    }
    let clear = phone.register(&[("Authorization", &auth()), ("Contact", &contact), ("Expires", "0")]).await;
    assert_eq!((clear.status(), clear.list("contact").len()), (Some(200), 0));

    let mut agents = FactReader::<AgentFact>::open(&world.log, Cell(0), ReadFrom::Start).await.unwrap();
    let mut told = Vec::new();
    let read = async {
        while told.len() < 2 {
            told.extend(agents.next().await.unwrap().outcome.facts.into_iter().map(|f| f.fact));
        }
    };
    tokio::time::timeout(PATIENCE, read).await.unwrap();
    let uri = format!("sip:anna@{}", phone.ua.address);
    assert!(
        matches!(&told[0], AgentFact::DeviceRegistered { contact_uri, .. } if contact_of(contact_uri) == uri)
    );
    assert!(matches!(&told[1], AgentFact::DeviceUnregistered { .. }));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_registers_at_a_carrier_with_its_password_and_takes_that_back_when_it_stops() {
    let mut carrier = Ua::new("127.0.0.1:9".parse().unwrap()).await;
    let world = World::with_key_store().await;
    let trunk = Trunk {
        user: "northwind".to_owned(),
        registers: true,
        ..Trunk::new(id("trk_carrier"), carrier.address.to_string())
    };
    let operator = Operator { trunks: vec![trunk], ..trunkline_model::samples::operator() };
    world.revise(3, vec![DirectoryFact::OperatorDefined(operator.clone())]).await;
    let passwords = tempfile::tempdir().unwrap();
    std::fs::write(passwords.path().join("trk_carrier"), "hush\n").unwrap();
    let config = MediaConfig { trunk_password_dir: passwords.path().to_owned(), ..world.config() };
    let node = world.start(config).await;
    carrier.peer = node.sip;
    let register = async |password: &str| {
        let asked = carrier.request(Method::Register).await;
        let challenge = Message::response(&asked, 401, "carrier")
            .with("WWW-Authenticate", "Digest realm=\"carrier\", nonce=\"n\", qop=\"auth\"");
        carrier.send(&challenge).await;
        let proved = carrier.request(Method::Register).await;
        let proof = proved.value("authorization").unwrap_or_default();
        assert!(proof.contains("username=\"northwind\""), "{proved:?}");
        let cnonce = proof.split_once("cnonce=\"").unwrap().1.split('"').next().unwrap();
        let [ha1, ha2] =
            [format!("northwind:carrier:{password}"), format!("REGISTER:{}", proved.uri().unwrap())]
                .map(|it| hash(false, &it));
        assert!(
            proof.contains(&hash(false, &format!("{ha1}:n:00000001:{cnonce}:auth:{ha2}"))),
            "{password}: {proof}"
        );
        carrier.respond(&proved, 200, false).await;
        (proved.value("contact").unwrap().to_owned(), proved.value("expires").unwrap().to_owned())
    };
    let (contact, expires) = register("hush").await;
    assert_eq!(expires, "600");

    // A password that is typed in replaces the file at once.
    let (name, author) = ("trk_carrier.password".to_owned(), "ada".to_owned());
    let sealed = world.keys().seal_secret(&name, "typed").await.unwrap();
    world
        .revise(4, vec![DirectoryFact::SecretStored { name, sealed, author, stored_at: Timestamp(0) }])
        .await;
    assert_eq!(register("typed").await, (contact.clone(), expires));
    for (revision, operator, expires) in
        [(5, trunkline_model::samples::operator(), "0"), (6, operator, "600")]
    {
        world.revise(revision, vec![DirectoryFact::OperatorDefined(operator)]).await;
        assert_eq!(
            register("typed").await.1,
            expires,
            "a removed trunk is unregistered, and registers when it is back"
        );
    }
    node.shutdown.begin();
    assert_eq!(register("typed").await, (contact, "0".to_owned()));
    node.served.await.unwrap().unwrap();
}
