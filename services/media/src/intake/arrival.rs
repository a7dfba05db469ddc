//! A contact's arrival: the inputs that its task starts with, and how media derives them from a caller's INVITE.

use tokio::sync::oneshot;
use trunkline_directory_rules::Directory;
use trunkline_media_rules::{DestinationResolver, IncomingCall, Input, Plan, Service, shown_as};
use trunkline_model::facts::NumberPlan;
use trunkline_model::vocabulary::{
    AgentId, Cell, CompanyId, ContactEndCause, Millis, NodeId, OfferId, PhoneNumber, Timestamp,
};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::telemetry::names::attribute;

use crate::call::fact_stream::FactStream;
use crate::call::trace::Trace;
use crate::leg::dialled::Dialled;
use crate::leg::legs::{AgentLeg, CODECS, CallerLeg, Incoming, OutsideLeg, Session, audio_near};
use crate::node::Node;
use crate::node::numbers;
use crate::sip::dialog::Dialog;
use crate::sip::fields::{NameAddr, Uri, param};
use crate::sip::message::Message;
use crate::sip::privacy::WithheldNumbers;
use crate::sip::stack::{Peer, ServerTransaction};

/// The inputs with which a contact's task starts.
pub(crate) struct Arrival {
    /// The contact's id and cell, and the number of its next fact.
    pub stream: FactStream,
    /// The company whose room on this node the contact takes. `None` when no caller is on a line.
    pub company_id: Option<CompanyId>,
    /// The contact's first input: a caller's INVITE, a request to open a contact, or the end of an earlier ownership.
    pub first: Input,
    pub caller: CallerLeg,
    pub caller_number: Option<PhoneNumber>,
    /// Whether the caller does not want its number to be shown (RFC 3325 §7).
    pub withheld: bool,
    /// What no fact may contain; empty unless the caller withholds its number.
    pub withheld_numbers: WithheldNumbers,
    pub dialled: Option<PhoneNumber>,
    pub trace: Trace,
    pub at: Timestamp,
    /// `Company: Queue`, for the agent's phone.
    pub shown_as: String,
    /// Told when the contact's first facts are in the log.
    pub begun: Option<oneshot::Sender<()>>,
    /// The other side of the call, if it is on the line already.
    pub other: OtherLeg,
}

/// The leg that the caller of a lost node talks to, or the call of an agent that has dialled the caller.
#[derive(Default)]
pub(crate) struct OtherLeg {
    pub agent: Option<(OfferId, AgentLeg)>,
    pub outside: Option<OutsideLeg>,
    /// The agent's reservation.
    pub reserved: Option<InheritedReservation>,
    pub dialled: Option<Box<Dialled>>,
}

/// A reservation that the lost node had.
pub(crate) struct InheritedReservation {
    pub offer_id: OfferId,
    pub agent_id: AgentId,
    pub token: u64,
    pub from: NodeId,
    /// Whether one party holds the other.
    pub on_hold: bool,
}

/// The result of the directory lookup for a call.
struct DirectoryLookup {
    plan: Plan,
    cell: Cell,
    shown_as: String,
}

