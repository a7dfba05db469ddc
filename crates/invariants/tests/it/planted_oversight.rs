//! Planted offers to uncertified agents, and planted changes without approval.

use trunkline_invariants::checks::oversight::{changes_are_approved, offers_are_certified};
use trunkline_model::facts::*;
use trunkline_model::samples::{self, id, revision};
use trunkline_model::vocabulary::{InputPosition, LogName, Position, Timestamp};

use crate::pen::{CELL, HistoryBuilder, agent, offer_made};

#[test]
fn an_offer_to_an_uncertified_agent_is_found() {
    let company = Company { exam: Some(Box::new(samples::exam("aurora"))), ..samples::company("aurora") };
    // The agent, the time of the offer, and how many directory records routing had read.
    for (number, at, read_count, violation_count) in
        [(1, 5_000, 2, 0), (2, 5_000, 2, 1), (1, 9_000, 2, 1), (1, 7_001, 2, 0), (1, 7_001, 3, 1)]
    {
        let mut pen = HistoryBuilder::default();
        pen.directory(0, vec![revision(1, 0), DirectoryFact::CompanyDefined(company.clone())]);
        pen.directory(
            0,
            vec![DirectoryFact::CertificationGranted(samples::certification(
                "a1",
                "aurora",
                Timestamp(9_000),
            ))],
        );
        let (author, revoked_at) = ("sven".to_owned(), Timestamp(7_000));
        pen.directory(
            7_000,
            vec![DirectoryFact::CertificationRevoked {
                company_id: id("cmp_aurora"),
                agent_id: agent(1),
                author,
                revoked_at,
            }],
        );
        pen.routing(at, vec![offer_made(1, 1, number)]);
        let read = InputPosition { log: LogName::Directory, cell: CELL, position: Position(read_count) };
        pen.history.routing[0].1.outcome.consumed = vec![read];
        assert_eq!(
            offers_are_certified::INVARIANT.check(&pen.history).len(),
            violation_count,
            "agent {number} at {at}"
        );
    }
}

#[test]
fn an_offer_to_an_agent_with_unread_news_is_found() {
    // The agent, the time of the offer, and how many directory records routing had read.
    for (number, at, read_count, violation_count) in
        [(1, 5_000, 2, 1), (2, 5_000, 2, 0), (1, 5_000, 1, 0), (1, 9_000, 2, 0)]
    {
        let mut pen = HistoryBuilder::default();
        pen.directory(0, vec![revision(1, 0), company(&[])]);
        let hold = DirectoryFact::NewsHoldsChanged {
            company_id: id("cmp_aurora"),
            held_agent_ids: vec![agent(1)],
            released_agent_ids: Vec::new(),
            expires_at: Timestamp(9_000),
        };
        pen.directory(0, vec![hold]);
        pen.routing(at, vec![offer_made(1, 1, number)]);
        let read = InputPosition { log: LogName::Directory, cell: CELL, position: Position(read_count) };
        pen.history.routing[0].1.outcome.consumed = vec![read];
        let found = offers_are_certified::INVARIANT.check(&pen.history);
        assert_eq!(found.len(), violation_count, "agent {number} at {at}");
    }
}

fn company(codes: &[&str]) -> DirectoryFact {
    let wrap_up_codes =
        codes.iter().map(|it| WrapUpCode { code: (*it).to_owned(), meaning: String::new() }).collect();
    let approvals = vec![ApprovalScope::Hours, ApprovalScope::WrapUpCodes];
    DirectoryFact::CompanyDefined(Company { approvals, wrap_up_codes, ..samples::company("aurora") })
}

fn office(to_minute: u16) -> DirectoryFact {
    DirectoryFact::CalendarDefined(Calendar {
        calendar_id: id("cal_office"),
        name: String::new(),
        time_zone: "Europe/Berlin".to_owned(),
        open: vec![OpeningSpan { weekday: 1, from_minute: 480, to_minute }],
        closed_dates: Vec::new(),
        open_dates: Vec::new(),
        special_days: Vec::new(),
    })
}

#[test]
fn a_change_in_force_without_approval_is_found() {
    let proposal = Proposal {
        proposal_id: id("prp_2-1"),
        company_id: id("cmp_aurora"),
        scopes: vec![ApprovalScope::WrapUpCodes],
        facts: vec![company(&["sale"])],
        hours: Vec::new(),
        planned_at: None,
        proposed_at: Timestamp(1_000),
        digest: String::new(),
    };
    let decided = |outcome, author: &str| DirectoryFact::ProposalDecided {
        proposal_id: id("prp_2-1"),
        outcome,
        author: author.to_owned(),
        reason: String::new(),
        decided_at: Timestamp(2_000),
    };
    let pinned = DirectoryFact::CalendarPinned {
        company_id: id("cmp_aurora"),
        calendar_id: id("cal_office"),
        pinned: true,
    };
    for (facts, expected) in [
        (vec![company(&["sale"]), decided(ProposalOutcome::Approved, "ines")], ""),
        (vec![office(960), pinned], ""),
        (vec![company(&["sale"])], "its wrap_up_codes changed"),
        (vec![DirectoryFact::CompanyDefined(samples::company("aurora"))], "its approvals changed"),
        (vec![office(960)], "its hours changed"),
        (vec![DirectoryFact::FlowDefined(samples::flow("orders"))], "its hours changed"),
        (vec![company(&["sale"]), decided(ProposalOutcome::Approved, "ada")], "was approved by no manager"),
        (vec![company(&["sale"]), decided(ProposalOutcome::Overridden, "ada")], "was overridden without"),
        (vec![company(&["spam"]), decided(ProposalOutcome::Approved, "ines")], "applied other changes"),
    ] {
        let mut pen = HistoryBuilder::default();
        let flow = DirectoryFact::FlowDefined(Flow {
            calendar_id: Some(id("cal_office")),
            ..samples::flow("orders")
        });
        let manager = DirectoryFact::PersonDefined(samples::person("ines", Role::Manager));
        pen.directory(0, vec![revision(1, 0), company(&[]), office(1080), flow, manager]);
        pen.directory(1_000, vec![revision(2, 1_000), DirectoryFact::ChangeProposed(proposal.clone())]);
        pen.directory(2_000, [vec![revision(3, 2_000)], facts].concat());
        let found = changes_are_approved::INVARIANT.check(&pen.history);
        // The decision sorts after its company.
        let message = found.last().map_or("", |it| it.message.as_str());
        assert!(
            message.starts_with(expected) && message.is_empty() == expected.is_empty(),
            "{expected}: {found:?}"
        );
    }
}
