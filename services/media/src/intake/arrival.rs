//! Reads a caller's INVITE into what its contact starts with.

use std::net::IpAddr;
use std::sync::Arc;

use trunkline_directory_rules::Directory;
use trunkline_media_rules::{Admission, CallerIdentity, IncomingCall, Input, Plan, admit, number_plan};
use trunkline_model::facts::{NumberPlan, Trunk};
use trunkline_model::vocabulary::{Cell, ContactEndCause, Millis, PhoneNumber, Timestamp};
use trunkline_runtime::telemetry::names::attribute;

use crate::call::fact_stream::FactStream;
use crate::call::trace::Trace;
use crate::call::{CALLER, CallStart, CallerId};
use crate::leg::Leg;
use crate::node::{Node, numbers};
use crate::sip::fields::{NameAddr, Uri, param};
use crate::sip::message::Message;
use crate::sip::privacy::WithheldNumbers;
use crate::sip::stack::ServerTransaction;

/// Looks up what the contact's first decision needs: the caller, the dialled number's flow and queue, and ports for
/// the audio. `None` when the node has refused the call: it has no room, or the call is another pool's.
pub(crate) fn arrive(node: &Arc<Node>, transaction: ServerTransaction) -> Option<CallStart> {
    let (invite, source, at) =
        (&transaction.request, transaction.source.address.ip(), transaction.arrived_at);
    let Arrival { mut call, cell, shown_as, withheld_numbers } = read(node, invite, source, at);
    // Every pool refuses an unknown number for good, so that the carrier does not try the others.
    if let Err(why) = node.pool.admit(cell)
        && !matches!(call.plan, Plan::Refuse { company_id: None, .. })
    {
        transaction.responder.respond(node.leave_to_pool(invite, why));
        return None;
    }
    let arrival = Arc::clone(&node.arrivals).try_acquire_owned().ok();
    if arrival.is_none() || matches!(&call.plan, Plan::Serve(service) if !node.admits(&service.company_id)) {
        node.note_refusal(invite, source);
        transaction.responder.respond(Message::response(invite, 503, "trunkline"));
        return None;
    }
    transaction.responder.respond(Message::response(invite, 100, ""));
    let mut leg = Leg::from_caller(node, transaction, withheld_numbers);
    call.leg_id = leg.leg_id.clone();
    let mut company_id = None;
    if let Plan::Serve(service) = &mut call.plan {
        leg.count_line();
        service.ring_ms = Millis(node.config.ring_ms);
        match leg.open_audio(None) {
            Ok(()) => company_id = Some(service.company_id.clone()),
            Err(503) => {
                leg.refuse_for_lack_of_ports();
                return None;
            }
            Err(status) => {
                let (company_id, flow_id) = (Some(service.company_id.clone()), service.flow_id.clone());
                let cause = ContactEndCause::SignallingFailed;
                call.plan = Plan::Refuse { company_id, flow_id, cause, status: Some(status) };
            }
        }
    }
    let trace = Trace::begin(&node.platform.telemetry, &call.contact_id, "");
    if !call.caller.as_ref().is_some_and(|it| it.appears_in(&call.sip_call_id)) {
        trace.note(attribute::SIP_CALL_ID, &call.sip_call_id);
    }
    let caller_id = CallerId {
        number: call.caller.clone(),
        dialled: call.dialled.clone(),
        name: shown_as,
        ..CallerId::default()
    };
    let stream = FactStream::new(call.contact_id.clone(), cell);
    let start = CallStart::new(stream, Input::Invited(Box::new(call)), at, trace, caller_id);
    Some(CallStart { company_id, legs: vec![(CALLER, leg)], arrival, ..start })
}

/// A caller's INVITE, as the directory understands it.
pub(super) struct Arrival {
    pub call: IncomingCall,
    pub cell: Cell,
    shown_as: String,
    withheld_numbers: Option<WithheldNumbers>,
}