/// Looks up what the contact's first decision needs: the caller, the dialled number's flow and queue, and ports for
/// the audio.
pub(crate) fn arrive(node: &Node, transaction: ServerTransaction) -> Arrival {
    let ServerTransaction { request: invite, source, arrived_at: at, responder, .. } = transaction;
    let contact_id = node.platform.mint.contact();
    let trace = Trace::begin(&node.platform.telemetry, &contact_id, "");
    let withheld = withholds(&invite);
    let (caller_number, dialled, forwarded_by, found, shared, directory_revision) = {
        let directory = node.directory.read();
        let trunk = numbers::trunk_at(&directory, &node.trunks.lock(), source.address.ip(), at);
        let plan = trunk.and_then(|trunk| trunk.number_plan.as_ref());
        let dialled = dialled(&invite, plan, &directory, at);
        let caller_number = calling(&invite, plan, dialled.as_ref());
        let forwarded_by = forwarded_by(&invite, plan, dialled.as_ref());
        let mint = &node.platform.mint;
        let ring_ms = node.config.ring_ms;
        let caller = Caller { number: caller_number.as_ref(), withheld };
        let number = dialled.as_ref().and_then(|dialled| directory.number(dialled, at));
        let flow_id = node.browsers.visitor_flow(invite.call_id()).or_else(|| Some(number?.flow_id.clone()));
        let found = look_up(&directory, mint, caller, flow_id, ring_ms, at);
        let shared = directory.companies(at).nth(1).is_some();
        (caller_number, dialled, forwarded_by, found, shared, directory.revision())
    };
    let DirectoryLookup { mut plan, cell, shown_as } = found;
    let to_tag = node.stack.unique();
    let dialog = Dialog::of_caller(&invite, &to_tag, source.clone());
    let withheld_numbers = if withheld { WithheldNumbers::of(&invite) } else { WithheldNumbers::default() };
    // Some carriers build the Call-ID from the caller's number.
    let call_id = Some(invite.call_id()).filter(|it| !withheld_numbers.appear_in(it)).unwrap_or_default();
    let sip_call_id: String = call_id.chars().take(200).collect();
    trace.note(attribute::SIP_CALL_ID, call_id);
    let (mut session, mut description) = (None, String::new());
    if let Plan::Serve(service) = &plan {
        let refuse = |cause, status| Plan::Refuse {
            company_id: Some(service.company_id.clone()),
            flow_id: service.flow_id.clone(),
            cause,
            status,
        };
        if !node.room_for(&service.company_id, shared) {
            plan = refuse(ContactEndCause::Overloaded, None);
        } else if dialog.is_none() {
            plan = refuse(ContactEndCause::SignallingFailed, Some(400));
        } else {
            match describe(node, &invite, &source) {
                Ok((ours, text)) => (session, description) = (Some(ours), text),
                Err(status) => {
                    let overloaded = status == 503;
                    let cause = if overloaded {
                        ContactEndCause::Overloaded
                    } else {
                        ContactEndCause::SignallingFailed
                    };
                    plan = refuse(cause, Some(status));
                }
            }
        }
    }
    let caller = CallerLeg {
        incoming: Some(Incoming { invite, responder, to_tag, description }),
        dialog,
        session,
        answered: false,
        settled: false,
        bye_waits: None,
        play_count: 0,
        ringing: None,
    };
    let company_id = match &plan {
        Plan::Serve(service) => Some(service.company_id.clone()),
        Plan::Refuse { .. } => None,
    };
    let invited = IncomingCall {
        contact_id: contact_id.clone(),
        node_id: node.platform.node_id.clone(),
        leg_id: node.platform.mint.leg(),
        sip_call_id,
        // Clients read it in lists, reports and exports. Where the caller withholds its number, only this node knows it.
        caller: caller_number.clone().filter(|_| !withheld),
        dialled: dialled.clone(),
        forwarded_by,
        directory_revision,
        plan,
    };
    Arrival {
        stream: FactStream::new(contact_id, cell),
        company_id,
        first: Input::Invited(Box::new(invited)),
        caller,
        caller_number,
        withheld,
        withheld_numbers,
        dialled,
        trace,
        at,
        shown_as,
        begun: None,
        other: OtherLeg::default(),
    }
}

/// A caller, as far as the blocklist is concerned.
struct Caller<'a> {
    number: Option<&'a PhoneNumber>,
    /// Whether the caller does not want its number to be shown. A trusted trunk may tell it all the same.
    withheld: bool,
}

impl Caller<'_> {
    fn blocked(&self, directory: &Directory, company_id: &CompanyId, at: Timestamp) -> bool {
        self.number.is_some_and(|number| directory.blocked(number, Some(company_id), at))
            || (self.withheld && directory.withheld_blocked(Some(company_id), at))
    }
}

fn look_up(
    directory: &Directory,
    mint: &IdGenerator,
    caller: Caller<'_>,
    flow_id: Option<trunkline_model::vocabulary::FlowId>,
    ring_ms: i64,
    at: Timestamp,
) -> DirectoryLookup {
    let unknown = || DirectoryLookup {
        plan: Plan::Refuse {
            company_id: None,
            flow_id: None,
            cause: ContactEndCause::UnknownNumber,
            status: None,
        },
        cell: Cell(0),
        shown_as: String::new(),
    };
    let Some(flow) = flow_id.and_then(|flow_id| directory.flow(&flow_id, at)) else { return unknown() };
    let Some(company) = directory.company(&flow.company_id, at) else { return unknown() };
    let (company_id, flow_id) = (flow.company_id.clone(), flow.flow_id.clone());
    if caller.blocked(directory, &company_id, at) {
        let (company_id, flow_id) = (Some(company_id), Some(flow_id));
        let plan = Plan::Refuse { company_id, flow_id, cause: ContactEndCause::Blocked, status: None };
        return DirectoryLookup { plan, cell: company.cell, shown_as: String::new() };
    }
    let Some(queue) = directory.queue(&flow.queue_id, at) else { return unknown() };
    let service = DestinationResolver::new(directory, at, &|| mint.leg()).service(company, flow, queue);
    let shown_as = shown_as(company, queue);
    let service = Service { ring_ms: Millis(ring_ms), ..service };
    DirectoryLookup { plan: Plan::Serve(Box::new(service)), cell: company.cell, shown_as }
}

