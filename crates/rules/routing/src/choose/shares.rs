//! Which company's contacts come first where companies share agents.
//!
//! A company may have a guarantee of g agents, a quota of q agents and a hard limit of m agents; each may be absent. An agent
//! *works* for a company while the router asks for it, while it is called or talks, and while it does wrap-up, for a contact of that
//! company. An agent with several contacts works for the company whose contact came last. With w agents working for it, a company
//! has this claim:
//!
//! | claim | when | its contacts |
//! |---|---|---|
//! | below its guarantee | w < g | come first; of several such companies, the one with the smaller w / g |
//! | in order | g ≤ w < q | come next |
//! | above its quota | q ≤ w | come last |
//!
//! Two rules add to A to E of `matching.rs`:
//!
//! - **F, claims.** Among contacts for which equally many phones ring, a turn serves by claim first, then in
//!   the order of service. Each pair counts for the next one. A contact that is its agent's next comes before
//!   all claims.
//! - **G, hard limit.** While w ≥ m, the contacts of the company wait even when agents are free.
//!
//! Together, the rules promise:
//!
//! - *A flood takes no guarantee.* While a contact of a company below its guarantee waits, an agent who could
//!   serve it goes to no contact with a lesser claim. Agents who talk go on talking, so the company has its
//!   guarantee once that many of them have become free.
//! - *Too many promises are shared out.* Where companies are guaranteed more agents than there are, each
//!   company gets the same part of its guarantee.
//! - *No agent idles.* Neither a guarantee nor a quota keeps an agent free. Only rule G makes a contact wait
//!   for its company's sake while an agent is free.
//! - *Each phone counts.* A phone that rings for a contact holds an agent whom no other contact can have. No
//!   guarantee gives a contact a second phone while another contact has none.
//! - *The order stays.* All contacts of a company have the same claim, so among themselves they are served as
//!   rule E says.
//!
//! A claim belongs to a company and not to a contact. Each pool keeps the contacts by company, and a turn
//! chooses between the first contacts of each. So no contact moves when the number of agents crosses a limit.
//! Companies without a share are one group, whose claim never changes.
//!
//! Where no company has a share, the router looks up and counts no company, and a turn compares one claim
//! with itself.

use std::collections::BTreeMap;

use trunkline_model::facts::Company;
use trunkline_model::vocabulary::{Claim, CompanyId, Share};

/// The number of a group of contacts with one claim: the contacts of a company that has a share, or
/// [`NO_SHARE`].
pub(crate) type GroupNo = u32;

/// The contacts of all companies without a share.
pub(crate) const NO_SHARE: GroupNo = 0;

/// The sort key of claims: the claim and, below a guarantee, the fraction of it that is reached, scaled to 2³².
pub(crate) type Precedence = (Claim, u32);

/// Precedes all claims. Used for a contact that is its agent's next.
pub(crate) const FIRST: Precedence = (Claim::BelowGuarantee, 0);

/// The companies that have a share, and how many agents work for each.
#[derive(Debug, Default)]
pub(crate) struct Shares {
    numbers: BTreeMap<CompanyId, GroupNo>,
    /// By group number, from 1.
    groups: Vec<Group>,
    /// Groups that had reached their hard limit and are below it again.
    opened: Vec<GroupNo>,
}

#[derive(Debug)]
struct Group {
    share: Share,
    at_work: u32,
}

/// A company's precedence with `at_work` agents working for it; `None` while it may have no more (rule G).
pub(crate) fn precedence(share: &Share, at_work: u32) -> Option<Precedence> {
    let reached = |bound: u32| bound > 0 && at_work >= bound;
    if reached(share.agent_count_max) {
        None
    } else if at_work < share.guaranteed_agent_count {
        let part = (u64::from(at_work) << 32) / u64::from(share.guaranteed_agent_count);
        Some((Claim::BelowGuarantee, u32::try_from(part).unwrap_or(u32::MAX)))
    } else if reached(share.quota_agent_count) {
        Some((Claim::AboveQuota, 0))
    } else {
        Some((Claim::InOrder, 0))
    }
}

