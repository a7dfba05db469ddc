//! Agents who serve more than calls: which contact may interrupt which, and which agent gets the next chat.

use super::Input;
use super::bench::*;
use super::shares::{at_work_for, of, share, sharing};
use super::sim::on;
use super::sim_directory::serving;
use trunkline_model::facts::*;
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::*;

/// Queues for calls, chats and e-mails. Each agent takes two chats at once, and leaves an e-mail for a call or a chat.
fn office(agents: &[&str]) -> RouterFixture {
    let rule = |channel, capacity, interrupted_by: &[Channel]| ChannelRule {
        channel,
        capacity,
        interrupted_by: interrupted_by.iter().copied().collect(),
    };
    let rules = vec![
        rule(Channel::Voice, 1, &[]),
        rule(Channel::Chat, 2, &[]),
        rule(Channel::Email, 3, &[Channel::Voice, Channel::Chat]),
    ];
    let plan = |channel, tier| QueuePlan { channel, tier, ..QueuePlan::default() };
    let mut definitions: Vec<_> =
        agents.iter().map(|name| serving(agent(name, &[]), rules.clone())).collect();
    definitions.extend([
        queue("calls"),
        queue_with("chats", plan(Channel::Chat, 0)),
        queue_with("letters", plan(Channel::Email, 1)),
    ]);
    let mut bench = RouterFixture::new(1, definitions);
    for name in agents {
        bench.comes(name);
        bench.wait(Millis(10));
    }
    bench.told();
    bench
}

impl RouterFixture {
    fn comes_to(&mut self, queue: &str, name: &str) {
        let fact = to_queue(name, queue, self.now);
        self.tell_contacts(vec![fact]);
    }

    /// Agent-state grants the last reservation, and the agent answers: it has the contact now.
    fn has(&mut self, agent: &str, offer: &str, contact: &str, channel: Channel, token: u64) {
        self.granted(offer, token);
        let held = on(channel, reserved(agent, offer, contact, token, 1));
        self.tell_agents(vec![held, accepted(agent, offer, contact, token)]);
        self.tell_contacts(vec![connected(contact, offer, agent)]);
        self.told();
    }

    fn is_done(&mut self, agent: &str, offer: &str, contact: &str, token: u64) {
        self.tell_contacts(vec![ended(contact)]);
        self.tell_agents(vec![released(agent, offer, contact, token, ReleaseOutcome::Completed)]);
    }
}

#[test]
fn a_call_interrupts_a_letter_and_a_letter_does_not_interrupt_a_call() {
    let mut bench = office(&["anna"]);
    bench.comes_to("letters", "l1");
    assert_eq!(bench.told(), "queued ctc_l1 at 1\n→ reserve agt_anna for ctc_l1 until 15010: ofr_r0-1-1\n");
    bench.has("anna", "r0-1-1", "l1", Channel::Email, 1);
    bench.comes_to("calls", "c1");
    assert!(bench.told().ends_with("→ reserve agt_anna for ctc_c1 until 15010: ofr_r0-1-2\n"));
    bench.has("anna", "r0-1-2", "c1", Channel::Voice, 2);
    // While Anna talks she gets nothing, though she has room for two more e-mails.
    bench.comes_to("letters", "l2");
    bench.comes_to("chats", "h1");
    assert_eq!(bench.told(), "queued ctc_l2 at 1\nqueued ctc_h1 at 1\n");
    assert_eq!(bench.router.explain(&contact_id("h1")).unwrap().why.as_str(), "all_busy");
    // After the call the chat comes first, because its queue has a lower tier.
    bench.is_done("anna", "r0-1-2", "c1", 2);
    assert!(bench.told().ends_with("→ reserve agt_anna for ctc_h1 until 15010: ofr_r0-1-3\n"));
}

