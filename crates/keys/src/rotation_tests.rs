use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use trunkline_https::HttpClient;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::ContactId;

use super::*;

const NOW: Timestamp = Timestamp(1_800_000_000_000);

fn aurora() -> CompanyId {
    id("cmp_aurora")
}

async fn seal(keys: &KeyStore, at: Timestamp, text: &str) -> String {
    let sealed = keys.seal(Some(&aurora()), &id::<ContactId>("ctc_a"), at, text);
    keys.flush().await.unwrap();
    sealed
}

#[tokio::test]
async fn a_leaked_company_key_opens_no_tree_and_no_later_key_after_a_new_version() {
    let dir = tempfile::tempdir().unwrap();
    let process = || KeyStore::local(dir.path()).unwrap();
    let (writer, reader, company_id) = (process(), process(), aurora());
    let before = seal(&writer, NOW, "before").await;
    let old_thread = writer.create_key(&company_id, "threads", "thr_old").await.unwrap();
    let digest = reader.digest_key(&company_id).await.unwrap().digest("address", b"anna");
    let (place, path) = (writer.place().unwrap(), "companies/cmp_aurora");
    let wrapped = place.get(path).await.unwrap();
    let leaked = writer.inner().unwrap().objects.master.open(path, &wrapped).await.unwrap();

    assert_eq!(process().add_key_versions().await, Ok(1));
    let after = seal(&writer, Timestamp(NOW.0 + 86_400_000), "after").await;
    let new_thread = writer.create_key(&company_id, "threads", "thr_new").await.unwrap();
    let mut opened = Vec::new();
    for path in place.walk("").await.unwrap().into_keys() {
        opened.extend(leaked.open(&path, &place.get(&path).await.unwrap()).map(|_| path));
    }
    assert_eq!(opened, ["keys/cmp_aurora/threads.thr_old"]);

    assert_eq!(process().replace_master_key().await, Ok(2));
    for keys in [reader, process()] {
        assert_eq!(
            [keys.open(&before).await.unwrap(), keys.open(&after).await.unwrap()],
            ["before", "after"]
        );
        for (thread, key) in [("thr_old", &old_thread), ("thr_new", &new_thread)] {
            assert_eq!(keys.key(&company_id, "threads", thread).await.unwrap().as_ref(), Some(key));
        }
        assert_eq!(keys.digest_key(&company_id).await.unwrap().digest("address", b"anna"), digest);
    }
}

#[test]
fn a_wrong_transit_setting_is_named() {
    for (key, value, named) in [
        ("transit_address", "", "transit_address"),
        ("transit_address", "vault:8200", "transit_address"),
        ("transit_key", "a/b", "transit_key"),
        ("transit_mount", "a b", "transit_mount"),
        ("transit_token", "", "transit_token"),
        ("transit_role", "trunkline", "transit_role"),
        ("transit_namespace", "a b", "transit_namespace"),
        ("transit_auth_mount", "a?b", "transit_auth_mount"),
        ("transit_token_file", "/token", "transit_token"),
        ("transit_ca_file", "/dev/null", "transit_ca_file"),
    ] {
        let mut section =
            json!({"transit_address": "https://vault:8200", "transit_key": "k", "transit_token": "t"});
        section[key] = value.into();
        let refusal = serde_json::from_value::<KeyStoreConfig>(section).unwrap().check().unwrap_err();
        assert!(refusal.starts_with(&format!("{named}: ")), "{key}: {refusal}");
    }
}

/// Vault's development server, with TLS.
struct Vault {
    server: Child,
    address: String,
    client: HttpClient,
}

impl Vault {
    /// `None` when another program has taken one of its two ports.
    fn start(dir: &Path) -> Option<Self> {
        let program = std::env::var("TRUNKLINE_VAULT").expect("TRUNKLINE_VAULT names the program");
        let port = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let mut server = Command::new(program)
            .args([
                "server",
                "-dev-tls",
                "-dev-no-store-token",
                "-dev-root-token-id=root",
                "-log-level=error",
            ])
            .arg(format!("-dev-listen-address=127.0.0.1:{port}"))
            .arg(format!("-dev-tls-cert-dir={}", dir.display()))
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(server.stdout.take().unwrap()).lines().map_while(Result::ok);
        if !lines.any(|it| it.starts_with("Root Token")) {
            server.wait().unwrap();
            return None;
        }
        std::thread::spawn(move || lines.count());
        let client = HttpClient::with_authorities(&dir.join("vault-ca.pem")).unwrap();
        Some(Self { server, address: format!("https://127.0.0.1:{port}"), client })
    }

