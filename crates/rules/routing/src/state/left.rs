//! Contacts that left a queue and may return to one. Their facts' sequence numbers continue where they stopped.

use std::collections::VecDeque;

use trunkline_model::facts::DequeueReason;
use trunkline_model::kernel::Index;
use trunkline_model::vocabulary::{ContactId, Millis, Timestamp};

/// How long an answered contact is remembered. Their number needs no limit, because agents can answer only so
/// many.
const ANSWERED_KEPT: Millis = Millis(4 * 3_600_000);

/// How many contacts that flowed out are remembered. They come to another queue at once or never.
const FLOWED_OUT_KEPT: usize = 10_000;

/// How long a contact with a pending callback is remembered. No callback stays pending for longer.
const PROMISED_KEPT: Millis = Millis(7 * 24 * 3_600_000);

/// How many of these contacts are remembered at most.
const PROMISED_MAX: usize = 100_000;

/// The last sequence of each remembered contact. Its size stays limited, however many contacts come, give up
/// or are turned away.
#[derive(Debug, Clone, Default)]
pub(crate) struct Left {
    pub last: Index<ContactId, u64>,
    /// When each contact left and with which sequence, the latest last. Some have come back since.
    answered: VecDeque<(Timestamp, ContactId, u64)>,
    flowed_out: VecDeque<(ContactId, u64)>,
    /// Contacts with a pending callback, each with the time of the promise. Contacts that flow out do not evict them. `promises`
    /// has the same entries in time order, the latest last.
    promised: Index<ContactId, Timestamp>,
    promises: VecDeque<(Timestamp, ContactId)>,
}

impl Left {
    /// Remembers a contact that left a queue by a fact with this sequence.
    pub(crate) fn remember(
        &mut self,
        contact_id: &ContactId,
        reason: DequeueReason,
        sequence: u64,
        at: Timestamp,
    ) {
        match reason {
            DequeueReason::Promised => self.promise(contact_id, at),
            DequeueReason::FlowedOut if self.promised.contains_key(contact_id) => {}
            DequeueReason::Answered => {
                self.promised.remove(contact_id);
                self.answered.push_back((at, contact_id.clone(), sequence));
                while self.answered.front().is_some_and(|(then, ..)| *then + ANSWERED_KEPT < at) {
                    let oldest = self.answered.pop_front();
                    oldest
                        .into_iter()
                        .for_each(|(_, contact_id, sequence)| self.expire(&contact_id, sequence));
                }
            }
            DequeueReason::FlowedOut => {
                self.flowed_out.push_back((contact_id.clone(), sequence));
                if self.flowed_out.len() > FLOWED_OUT_KEPT {
                    let oldest = self.flowed_out.pop_front();
                    oldest.into_iter().for_each(|(contact_id, sequence)| self.expire(&contact_id, sequence));
                }
            }
            // A contact that was abandoned or has ended does not come back.
            DequeueReason::Abandoned | DequeueReason::Ended => {
                self.promised.remove(contact_id);
                return;
            }
        }
        self.last.insert(contact_id.clone(), sequence);
    }

    fn promise(&mut self, contact_id: &ContactId, at: Timestamp) {
        self.promised.insert(contact_id.clone(), at);
        self.promises.push_back((at, contact_id.clone()));
        while self.promises.len() > PROMISED_MAX
            || self.promises.front().is_some_and(|(then, _)| *then + PROMISED_KEPT < at)
        {
            let Some((then, oldest)) = self.promises.pop_front() else { break };
            if self.promised.get(&oldest) == Some(&then) {
                self.promised.remove(&oldest);
                self.last.remove(&oldest);
            }
        }
    }

    /// Whether a contact's caller hung up and was promised to keep the place. Stays true after the contact
    /// has come back.
    pub(crate) fn promised(&self, contact_id: &ContactId) -> bool {
        self.promised.contains_key(contact_id)
    }

