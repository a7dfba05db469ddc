//! Queue announcements in a configuration document.
use crate::common;

use common::{GOOD, told};
use expect_test::expect;

#[test]
fn an_announcement_says_when_how_often_and_what() {
    let announcing = |text: &str| {
        GOOD.replacen("        wrap_up: 30s\n", &format!("        announcements: [{text}]\n"), 1)
    };
    let good =
        announcing("{ after: 30s, every: 60s, prompt: custom/press_one }, { after: 2m, prompt: sorry }");
    assert_eq!(told(&good), "");
    let queue = crate::common::read(&good).wanted.queues.swap_remove(0).wanted;
    let said = queue.announcements.iter().map(|it| (it.after_ms.0, it.every_ms.0, it.prompt.as_str()));
    assert_eq!(said.collect::<Vec<_>>(), [(30_000, 60_000, "custom/press_one"), (120_000, 0, "sorry")]);
    expect![[r#"
        25:34 `soon` is not a span: expected as 250ms, 4s, 2m or 1m30s
    "#]]
    .assert_eq(&told(&announcing("{ after: soon, prompt: sorry }")));
    expect![[r#"
        25:45 1s is outside 10s to 24h
        25:57 a prompt's name is at most 100 of a-z, A-Z, 0-9, `-`, `_`, with `/` between parts
    "#]]
    .assert_eq(&told(&announcing("{ after: 5s, every: 1s, prompt: ../x }")));
}