    async fn post(&self, path: &str, body: Value) -> Value {
        let request =
            http::Request::post(format!("{}/v1/{path}", self.address)).header("x-vault-token", "root");
        let request = request.body(Bytes::from(body.to_string())).unwrap();
        let response = self.client.send(request, Duration::from_secs(60), 1 << 20).await.unwrap();
        assert!(response.status().is_success(), "{path}: {response:?}");
        serde_json::from_slice(response.body()).unwrap_or_default()
    }
}

impl Drop for Vault {
    fn drop(&mut self) {
        let _ = (self.server.kill(), self.server.wait());
    }
}

#[tokio::test]
#[ignore = "needs TRUNKLINE_VAULT"]
async fn the_master_key_moves_into_vault_and_is_rotated_there() {
    let dir = tempfile::tempdir().unwrap();
    let vault = (0..5).find_map(|_| Vault::start(dir.path())).expect("Vault starts");
    let token_file = dir.path().join("token");
    vault.post("sys/mounts/transit", json!({"type": "transit"})).await;
    for key in ["trunkline", "other"] {
        vault.post(&format!("transit/keys/{key}"), json!({})).await;
    }
    let policy = ["encrypt", "decrypt"]
        .map(|it| format!("path \"transit/{it}/*\" {{ capabilities = [\"update\"] }}\n"));
    vault.post("sys/policies/acl/trunkline", json!({"policy": policy.concat()})).await;
    let token = vault.post("auth/token/create", json!({"policies": ["trunkline"]})).await;
    let process = |key: &str| {
        let config = KeyStoreConfig {
            transit_address: vault.address.clone(),
            transit_key: key.to_owned(),
            transit_token_file: token_file.clone(),
            transit_ca_file: dir.path().join("vault-ca.pem"),
            ..KeyStoreConfig::default()
        };
        config.open(Some(dir.path())).unwrap()
    };
    let state = async |keys: KeyStore| keys.check_fingerprints(None).await;
    let sealed = seal(&KeyStore::local(dir.path()).unwrap(), NOW, "text").await;

    let keys = process("trunkline");
    std::fs::write(&token_file, "expired\n").unwrap();
    assert!(matches!(keys.rewrap().await, Err(KeyStoreError::Unavailable(it)) if it.contains("403")));
    std::fs::write(&token_file, token["auth"]["client_token"].as_str().unwrap()).unwrap();
    assert_eq!(keys.rewrap().await, Ok(1));
    assert!(matches!(state(KeyStore::local(dir.path()).unwrap()).await, Err(StoreError::Refused(_))));
    std::fs::remove_file(dir.path().join("keys/master.key")).unwrap();

    let (place, path) = (keys.place().unwrap(), "companies/cmp_aurora");
    let under_first = place.get(path).await.unwrap();
    vault.post("transit/keys/trunkline/rotate", json!({})).await;
    assert_eq!((keys.rewrap().await, keys.add_key_versions().await), (Ok(1), Ok(1)));
    vault.post("transit/keys/trunkline/config", json!({"min_decryption_version": 2})).await;
    assert_eq!(process("trunkline").open(&sealed).await.unwrap(), "text");
    let too_old = keys
        .inner()
        .unwrap()
        .objects
        .master
        .open(path, &under_first)
        .await
        .map(drop)
        .unwrap_err()
        .to_string();
    assert!(too_old.contains("too old"), "{too_old}");
    assert!(matches!(state(process("other")).await, Err(StoreError::Refused(_))));

    vault.post("sys/seal", json!({})).await;
    assert!(matches!(state(process("trunkline")).await, Err(StoreError::Away(_))));
    assert_eq!(keys.open(&seal(&keys, NOW, "while sealed").await).await.unwrap(), "while sealed");
}

/// A server on loopback that answers each request with a status and JSON, given its path and body.
fn serve(answer: impl Fn(&str, Value) -> (u16, Value) + Send + 'static) -> String {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let mut reader = BufReader::new(&stream);
            let head: Vec<String> =
                (&mut reader).lines().map_while(Result::ok).take_while(|it| !it.is_empty()).collect();
            let length =
                head.iter().find_map(|it| it.to_lowercase().strip_prefix("content-length: ")?.parse().ok());
            let body = serde_json::from_reader(reader.take(length.unwrap_or(0))).unwrap_or_default();
            let (status, body) =
                answer(head.first().and_then(|it| it.split(' ').nth(1)).unwrap_or_default(), body);
            let _ = write!(
                &stream,
                "HTTP/1.1 {status} X\r\nconnection: close\r\ncontent-type: application/json\r\n\r\n{body}"
            );
        }
    });
    address
}

fn with_transit(dir: &Path, address: &str, role: &str) -> KeyStoreConfig {
    KeyStoreConfig {
        transit_address: address.to_owned(),
        transit_key: "trunkline".to_owned(),
        transit_token_file: dir.join("token"),
        transit_role: role.to_owned(),
        ..KeyStoreConfig::default()
    }
}

