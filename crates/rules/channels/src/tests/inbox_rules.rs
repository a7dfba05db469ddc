use super::*;
use crate::{RuleInput, TransferTarget};

impl World {
    /// Takes a text in through the inbox's rules, as the service does.
    fn say(&mut self, inbox_id: &str, customer: &str, text: &str) -> ThreadId {
        let (inbox, signs, new_id) =
            (self.inbox(inbox_id), signs(customer), id(&format!("thr_{}", self.name())));
        let thread_id = self.decide(|it| it.open_thread(&inbox, &signs, new_id));
        let thread = self.index().thread(&thread_id).unwrap();
        let rules = self.index().rules_for(&inbox.rules, &thread, MessageKind::Customer);
        let outcome = RuleOutcome::of(&rules, &RuleInput { text, ..RuleInput::default() }, |_| None);
        let kind = self.index().screened_kind(MessageKind::Customer, &signs.customer_id, &outcome);
        let case = (!outcome.tags.is_empty()).then(|| self.case_content());
        let incoming = Incoming { outcome, case, ..self.incoming("", kind) };
        self.decide(|it| it.receive(&inbox, &thread_id, incoming)).unwrap().thread_id
    }

    fn last_request(&self) -> (String, i32) {
        let requests = self.contacts.iter().flatten().filter_map(|it| match &it.fact {
            ContactFact::ContactQueueRequested { queue_id, priority, .. } => {
                Some((queue_id.to_string(), *priority))
            }
            _ => None,
        });
        requests.collect::<Vec<_>>().pop().unwrap()
    }

    fn finish(&mut self, thread_id: &ThreadId) {
        let contact_id = self.serve(thread_id).contact_id;
        self.reply(&contact_id, u64::MAX).unwrap();
        self.decide(|it| it.complete(&anna(), &contact_id, 0, None)).unwrap();
    }
}

#[test]
fn a_rules_choice_lasts_until_a_later_contacts_message_makes_another() {
    let mut world = World::new();
    let thread_id = world.say("inb_api", "ann", "My invoice");
    assert_eq!(world.last_request(), ("que_billing".to_owned(), 0));
    world.say("inb_api", "ann", "It is urgent");
    assert_eq!(world.case(&thread_id), None, "the contact goes on");
    world.finish(&thread_id);
    world.say("inb_api", "ann", "Now it is urgent");
    assert_eq!(world.last_request(), ("que_billing".to_owned(), -7));
    let case = world.case(&thread_id).unwrap();
    assert_eq!((case.status, case.owner_id()), (CaseStatus::Open, None));

    let contact_id = world.serve(&thread_id).contact_id;
    let target = TransferTarget::Queue(id("que_chat"));
    world.decide(|it| it.transfer(&anna(), &contact_id, target, "", None)).unwrap();
    assert_eq!(world.last_request(), ("que_chat".to_owned(), -7));
    world.finish(&thread_id);
    world.say("inb_api", "ann", "Still urgent");
    assert_eq!(world.case(&thread_id), Some(case));
    world.say("inb_api", "bob", "Hello");
    assert_eq!(world.last_request(), ("que_chat".to_owned(), 0));
    world.check_rows();
}

#[test]
fn the_chosen_queue_gets_a_thread_from_its_bot_and_after_a_crash_between_the_logs() {
    let mut world = World::new();
    let thread_id = world.say("inb_bot", "ann", "My invoice");
    world.decide(|it| it.hand_over(&thread_id, None, None)).unwrap();
    assert_eq!(world.last_request().0, "que_billing");

    let mut world = World::new();
    world.say("inb_api", "ann", "An urgent invoice");
    world.contacts.clear();
    world.take_over(1_000);
    assert_eq!(world.last_request(), ("que_billing".to_owned(), -7));
}

#[test]
fn spam_opens_no_contact_and_no_rule_takes_an_answer_for_it() {
    let mut world = World::new();
    let spam_id = world.say("inb_api", "seller", "Cheap watches");
    assert_eq!(world.index().thread(&spam_id).unwrap().last_incoming_at, world.now);
    let reaction = world.incoming("", MessageKind::Automatic);
    world.deliver("inb_api", &signs("seller"), reaction);
    assert_eq!((world.new_facts().as_str(), world.listed(CaseList::Spam)), ("", vec![spam_id.clone()]));
    world.decide(|it| it.work_on_case(&anna(), &spam_id)).unwrap();
    world.wait(1_000);
    world.finish(&spam_id);
    assert_eq!(world.listed(CaseList::Spam), []);

    let thread_id = world.answered("inb_api", "ann");
    world.say("inb_api", "ann", "I meant the watches");
    assert!(world.index().live_of(&thread_id).is_some());
    world.check_rows();
}

#[test]
fn a_blocked_senders_messages_are_spam_at_every_inbox_and_the_list_has_the_newest_thread() {
    let mut world = World::new();
    let first_id = world.answered("inb_api", "troll");
    let block = |world: &mut World, thread_id: &ThreadId, blocked| {
        world.decide(|it| it.block(&anna(), thread_id, blocked)).unwrap()
    };
    block(&mut world, &first_id, true);
    assert_eq!(world.listed(CaseList::Blocked), std::slice::from_ref(&first_id));
    world.new_facts();
    let mail_id = world.say("inb_mail", "troll", "Again");
    assert_eq!(
        (world.new_facts().as_str(), world.index().thread(&mail_id).unwrap().last_number),
        ("", 1),
        "and no receipt"
    );
    assert_eq!(
        [world.listed(CaseList::Blocked), world.listed(CaseList::Spam)],
        [[mail_id.clone()], [mail_id.clone()]]
    );
    world.take_over(1_000);
    assert_eq!(world.new_facts(), "");

    world.decide(|it| it.erase(&id("cmp_aurora"), &mail_id));
    assert_eq!(world.listed(CaseList::Blocked), std::slice::from_ref(&first_id));
    block(&mut world, &first_id, false);
    world.say("inb_api", "troll", "Sorry");
    assert!(world.listed(CaseList::Blocked).is_empty() && world.index().live_of(&first_id).is_some());
    world.check_rows();
}
