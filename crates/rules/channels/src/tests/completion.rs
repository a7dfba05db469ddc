//! The results of contacts that an agent completes without a reply.

use trunkline_model::facts::About;
use trunkline_model::facts::CompletionResult::{self, NoAnswerNeeded, Spam, Unanswered};

use super::*;

/// The result that a completion records, and whether it exempts the contact.
fn complete(
    world: &mut World,
    contact_id: &ContactId,
    chosen: Option<CompletionResult>,
) -> Option<(CompletionResult, bool)> {
    world.decide(|it| it.complete(&anna(), contact_id, 0, chosen)).unwrap();
    match &world.contacts.last().unwrap()[0].fact {
        fact @ ContactFact::ContactClosedUnanswered { result, .. } => {
            Some((*result, fact.exemption().is_some()))
        }
        _ => None,
    }
}

#[test]
fn only_a_contact_without_any_reply_is_exempt() {
    // The messages in order: of the customer, bulk mail, of the agent.
    for (messages, chosen, expected) in [
        ("c", None, Some((Unanswered, false))),
        ("c", Some(Unanswered), Some((Unanswered, false))),
        ("c", Some(Spam), Some((Spam, true))),
        ("cc", Some(NoAnswerNeeded), Some((NoAnswerNeeded, true))),
        ("ca", None, None),
        ("ca", Some(Spam), None),
        ("cac", None, Some((Unanswered, false))),
        ("cac", Some(NoAnswerNeeded), Some((NoAnswerNeeded, false))),
        ("cac", Some(Spam), Some((NoAnswerNeeded, false))),
        ("b", None, Some((NoAnswerNeeded, true))),
        ("b", Some(Spam), Some((Spam, true))),
        ("ba", None, None),
        ("bc", None, Some((Unanswered, false))),
        ("cb", None, Some((Unanswered, false))),
        ("cab", None, None),
    ] {
        let (mut world, mut served) = (World::new(), None);
        for message in messages.chars() {
            if message == 'a' {
                world.reply(served.as_ref().unwrap(), u64::MAX).unwrap();
                continue;
            }
            let kind = if message == 'b' { MessageKind::Bulk } else { MessageKind::Customer };
            let incoming = world.incoming("", kind);
            let thread_id = world.deliver("inb_api", &signs("tom"), incoming).thread_id;
            served.get_or_insert_with(|| world.serve(&thread_id).contact_id);
        }
        world.take_over(0);
        assert_eq!(complete(&mut world, &served.unwrap(), chosen), expected, "{messages} {chosen:?}");
    }
}

#[test]
fn a_colleagues_reply_counts_and_one_in_an_earlier_contact_does_not() {
    let mut world = World::new();
    let thread_id = world.write("inb_api", "tom").thread_id;
    let first = world.serve(&thread_id).contact_id;
    world.reply(&first, 1).unwrap();
    world.write("inb_api", "tom");
    let target = crate::TransferTarget::Queue(id("que_billing"));
    world.decide(|it| it.transfer(&anna(), &first, target, "", None)).unwrap();
    world.serve(&thread_id);
    assert_eq!(complete(&mut world, &first, Some(NoAnswerNeeded)), Some((NoAnswerNeeded, false)));

    world.write_late("inb_api", "tom", HOUR);
    let next = world.serve(&thread_id).contact_id;
    assert_eq!(complete(&mut world, &next, Some(NoAnswerNeeded)), Some((NoAnswerNeeded, true)));
    let closed = &world.contacts.last().unwrap()[0].fact;
    let received_at = world.now - Millis(HOUR);
    assert!(
        matches!(closed, ContactFact::ContactClosedUnanswered { arrived_at, .. } if *arrived_at == received_at)
    );
}

#[test]
fn a_contact_without_a_thread_owes_no_reply_and_may_be_spam() {
    for (chosen, expected) in [(None, None), (Some(Spam), Some((Spam, true)))] {
        let (mut world, contact_id) = (World::new(), id::<ContactId>("ctc_ticket"));
        world
            .decide(|it| {
                it.open_contact(contact_id.clone(), &id("cmp_aurora"), &id("que_mail"), About::default())
            })
            .unwrap();
        world.offer(&contact_id, &anna());
        let reservation = world.decide(|it| it.take(&anna(), &contact_id)).unwrap().unwrap();
        world.decide(|it| it.acceptance_decided(&reservation, true)).unwrap();
        assert_eq!(complete(&mut world, &contact_id, chosen), expected);
    }
}
