//! Calls between colleagues: a ready agent takes no contact during the call.

use expect_test::expect;

use super::*;

fn internal_call(busy_for: i64) -> Action {
    let (agent_id, colleague_id) = (agent("anna"), agent("ben"));
    let (busy_for, talked) = (Millis(busy_for), Millis(3_000));
    Action::ReportInternalCall { agent_id, colleague_id, outgoing: true, busy_for, talked }
}

#[test]
fn a_ready_agent_is_not_ready_during_the_call_and_ready_after_it() {
    check(
        &ready(),
        (5_000, internal_call(60_000)),
        expect![[r#"
            InternalCallReported
            @5000 AgentBecameNotReady: agent_id: agt_anna, reason: "internal_call", until: Some(@65000)
        "#]],
    );
    check(
        &[ready(), vec![(5_000, internal_call(60_000))]].concat(),
        (9_000, internal_call(0)),
        expect![[r#"
            InternalCallReported
            @9000 InternalCallEnded: agent_id: agt_anna, colleague_id: agt_ben, outgoing: true, talked_ms: 3000ms
            @9000 AgentBecameReady: agent_id: agt_anna
        "#]],
    );
}

#[test]
fn a_break_outlasts_the_call_whether_it_began_before_or_during_it() {
    for given in [
        vec![(4_000, pause("anna", "lunch", 0)), (5_000, internal_call(60_000))],
        vec![(4_000, internal_call(60_000)), (5_000, pause("anna", "lunch", 0))],
    ] {
        check(
            &[ready(), given].concat(),
            (9_000, internal_call(0)),
            expect![[r#"
                InternalCallReported
                @9000 InternalCallEnded: agent_id: agt_anna, colleague_id: agt_ben, outgoing: true, talked_ms: 3000ms
            "#]],
        );
    }
}
