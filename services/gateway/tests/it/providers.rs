//! People sign in through identity providers: a real one, and a mock.
use crate::support;

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use axum::Router;
use axum::extract::State;
use axum::routing::{get, post};
use parking_lot::Mutex;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use support::{Answer, Scene};
use trunkline_gateway::GatewayConfig;
use trunkline_model::facts::{Person, Role};
use trunkline_model::samples::person;

use crate::session::{PASSWORD, head, portal, sign_in};

/// The portal's public address. Browsers would go there; the tests use the real address.
const PORTAL: &str = "http://portal.test";

fn config(issuer: &str) -> GatewayConfig {
    config_with(issuer, &json!({}))
}

/// With these settings of the provider in place of the usual ones.
fn config_with(issuer: &str, settings: &Value) -> GatewayConfig {
    let mut provider = json!({
        "id": "corp", "name": "Corporate login", "issuer": issuer, "client_id": "trunkline", "client_secret": "hush",
        "role_claim": "groups", "roles": {"clients": "manager"},
        "company_claim": "groups", "companies": {"aurora-staff": "cmp_aurora"},
    });
    overlay(&mut provider, settings);
    GatewayConfig {
        public_address: PORTAL.to_owned(),
        providers: vec![serde_json::from_value(provider).unwrap()],
        ..GatewayConfig::default()
    }
}

/// Sets the members of `changes` in `object`; null deletes one.
fn overlay(object: &mut Value, changes: &Value) {
    let object = object.as_object_mut().unwrap();
    object.extend(changes.as_object().unwrap().clone());
    object.retain(|_, value| !value.is_null());
}

fn cookies(answer: &Answer) -> String {
    answer
        .headers
        .get("set-cookie")
        .map(|it| format!("cookie: {}\r\n", it.split(';').next().unwrap()))
        .unwrap_or_default()
}

/// Starts a sign-in at the gateway; returns the redirect and the cookie of the pending sign-in.
async fn start(scene: &Scene) -> (String, String) {
    let answer = scene.raw(&head("GET", "/session/start?provider=corp&to=/floor", "", "")).await;
    assert_eq!(answer.status, 302, "{answer:?}");
    (answer.headers["location"].clone(), cookies(&answer))
}

fn parameters(address: &str) -> BTreeMap<String, String> {
    let query = address.split_once('?').unwrap_or_else(|| panic!("no query in {address}")).1;
    form_urlencoded::parse(query.as_bytes()).into_owned().collect()
}

/// The certified provider of `tests/peers`. It ends with its standard input, also when the test is killed.
struct Real {
    process: Child,
    address: String,
    /// Kept open: a provider that cannot print ends.
    _said: BufReader<ChildStdout>,
}

impl Real {
    fn start() -> Self {
        let modules = std::env::var_os("TRUNKLINE_PROVIDER").filter(|it| !it.is_empty());
        let modules = modules
            .expect("TRUNKLINE_PROVIDER is not set: run ./dev test, or services/gateway/tests/peers/ready");
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/peers/provider.js");
        let mut command = Command::new("node");
        command.arg(script).arg(modules).arg(format!("{PORTAL}/session/callback"));
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut line = String::new();
        let mut said = BufReader::new(process.stdout.take().unwrap());
        said.read_line(&mut line).unwrap();
        let port: u16 = line.trim().parse().expect("the provider prints its port");
        Self { process, address: format!("127.0.0.1:{port}"), _said: said }
    }
}

impl Drop for Real {
    fn drop(&mut self) {
        drop(self.process.stdin.take());
        let _ = self.process.wait();
    }
}