pub(super) fn read(node: &Node, invite: &Message, source: IpAddr, at: Timestamp) -> Arrival {
    let withheld = withholds(invite);
    let directory = node.directory.read();
    let trunk = numbers::trunk_at(&directory, &node.trunks.lock(), source, at);
    let number_plan = trunk.and_then(|trunk| trunk.number_plan.as_ref());
    let dialled = dialled(invite, trunk, &directory, at);
    let caller = calling(invite, number_plan, dialled.as_ref());
    let forwarded_by = forwarded_by(invite, number_plan, dialled.as_ref());
    let number = dialled.as_ref().and_then(|it| directory.number(it, at));
    let flow_id = node.browsers.visitor_flow(invite.call_id()).or_else(|| Some(number?.flow_id.clone()));
    let identity = CallerIdentity { number: caller.as_ref(), withheld };
    let mint = &node.platform.mint;
    let Admission { plan, cell, shown_as } =
        admit(&directory, identity, flow_id.as_ref(), &|| mint.leg(), at);
    let withheld_numbers = withheld.then(|| WithheldNumbers::of(invite));
    // Some carriers build the Call-ID from the caller's number.
    let reveals = withheld_numbers.as_ref().is_some_and(|it| it.appear_in(invite.call_id()))
        || (withheld && caller.as_ref().is_some_and(|it| it.appears_in(invite.call_id())));
    let call = IncomingCall {
        contact_id: mint.contact(),
        node_id: node.platform.node_id.clone(),
        leg_id: mint.leg(),
        sip_call_id: invite.call_id().chars().take(if reveals { 0 } else { 200 }).collect(),
        // Clients read the number in lists, reports and exports. A withheld one goes no further than the blocklist.
        caller: caller.filter(|_| !withheld),
        dialled,
        forwarded_by,
        directory_revision: directory.revision(),
        plan,
    };
    Arrival { call, cell, shown_as, withheld_numbers }
}

/// The caller's number: the identity that a trusted trunk asserts (RFC 3325, or its predecessor Remote-Party-ID), else From.
fn calling(
    invite: &Message,
    plan: Option<&NumberPlan>,
    dialled: Option<&PhoneNumber>,
) -> Option<PhoneNumber> {
    let asserted = [invite.list("p-asserted-identity"), remote_parties(invite)].concat();
    asserted
        .iter()
        .map(String::as_str)
        .chain(invite.value("from"))
        .find_map(|value| numbers::of_uri(plan, &NameAddr::parse(value)?.uri, dialled))
}

/// The values of Remote-Party-ID that describe the caller (draft-ietf-sip-privacy-04 §5.1).
fn remote_parties(invite: &Message) -> Vec<String> {
    let mut values = invite.list("remote-party-id");
    values.retain(|value| param(value, "party").is_none_or(|it| it.eq_ignore_ascii_case("calling")));
    values
}

/// The number that forwarded the call here: the last one in Diversion (RFC 5806) or History-Info (RFC 7044), unless it is withheld.
fn forwarded_by(
    invite: &Message,
    plan: Option<&NumberPlan>,
    dialled: Option<&PhoneNumber>,
) -> Option<PhoneNumber> {
    let number = |value: &String| {
        let shown = param(value, "privacy").is_none_or(|it| it.eq_ignore_ascii_case("off"));
        let uri = NameAddr::parse(value).filter(|_| shown)?.uri;
        let (uri, headers) = uri.split_once('?').unwrap_or((&uri, ""));
        let private = headers.to_ascii_lowercase().contains("privacy=");
        numbers::of_uri(plan, uri, dialled).filter(|it| !private && Some(it) != dialled)
    };
    // The newest diversion comes first, and the newest entry of the history last.
    let diversion = invite.list("diversion");
    match diversion.first() {
        Some(newest) => number(newest),
        None => invite.list("history-info").iter().rev().find_map(number),
    }
}

/// Whether the caller withholds its number: it asks for privacy (RFC 3323 §4.2, RFC 3325 §9.3), or From is anonymous
/// (RFC 3323 §4.1.1.3) in one of the ways in which carriers say so.
fn withholds(invite: &Message) -> bool {
    let private = |value: &str| {
        value
            .split([';', ','])
            .any(|it| ["id", "user", "header"].iter().any(|p| it.trim().eq_ignore_ascii_case(p)))
    };
    let anonymous = |from: &str| {
        let user = NameAddr::parse(from).and_then(|from| Uri::parse(&from.uri)).map(|uri| uri.user);
        user.is_some_and(|user| {
            let names = ["", "anonymous", "private", "restricted", "unavailable", "withheld"];
            names.iter().any(|name| user.eq_ignore_ascii_case(name))
        })
    };
    // `name` hides only the display name. Each value may have a suffix, as `full-network`.
    let hides_number = |party: &String| {
        param(party, "privacy")
            .is_some_and(|it| ["full", "uri"].iter().any(|p| it.to_ascii_lowercase().contains(p)))
    };
    invite.values("privacy").any(private)
        || remote_parties(invite).iter().any(hides_number)
        || invite.value("from").is_some_and(anonymous)
}