/// Opens ports for the caller's audio, and writes the body of our 200.
///
/// # Errors
/// The status to refuse the call with: 503 without free ports, 488 when we share no codec or encryption with the caller.
fn describe(node: &Node, invite: &Message, source: &Peer) -> Result<(Session, String), u16> {
    let home = audio_near(node, &invite.body, source);
    let media = node.plane.allocate(home.ip).map_err(|error| {
        tracing::warn!(%error, "could not open audio ports for a caller");
        503u16
    })?;
    let mut session = Session::new(media, home.advertised, &node.platform.mint, CODECS.to_vec());
    let description = match invite.body.is_empty() {
        true => Ok(session.offer_over(source.transport)),
        false => session.answer(&invite.body),
    };
    match description {
        Ok(description) => Ok((session, description)),
        Err(()) => {
            let (plane, leg) = (node.plane.clone(), media.handle);
            tokio::spawn(async move { drop(plane.free(leg).await) });
            Err(488)
        }
    }
}

/// The caller's number: the identity that a trusted trunk asserts (RFC 3325), else From.
fn calling(
    invite: &Message,
    plan: Option<&NumberPlan>,
    dialled: Option<&PhoneNumber>,
) -> Option<PhoneNumber> {
    let asserted = invite.list("p-asserted-identity");
    asserted
        .iter()
        .map(String::as_str)
        .chain(invite.value("from"))
        .find_map(|value| numbers::of_uri(plan, &NameAddr::parse(value)?.uri, dialled))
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
    invite.values("privacy").any(private) || invite.value("from").is_some_and(anonymous)
}

/// The number that was dialled. It is the one in the request's address, or the one in To if only that is ours: some carriers
/// put the name of an account into the address.
fn dialled(
    invite: &Message,
    plan: Option<&NumberPlan>,
    directory: &Directory,
    at: Timestamp,
) -> Option<PhoneNumber> {
    let to = invite.value("to").and_then(NameAddr::parse).map(|to| to.uri);
    let ours = |uri: &str| ours(uri, plan, directory, at);
    let other = |uri: &str| numbers::of_uri(plan, uri, None).filter(PhoneNumber::is_e164);
    invite.uri().and_then(ours).or_else(|| ours(&to?)).or_else(|| invite.uri().and_then(other))
}

/// The defined number that a URI means. One without its country's code is understood if a single defined number has these
/// digits behind a code.
fn ours(uri: &str, plan: Option<&NumberPlan>, directory: &Directory, at: Timestamp) -> Option<PhoneNumber> {
    let defined = |number: &PhoneNumber| directory.number(number, at).is_some();
    if let Some(number) = numbers::of_uri(plan, uri, None).filter(defined) {
        return Some(number);
    }
    let user = Uri::parse(uri)?.user;
    let digits: String =
        user.split(';').next()?.chars().filter(|it| !matches!(it, '-' | '.' | ' ')).collect();
    if let Some(number) = PhoneNumber::parse(&format!("+{digits}")).ok().filter(defined) {
        return Some(number);
    }
    let national = digits.strip_prefix('0').unwrap_or(&digits);
    if national.starts_with('0') || !national.bytes().all(|it| it.is_ascii_digit()) {
        return None;
    }
    let fits = |number: &PhoneNumber| {
        // A country's code has one to three digits (ITU-T E.164 §6.2.1), behind the `+`.
        number.reveal().strip_suffix(national).is_some_and(|code| (2..=4).contains(&code.len()))
    };
    let mut found = directory.numbers(at).map(|it| &it.number).filter(|number| fits(number));
    found.next().filter(|_| found.next().is_none()).cloned()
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

    fn invite(headers: &str) -> Message {
        let text = format!(
            "INVITE sip:+4930123456@x SIP/2.0\r\nVia: SIP/2.0/UDP x;branch=z9hG4bK1\r\nMax-Forwards: 70\r\n\
             To: <sip:+4930123456@x>\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\n{headers}Content-Length: 0\r\n\r\n"
        );
        Message::parse(text.as_bytes()).unwrap()
    }

    #[test]
    fn callers_who_withhold_their_number_hear_busy_where_the_blocklist_says_so() {
        use trunkline_model::facts::{BlocklistEntry, DirectoryFact};
        use trunkline_model::kernel::Decider;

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
            let caller = Caller { number: number.as_ref(), withheld: withholds(&invite) };
            let other = CompanyId::parse("cmp_b").unwrap();
            let found = [&company_id, &other].map(|it| caller.blocked(&directory, it, Timestamp(1)));
            assert_eq!(found, [blocked, false], "{headers}");
        }
    }
}