#[tokio::test]
#[ignore = "needs TRUNKLINE_PROVIDER"]
async fn a_person_signs_in_at_a_real_provider_with_role_and_company_by_groups() {
    let real = Real::start();
    let issuer = format!("http://{}", real.address);
    let scene = Scene::with(config(&issuer)).await;
    let ways = scene.get("", "/session/ways").await.json();
    assert_eq!(
        ways,
        json!({"empty": false, "password": true, "providers": [{"id": "corp", "name": "Corporate login"}]})
    );

    let (mut address, way) = start(&scene).await;
    // As a browser does: from the provider's pages to the portal, each with its cookies.
    let mut jar: BTreeMap<String, String> = BTreeMap::new();
    while !address.starts_with(PORTAL) {
        let target = address.trim_start_matches(&issuer).to_owned();
        let jarred: Vec<String> = jar.iter().map(|(name, value)| format!("{name}={value}")).collect();
        let request = head("GET", &target, &format!("cookie: {}\r\n", jarred.join("; ")), "");
        let (answer, set) =
            raw_with_cookies(&real.address, &request.replace("host: x", &format!("host: {}", real.address)))
                .await;
        assert_eq!(answer.status, 303, "{answer:?}");
        jar.extend(set);
        address = answer.headers["location"].clone();
    }
    let back = address.trim_start_matches(PORTAL);
    let (answer, set) = raw_with_cookies(&scene.address, &head("GET", back, &way, "")).await;
    assert_eq!((answer.status, answer.headers["location"].as_str()), (302, "/floor"), "{answer:?}");
    let session = format!("cookie: trunkline_session={}\r\n", set["trunkline_session"]);
    let told = scene.raw(&head("GET", "/session", &session, "")).await.json();
    assert_eq!((&told["role"], &told["name"]), (&json!("manager"), &json!("Ines Ortega")));
    assert_eq!(told["companies"], json!([{"companyId": "cmp_aurora", "companyName": "aurora"}]));

    let out =
        scene.raw(&head("DELETE", "/session", &format!("{session}x-trunkline-portal: 1\r\n"), "")).await;
    let there = out.json()["signOutAt"].as_str().unwrap().to_owned();
    assert!(there.starts_with(&format!("{issuer}/session/end?client_id=trunkline&")), "{there}");
    assert_eq!(scene.raw(&head("GET", "/session", &session, "")).await.status, 401);
    let again = scene.raw(&head("GET", back, &way, "")).await;
    assert_eq!(again.headers["location"], "/floor?signin=PROVIDER_REFUSED", "a code counts once");
}

/// As [`Scene::raw_to`], with every cookie that was set.
async fn raw_with_cookies(address: &str, request: &str) -> (Answer, BTreeMap<String, String>) {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    let mut socket = tokio::net::TcpStream::connect(address).await.unwrap();
    socket.write_all(request.as_bytes()).await.unwrap();
    let mut text = String::new();
    socket.read_to_string(&mut text).await.unwrap();
    let set = text.lines().filter(|line| line.to_lowercase().starts_with("set-cookie: "));
    let set = set.filter_map(|line| line["set-cookie: ".len()..].split(';').next()?.split_once('='));
    let set = set.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    (Answer::parse(&text), set)
}

/// What the stand-in answers next.
#[derive(Clone)]
struct MockResponse {
    issuer: String,
    /// Changes the claims of a good token.
    claims: fn(&mut Value),
    /// Changes the head of a good token.
    head: fn(&mut Value),
    /// Overlays the claims of a good token.
    more_claims: Value,
    /// Status and body of the user information.
    user_info: (u16, Value),
    /// Whether the token endpoint never answers.
    silent: bool,
    signed: bool,
    /// The number of the key that signs, which is also the only one that is published.
    key: u32,
    nonce: String,
    challenge: String,
    keys_asked: u32,
}

struct StandIn {
    says: Arc<Mutex<MockResponse>>,
    server: tokio::task::JoinHandle<()>,
}

fn base64(bytes: &[u8]) -> String {
    const LETTERS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    let mut text = String::new();
    for chunk in bytes.chunks(3) {
        let word =
            chunk.iter().fold(0_u32, |word, byte| word << 8 | u32::from(*byte)) << (8 * (3 - chunk.len()));
        (0..=chunk.len()).for_each(|nth| text.push(LETTERS[(word >> (18 - 6 * nth) & 63) as usize] as char));
    }
    text
}