/// The number that was dialled. Some carriers put the name of an account into the request's address, and the number into
/// P-Called-Party-ID (RFC 7315 §4.2), into To, or nowhere.
fn dialled(
    invite: &Message,
    trunk: Option<&Trunk>,
    directory: &Directory,
    at: Timestamp,
) -> Option<PhoneNumber> {
    let named = ["p-called-party-id", "to"].map(|name| Some(NameAddr::parse(invite.value(name)?)?.uri));
    let uris = invite.uri().into_iter().chain(named.iter().flatten().map(String::as_str));
    number_plan::dialled(directory, trunk, &Vec::from_iter(uris.filter_map(numbers::subscriber)), at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_that_forwarded_a_call_is_read_unless_it_is_withheld() {
        use trunkline_model::samples::phone;

        let dialled = phone("+493023125100");
        for (name, value, found) in [
            ("Diversion", "<sip:+49305550@c>;reason=no-answer, <sip:+49307770@c>", Some("+49305550")),
            ("Diversion", "<sip:+49305550@c>;privacy=off", Some("+49305550")),
            ("Diversion", "<sip:+49305550@c>;privacy=full", None),
            (
                "History-Info",
                "<sip:+49305550@c?Reason=SIP%3Bcause%3D302>;index=1, <sip:+493023125100@us>;index=1.1",
                Some("+49305550"),
            ),
            ("History-Info", "<sip:+49305550@c?Privacy=history>;index=1", None),
            ("History-Info", "<sip:+493023125100@us>;index=1", None),
        ] {
            let invite = Message::request(crate::sip::message::Method::Invite, "sip:x").with(name, value);
            let read = forwarded_by(&invite, None, Some(&dialled));
            assert_eq!(read, found.map(phone), "{name}: {value}");
        }
    }

    #[test]
    fn a_dialled_number_is_found_in_the_address_or_in_to_also_without_its_country_s_code() {
        use trunkline_model::facts::{DirectoryFact, Number};
        use trunkline_model::kernel::Decider;
        use trunkline_model::samples;

        let mut directory = Directory::default();
        for number in ["+493023125100", "+493023125200", "+43123456789", "+41123456789"] {
            let defined = Number { number: samples::phone(number), ..samples::number(number, "a") };
            directory.evolve(&DirectoryFact::NumberDefined(defined));
        }
        for (address, to, found) in [
            ("sip:+493023125100@x", "<sip:+493023125200@x>", Some("+493023125100")),
            ("sip:account-7@x", "<sip:+493023125100@x>", Some("+493023125100")),
            ("sip:account-7@x", "<sip:030-23125100@x>", Some("+493023125100")),
            ("sip:03023125100@x", "<sip:03023125100@x>", Some("+493023125100")),
            ("sip:3023125200@x", "<sip:a@x>", Some("+493023125200")),
            // In Austria and in Switzerland.
            ("sip:0123456789@x", "<sip:a@x>", None),
            // An extension is no number, and neither are the last digits of one.
            ("sip:100@x", "<sip:a@x>", None),
            ("sip:023125100@x", "<sip:a@x>", None),
            ("sip:+4930999999@x", "<sip:a@x>", Some("+4930999999")),
        ] {
            let text = format!(
                "INVITE {address} SIP/2.0\r\nVia: SIP/2.0/UDP x;branch=z9hG4bK1\r\nMax-Forwards: 70\r\nTo: {to}\r\n\
                 From: <sip:a@x>;tag=1\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\nContent-Length: 0\r\n\r\n"
            );
            let invite = Message::parse(text.as_bytes()).unwrap();
            let number = dialled(&invite, None, &directory, Timestamp(1));
            assert_eq!(number.as_ref().map(|it| it.reveal()), found, "{address} {to}");
        }
    }

    #[test]
    fn a_call_to_an_account_or_to_no_number_counts_for_the_number_of_its_trunk() {
        use trunkline_model::facts::{DirectoryFact, Number, Operator};
        use trunkline_model::kernel::Decider;
        use trunkline_model::samples::{self, id, phone};

        let (first, second, third) = ("+493023125100", "+493023125200", "+493023125300");
        let trunk = |user: &str, number: Option<&str>| Trunk {
            user: user.to_owned(),
            number: number.map(phone),
            ..Trunk::new(id(&format!("trk_{user}")), "192.0.2.1".to_owned())
        };
        let trunks =
            vec![trunk("acc7", Some(first)), trunk("004912345678", Some(second)), trunk("acc9", None)];
        let mut directory = Directory::default();
        directory.evolve(&DirectoryFact::OperatorDefined(Operator {
            trunks: trunks.clone(),
            ..samples::operator()
        }));
        for number in [first, second, third] {
            let defined = Number { number: phone(number), ..samples::number(number, "a") };
            directory.evolve(&DirectoryFact::NumberDefined(defined));
        }
        for (address, called, to, found) in [
            ("acc7", "", "acc7", Some(first)),
            // It may be meant for any account at that address.
            ("s", "", "s", None),
            ("+004912345678", "", "s", Some(second)),
            // Other accounts at the same address.
            ("004912345678", "", "004912345678", Some(second)),
            ("acc9", "", "acc9", None),
            ("acc7", third, "acc7", Some(third)),
            ("acc7", "", third, Some(third)),
            // A number that no company has is not given to the trunk's.
            ("acc7", "", "+4930999999", None),
            ("+4930999999", "", "acc7", Some("+4930999999")),
        ] {
            let mut invite =
                Message::request(crate::sip::message::Method::Invite, format!("sip:{address}@x"));
            invite.push("To", format!("<sip:{to}@x>"));
            if !called.is_empty() {
                invite.push("P-Called-Party-ID", format!("<sip:{called}@x>"));
            }
            let number = dialled(&invite, trunks.first(), &directory, Timestamp(1));
            assert_eq!(number, found.map(phone), "{address} {called} {to}");
        }
        let invite = Message::request(crate::sip::message::Method::Invite, "sip:s@x");
        for (address, user, found) in [
            ("sip.example", "", Some(third)),
            // Another host of an account may be the same carrier's.
            ("sip.example", "acc1", None),
            // A carrier sends from any port, and over any transport.
            ("192.0.2.1:5080", "", None),
            ("sip:192.0.2.1;transport=tcp", "", None),
        ] {
            let other =
                Trunk { address: address.to_owned(), user: user.to_owned(), ..trunk("acc1", Some(third)) };
            let number = dialled(&invite, Some(&other), &directory, Timestamp(1));
            assert_eq!(number, found.map(phone), "{address} {user}");
        }
    }

    fn invite(headers: &str) -> Message {
        let text = format!(
            "INVITE sip:+4930123456@x SIP/2.0\r\nVia: SIP/2.0/UDP x;branch=z9hG4bK1\r\nMax-Forwards: 70\r\n\
             To: <sip:+4930123456@x>\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\n{headers}Content-Length: 0\r\n\r\n"
        );
        Message::parse(text.as_bytes()).unwrap()
    }

    #[test]
    fn remote_party_id_gives_the_callers_number_or_withholds_it() {
        let (from, party) = ("+4930111111", "+4930222222");
        for (user, parameters, number, withheld) in [
            ("carrier", "party=calling;screen=yes;privacy=off", party, false),
            (from, "privacy=name", party, false),
            (from, "party=calling;privacy=full", party, true),
            (from, "privacy=\"name,uri-network\"", party, true),
            (from, "party=called;privacy=full", from, false),
        ] {
            let invite = invite(&format!(
                "From: <sip:{user}@x>;tag=1\r\nRemote-Party-ID: <sip:{party}@x>;{parameters}\r\n"
            ));
            let found = calling(&invite, None, None).unwrap();
            assert_eq!((found.reveal(), withholds(&invite)), (number, withheld), "{parameters}");
        }
    }

    #[test]
    fn callers_who_withhold_their_number_hear_busy_where_the_blocklist_says_so() {
        use trunkline_model::facts::{BlocklistEntry, DirectoryFact};
        use trunkline_model::kernel::Decider;
        use trunkline_model::vocabulary::CompanyId;

        let company_id = CompanyId::parse("cmp_a").unwrap();
        let entry =
            BlocklistEntry { number: None, company_id: Some(company_id.clone()), reason: "pranks".into() };
        let mut directory = Directory::default();
        directory.evolve(&DirectoryFact::BlocklistEntryDefined(entry));
        for (headers, blocked) in [
            ("From: \"Anonymous\" <sip:anonymous@anonymous.invalid>;tag=1\r\n", true),
            ("From: <sip:+4930111111@x>;tag=1\r\nPrivacy: id\r\n", true),
            (
                "From: <sip:anonymous@x>;tag=1\r\nP-Asserted-Identity: <sip:+4930111111@x>\r\nPrivacy: user;id\r\n",
                true,
            ),
            ("From: <sip:+4930111111@x>;tag=1\r\nPrivacy: none\r\n", false),
            ("From: <sip:+4930111111@x>;tag=1\r\n", false),
            ("From: <sip:anna@x>;tag=1\r\n", false),
        ] {
            let invite = invite(headers);
            let number = calling(&invite, None, None);
            let caller = CallerIdentity { number: number.as_ref(), withheld: withholds(&invite) };
            let other = CompanyId::parse("cmp_b").unwrap();
            let found = [&company_id, &other].map(|it| caller.blocked(&directory, it, Timestamp(1)));
            assert_eq!(found, [blocked, false], "{headers}");
        }
    }
}
