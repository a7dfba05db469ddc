//! Rebuilds a contact from the facts of a call whose media node was lost.

use tokio::sync::oneshot;
use trunkline_media_rules::{FailoverAction, Input, LiveContact, LostCall, OtherSide, TakenOver};
use trunkline_model::facts::SipDialog;
use trunkline_model::facts::UNCONFIRMED_GRACE;
use trunkline_model::vocabulary::{ContactId, Millis, NodeId, Party, Timestamp};

use crate::call::fact_stream::FactStream;
use crate::call::trace::Trace;
use crate::failover::resumed::service_of;
use crate::intake::arrival::{Arrival, InheritedReservation, OtherLeg};
use crate::leg::legs::{AgentLeg, CODECS, CallerLeg, Cancel, OutsideLeg, Session};
use crate::leg::ringing::next_hop;
use crate::node::Node;
use crate::plane::PlaneError;
use crate::sip::dialog::Dialog;
use crate::sip::message::Method;
use crate::wire::Codec;

/// The facts of a contact whose node was lost.
pub(crate) struct Lost<'a> {
    pub contact_id: &'a ContactId,
    pub live: &'a LiveContact,
    /// The node that had the contact.
    pub from: &'a NodeId,
    /// When that node was lost.
    pub at: Timestamp,
}

/// This node's failover action for a contact of a lost node.
pub(crate) enum Next {
    /// It goes on with the call. The receiver is closed once the call's facts are this node's.
    GoOn(Box<Arrival>, oneshot::Receiver<()>),
    /// The call ends. These are the dialogs of its parties.
    End(Vec<SipDialog>),
    /// Nothing: the contact waits for its own node.
    Leave,
}

impl Lost<'_> {
    /// What this node does with the contact. It ends a call for which it has no room or no ports.
    pub fn next(&self, node: &Node) -> Next {
        let now = node.now();
        match self.live.fate(now) {
            FailoverAction::Stays => Next::Leave,
            FailoverAction::Ends(dialogs) => Next::End(dialogs),
            FailoverAction::GoesOn(call) => {
                let mut dialogs = vec![call.dialog.clone()];
                if let OtherSide::Agent { dialog, .. } | OtherSide::Outside { dialog, .. } = &call.other {
                    dialogs.push(dialog.clone());
                }
                // Agent-state has given the agent back by then, which may have another caller.
                if now.since(self.at) > Millis(node.config.lease_ttl_ms) + UNCONFIRMED_GRACE {
                    return Next::End(dialogs);
                }
                let (begun, claimed) = oneshot::channel();
                let arrival = self.go_on(node, *call, begun, now);
                arrival.map_or(Next::End(dialogs), |arrival| Next::GoOn(Box::new(arrival), claimed))
            }
        }
    }

    fn go_on(
        &self,
        node: &Node,
        call: LostCall,
        begun: oneshot::Sender<()>,
        now: Timestamp,
    ) -> Option<Arrival> {
        let (service, shown_as) = service_of(node, call.flow_id.as_ref(), &call.queue_id, now)?;
        let shared = {
            let directory = node.directory.read();
            directory.companies(now).nth(1).is_some()
        };
        if !node.room_for(&service.company_id, shared) {
            return None;
        }
        let (dialog, session) = side(node, &call.dialog, None).ok()??;
        let mut other = OtherLeg::default();
        let mut token = 0;
        match &call.other {
            OtherSide::Queue => {}
            OtherSide::Agent { offer_id, agent_id, leg_id, held_by, dialog: kept, .. } => {
                let phones = node.phones.read();
                // Without a reservation the conversation goes on all the same.
                token = phones.reservation(offer_id).map_or(0, |it| it.token);
                drop(phones);
                let Ok(Some((dialog, audio))) = side(node, kept, Some(&session)) else {
                    return give_up(node, session);
                };
                let leg = AgentLeg {
                    leg_id: leg_id.clone(),
                    session: Some(audio),
                    calls: vec![(dialog.call_id.clone(), dialog.local_tag.clone())],
                    dialog: Some(dialog),
                    cseq: 1,
                    cancel: Cancel::default(),
                    finished: true,
                    acked: true,
                };
                other.agent = Some((offer_id.clone(), leg));
                other.reserved = Some(InheritedReservation {
                    offer_id: offer_id.clone(),
                    agent_id: agent_id.clone(),
                    token,
                    from: self.from.clone(),
                    on_hold: held_by.iter().any(|by| matches!(by, Party::Caller | Party::Agent)),
                });
            }
            OtherSide::Outside { leg_id, dialog: kept, .. } => {
                let Ok(Some((dialog, session_outside))) = side(node, kept, Some(&session)) else {
                    return give_up(node, session);
                };
                other.outside = Some(OutsideLeg { leg_id: leg_id.clone(), dialog, session: session_outside });
            }
        }
        let (caller_number, withheld) = (call.caller.clone(), call.dialog.withheld);
        let company_id = Some(service.company_id.clone());
        let taken = TakenOver {
            contact_id: self.contact_id.clone(),
            node_id: node.platform.node_id.clone(),
            service: Box::new(service),
            call,
            token,
            lost_at: self.at,
            interrupted: self.live.interrupted(self.contact_id, self.at),
        };
        Some(Arrival {
            stream: FactStream::behind(self.contact_id, self.live),
            company_id,
            first: Input::TakenOver(Box::new(taken)),
            caller: CallerLeg::reached(dialog, session),
            caller_number,
            withheld,
            withheld_numbers: Default::default(),
            dialled: self.live.dialled.clone(),
            trace: Trace::begin(&node.platform.telemetry, self.contact_id, &self.live.traceparent),
            at: now,
            shown_as,
            begun: Some(begun),
            other,
        })
    }
}

/// Closes ports that are not needed. Nothing was heard on them.
fn give_up(node: &Node, session: Session) -> Option<Arrival> {
    let (plane, leg) = (node.plane.clone(), session.media.handle);
    tokio::spawn(async move { drop(plane.free(leg).await) });
    None
}

/// A party's dialog, with new ports for its audio. `None` when the fact cannot be read.
fn side(
    node: &Node,
    kept: &SipDialog,
    beside: Option<&Session>,
) -> Result<Option<(Dialog, Session)>, PlaneError> {
    let Some(dialog) = Dialog::of_fact(kept) else { return Ok(None) };
    let home = node.audio_near(dialog.peer.address.ip());
    let media = match beside {
        Some(other) => node.plane.allocate_beside(other.media.handle, home.ip)?,
        None => node.plane.allocate(home.ip)?,
    };
    let first = Codec::of_payload_type(kept.payload_type).unwrap_or(Codec::Pcmu);
    let codecs = std::iter::once(first).chain(CODECS.into_iter().filter(|codec| *codec != first)).collect();
    let session = Session::again(media, home.advertised, &node.platform.mint, kept, codecs);
    Ok(Some((dialog, session)))
}

/// Hangs up on a party of a call that ended with its node.
pub(crate) async fn hang_up(node: &Node, kept: &SipDialog) {
    if let Some(mut dialog) = Dialog::of_fact(kept) {
        let target = next_hop(node, &dialog).await;
        node.stack.request(dialog.request(Method::Bye), target).await;
    }
}