impl StandIn {
    /// Begins to answer; `pair` signs and is published under the number in `says`.
    async fn start() -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let issuer = format!("http://{}", listener.local_addr().unwrap());
        let says = MockResponse {
            issuer,
            claims: |_| {},
            head: |_| {},
            more_claims: json!({}),
            user_info: (200, json!({"sub": "00u7"})),
            silent: false,
            signed: true,
            key: 1,
            nonce: String::new(),
            challenge: String::new(),
            keys_asked: 0,
        };
        let says = Arc::new(Mutex::new(says));
        let random = SystemRandom::new();
        let pkcs8 = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &random).unwrap();
        let pair =
            EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, pkcs8.as_ref(), &random).unwrap();
        let state = (Arc::clone(&says), Arc::new(pair));
        type ProviderState = State<(Arc<Mutex<MockResponse>>, Arc<EcdsaKeyPair>)>;
        let about = |State((says, _)): ProviderState| async move {
            let issuer = says.lock().issuer.clone();
            axum::Json(json!({
                "issuer": issuer, "authorization_endpoint": format!("{issuer}/authorize"),
                "token_endpoint": format!("{issuer}/token"), "jwks_uri": format!("{issuer}/keys"),
                "userinfo_endpoint": format!("{issuer}/userinfo"), "end_session_endpoint": format!("{issuer}/logout"),
                "response_types_supported": ["code"], "subject_types_supported": ["public"],
                "id_token_signing_alg_values_supported": ["ES256"],
            }))
        };
        let keys = |State((says, pair)): ProviderState| async move {
            let mut says = says.lock();
            says.keys_asked += 1;
            let point = pair.public_key().as_ref();
            let (x, y) = (base64(&point[1..33]), base64(&point[33..]));
            let key = says.key.to_string();
            axum::Json(
                json!({"keys": [{"kty": "EC", "crv": "P-256", "use": "sig", "alg": "ES256", "kid": key, "x": x, "y": y}]}),
            )
        };
        let token = |State((says, pair)): ProviderState, body: String| async move {
            let says = says.lock().clone();
            if says.silent {
                std::future::pending::<()>().await;
            }
            let sent: BTreeMap<String, String> =
                form_urlencoded::parse(body.as_bytes()).into_owned().collect();
            let proof = base64(&Sha256::digest(&sent["code_verifier"]));
            assert_eq!(proof, says.challenge, "the one who asks for the token is the one who began");
            let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
            let mut claims = json!({
                "iss": says.issuer, "aud": "trunkline", "sub": "00u7", "nonce": says.nonce, "iat": now, "exp": now + 300,
                "email": "mia@corp.example", "name": "Mia", "groups": ["clients", "aurora-staff"],
            });
            (says.claims)(&mut claims);
            overlay(&mut claims, &says.more_claims);
            let mut head = json!({"alg": "ES256", "typ": "JWT", "kid": says.key.to_string()});
            (says.head)(&mut head);
            let text =
                format!("{}.{}", base64(head.to_string().as_bytes()), base64(claims.to_string().as_bytes()));
            let signature = pair.sign(&SystemRandom::new(), text.as_bytes()).unwrap();
            let signature = if says.signed { base64(signature.as_ref()) } else { String::new() };
            axum::Json(
                json!({"access_token": "a", "token_type": "Bearer", "id_token": format!("{text}.{signature}")}),
            )
        };
        let user_info = |State((says, _)): ProviderState| async move {
            let (status, body) = says.lock().user_info.clone();
            (http::StatusCode::from_u16(status).unwrap(), axum::Json(body))
        };
        let router = Router::new()
            .route("/userinfo", get(user_info))
            .route("/.well-known/openid-configuration", get(about))
            .route("/keys", get(keys))
            .route("/token", post(token))
            .with_state(state);
        let server = tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self { says, server }
    }

    fn issuer(&self) -> String {
        self.says.lock().issuer.clone()
    }

    /// Signs a person in with the provider's responses modified by `change`; returns where the gateway redirects.
    async fn signs_in(&self, scene: &Scene, change: impl FnOnce(&mut MockResponse)) -> String {
        self.returns(scene, change).await.0
    }

    /// Signs a person in with these claims and this user information; returns the session's name and role, or the error.
    async fn session(&self, scene: &Scene, claims: Value, user_info: (u16, Value)) -> String {
        let (to, jar) =
            self.returns(scene, |says| (says.more_claims, says.user_info) = (claims, user_info)).await;
        if let Some((_, error)) = to.split_once("?signin=") {
            assert!(!jar.contains("trunkline_session"), "{jar}");
            return error.to_owned();
        }
        let session = scene.raw(&head("GET", "/session", &jar, "")).await.json();
        format!("{}, {}", session["name"].as_str().unwrap(), session["role"].as_str().unwrap())
    }

    /// As [`StandIn::signs_in`], with the header of the cookies that the browser has then.
    async fn returns(&self, scene: &Scene, change: impl FnOnce(&mut MockResponse)) -> (String, String) {
        let (address, way) = start(scene).await;
        let asked = parameters(&address);
        assert_eq!(
            (asked["code_challenge_method"].as_str(), asked["scope"].as_str()),
            ("S256", "openid profile email")
        );
        {
            let mut says = self.says.lock();
            (says.nonce, says.challenge) = (asked["nonce"].clone(), asked["code_challenge"].clone());
            says.claims = |_| {};
            says.head = |_| {};
            says.signed = true;
            change(&mut says);
        }
        let back = format!("/session/callback?code=c&state={}", asked["state"]);
        let (answer, set) = raw_with_cookies(&scene.address, &head("GET", &back, &way, "")).await;
        assert_eq!(answer.status, 302, "{answer:?}");
        let jar: Vec<_> = set.iter().map(|(name, value)| format!("{name}={value}")).collect();
        (answer.headers["location"].clone(), format!("cookie: {}\r\n", jar.join("; ")))
    }
}

