//! What dialling, outages and simultaneous contacts cost.

use crate::tests::{DAY, Logs, call, charge, company, contract, defined};
use crate::*;
use trunkline_model::facts::{
    Activity, AgentFact, ContactFact, Contract, Measure, OutageCause, Price, PricedPer, ReleaseOutcome,
    Simultaneous, Tariff, UsageUnit,
};
use trunkline_model::samples::{self, Call, euros, id, signed_in, signed_out};
use trunkline_model::vocabulary::{Channel, ContactEndCause, Millis, Party, Timestamp};

pub(super) fn tariff(price: Price) -> Contract {
    Contract {
        tariff: Some(Box::new(Tariff { prices: vec![price], ..Tariff::default() })),
        ..samples::contract("aurora")
    }
}

/// A cent a second.
pub(super) fn time() -> Price {
    Price::new("time", Measure::ContactTime, euros("0.60"))
}

pub(super) fn one_price(unit: UsageUnit) -> Contract {
    contract(unit, "0.60", 60, (1, 1), "0")
}

/// The customer's phone rings for 8 s, and the conversation takes 3 s.
pub(super) fn dialled(at: i64) -> Vec<Work> {
    let (mut logs, call) = (Logs::default(), call(1));
    logs.contacts(at, [call.arrived(), call.placed()]).agents(at, [call.reserved(), call.accepted()]);
    logs.contacts(at + 8_000, [call.connected()]).hang_up(at + 11_000, &call).take()
}

/// The node is lost after 4 s of talk, and the agent is released 17 s later.
pub(super) fn lost(logs: &mut Logs) -> &mut Logs {
    let call = call(1);
    logs.answer(DAY, &call).contacts(DAY + 4_000, [call.disconnected()]);
    logs.agents(DAY + 7_000, [call.unconfirmed(0)])
        .agents(DAY + 21_000, [call.released(ReleaseOutcome::MediaLost)])
}

/// Two chats of 20 s, and a call from the 6th to the 15th second.
pub(super) fn simultaneous() -> Vec<Work> {
    let (mut logs, chats) = (Logs::default(), [call(1), call(2)]);
    for chat in &chats {
        let mut reserved = chat.reserved();
        if let AgentFact::AgentReserved { channel, .. } = &mut reserved {
            *channel = Channel::Chat;
        }
        logs.agents(DAY, [reserved]).answer(DAY, chat);
    }
    logs.talk(DAY + 6_000, DAY + 15_000, &call(3));
    logs.hang_up(DAY + 20_000, &chats[0]).hang_up(DAY + 20_000, &chats[1]).take()
}

/// The only line of January, and its balance.
fn billed(contract: Contract, work: &[Work]) -> (InvoiceLine, Vec<String>) {
    let (terms, month) = (defined([(0, contract)]).0, Month::parse("1970-01").unwrap());
    let (ledger, mut unpriced) = (charge(&terms, work.to_vec()), Unpriced::default());
    work.iter().for_each(|it| unpriced.note(&terms, it));
    let [line] = invoice(&terms, &ledger, &company(), month).unwrap().lines.try_into().unwrap();
    let parts = work_balance(&terms, &[&ledger], [&unpriced], &company(), month).unwrap().into_parts();
    let parts = parts.iter().filter(|it| it.measured_ms.0 > 0);
    (line, parts.map(|it| format!("{:?} {} {}", it.fate, it.measured_ms.0, it.reason)).collect())
}

#[test]
fn the_ringing_of_the_customers_phone_is_no_talk() {
    let work = dialled(DAY);
    for contract in [tariff(time()), one_price(UsageUnit::TalkTime), one_price(UsageUnit::WorkTime)] {
        assert_eq!(billed(contract, &work).0.billed_ms.0, 3_000);
    }
    assert_eq!(
        billed(tariff(Price { activities: vec![Activity::Ring], ..time() }), &work).0.billed_ms.0,
        8_000
    );
    assert_eq!(billed(tariff(Price::new("calls", Measure::Contacts, euros("1"))), &work).0.piece_count, 1);
}

#[test]
fn an_outage_is_free_under_every_price_and_the_balance_says_so() {
    let work = lost(&mut Logs::default()).take();
    for contract in [
        tariff(time()),
        tariff(Price { activities: vec![Activity::Talk, Activity::Lost], ..time() }),
        tariff(Price::new("calls", Measure::Contacts, euros("0.04"))),
        one_price(UsageUnit::TalkTime),
        one_price(UsageUnit::WorkTime),
    ] {
        let (line, balance) = billed(contract, &work);
        assert_eq!(line.amount_micros, 40_000);
        assert_eq!(balance, ["Charged 4000 ", "Free 17000 an outage is not charged"]);
    }
}

