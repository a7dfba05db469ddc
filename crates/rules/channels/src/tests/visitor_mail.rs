use super::*;

impl World {
    /// A visitor writes and leaves an address.
    fn chat_with_address(&mut self, inbox_id: &str, visitor: &str) -> ThreadId {
        self.write(inbox_id, visitor);
        let mut address = self.incoming("", MessageKind::Automatic);
        address.message.customer_ids = vec![id("cus_typed")];
        self.deliver(inbox_id, &signs(visitor), address).thread_id
    }

    fn unread_chats(&mut self) -> Vec<ThreadId> {
        self.decide(|it| it.unread_chats()).into_iter().map(|it| it.thread_id).collect()
    }

    /// Returns how many messages the e-mail's thread has afterwards.
    fn mail_replies(&mut self, thread_id: &ThreadId, numbers: &[u64]) -> u64 {
        let (inbox, message) = (self.inbox("inb_mail"), self.message(""));
        let mail_id = self.decide(|it| it.open_thread(&inbox, &signs("ann"), id("thr_mail")));
        self.decide(|it| it.mail_replies(thread_id, numbers, Some((mail_id.clone(), message)))).unwrap();
        self.index().thread(&mail_id).unwrap().last_number
    }
}

#[test]
fn a_visitor_that_can_get_mail_keeps_its_place_after_leaving() {
    let mut world = World::new();
    let anonymous = world.write("inb_shop", "cy").thread_id;
    let threads =
        [world.chat_with_address("inb_shop", "ann"), world.chat_with_address("inb_site", "bob"), anonymous];
    world.wait(HOUR);
    assert_eq!(threads.map(|it| world.index().live_of(&it).is_some()), [true, false, false]);
}

#[test]
fn replies_are_mailed_once_when_they_stay_unread_or_the_chat_ends() {
    let mut world = World::new();
    let thread_id = world.chat_with_address("inb_shop", "ann");
    let contact_id = world.serve(&thread_id).contact_id;
    let read = world.reply(&contact_id, 1).unwrap();
    world.decide(|it| it.mark_read(&thread_id, read));
    let unread = world.reply(&contact_id, 1).unwrap();
    world.wait(2 * MINUTE - 1);
    assert_eq!(world.unread_chats(), []);
    world.take_over(1);
    assert_eq!(world.unread_chats(), std::slice::from_ref(&thread_id));
    assert_eq!(world.mail_replies(&thread_id, &[read]), 0);
    assert_eq!(world.mail_replies(&thread_id, &[unread]), 1);
    let reason = |number| world.index().message(&thread_id, number).unwrap().reason;
    assert_eq!([reason(read), reason(unread)], ["", "mailed"]);

    world.reply(&contact_id, 1).unwrap();
    assert_eq!(world.unread_chats(), []);
    world.decide(|it| it.complete(&anna(), &contact_id, 0, None)).unwrap();
    assert_eq!(world.unread_chats(), std::slice::from_ref(&thread_id));
    world.decide(|it| it.erase(&id("cmp_aurora"), &thread_id));
    assert_eq!(world.unread_chats(), []);
    world.check_rows();
}