/// Prevents: the fourth chat is skipped and the fifth is taken, or an agent gets
/// more chats than it has room for.
#[test]
fn a_free_slot_goes_to_the_chat_that_waits_longest_and_to_no_other() {
    let mut bench = office(&["anna"]);
    for (nth, name) in ["h1", "h2"].into_iter().enumerate() {
        bench.comes_to("chats", name);
        bench.has("anna", &format!("r0-1-{}", nth + 1), name, Channel::Chat, nth as u64 + 1);
    }
    for name in ["h3", "h4"] {
        bench.wait(Millis(5));
        bench.comes_to("chats", name);
    }
    assert_eq!(bench.told(), "queued ctc_h3 at 1\nqueued ctc_h4 at 2\n", "she has two");
    bench.is_done("anna", "r0-1-1", "h1", 1);
    let told = bench.told();
    assert!(told.ends_with("→ reserve agt_anna for ctc_h3 until 15020: ofr_r0-1-3\n"), "{told}");
    bench.granted("r0-1-3", 3);
    assert!(!bench.told().contains("ctc_h4"), "one slot, one chat");
}

#[test]
fn a_chat_goes_to_the_agent_with_fewer_chats_however_long_others_are_idle() {
    let mut bench = office(&["anna", "bert"]);
    bench.comes_to("chats", "h1");
    bench.has("anna", "r0-1-1", "h1", Channel::Chat, 1);
    bench.comes_to("chats", "h2");
    assert!(bench.told().contains("→ reserve agt_bert for ctc_h2"));
    bench.has("bert", "r0-1-2", "h2", Channel::Chat, 2);
    bench.comes_to("chats", "h3");
    assert!(bench.told().contains("→ reserve agt_anna for ctc_h3"), "both have one, and she came first");
}

/// An offer of an e-mail may stand for minutes. No caller waits for its end.
#[test]
fn an_agent_who_is_only_offered_a_letter_can_still_be_called() {
    let mut bench = office(&["anna"]);
    bench.comes_to("letters", "l1");
    bench.granted("r0-1-1", 1);
    bench.told();
    bench.comes_to("calls", "c1");
    assert!(bench.told().contains("→ reserve agt_anna for ctc_c1"));
    // This holds before and after the agents log shows either reservation.
    bench.granted("r0-1-2", 2);
    bench.comes_to("letters", "l2");
    let held = on(Channel::Email, reserved("anna", "r0-1-1", "l1", 1, 1));
    bench.tell_agents(vec![held, reserved("anna", "r0-1-2", "c1", 2, 1)]);
    assert!(!bench.told().contains("for ctc_l2"), "her telephone rings");
}

#[test]
fn an_agent_needs_a_phone_for_calls_and_none_for_chats() {
    let mut bench = office(&["anna"]);
    bench.tell_agents(vec![unregistered("anna")]);
    bench.comes_to("calls", "c1");
    assert_eq!(bench.told(), "queued ctc_c1 at 1\n");
    assert_eq!(bench.router.explain(&contact_id("c1")).unwrap().why.as_str(), "no_device");
    bench.comes_to("chats", "h1");
    assert!(bench.told().contains("→ reserve agt_anna for ctc_h1"));
}

/// A busy agent may have a deferred not-ready, which no log shows before its contact ends.
#[test]
fn a_busy_agent_who_refused_is_asked_again_after_five_seconds() {
    let mut bench = office(&["anna"]);
    bench.comes_to("chats", "h1");
    bench.has("anna", "r0-1-1", "h1", Channel::Chat, 1);
    bench.comes_to("chats", "h2");
    bench.refused("r0-1-2", "NOT_READY");
    bench.told();
    bench.wait(Millis(4_999));
    assert_eq!(bench.told(), "");
    bench.wait(Millis(1));
    assert!(bench.told().contains("→ reserve agt_anna for ctc_h2"), "she may have thought better of it");
    bench.refused("r0-1-3", "NOT_READY");
    bench.told();
    // Any fact about Anna ends the back-off.
    bench.is_done("anna", "r0-1-1", "h1", 1);
    assert!(bench.told().contains("→ reserve agt_anna for ctc_h2"));
}

