//! Slots: the contacts that an agent has at once, and which channels may interrupt them.
//!
//! A slot is in use from the reservation to the end of the wrap-up. The directory defines for each agent how many slots
//! a channel has and which channels may interrupt which ([`Channels`]). Whether a slot is free is computed from the
//! reservations.

use super::{Activity, Agent, Presence, Reservation, Stage, WrapUp};
use crate::reply::Rejection;
use trunkline_model::vocabulary::{Channel, Channels, ContactId, OfferId, Timestamp};

/// One reservation or wrap-up of an agent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Slot {
    /// An offer, answered or not.
    Held(Reservation),
    WrapUp(WrapUp),
}

impl Slot {
    pub fn held(&self) -> Option<&Reservation> {
        match self {
            Self::Held(held) => Some(held),
            Self::WrapUp(_) => None,
        }
    }

    pub fn wrap_up(&self) -> Option<&WrapUp> {
        match self {
            Self::WrapUp(wrap_up) => Some(wrap_up),
            Self::Held(_) => None,
        }
    }

    pub fn channel(&self) -> Channel {
        match self {
            Self::Held(held) => held.wish.channel,
            Self::WrapUp(wrap_up) => wrap_up.channel,
        }
    }

    pub fn offer_id(&self) -> &OfferId {
        match self {
            Self::Held(held) => &held.wish.offer_id,
            Self::WrapUp(wrap_up) => &wrap_up.offer_id,
        }
    }

    pub fn contact_id(&self) -> &ContactId {
        match self {
            Self::Held(held) => &held.wish.contact_id,
            Self::WrapUp(wrap_up) => &wrap_up.contact_id,
        }
    }

    /// Reserved, talking, on hold or wrap-up.
    pub fn activity(&self) -> Activity {
        match self {
            Self::Held(Reservation { stage: Stage::Offered, .. }) => Activity::Reserved,
            Self::Held(Reservation { stage: Stage::Connected, .. }) => Activity::Talking,
            Self::Held(Reservation { stage: Stage::OnHold | Stage::Consulting, .. }) => Activity::OnHold,
            Self::WrapUp(_) => Activity::WrapUp,
        }
    }

    /// Whether the agent answered and the conversation goes on, on hold or not.
    pub(super) fn in_conversation(&self) -> bool {
        self.held().is_some_and(Reservation::accepted)
    }

    pub fn deadline(&self) -> Option<Timestamp> {
        match self {
            Self::Held(held) => held.deadline(),
            Self::WrapUp(wrap_up) => wrap_up.ends_at,
        }
    }

    pub(crate) fn taken(&self) -> Rejection {
        match self {
            Self::WrapUp(_) => Rejection::InWrapUp,
            Self::Held(held) => Rejection::AlreadyReserved { offer_id: held.wish.offer_id.clone() },
        }
    }

    pub(super) fn traceparent(&self) -> &str {
        match self {
            Self::Held(held) => &held.traceparent,
            Self::WrapUp(wrap_up) => &wrap_up.traceparent,
        }
    }
}

impl Agent {
    /// The agent's reservations, oldest first.
    pub fn held(&self) -> impl Iterator<Item = &Reservation> {
        self.slots.iter().filter_map(Slot::held)
    }

    /// The agent's wrap-ups, in reservation order.
    pub fn wrap_ups(&self) -> impl Iterator<Item = &WrapUp> {
        self.slots.iter().filter_map(Slot::wrap_up)
    }

    pub fn held_under(&self, offer_id: &OfferId) -> Option<&Reservation> {
        self.held().find(|it| it.wish.offer_id == *offer_id)
    }

    /// Whether the agent is in any conversation, on hold or not.
    pub fn talking(&self) -> bool {
        self.held().any(Reservation::accepted)
    }

    /// Whether any slot is in use.
    pub fn busy(&self) -> bool {
        !self.slots.is_empty()
    }

    pub(crate) fn held_under_mut(&mut self, offer_id: &OfferId) -> Option<&mut Reservation> {
        self.slots.iter_mut().find_map(|slot| match slot {
            Slot::Held(held) if held.wish.offer_id == *offer_id => Some(held),
            _ => None,
        })
    }

    /// Why the agent cannot be reserved for another contact of `channel` now; `None` if it can.
    pub(crate) fn unavailable(&self, channel: Channel, channels: &Channels) -> Option<Rejection> {
        if self.session.is_none() {
            return Some(Rejection::NotSignedIn);
        }
        let capacity = channels.capacity(channel);
        let same = || self.slots.iter().filter(|it| it.channel() == channel);
        // If the agent's only slot is busy, the rejection says with what, whatever other reasons apply.
        if let Some(last) = same().next_back().filter(|_| same().count() as u32 >= capacity.max(1)) {
            return Some(match last {
                _ if capacity > 1 => Rejection::ChannelFull { channel, capacity },
                last => last.taken(),
            });
        }
        // An agent with a deferred presence change takes no new contacts.
        if self.presence != Presence::Ready || self.next.is_some() {
            return Some(Rejection::NotReady);
        }
        if capacity == 0 {
            return Some(Rejection::ChannelNotServed { channel });
        }
        let mut others = self.slots.iter().map(Slot::channel).filter(|it| *it != channel);
        others
            .find(|it| !channels.interrupted(*it, channel))
            .map(|by| Rejection::BusyElsewhere { channel: by })
    }

    /// The slot that a command refers to: that of the offer it names, or else the only eligible one.
    ///
    /// A command that names none of the live offers comes from a desktop with a stale view.
    pub(super) fn meant(
        &self,
        said: Option<OfferId>,
        may: impl Fn(&Slot) -> bool,
        none: Rejection,
    ) -> Result<OfferId, Rejection> {
        let mut able = self.slots.iter().filter(|it| may(it)).map(Slot::offer_id);
        let first = able.next().ok_or(none)?.clone();
        match said {
            Some(said) if said == first || able.any(|it| *it == said) => Ok(said),
            Some(_) => Err(Rejection::WrongOffer { offer_id: first }),
            None if able.next().is_some() => Err(Rejection::WhichOffer),
            None => Ok(first),
        }
    }
}