/// What a provider gets wrong.
type Change = fn(&mut MockResponse);

#[tokio::test]
async fn a_token_that_is_not_for_this_gateway_and_person_now_signs_nobody_in() {
    let provider = StandIn::start().await;
    let scene = Scene::with(config(&provider.issuer())).await;
    assert_eq!(provider.signs_in(&scene, |_| {}).await, "/floor");
    let refused = "/floor?signin=PROVIDER_REFUSED";
    let wrong: [(&str, Change); 10] = [
        ("issuer", |says| says.claims = |it| it["iss"] = json!("https://evil.example")),
        ("audience", |says| says.claims = |it| it["aud"] = json!("another-client")),
        ("audiences", |says| says.claims = |it| it["aud"] = json!(["trunkline", "another-client"])),
        ("party", |says| says.claims = |it| it["azp"] = json!("another-client")),
        ("nonce", |says| says.claims = |it| it["nonce"] = json!("of another sign-in")),
        ("no nonce", |says| says.claims = |it| drop(it.as_object_mut().unwrap().remove("nonce"))),
        ("expired", |says| says.claims = |it| it["exp"] = json!(it["iat"].as_u64().unwrap() - 120)),
        ("no signature", |says| says.signed = false),
        ("unsigned", |says| {
            says.head = |it| it["alg"] = json!("none");
            says.signed = false;
        }),
        ("signed with the secret", |says| says.head = |it| it["alg"] = json!("HS256")),
    ];
    for (what, change) in wrong {
        assert_eq!(provider.signs_in(&scene, change).await, refused, "{what}");
    }
    // The two clocks may differ by a minute.
    let late = provider
        .signs_in(&scene, |says| says.claims = |it| it["exp"] = json!(it["iat"].as_u64().unwrap() - 20));
    assert_eq!(late.await, "/floor");
    let strange = provider.signs_in(&scene, |says| says.claims = |it| it["groups"] = json!(["canteen"]));
    assert_eq!(strange.await, "/floor?signin=PERSON_UNKNOWN");
}