#[test]
fn an_outage_is_no_signed_in_time() {
    let (mut logs, agent_id, cause) = (Logs::default(), call(1).agent_id, OutageCause::Cluster);
    let began = AgentFact::OutageBegan { agent_id: agent_id.clone(), cause, since: Timestamp(DAY + 10_000) };
    let ended = AgentFact::OutageEnded { agent_id: agent_id.clone(), cause };
    logs.agents(DAY, [signed_in(&agent_id)]).agents(DAY + 40_000, [began, ended]);
    let work = logs.agents(DAY + 60_000, [signed_out(&agent_id)]).take();
    for contract in
        [one_price(UsageUnit::SignedInTime), tariff(Price::new("team", Measure::TeamTime, euros("0.60")))]
    {
        let (line, balance) = billed(contract, &work);
        assert_eq!(line.billed_ms.0, 30_000);
        assert_eq!(balance, ["Charged 30000 ", "Free 30000 an outage is not charged"]);
    }
}

#[test]
fn a_contact_that_goes_on_after_an_outage_is_one_contact_also_per_segment() {
    let next = Call { offer_id: id("ofr_next"), agent_id: id("agt_bert"), ..call(1) };
    let calls = Contract {
        priced_per: PricedPer::Segment,
        ..tariff(Price::new("calls", Measure::Contacts, euros("1")))
    };
    let work = lost(&mut Logs::default()).talk(DAY + 12_000, DAY + 30_000, &next).take();
    assert_eq!(billed(calls.clone(), &work).0.piece_count, 1);
    let mut logs = Logs::default();
    logs.answer(DAY, &call(1)).wrap_up((DAY + 4_000, DAY + 5_000), &call(1), "");
    assert_eq!(billed(calls, &logs.talk(DAY + 12_000, DAY + 30_000, &next).take()).0.piece_count, 2);
}

#[test]
fn simultaneous_contacts_share_the_agent_unless_the_line_says_otherwise() {
    let work = simultaneous();
    let told = |contract| {
        let (line, _) = billed(contract, &work);
        (line.billed_ms.0, line.details.unwrap().unshared)
    };
    assert_eq!(told(tariff(time())), (20_000, false));
    assert_eq!(told(tariff(Price { simultaneous: Simultaneous::Each, ..time() })), (49_000, true));
    assert_eq!(told(one_price(UsageUnit::WorkTime)), (49_000, true));
    let (terms, month) = (defined([(0, tariff(time()))]).0, Month::parse("1970-01").unwrap());
    let ledger = charge(&terms, work.clone());
    let items = measured_items(&terms, &ledger, &company(), month).unwrap();
    assert_eq!(items.iter().map(|it| it.billed_ms.0).collect::<Vec<_>>(), [5_500, 5_500, 9_000]);
}

#[test]
fn an_imported_call_without_a_talk_time_is_no_work() {
    let (mut logs, call) = (Logs::default(), call(1));
    logs.contacts(DAY, [call.connected(), call.disconnected(), call.ended(ContactEndCause::Completed)]);
    logs.agents(2 * DAY, [signed_in(&call.agent_id)]);
    assert_eq!((logs.of_unit(UsageUnit::TalkTime).len(), logs.of_unit(UsageUnit::WorkTime).len()), (1, 0));
}

#[test]
fn an_outage_is_no_talk_with_an_external_number() {
    let (mut logs, call) = (Logs::default(), call(1));
    let (contact_id, since) = (call.contact_id.clone(), Timestamp(DAY + 10_000));
    let disconnected = ContactFact::OutsideDisconnected {
        contact_id: contact_id.clone(),
        company_id: call.company_id.clone(),
        queue_id: call.queue_id.clone(),
        visit: 1,
        leg_id: id("leg_outside"),
        talked_ms: Millis(30_000),
        by: Party::Caller,
        interpreter: None,
        interpreted_ms: Millis::ZERO,
    };
    let interrupted =
        ContactFact::ConversationInterrupted { contact_id: contact_id.clone(), offer_id: None, since };
    logs.contacts(DAY, [call.requested()]).contacts(DAY + 12_000, [interrupted]);
    logs.contacts(DAY + 14_000, [ContactFact::ConversationResumed { contact_id, offer_id: None }]);
    let work = logs.contacts(DAY + 30_000, [disconnected, call.ended(ContactEndCause::Completed)]).take();
    let (_, balance) = billed(tariff(Price { activities: vec![Activity::Outside], ..time() }), &work);
    assert_eq!(balance, ["Charged 26000 ", "Free 4000 an outage is not charged"]);
}

#[test]
fn ringing_before_the_end_of_a_month_is_charged_in_that_month() {
    // Midnight before 1 February 1970 in Berlin is 5 s after the agent's answer.
    let work = dialled(31 * DAY - 3_600_000 - 5_000);
    assert_eq!(
        billed(tariff(Price { activities: vec![Activity::Ring], ..time() }), &work).0.billed_ms.0,
        5_000
    );
}