    /// Forgets the sequence of a contact that has come back.
    pub(crate) fn forget(&mut self, contact_id: &ContactId) {
        self.last.remove(contact_id);
    }

    /// Forgets a contact that left by this fact, unless it came back and left again.
    fn expire(&mut self, contact_id: &ContactId, sequence: u64) {
        if self.last.get(contact_id) == Some(&sequence) {
            self.last.remove(contact_id);
        }
    }
}

trunkline_model::saved_records!(Left { last, answered, flowed_out, promised, promises });

#[cfg(test)]
mod tests {
    use super::*;

    fn contact(nth: usize) -> ContactId {
        ContactId::from_name(&format!("{nth:06}")).unwrap()
    }

    #[test]
    fn only_contacts_that_may_come_back_are_remembered_and_only_for_a_time() {
        let mut left = Left::default();
        left.remember(&contact(0), DequeueReason::Abandoned, 2, Timestamp(0));
        left.remember(&contact(1), DequeueReason::Ended, 2, Timestamp(0));
        assert!(left.last.is_empty());
        left.remember(&contact(2), DequeueReason::Answered, 4, Timestamp(0));
        left.remember(&contact(3), DequeueReason::Answered, 5, Timestamp(ANSWERED_KEPT.0));
        assert_eq!(left.last.len(), 2);
        left.remember(&contact(4), DequeueReason::Answered, 6, Timestamp(ANSWERED_KEPT.0 + 1));
        assert_eq!(left.last.get(&contact(2)), None);
        assert_eq!((left.last.len(), left.answered.len()), (2, 2));
    }

    #[test]
    fn a_flood_of_contacts_that_flow_out_stays_within_its_limit_and_pushes_no_other_out() {
        let mut left = Left::default();
        left.remember(&contact(0), DequeueReason::FlowedOut, 2, Timestamp(0));
        left.remember(&contact(1), DequeueReason::FlowedOut, 2, Timestamp(0));
        // The contact comes back and is answered.
        left.forget(&contact(0));
        left.remember(&contact(0), DequeueReason::Answered, 6, Timestamp(0));
        for nth in 2..5 * FLOWED_OUT_KEPT {
            left.remember(&contact(nth), DequeueReason::FlowedOut, 2, Timestamp(0));
        }
        assert_eq!((left.last.get(&contact(0)), left.last.get(&contact(1))), (Some(&6), None));
        assert_eq!((left.last.len(), left.flowed_out.len()), (FLOWED_OUT_KEPT + 1, FLOWED_OUT_KEPT));
    }

    #[test]
    fn a_contact_to_be_called_back_is_remembered_however_many_flow_out_meanwhile() {
        let (mut left, day) = (Left::default(), Millis(24 * 3_600_000));
        let flood = |left: &mut Left| {
            for nth in 10..10 + 2 * FLOWED_OUT_KEPT {
                left.remember(&contact(nth), DequeueReason::FlowedOut, 2, Timestamp(0));
            }
        };
        left.remember(&contact(0), DequeueReason::Promised, 2, Timestamp(0));
        flood(&mut left);
        assert_eq!(left.last.get(&contact(0)), Some(&2));
        // The contact comes back, its caller is not reached, and it will come again.
        left.forget(&contact(0));
        left.remember(&contact(0), DequeueReason::FlowedOut, 5, Timestamp(0));
        flood(&mut left);
        assert_eq!(left.last.get(&contact(0)), Some(&5));
        left.remember(&contact(1), DequeueReason::Promised, 2, Timestamp(8 * day.0));
        assert_eq!((left.last.get(&contact(0)), left.promised.len()), (None, 1));
        for nth in 100_000..100_000 + 2 * PROMISED_MAX {
            left.remember(&contact(nth), DequeueReason::Promised, 2, Timestamp(8 * day.0));
        }
        assert_eq!((left.promised.len(), left.promises.len()), (PROMISED_MAX, PROMISED_MAX));
        assert_eq!(left.last.len(), PROMISED_MAX + FLOWED_OUT_KEPT);
    }
}
