//! Rebuilds a contact from the facts of a call whose media node was lost.

use std::sync::Arc;

use tokio::sync::oneshot;
use trunkline_media_rules::{FailoverAction, Input, LegRef, LiveContact, LostCall, OtherSide, TakenOver};
use trunkline_model::facts::{SipDialog, UNCONFIRMED_GRACE};
use trunkline_model::vocabulary::{ContactId, Millis, NodeId, Timestamp};

use crate::call::reservation::InheritedReservation;
use crate::call::{CALLER, CallStart, Role};
use crate::failover::resumed::{behind, service_of};
use crate::leg::{Leg, hang_up_stored};
use crate::node::Node;

/// The request for a call's reservation must still reach agent-state within the grace period. That period counts from the lost node's
/// last renewal, which may be earlier than the call's last fact.
const TAKE_OVER_MARGIN: Millis = Millis::from_secs(3);

/// The facts of a contact whose node was lost.
pub(crate) struct Lost<'a> {
    pub contact_id: &'a ContactId,
    pub live: &'a LiveContact,
    pub from: &'a NodeId,
    pub at: Timestamp,
}

/// This node's failover action for a contact of a lost node.
pub(crate) enum Next {
    /// It goes on with the call. The receiver is closed once the call's facts are this node's.
    Continue(Box<CallStart>, oneshot::Receiver<()>),
    /// The call ends. These are the dialogs of its parties.
    End(Vec<SipDialog>),
    /// The contact has no call to continue or to hang up on.
    Leave,
}

impl Lost<'_> {
    /// What this node does with the contact. It ends a call for which it has no room or no ports.
    pub fn next(&self, node: &Arc<Node>) -> Next {
        let now = node.now();
        match self.live.failover_action(now) {
            FailoverAction::Stays => Next::Leave,
            FailoverAction::Ends(dialogs) => Next::End(dialogs),
            FailoverAction::Continue(call) => {
                let mut dialogs = vec![call.dialog.clone()];
                if let OtherSide::Agent { dialog, .. } | OtherSide::External { dialog, .. } = &call.other {
                    dialogs.push(dialog.clone());
                }
                // Agent-state has released the agent by then, who may have another caller.
                let margin =
                    if matches!(call.other, OtherSide::Agent { .. }) { TAKE_OVER_MARGIN } else { Millis(0) };
                if now.since(self.at) + margin > Millis(node.config.lease_ttl_ms) + UNCONFIRMED_GRACE {
                    return Next::End(dialogs);
                }
                let (begun, claimed) = oneshot::channel();
                let arrival = self.go_on(node, *call, begun, now);
                arrival.map_or(Next::End(dialogs), |arrival| Next::Continue(Box::new(arrival), claimed))
            }
        }
    }

    fn go_on(
        &self,
        node: &Arc<Node>,
        call: LostCall,
        begun: oneshot::Sender<()>,
        now: Timestamp,
    ) -> Option<CallStart> {
        let (service, shown_as) = service_of(node, call.flow_id.as_ref(), &call.queue_id, now)?;
        let company_id = Some(service.company_id.clone()).filter(|it| node.admits(it))?;
        let caller = Leg::inherited(node, call.leg_id.clone(), &call.dialog, None)?;
        let (mut token, mut reservation) = (0, None);
        let other = match &call.other {
            OtherSide::Queue => None,
            OtherSide::Agent { offer_id, agent_id, leg_id, held_by, dialog, .. } => {
                // Without a reservation the conversation goes on all the same.
                token = node.phones.read().reservation(offer_id).map_or(0, |it| it.token);
                reservation = Some(InheritedReservation {
                    reservation: (offer_id.clone(), agent_id.clone(), token),
                    from: self.from.clone(),
                    on_hold: !held_by.is_empty(),
                });
                Some((LegRef::Agent(offer_id.clone()), leg_id, dialog))
            }
            OtherSide::External { leg_id, dialog, .. } => {
                Some((LegRef::External(leg_id.clone()), leg_id, dialog))
            }
        };
        let mut legs = vec![(CALLER, caller)];
        if let Some((party, leg_id, dialog)) = other {
            let leg = Leg::inherited(node, leg_id.clone(), dialog, Some(&legs[0].1))?;
            legs.push((Role::Party(party), leg));
        }
        let outside = legs.iter_mut().filter(|(role, _)| !matches!(role, Role::Party(LegRef::Agent(_))));
        outside.for_each(|(_, leg)| leg.count_line());
        let number = call.caller.clone().filter(|_| !call.dialog.withheld);
        let taken = TakenOver {
            contact_id: self.contact_id.clone(),
            node_id: node.platform.node_id.clone(),
            service: Box::new(service),
            call,
            token,
            lost_at: self.at,
            interrupted: self.live.interrupted(self.contact_id, self.at),
        };
        let start =
            behind(node, self.contact_id, self.live, Input::TakenOver(Box::new(taken)), (number, shown_as));
        Some(CallStart { company_id: Some(company_id), legs, reservation, begun: Some(begun), ..start })
    }
}

/// Tells the parties of a call that it ended with its node. One that cannot be reached holds up no other.
pub(crate) fn hang_up(node: &Arc<Node>, dialogs: Vec<SipDialog>) {
    for dialog in dialogs {
        let node = Arc::clone(node);
        tokio::spawn(async move { hang_up_stored(&node, &dialog).await });
    }
}
