//! A party is cut off, and comes back or does not.

use expect_test::{Expect, expect};

use super::{answered, granted, offer, offer_id, queued_at, transcript};
use crate::*;
use trunkline_model::vocabulary::*;

/// The lines about interruptions and ends, in a conversation that begins at 1 000.
#[track_caller]
fn check(script: &[(i64, Input)], then: Expect) {
    let mut contact = queued_at(0);
    transcript(&mut contact, &[(100, offer(1, 24_000)), (900, answered(1)), (1_000, granted(1))]);
    let said = transcript(&mut contact, script);
    let lines = said.lines().filter(|it| it.contains("Conversation") || it.contains("ContactDisconnected"));
    then.assert_eq(&lines.map(|it| it.split(" + ").next().unwrap().to_owned() + "\n").collect::<String>());
}

fn agent() -> LegRef {
    LegRef::Agent(offer_id(1))
}

fn silent(leg: LegRef, since: i64) -> Input {
    Input::Silent { leg, since: Timestamp(since) }
}

#[test]
fn the_silence_before_a_timeout_is_an_interruption_within_the_conversation() {
    check(
        &[(9_000, silent(LegRef::Caller, 500)), (9_000, Input::MediaTimeout)],
        expect![[r#"
            @9000 ConversationInterrupted {offer_id: None, since: @1000}
            @9000 ContactDisconnected {offer_id: ofr_1, talked_ms: 8000ms, by: System}
        "#]],
    );
}

#[test]
fn a_long_pause_of_the_process_is_an_interruption_unless_the_caller_is_cut_off_already() {
    let interrupted = "@20000 ConversationInterrupted {offer_id: None, since: @14999}\n\
                       @20000 ConversationResumed {offer_id: None}\n";
    for (before, paused, expected) in [
        (Input::Tick, 5_000, ""),
        (Input::Tick, 5_001, interrupted),
        (silent(LegRef::Caller, 2_000), 9_000, ""),
    ] {
        let mut contact = queued_at(0);
        let begun = [(100, offer(1, 24_000)), (900, answered(1)), (1_000, granted(1)), (5_000, before)];
        transcript(&mut contact, &begun);
        contact.resume_after_pause(Timestamp(20_000), Millis(paused));
        assert_eq!(transcript(&mut contact, &[(20_000, Input::Tick)]), expected, "{paused} ms");
    }
}

#[test]
fn a_conversation_resumes_when_its_last_silent_party_is_back() {
    check(
        &[
            (4_000, Input::Heard(agent())),
            (5_000, silent(agent(), 2_000)),
            (6_000, silent(agent(), 2_000)),
            (7_000, silent(LegRef::Caller, 4_000)),
            (8_000, Input::Heard(agent())),
            (9_000, Input::Direction { by: Party::Caller, held: false }),
        ],
        expect![[r#"
            @5000 ConversationInterrupted {offer_id: Some(ofr_1), since: @2000}
            @7000 ConversationInterrupted {offer_id: None, since: @4000}
            @9000 ConversationResumed {offer_id: None}
        "#]],
    );
}

#[test]
fn a_device_that_stays_away_is_cut_off_from_its_last_packet_and_leaves_no_interruption_behind() {
    check(
        &[
            (5_000, silent(agent(), 2_000)),
            (5_000, Input::DeviceLost { offer_id: offer_id(1), may_return: true }),
            (25_000, Input::Tick),
            (26_000, Input::Heard(agent())),
            (27_000, silent(LegRef::Caller, 26_000)),
        ],
        expect![[r#"
            @5000 ConversationInterrupted {offer_id: Some(ofr_1), since: @2000}
            @25000 ContactDisconnected {offer_id: ofr_1, talked_ms: 24000ms, by: System}
        "#]],
    );
}