impl Shares {
    /// The shares of these companies. No agent works for them yet.
    pub(crate) fn of<'a>(companies: impl Iterator<Item = &'a Company>) -> Self {
        let mut shares = Self::default();
        for Company { company_id, share, .. } in companies {
            if *share != Share::default() {
                shares.groups.push(Group { share: *share, at_work: 0 });
                let number = GroupNo::try_from(shares.groups.len()).unwrap_or(GroupNo::MAX);
                shares.numbers.insert(company_id.clone(), number);
            }
        }
        shares
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.groups.is_empty()
    }

    pub(crate) fn of_company(&self, company_id: &CompanyId) -> Share {
        self.get(self.group(company_id)).map(|it| it.share).unwrap_or_default()
    }

    /// The group whose claim a company's contacts have.
    pub(crate) fn group(&self, company_id: &CompanyId) -> GroupNo {
        self.numbers.get(company_id).copied().unwrap_or(NO_SHARE)
    }

    fn get(&self, group: GroupNo) -> Option<&Group> {
        self.groups.get((group as usize).checked_sub(1)?)
    }

    /// A group's current precedence; `None` while it may have no more agents.
    pub(crate) fn precedence(&self, group: GroupNo) -> Option<Precedence> {
        self.get(group).map_or(Some((Claim::InOrder, 0)), |it| precedence(&it.share, it.at_work))
    }

    /// How many agents work for a group; 0 for [`NO_SHARE`].
    pub(crate) fn at_work(&self, group: GroupNo) -> u32 {
        self.get(group).map_or(0, |it| it.at_work)
    }

    pub(crate) fn moves(&mut self, from: GroupNo, to: GroupNo) {
        if from == to {
            return;
        }
        let closed = self.precedence(from).is_none();
        let place = |group: GroupNo| (group as usize).wrapping_sub(1);
        if let Some(it) = self.groups.get_mut(place(from)) {
            it.at_work = it.at_work.saturating_sub(1);
        }
        if let Some(it) = self.groups.get_mut(place(to)) {
            it.at_work += 1;
        }
        if closed && self.precedence(from).is_some() {
            self.opened.push(from);
        }
    }

    /// The groups that dropped below their hard limit since the last call.
    pub(crate) fn opened(&mut self) -> Vec<GroupNo> {
        std::mem::take(&mut self.opened)
    }
}

/// How the shares of companies affect a contact's turn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShareView {
    pub share: Share,
    /// How many agents work for its company; 0 when the company has no share.
    pub at_work: u32,
    /// The claim of its company; `None` while the company may have no more agents.
    pub claim: Option<Claim>,
    /// Whether a contact of another company comes first by its claim and could get one of the same agents.
    pub others_first: bool,
}

impl ShareView {
    /// What the shares decide, in a sentence that names no other company; `None` when they decide nothing.
    pub fn decides(&self) -> Option<String> {
        let Self { share, at_work, claim, others_first } = self;
        let (guaranteed, quota) = (share.guaranteed_agent_count, share.quota_agent_count);
        match (claim, others_first) {
            (None, _) => Some(format!("its company already has as many agents as it may have, {at_work}")),
            (Some(Claim::BelowGuarantee), others_first) => {
                let but = if *others_first {
                    "; only those of a company with a smaller part of its guarantee come before them"
                } else {
                    ""
                };
                Some(format!(
                    "its company has {at_work} of its {guaranteed} guaranteed agents, so its contacts come first{but}"
                ))
            }
            (Some(Claim::InOrder), true) => Some(
                "another company has fewer agents than it is guaranteed, so that company's contacts come first".to_owned(),
            ),
            (Some(Claim::AboveQuota), true) => Some(format!(
                "its company has reached its quota of agents, {quota}, so contacts of other companies come first"
            )),
            (Some(Claim::InOrder | Claim::AboveQuota), false) => None,
        }
    }
}
