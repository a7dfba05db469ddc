//! The protocol against llama.cpp. Its model is too small for any claim about the quality of drafts.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use serde_json::json;

use super::{DraftingCluster, LOOPBACK, ROUTE, TOKEN_COUNT_MAX, counts, own_summary, state};
use crate::support::cluster::{ask, free_port, text};
use crate::support::operator::{go_ready, sign_in};
use crate::support::{hold, until};

/// Killed when dropped.
struct LlamaServer(Child);

impl LlamaServer {
    fn start(address: SocketAddr) -> Self {
        let place = std::env::var_os("TRUNKLINE_LLAMA").map(PathBuf::from);
        let place = place.expect("the folder that services/quality/tests/peers/llama/ready prints");
        // The manual's flags, with a key, a small context, and one thread because other tests run too.
        let flags = "--model model.gguf --alias smol --ctx-size 4096 --parallel 2 --api-key llama-key --threads 1 --host 127.0.0.1 --port";
        let mut command = Command::new(place.join("llama-server"));
        command.current_dir(&place).args(flags.split(' ')).arg(address.port().to_string());
        let server = Self(command.stdout(Stdio::null()).spawn().unwrap());
        until("the model", || ask(address, "GET", "/health", "", None).and_then(|it| hold(it.0 == 200, it)));
        server
    }
}

impl Drop for LlamaServer {
    fn drop(&mut self) {
        self.0.kill().unwrap();
        self.0.wait().unwrap();
    }
}

#[test]
#[ignore = "needs TRUNKLINE_LLAMA"]
fn llama_cpp_drafts_a_summary_and_an_evaluation_and_refuses_more_than_its_context() {
    let address = SocketAddr::from(([127, 0, 0, 1], free_port()));
    let _server = LlamaServer::start(address);
    assert_eq!(ask(address, "POST", ROUTE, "another-key", Some(&json!({}))).unwrap().0, 401);
    let settings = ["quality.llm.api_key=llama-key", "quality.llm.timeout_ms=600000"];
    let mut centre = DraftingCluster::start(&format!("http://{address}"), &settings);
    centre.patience = Duration::from_secs(600);
    centre.configure(Some((LOOPBACK, TOKEN_COUNT_MAX)));
    sign_in(&centre.cluster, "agt_1");
    go_ready(&centre.cluster, "agt_1");

    let contact_id = centre.chat("alpha", "ann", "Hello, the lamp that I bought last week is broken.");
    centre.reply(&contact_id, "Good morning! I am sorry. We will send you a new lamp tomorrow.");
    centre.act(&contact_id, "complete").unwrap();
    let draft = centre.outcome(&format!("{}/draft", centre.assign(&contact_id)));
    assert_eq!((state(&draft).as_str(), text(&draft, "model")), ("READY", "smol"));
    let summary = centre.summarise(&own_summary(&contact_id));
    assert_eq!((state(&summary).as_str(), text(&summary, "model")), ("READY", "smol"));
    assert!(!text(&summary, "text").is_empty(), "{summary}");
    assert!(["replaced", "ordered", ""].contains(&text(&summary, "wrap_up_code")), "{summary}");
    // Neither request can use more than its slot's 2,048 tokens.
    let used = counts(&centre.usage());
    assert!(matches!(used, [1, 1, 1..=4_096]), "{used:?}");

    let long = centre.chat("alpha", "ben", &"a,".repeat(1_900));
    assert_eq!(state(&centre.summarise(&own_summary(&long))), "FAILED REFUSED");
    assert_eq!(counts(&centre.usage()), used);
    centre.cluster.stop_and_verify();
}