#[test]
fn an_agent_who_serves_only_calls_gets_no_chat() {
    let plan = QueuePlan { channel: Channel::Chat, ..QueuePlan::default() };
    let mut bench = RouterFixture::new(1, vec![queue_with("chats", plan), agent("anna", &[])]);
    bench.comes("anna");
    bench.comes_to("chats", "h1");
    assert_eq!(bench.told(), "queued ctc_h1 at 1\n");
    assert_eq!(bench.router.explain(&contact_id("h1")).unwrap().why.as_str(), "nobody_can");
}

/// A laptop is switched off. Its registration runs out, and no fact says so.
#[test]
fn a_phone_that_runs_out_wakes_the_router_once_and_its_agent_still_gets_chats() {
    let mut bench = office(&["anna"]);
    let AgentFact::DeviceRegistered { agent_id, device_id, contact_uri, node_id, .. } = registered("anna")
    else {
        panic!("a telephone")
    };
    let expires_at = Timestamp(60_000);
    bench.tell_agents(vec![AgentFact::DeviceRegistered {
        agent_id,
        device_id,
        contact_uri,
        node_id,
        expires_at,
    }]);
    assert_eq!(bench.router.next_timeout(), Some(expires_at));
    bench.now = expires_at;
    bench.give(Input::Tick);
    assert_eq!(bench.router.next_timeout(), None, "else its owner looks at the clock and at nothing else");
    bench.comes_to("calls", "c1");
    assert_eq!(bench.told(), "queued ctc_c1 at 1\n");
    bench.comes_to("chats", "h1");
    assert!(bench.told().contains("→ reserve agt_anna for ctc_h1"));
}

#[test]
fn an_agent_who_leaves_a_letter_for_a_call_is_at_work_for_the_caller_s_company() {
    let rules = vec![
        ChannelRule { channel: Channel::Voice, capacity: 1, interrupted_by: Default::default() },
        ChannelRule { channel: Channel::Email, capacity: 3, interrupted_by: [Channel::Voice].into() },
    ];
    let of_writers = |fact| match fact {
        DirectoryFact::QueueDefined(mut queue) => {
            (queue.queue_id, queue.plan.channel) = (QueueId::from_name("letters").unwrap(), Channel::Email);
            DirectoryFact::QueueDefined(queue)
        }
        other => other,
    };
    let (writers, callers) = (sharing("writers", share(1, 0, 0)), sharing("callers", share(0, 0, 1)));
    let [_, letters] = sharing("writers", share(1, 0, 0)).map(of_writers);
    let agents = ["anna", "ben"].map(|name| serving(agent(name, &[]), rules.clone()));
    let mut bench =
        RouterFixture::new(1, [writers.to_vec(), callers.to_vec(), vec![letters], agents.to_vec()].concat());
    let company = |name: &str| CompanyId::from_name(name).unwrap();
    for (nth, name) in ["anna", "ben"].into_iter().enumerate() {
        bench.comes(name);
        let (offer, contact, token) = (format!("x{nth}"), format!("l{nth}"), nth as u64 + 1);
        let held = on(Channel::Email, reserved(name, &offer, &contact, token, 1));
        bench.tell_agents(vec![
            at_work_for(&company("writers"), held),
            accepted(name, &offer, &contact, token),
        ]);
    }
    let at_work = |bench: &RouterFixture, name: &str| {
        let shares = &bench.router.pools.shares;
        shares.at_work(shares.group(&company(name)))
    };
    assert_eq!((at_work(&bench, "writers"), at_work(&bench, "callers")), (2, 0));
    bench.tell_contacts(vec![of("callers", requested("c1", 0, bench.now, &[]))]);
    bench.tell_contacts(vec![of("callers", requested("c2", 0, bench.now, &[]))]);
    let told = bench.told();
    assert!(told.contains("for ctc_c1") && !told.contains("for ctc_c2"), "one agent at most: {told}");
    assert_eq!((at_work(&bench, "writers"), at_work(&bench, "callers")), (1, 1));
}
