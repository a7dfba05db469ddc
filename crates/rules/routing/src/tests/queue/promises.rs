//! A customer has one promise of a callback for each queue, and it is settled when the customer was served.

use crate::tests::bench::*;
use crate::tests::choose::wanted::called_by;
use trunkline_model::facts::*;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;

fn callback() -> Destination {
    let terms = CallbackTerms {
        prompt: String::new(),
        first: CalledFirst::Agent,
        attempts_max: 3,
        retry_ms: Millis::from_secs(60),
        ring_ms: Millis::from_secs(30),
        within_ms: Millis::from_secs(3_600),
        hours: CallingHours::ALWAYS,
        trunk_id: None,
    };
    Destination::Callback(Box::new(terms))
}

/// Callers may press 2 to be called back.
fn calls_back(name: &str) -> DirectoryFact {
    let (when, to) = (ExitCause::Key("2".parse().unwrap()), callback());
    let exits = vec![Exit { when, after_ms: Millis::ZERO, to }];
    queue_with(name, QueuePlan { exits, ..QueuePlan::default() })
}

impl RouterFixture {
    /// A caller waits, asks to be called back, and gets its place again.
    fn asks(&mut self, name: &str, caller: u64) {
        let since = self.now;
        self.tell_contacts(vec![called_by(requested(name, 0, since, &[]), caller)]);
        let mut left = flowed_out(name);
        if let ContactFact::ContactFlowedOut { reason, .. } = &mut left {
            *reason = FlowOutReason::CallbackPromised;
        }
        self.tell_contacts(vec![left, called_by(again(name, 2, QUEUE, since), caller)]);
    }

    fn waits(&self, name: &str) -> bool {
        self.router.book().waiting(&contact_id(name)).is_some()
    }
}

fn company() -> CompanyId {
    samples::id("cmp_aurora")
}

/// The digest of the caller for whom [`arranged`] arranges a callback.
fn arranged_caller() -> u64 {
    CallerDigest::of(&company(), &samples::phone("+4930111111")).reveal()
}

/// The client arranges a callback for a later time.
fn arranged(name: &str) -> ContactFact {
    let Destination::Callback(terms) = callback() else { panic!("a callback") };
    ContactFact::CallbackPromised {
        contact_id: contact_id(name),
        company_id: company(),
        queue_id: samples::id("que_aurora"),
        visit: 0,
        number: samples::phone("+4930111111"),
        time_zone: "UTC".to_owned(),
        terms: *terms,
        due_at: Some(Timestamp(3_600_000)),
        owner: None,
    }
}

/// No caller of this queue can ask for a callback, and its company records no last agents.
#[test]
fn an_arranged_callback_is_not_made_when_the_customer_was_served_before_its_time() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE), agent("anna", &[])]);
    bench.tell_contacts(vec![arranged("later")]);
    bench.tell_contacts(vec![called_by(requested("calls", 0, bench.now, &[]), arranged_caller())]);
    bench.comes("anna");
    bench.granted("r0-1-1", 7);
    bench.tell_contacts(vec![connected("calls", "r0-1-1", "anna")]);
    // The next owner knows it too.
    let mut bench = bench.restarted(2);
    bench.told();
    bench.tell_contacts(vec![called_by(again("later", 1, QUEUE, bench.now), arranged_caller())]);
    let told = bench.told();
    assert!(told.contains("turned away ctc_later, 0 wait: callback_promised"), "{told}");
    assert!(!bench.waits("later"));
}

#[test]
fn a_callback_that_is_arranged_anew_replaces_the_earlier_one() {
    let mut bench = RouterFixture::new(1, vec![queue(QUEUE)]);
    bench.tell_contacts(vec![arranged("first"), arranged("second")]);
    for name in ["first", "second"] {
        bench.tell_contacts(vec![called_by(again(name, 1, QUEUE, bench.now), arranged_caller())]);
    }
    assert_eq!(["first", "second"].map(|name| bench.waits(name)), [false, true]);
    // A callback that is already waiting is kept.
    bench.tell_contacts(vec![arranged("third")]);
    bench.tell_contacts(vec![called_by(again("third", 1, QUEUE, bench.now), arranged_caller())]);
    assert_eq!(["second", "third"].map(|name| bench.waits(name)), [true, false]);
}

#[test]
fn a_caller_who_asks_twice_is_called_back_once_and_keeps_the_first_place() {
    let mut bench = RouterFixture::new(1, vec![calls_back(QUEUE), agent("anna", &[])]);
    bench.asks("first", 7);
    bench.asks("other", 8);
    bench.told();
    bench.asks("second", 7);
    let told = bench.told();
    let off = "turned away ctc_second, 2 wait: callback_promised\n→ turn away ctc_second at one:1\n";
    assert!(told.ends_with(off), "{told}");
    assert_eq!(["first", "other", "second"].map(|name| bench.waits(name)), [true, true, false]);
    // The next owner knows it too.
    let bench = bench.restarted(2);
    assert_eq!(["first", "other", "second"].map(|name| bench.waits(name)), [true, true, false]);
}

#[test]
fn a_caller_who_called_again_and_was_served_is_not_called_back() {
    let mut bench = RouterFixture::new(1, vec![calls_back(QUEUE), agent("anna", &[]), agent("ben", &[])]);
    bench.asks("promised", 7);
    bench.wait(Millis::from_secs(1));
    bench.asks("other", 8);
    bench.tell_contacts(vec![called_by(requested("again", -9, bench.now, &[]), 7)]);
    bench.comes("anna");
    bench.granted("r0-1-1", 7);
    // A phone rings for the promised callback too.
    bench.comes("ben");
    bench.granted("r0-1-2", 8);
    bench.told();
    bench.tell_contacts(vec![connected("again", "r0-1-1", "anna")]);
    let told = bench.told();
    for line in ["left ctc_again Answered", "ended ofr_r0-1-2 Withdrawn", "→ release agt_ben token 8"] {
        assert!(told.contains(line), "no {line}: {told}");
    }
    assert!(told.contains("→ turn away ctc_promised at one:1"), "{told}");
    assert_eq!(["promised", "other"].map(|name| bench.waits(name)), [false, true]);
}

/// The contact of the first promise is between two attempts, or has ended: the router does not know.
#[test]
fn a_new_promise_replaces_one_that_is_not_in_the_queue() {
    let mut bench = RouterFixture::new(1, vec![calls_back(QUEUE)]);
    bench.asks("first", 7);
    bench.tell_contacts(vec![overflowed_in("first", 2)]);
    bench.asks("second", 7);
    assert!(bench.waits("second"));
    bench.told();
    bench.tell_contacts(vec![called_by(again("first", 3, QUEUE, Timestamp(0)), 7)]);
    assert!(bench.told().contains("→ turn away ctc_first at one:1"));
}

fn overflowed_in(name: &str, wanted: u32) -> ContactFact {
    let mut left = flowed_out(name);
    if let ContactFact::ContactFlowedOut { reason, visit, .. } = &mut left {
        (*reason, *visit) = (FlowOutReason::CallbackFailed, wanted);
    }
    left
}
