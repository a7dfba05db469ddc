use super::Story;
use trunkline_model::facts::ReleaseOutcome::{Completed, MediaLost};
use trunkline_model::facts::{AgentFact, ContactFact, OutageCause, REASON_LOST};
use trunkline_model::samples::{call, id};
use trunkline_model::vocabulary::{Channel, ContactEndCause, Timestamp};

fn began(cause: OutageCause, since: i64) -> AgentFact {
    AgentFact::OutageBegan { agent_id: id("agt_anna"), cause, since: Timestamp(since) }
}

fn ended(cause: OutageCause) -> AgentFact {
    AgentFact::OutageEnded { agent_id: id("agt_anna"), cause }
}

fn paused(reason: &str) -> AgentFact {
    AgentFact::AgentBecameNotReady { agent_id: id("agt_anna"), reason: reason.to_owned(), until: None }
}

#[test]
fn timers_that_ran_out_while_no_process_ran_are_no_work() {
    let (mut story, a) = (Story::new(), call("a"));
    story.answer(1_000, &a, Channel::Voice).contact(5_000, [a.ended(ContactEndCause::MediaLost)]);
    story.agent(5_200, [began(OutageCause::Cluster, 5_200)]).agent(8_000, [a.unconfirmed(18_000)]);
    story.agent(18_000, [a.released(MediaLost), a.wrapping_up(33_000)]).agent(33_000, [a.wrapped_up()]);
    story.agent(35_000, [ended(OutageCause::Cluster)]).sign_out(40_000).check(&[
        "ofr_a: talk 1000-5000, outage 5000-33000",
        "session: idle 0-1000, talk 1000-5000, outage 5000-35000, idle 35000-40000",
    ]);
}

#[test]
fn a_call_that_another_node_takes_over_has_an_outage_in_it() {
    let (mut story, a) = (Story::new(), call("a"));
    let contact_id = || a.contact_id.clone();
    let cut = ContactFact::ConversationInterrupted {
        contact_id: contact_id(),
        offer_id: None,
        since: Timestamp(3_000),
    };
    story.answer(1_000, &a, Channel::Voice).contact(6_000, [cut]);
    story.contact(6_500, [ContactFact::ConversationResumed { contact_id: contact_id(), offer_id: None }]);
    story.hang_up(9_000, &a).check(&["ofr_a: talk 1000-3000, outage 3000-6500, talk 6500-9000"]);
}

#[test]
fn audio_that_goes_on_without_agent_state_is_talk() {
    let (mut story, a) = (Story::new(), call("a"));
    story.answer(1_000, &a, Channel::Voice).agent(2_000, [began(OutageCause::Cluster, 2_000)]);
    story.contact(8_000, [a.disconnected(), a.ended(ContactEndCause::Completed)]);
    story.agent(12_000, [ended(OutageCause::Cluster), a.released(Completed)]);
    story.check(&["ofr_a: talk 1000-8000, outage 8000-12000"]);
}

#[test]
fn a_call_that_outlasts_its_reservation_keeps_its_length_without_a_share() {
    let (mut story, a) = (Story::new(), call("a"));
    story.answer(1_000, &a, Channel::Voice).agent(2_000, [a.unconfirmed(12_000)]);
    story.agent(12_000, [a.released(MediaLost)]).contact(20_000, [a.ended(ContactEndCause::Completed)]);
    story.check(&["ofr_a: talk 1000-12000, talk 12000-20000 (0)"]);
}

#[test]
fn an_agent_that_was_never_connected_before_the_node_was_lost_did_not_talk() {
    let (mut story, a) = (Story::new(), call("a"));
    story.contact(0, [a.arrived(), a.placed()]).agent(1_000, [a.reserved(), a.accepted()]);
    story.agent(5_000, [a.unconfirmed(15_000)]).contact(6_000, [a.ended(ContactEndCause::MediaLost)]);
    story.agent(15_000, [a.released(MediaLost)]).check(&["ofr_a: dial 1000-5000, outage 5000-15000"]);
}

#[test]
fn a_dead_desktop_stops_chats_but_neither_a_call_nor_a_chosen_pause() {
    let (mut story, chat, voice) = (Story::new(), call("chat"), call("voice"));
    story.answer(0, &chat, Channel::Chat).answer(1_000, &voice, Channel::Voice);
    story.agent(5_000, [began(OutageCause::Desktop, 2_000)]).hang_up(6_000, &voice);
    story.agent(8_000, [ended(OutageCause::Desktop)]).hang_up(9_000, &chat);
    story
        .agent(12_000, [began(OutageCause::Desktop, 10_000), paused(REASON_LOST)])
        .agent(14_000, [paused("lunch")]);
    story.sign_out(16_000).check(&[
        "ofr_chat: written 0-1000, written 1000-2000 (0), outage 2000-6000 (0), outage 6000-8000, written 8000-9000",
        "ofr_voice: talk 1000-6000",
        "session: talk 0-6000, outage 6000-8000, talk 8000-9000, idle 9000-10000, outage 10000-14000, paused 14000-16000",
    ]);
}
