use super::Story;
use crate::Share;
use trunkline_model::kernel::Rng;
use trunkline_model::samples::call;
use trunkline_model::vocabulary::{Channel, Millis, Timestamp};

#[test]
fn chats_share_the_agent_equally_and_a_call_takes_all() {
    let (mut story, a, b, c) = (Story::new(), call("a"), call("b"), call("c"));
    story.answer(0, &a, Channel::Chat).answer(2_000, &b, Channel::Chat).answer(6_000, &c, Channel::Voice);
    story.hang_up(9_000, &c).hang_up(10_000, &a).hang_up(12_000, &b).check(&[
        "ofr_a: written 0-2000, written 2000-6000 (2000), written 6000-9000 (0), written 9000-10000 (500)",
        "ofr_b: written 2000-6000 (2000), written 6000-9000 (0), written 9000-10000 (500), written 10000-12000",
        "ofr_c: talk 6000-9000",
    ]);
}

#[test]
fn shares_add_up_to_the_wall_clock_wherever_each_is_cut() {
    let mut random = Rng(1);
    for _ in 0..1_000 {
        let (from, length) = (random.index(2_000) as i64 - 1_000, random.index(50) as i64 + 1);
        let at_once = random.index(7) as u32 + 1;
        let shares = (0..at_once).map(|place| {
            let (share, cut) =
                (Share { at_once, place }, Timestamp(from + random.index(length as usize) as i64));
            let own = share.of(Timestamp(from), cut) + share.of(cut, Timestamp(from + length));
            assert!((own.0 - length / i64::from(at_once)).abs() <= 1);
            own
        });
        assert_eq!(shares.sum::<Millis>(), Millis(length));
    }
}