#[tokio::test]
async fn a_new_key_of_the_provider_is_fetched_and_one_that_is_away_leaves_the_password() {
    let provider = StandIn::start().await;
    let scene = Scene::with(config(&provider.issuer())).await;
    assert_eq!(provider.signs_in(&scene, |_| {}).await, "/floor");
    assert_eq!(provider.signs_in(&scene, |says| says.key = 2).await, "/floor");
    assert_eq!(provider.says.lock().keys_asked, 2, "asked when it was needed");

    provider.server.abort();
    let issuer = provider.issuer();
    let away = Scene::with(config(&issuer)).await;
    let answer = away.raw(&head("GET", "/session/start?provider=corp&to=/floor", "", "")).await;
    assert_eq!((answer.status, answer.headers["location"].as_str()), (302, "/floor?signin=PROVIDER_AWAY"));
    assert_eq!(sign_in(&away, "manager", PASSWORD).await.status, 200);

    let nowhere = away.raw(&head("GET", "/session/start?provider=other", "", "")).await;
    assert_eq!(nowhere.status, 404);
    let forged = away.raw(&head("GET", "/session/callback?code=c&state=s", "", "")).await;
    assert_eq!(forged.headers["location"], "/?signin=SIGN_IN_EXPIRED", "it was never begun here");
}

/// A mock provider, and a gateway with these settings for it.
async fn provider_with(settings: Value) -> (StandIn, Scene) {
    let provider = StandIn::start().await;
    let scene = Scene::with(config_with(&provider.issuer(), &settings)).await;
    (provider, scene)
}

/// The parameters of the address at which the session ends at the provider.
async fn sign_out(gateway: &str, jar: &str) -> BTreeMap<String, String> {
    let (answer, set) = raw_with_cookies(gateway, &head("DELETE", "/session", &portal(jar), "")).await;
    assert!(set.len() == 2 && set.values().all(String::is_empty), "{set:?}");
    parameters(answer.json()["signOutAt"].as_str().unwrap())
}

#[tokio::test]
async fn auth0_signs_in_with_a_date_as_text_namespaced_roles_and_a_second_audience() {
    let roles = "https://portal.example/roles";
    let (provider, scene) =
        provider_with(json!({"role_claim": roles, "roles": {"Leads": "supervisor"}})).await;
    let profile = json!({
        "sub": "auth0|65a1", "nickname": "mia", "name": "Mia", "picture": "https://cdn.example/mia.png",
        "updated_at": "2026-03-01T09:30:12.345Z", "email": "mia@corp.example", "email_verified": true, roles: ["Leads"],
    });
    let mut claims =
        json!({"aud": ["trunkline", "https://api.example"], "azp": "trunkline", "sid": "s1", "groups": null});
    claims.as_object_mut().unwrap().extend(profile.as_object().unwrap().clone());
    assert_eq!(provider.session(&scene, claims, (200, profile)).await, "Mia, supervisor");
}

#[tokio::test]
async fn cognito_signs_in_with_booleans_as_text_and_signs_out_by_logout_uri() {
    let settings = json!({"role_claim": "cognito:groups", "company_claim": "cognito:groups", "logout_parameter": "logout_uri"});
    let (provider, scene) = provider_with(settings).await;
    let claims = json!({
        "cognito:groups": ["clients", "aurora-staff"], "cognito:username": "mia", "token_use": "id", "auth_time": 1_772_357_412,
        "email_verified": true, "groups": null, "name": null,
    });
    let user_info = json!({
        "sub": "00u7", "email": "mia@corp.example", "email_verified": "true", "phone_number_verified": "false",
        "username": "mia", "name": "Mia Lang",
    });
    assert_eq!(provider.session(&scene, claims, (200, user_info)).await, "Mia Lang, manager");
    let (_, jar) = provider.returns(&scene, |_| {}).await;
    let logout = sign_out(&scene.address, &jar).await;
    assert_eq!(
        (logout["client_id"].as_str(), logout["logout_uri"].as_str()),
        ("trunkline", "http://portal.test/")
    );
}

