use std::fmt::Write as _;

use expect_test::{Expect, expect};
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{FlowId, Timestamp};

use super::PhoneEvent::*;
use super::*;

fn connected(instance: &str) -> PhoneEvent {
    Connected { instance: instance.to_owned() }
}

/// Plays events at their times in ms, with a tick every 500 ms for a minute.
#[track_caller]
fn check(user: PhoneUser, events: &[(i64, PhoneEvent)], expected: Expect) {
    let mut phone = BrowserPhone::new(user, Timestamp(0));
    let mut events = events.to_vec();
    events.extend((0..120).map(|tick| (tick * 500, Tick)));
    events.sort_by_key(|(at, _)| *at);
    let mut text = String::new();
    for (at, event) in events {
        for action in phone.handle(Timestamp(at), event) {
            write!(text, "{at} {action:?}; ").unwrap();
        }
    }
    expected.assert_eq(text.trim_end());
}

/// An agent answers a call at 200 ms.
#[track_caller]
fn check_call(then: &[(i64, PhoneEvent)], expected: Expect) {
    let call = [(0, connected("a")), (100, Incoming { auto_answer: false }), (200, Answer)];
    check(PhoneUser::Agent, &[&call[..], then].concat(), expected);
}

#[test]
fn a_sleeping_browser_is_unregistered_within_8_s() {
    check(
        PhoneUser::Agent,
        &[(0, connected("a")), (5_001, Heard)],
        expect!["0 Register(true); 12500 Register(false); 12500 Close(Silent);"],
    );
}

#[test]
fn a_call_for_a_sleeping_browser_is_refused_as_unavailable_and_not_as_declined() {
    check(
        PhoneUser::Agent,
        &[
            (0, connected("a")),
            (1_000, Incoming { auto_answer: false }),
            (4_000, Incoming { auto_answer: true }),
        ],
        expect![
            "0 Register(true); 1000 Ring; 3000 Refuse(Unavailable); 3000 Register(false); 4000 Refuse(Unavailable); 7000 Close(Silent);"
        ],
    );
}

#[test]
fn a_reload_in_a_call_is_no_hang_up() {
    check_call(
        &[(1_000, Heard), (1_100, Disconnected), (2_000, Offered), (2_500, connected("a")), (3_000, HangUp)],
        expect![
            "0 Register(true); 100 Ring; 200 Accept; 3000 HangUp; 9500 Register(false); 9500 Close(Silent);"
        ],
    );
}

#[test]
fn the_caller_of_an_absent_browser_hears_music_after_3_s_and_is_given_back_after_20_s() {
    check_call(
        &[(1_000, Heard), (10_000, connected("a"))],
        expect![
            "0 Register(true); 100 Ring; 200 Accept; 4000 Hold(true); 10000 Hold(false); 13000 Hold(true); 30000 HangUpLost; 30000 Register(false); 30000 Close(Silent);"
        ],
    );
}

#[test]
fn a_call_that_the_agent_holds_stays_on_hold_when_the_browser_returns() {
    check_call(
        &[(1_000, Hold(true)), (9_000, connected("a")), (9_500, Hold(false)), (9_600, RemoteEnded)],
        expect![
            "0 Register(true); 100 Ring; 200 Accept; 1000 Hold(true); 9500 Hold(false); 16000 Register(false); 16000 Close(Silent);"
        ],
    );
}

#[test]
fn sign_out_and_drain_wait_for_the_end_of_the_call_and_removal_does_not() {
    check_call(
        &[(300, Close(CloseReason::Draining)), (900, RemoteEnded)],
        expect!["0 Register(true); 100 Ring; 200 Accept; 900 Register(false); 900 Close(Draining);"],
    );
    check_call(
        &[(300, Close(CloseReason::Removed))],
        expect![
            "0 Register(true); 100 Ring; 200 Accept; 300 HangUpLost; 300 Register(false); 300 Close(Removed);"
        ],
    );
}

#[test]
fn a_visitor_calls_only_once_connected_and_leaving_the_page_hangs_up() {
    check(PhoneUser::Visitor, &[], expect!["10000 Close(Silent);"]);
    check(
        PhoneUser::Visitor,
        &[(100, connected("")), (200, RemoteAnswered), (300, Hold(true)), (5_000, Disconnected)],
        expect!["100 Dial; 5000 HangUp; 5000 Close(Ended);"],
    );
}

#[test]
fn another_browser_takes_a_working_phone_or_a_call_only_when_told_to() {
    let mut phone = BrowserPhone::new(PhoneUser::Agent, Timestamp(0));
    phone.handle(Timestamp(0), connected("a"));
    let admitted = |phone: &BrowserPhone, at| {
        [("a", false), ("b", false), ("b", true)].map(|(it, over)| phone.admits(Timestamp(at), it, over))
    };
    assert_eq!(admitted(&phone, 1_000), [true, false, true]);
    assert_eq!(admitted(&phone, 4_000), [true, true, true]);
    phone.handle(Timestamp(1_000), Incoming { auto_answer: true });
    assert_eq!(admitted(&phone, 4_000), [true, false, true]);
}

#[test]
fn visitors_are_limited_for_each_button_and_each_subscriber() {
    let (shop, bank): (FlowId, FlowId) = (id("flw_shop"), id("flw_bank"));
    let mut limiter = VisitorLimiter::default();
    for (at, flow_id, address, expected) in [
        (0, &shop, "2001:db8::1", Ok(())),
        (1, &shop, "2001:db8::2", Ok(())),
        (2, &shop, "192.0.2.1", Err(VisitorRefusal::Busy)),
        (3, &bank, "2001:db8::3", Ok(())),
        (59_999, &bank, "2001:db8::4", Err(VisitorRefusal::TooOften)),
        (60_000, &bank, "2001:db8::4", Ok(())),
    ] {
        assert_eq!(limiter.admit(Timestamp(at), flow_id, 2, address.parse().unwrap()), expected, "at {at}");
    }
    limiter.release(&shop);
    assert_eq!(limiter.live_count(), 3);
    assert_eq!(limiter.admit(Timestamp(60_001), &shop, 2, "192.0.2.1".parse().unwrap()), Ok(()));
}

#[test]
fn a_flood_from_many_addresses_is_cut_off() {
    let (mut limiter, flow_id) = (VisitorLimiter::default(), id::<FlowId>("flw_shop"));
    let addresses = (0..20_000).map(core::net::Ipv4Addr::from_bits);
    let admitted =
        addresses.filter(|it| limiter.admit(Timestamp(0), &flow_id, u32::MAX, (*it).into()).is_ok());
    assert_eq!(admitted.count(), 10_000);
}

#[test]
fn fec_is_needed_from_more_than_2_percent_loss() {
    let needed = [(1_000, 20), (1_000, 21), (100, 50)].map(|(expected, lost)| needs_fec(expected, lost));
    assert_eq!(needed, [false, true, false]);
}
