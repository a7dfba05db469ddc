//! Features that save a client work.
use crate::support;

use support::{AURORA, Scene};

use crate::session::head;

#[tokio::test]
async fn an_answer_that_a_client_has_is_not_sent_again() {
    let scene = Scene::new().await;
    let key = format!("authorization: Bearer {AURORA}\r\n");
    for target in ["/v1/companies/cmp_aurora/live", "/openapi.json"] {
        let first = scene.raw(&head("GET", target, &key, "")).await;
        let tag = &first.headers["etag"];
        let again = head("GET", target, &format!("{key}if-none-match: \"x\", {tag}\r\n"), "");
        let again = scene.raw(&again).await;
        assert_eq!((again.status, again.body.as_str()), (304, ""), "{target}");
        assert_eq!(&again.headers["etag"], tag);
    }
}