#[tokio::test]
async fn okta_has_groups_in_the_user_information_and_gets_its_token_back_at_any_gateway() {
    let (provider, scene) = provider_with(json!({})).await;
    let claims = json!({"ver": 1, "amr": ["pwd"], "idp": "00o1", "preferred_username": "mia@corp.example", "groups": null});
    let user_info = json!({
        "sub": "00u7", "locale": "en_US", "zoneinfo": "Europe/Berlin", "updated_at": 1_772_357_412,
        "groups": ["Everyone", "clients", "aurora-staff"],
    });
    assert_eq!(provider.session(&scene, claims, (200, user_info)).await, "Mia, manager");
    let (_, jar) = provider.returns(&scene, |_| {}).await;
    let logout = sign_out(&scene.second().await, &jar).await;
    let hint = &logout["id_token_hint"];
    assert!(hint.split('.').count() == 3 && jar.contains(&format!("trunkline_id_token={hint}")), "{hint}");
    assert_eq!(logout["post_logout_redirect_uri"], "http://portal.test/");
}

#[tokio::test]
async fn entra_id_signs_in_by_app_roles_and_says_when_groups_were_left_out() {
    let claims = json!({
        "oid": "5c3e", "tid": "9f1a", "ver": "2.0", "preferred_username": "mia@corp.example", "roles": ["supervisor"],
        "groups": null, "_claim_names": {"groups": "src1"},
        "_claim_sources": {"src1": {"endpoint": "https://graph.example/users/5c3e/getMemberObjects"}},
    });
    let unauthorized = (401, json!({"error": {"code": "InvalidAuthenticationToken"}}));
    let (provider, scene) =
        provider_with(json!({"subject_claim": "oid", "role_claim": "roles", "roles": {}})).await;
    assert_eq!(provider.session(&scene, claims.clone(), unauthorized.clone()).await, "Mia, supervisor");
    let (provider, scene) = provider_with(json!({"subject_claim": "oid"})).await;
    assert_eq!(provider.session(&scene, claims, unauthorized).await, "TOO_MANY_GROUPS");
}

#[tokio::test]
async fn user_information_about_another_subject_is_not_used() {
    let (provider, scene) = provider_with(json!({})).await;
    let other = json!({"sub": "00u8", "groups": ["clients", "aurora-staff"]});
    assert_eq!(provider.session(&scene, json!({"groups": null}), (200, other)).await, "PERSON_UNKNOWN");
}

#[tokio::test]
async fn an_unverified_email_address_is_no_identity() {
    let (ada, refused) = ("The ada, administrator", "EMAIL_UNVERIFIED");
    let email = "ada@corp.example";
    for (subject_claim, claims, user_info, expected) in [
        ("email", json!({"email_verified": true}), json!({}), ada),
        ("email", json!({"xms_edov": true}), json!({}), ada),
        ("email", json!({}), json!({"email": email, "email_verified": "true"}), ada),
        ("email", json!({}), json!({}), refused),
        ("email", json!({"email_verified": false}), json!({}), refused),
        ("email", json!({"email_verified": "false"}), json!({}), refused),
        ("email", json!({}), json!({"email": "eve@corp.example", "email_verified": true}), refused),
        (
            "preferred_username",
            json!({"preferred_username": email, "email_verified": false}),
            json!({}),
            refused,
        ),
        // The person comes in by `sub`, but not under the address as a login.
        ("sub", json!({"email_verified": false, "name": null}), json!({}), "corp-00u7, manager"),
    ] {
        let (provider, scene) = provider_with(json!({"subject_claim": subject_claim})).await;
        let subject = format!("corp:{email}");
        scene
            .directory
            .as_ref()
            .unwrap()
            .define(2, Person { subject, ..person("ada", Role::Administrator) })
            .await;
        let known = async {
            while scene.post(support::OPERATOR, "/session/links", r#"{"login":"ada"}"#).await.status != 200 {}
        };
        tokio::time::timeout(support::PATIENCE, known).await.unwrap();
        let (mut claims, mut user_info) = (claims, user_info);
        (claims["email"], user_info["sub"]) = (json!(email), json!("00u7"));
        assert_eq!(provider.session(&scene, claims.clone(), (200, user_info)).await, expected, "{claims}");
    }
}

#[tokio::test]
async fn a_silent_provider_is_given_up() {
    let (provider, scene) = provider_with(json!({})).await;
    let led = tokio::time::timeout(support::PATIENCE, provider.signs_in(&scene, |says| says.silent = true));
    assert_eq!(led.await.unwrap(), "/floor?signin=PROVIDER_AWAY");
}