#[tokio::test]
async fn a_token_that_is_missing_or_refused_is_an_outage() {
    let dir = tempfile::tempdir().unwrap();
    let address = serve(|_, _| (403, json!({"errors": ["permission denied"]})));
    let away = async |role, words: &str| {
        let keys = with_transit(dir.path(), &address, role).open(Some(dir.path())).unwrap();
        let state = keys.digest_key(&aurora()).await.map(drop).map_err(StoreError::from);
        assert!(matches!(&state, Err(StoreError::Away(it)) if it.contains(words)), "{state:?}");
    };
    away("", "could not read the token").await;
    std::fs::write(dir.path().join("token"), "expired").unwrap();
    away("", "the token has expired").await;
    away("pods", "could not sign in as pods: 403 permission denied").await;
}

#[tokio::test]
async fn a_process_renews_its_token_again_and_again() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("token"), "periodic").unwrap();
    let (sender, mut paths) = tokio::sync::mpsc::unbounded_channel();
    let address = serve(move |path, _| {
        let _ = sender.send(path.to_owned());
        (200, json!({"auth": {"lease_duration": 1}}))
    });
    let keys = with_transit(dir.path(), &address, "").open(Some(dir.path())).unwrap();
    tokio::spawn(keys.maintain(trunkline_runtime::health::Health::new().component("key_store")));
    for _ in 0..2 {
        assert_eq!(paths.recv().await.unwrap(), "/v1/auth/token/renew-self");
    }
}

/// Vault's own Kubernetes auth method. Only the API server that it asks is a mock.
#[tokio::test]
#[ignore = "needs TRUNKLINE_VAULT"]
async fn a_pod_signs_in_renews_its_token_and_signs_in_again_when_that_has_ended() {
    let dir = tempfile::tempdir().unwrap();
    let vault = (0..5).find_map(|_| Vault::start(dir.path())).expect("Vault starts");
    let (account, review_count) =
        ("system:serviceaccount:calls:trunkline", Arc::new(parking_lot::Mutex::new(0)));
    let counted = review_count.clone();
    let kubernetes = serve(move |_, _| {
        *counted.lock() += 1;
        (
            200,
            json!({"status": {"authenticated": true, "audiences": ["vault"], "user": {"username": account, "uid": "1"}}}),
        )
    });
    vault.post("sys/mounts/transit", json!({"type": "transit"})).await;
    vault.post("transit/keys/trunkline", json!({})).await;
    let policy = "path \"transit/+/trunkline\" { capabilities = [\"update\"] }";
    vault.post("sys/policies/acl/trunkline", json!({"policy": policy})).await;
    vault.post("sys/auth/kubernetes", json!({"type": "kubernetes"})).await;
    let authority = std::fs::read_to_string(dir.path().join("vault-ca.pem")).unwrap();
    let config =
        json!({"kubernetes_host": kubernetes, "kubernetes_ca_cert": authority, "disable_local_ca_jwt": true});
    vault.post("auth/kubernetes/config", config).await;
    let role = json!({
        "bound_service_account_names": "trunkline", "bound_service_account_namespaces": "calls", "audience": "vault",
        "token_policies": "trunkline", "token_period": "1h",
    });
    vault.post("auth/kubernetes/role/pods", role).await;
    let claims = json!({
        "aud": ["vault"], "sub": account, "exp": 99_999_999_999_u64, "iat": 1, "nbf": 1,
        "kubernetes.io": {"namespace": "calls", "serviceaccount": {"name": "trunkline", "uid": "1"}},
    });
    let parts = [json!({"alg": "RS256"}), claims, json!("signature")]
        .map(|it| URL_SAFE_NO_PAD.encode(it.to_string()));
    std::fs::write(dir.path().join("token"), parts.join(".")).unwrap();
    let config = KeyStoreConfig {
        transit_ca_file: dir.path().join("vault-ca.pem"),
        ..with_transit(dir.path(), &vault.address, "pods")
    };
    let keys = config.open(Some(dir.path())).unwrap();

    let sealed = seal(&keys, NOW, "text").await;
    let transit = keys.inner().unwrap().objects.master.transit.as_ref().unwrap();
    assert_eq!((transit.renew().await, *review_count.lock()), (Ok(Some(Duration::from_secs(3_600))), 1));
    vault.post("sys/leases/revoke-prefix/auth/kubernetes", json!({"sync": true})).await;
    assert_eq!((keys.rewrap().await, *review_count.lock()), (Ok(1), 2));
    assert_eq!(config.open(Some(dir.path())).unwrap().open(&sealed).await.unwrap(), "text");
}
