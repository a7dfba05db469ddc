//! A provider that fails, the monthly limit, and a process that dies.

use serde_json::json;

use super::{
    DraftingCluster, LOOPBACK, MockModel, ROUTE, TOKEN_COUNT, TOKEN_COUNT_MAX, completion, counts,
    own_summary, state,
};
use crate::inboxes::provider::Provider;
use crate::support::cluster::{int, list, text};
use crate::support::operator::{go_ready, sign_in};

const UNSUPPORTED: &str = "Unsupported parameter: 'max_tokens' is not supported with this model. Use 'max_completion_tokens' instead.";
const TOO_LONG: &str =
    "This model's maximum context length is 512 tokens. Reduce the messages or max_tokens.";

fn error(status: u16, message: &str) -> (u16, String) {
    (status, json!({"error": {"message": message, "type": "invalid_request_error"}}).to_string())
}

#[test]
fn a_draft_outlasts_a_failing_provider_and_a_kill_and_is_counted_once_within_the_monthly_limit() {
    let model = MockModel::start(|_| json!({"summary": "A lamp is broken.", "wrap_up_code": ""}));
    let centre = DraftingCluster::start(&model.server.url, &[]);
    centre.configure(Some((LOOPBACK, TOKEN_COUNT_MAX)));
    sign_in(&centre.cluster, "agt_1");
    go_ready(&centre.cluster, "agt_1");
    let [delayed, failing, limited, interrupted] =
        ["ann", "ben", "cem", "dee"].map(|it| own_summary(&centre.chat("alpha", it, "My lamp is broken")));
    // Gives the state of a summary after these answers, and how many requests it took.
    let after = |path: &str, answers: &[(u16, String)]| {
        let before = model.requests().len();
        model.script.lock().extend(answers.iter().cloned());
        (state(&centre.summarise(path)), model.requests().len() - before)
    };

    // Status 0 closes the connection.
    let outage = [error(0, ""), error(500, "Sorry"), error(429, "Slow down")];
    assert_eq!(after(&delayed, &outage), ("READY".to_owned(), 4));
    assert_eq!(counts(&centre.usage()), [1, 0, TOKEN_COUNT]);
    assert!(centre.cluster.logged().contains("a draft has to wait"));

    assert_eq!(after(&failing, &[error(400, TOO_LONG)]), ("FAILED REFUSED".to_owned(), 1));
    assert_eq!(counts(&centre.usage()), [1, 0, TOKEN_COUNT]);
    assert_eq!(after(&failing, &[completion("I like lamps!")]), ("FAILED BAD_ANSWER".to_owned(), 1));
    assert_eq!(counts(&centre.usage()), [1, 0, 2 * TOKEN_COUNT]);
    assert_eq!(after(&failing, &[(200, "<html>".to_owned())]), ("FAILED BAD_ANSWER".to_owned(), 1));
    let request = model.requests().pop().unwrap();
    let upper_bound = int(&centre.usage(), "token_count") - 2 * TOKEN_COUNT;
    assert!(upper_bound > int(&request, "max_tokens"), "an answer without usage counts as {upper_bound}");

    assert_eq!(after(&failing, &[error(400, UNSUPPORTED)]), ("READY".to_owned(), 2));
    let repeated = model.requests().pop().unwrap();
    assert!(repeated.get("max_tokens").is_none() && request["max_tokens"].is_u64(), "{repeated}");
    assert_eq!(repeated["max_completion_tokens"], request["max_tokens"]);

    // The chats have the same text, and so the same upper bound.
    let used = 3 * TOKEN_COUNT + upper_bound;
    centre.configure(Some((LOOPBACK, used + upper_bound - 1)));
    assert_eq!(after(&limited, &[]), ("FAILED LIMIT_REACHED".to_owned(), 0));
    centre.configure(Some((LOOPBACK, used + upper_bound)));
    assert_eq!(after(&limited, &[]), ("READY".to_owned(), 1));

    centre.configure(Some((LOOPBACK, TOKEN_COUNT_MAX)));
    let (request_count, silence) = (model.requests().len(), model.script.lock());
    assert_eq!(state(&centre.request(&interrupted)), "WAITING");
    model.server.request(ROUTE, request_count);
    centre.cluster.kill();
    drop(silence);
    let centre = DraftingCluster::start_in(centre.dir, centre.settings);
    assert_eq!(state(&centre.outcome(&interrupted)), "READY");
    assert_eq!(model.requests().len(), request_count + 2);

    let usage = centre.usage();
    assert_eq!((counts(&usage), text(&usage, "server")), ([4, 0, used + 2 * TOKEN_COUNT], LOOPBACK));
    let failures: Vec<_> = list(&usage, "failures")
        .iter()
        .map(|it| (text(it, "failure").trim_start_matches("DRAFT_FAILURE_"), int(it, "draft_count")))
        .collect();
    assert_eq!(failures, [("LIMIT_REACHED", 1), ("REFUSED", 1), ("BAD_ANSWER", 2)]);
    centre.cluster.stop_and_verify();
}

#[test]
fn a_wrong_usage_and_a_conversation_that_breaks_the_server_harm_no_other_draft() {
    let server = Provider::start(|request, _| {
        let answer = |usage| {
            let choice = json!({"message": {"content": r#"{"summary": "A lamp is broken."}"#}});
            (200, json!({"choices": [choice], "usage": usage}).to_string())
        };
        match ["poison", "inflated", "truncated"].map(|it| request.body.contains(it)) {
            [true, ..] => error(500, "Sorry"),
            [_, true, _] => answer(json!({"total_tokens": 1_000_000_000_000_i64})),
            [.., true] => answer(json!({"prompt_tokens": 50, "completion_tokens": 10})),
            _ => error(504, "Gateway Time-out"),
        }
    });
    let centre = DraftingCluster::start(&server.url, &[]);
    centre.configure(Some((LOOPBACK, TOKEN_COUNT_MAX)));
    sign_in(&centre.cluster, "agt_1");
    go_ready(&centre.cluster, "agt_1");
    let path = |address, words: &str| own_summary(&centre.chat("alpha", address, words));
    let poisoned = path("ann", "poison");
    assert_eq!(state(&centre.request(&poisoned)), "WAITING");
    server.request(ROUTE, 0);

    assert_eq!(state(&centre.summarise(&path("ben", "inflated"))), "READY");
    assert!(int(&centre.usage(), "token_count") < 5_000);
    assert_eq!(state(&centre.summarise(&path("cem", &"truncated ".repeat(300)))), "FAILED REFUSED");
    assert_eq!(state(&centre.summarise(&path("dee", "slow"))), "FAILED NO_ANSWER");
    assert!(centre.cluster.logged().contains("the server read only a part"));
    assert_eq!(state(&centre.request(&poisoned)), "WAITING");
    centre.cluster.stop_and_verify();
}
