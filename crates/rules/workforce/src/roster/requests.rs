//! Swaps and offered shifts, and the answers to all requests.
//!
//! ```text
//! leave  requested ─ planner ─► approved | declined        offer  requested ─ agent ─► approved | declined
//! swap   requested ─ colleague ─► accepted ─ planner ─► approved; each of the two may decline
//! ```
//! A request can be withdrawn while it is open. Rules are checked when it is made, and again when it takes effect.

use trunkline_model::facts::workforce::RequestStatus::{Accepted, Approved, Declined, Requested, Withdrawn};
use trunkline_model::facts::workforce::{PlannedKind, RequestStatus, Shift, WorkforceFact};
use trunkline_model::vocabulary::{AbsenceId, AgentId, Millis, SwapId, Timestamp};

use super::leave::cut_out;
use super::planner::shifts_changed;
use super::week::Week;
use super::{
    Absence, Cover, LeaveLimits, Need, Planner, Rejection, Rule, Shortfall, Swap, SwapTerms, Violation,
};
use crate::skills::Eligibility;

/// The most open requests of one kind that an agent may have.
pub(super) const OPEN_COUNT_MAX: usize = 50;
/// The most swaps that are proposed for one shift.
const OPTION_COUNT_MAX: usize = 100;
pub(super) const TOO_MANY: Rejection =
    Rejection::NotPossible("an agent has at most 50 open requests of a kind");
const WITH_LEAVE: Rejection = Rejection::NotPossible("a shift with leave in it cannot be swapped");
const CLOSED: Rejection = Rejection::NotPossible("the request is no longer open");

pub(super) type Decision = Result<Vec<WorkforceFact>, Rejection>;

/// A planner's answer to a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    Approved(LeaveLimits),
    Declined,
}

/// The id of leave, of a swap or of an offered shift.
#[derive(Debug, Clone)]
pub enum RequestId {
    Absence(AbsenceId),
    /// Of a swap or an offered shift.
    Swap(SwapId),
}

impl std::str::FromStr for RequestId {
    type Err = Rejection;

    fn from_str(text: &str) -> Result<Self, Rejection> {
        text.parse()
            .map(Self::Absence)
            .or_else(|_| text.parse().map(Self::Swap))
            .map_err(|_| Rejection::UnknownRequest)
    }
}

impl<'a> Planner<'a> {
    /// Asks a colleague to take the shift that starts at `from`, in exchange for the one at `other_from` if that is given.
    ///
    /// # Errors
    /// When a shift is gone or has begun, or the swap breaks a rule.
    pub fn request_swap(
        &self,
        swap_id: SwapId,
        (agent_id, from): (&AgentId, Timestamp),
        (other_id, other_from): (&AgentId, Option<Timestamp>),
        author: &str,
    ) -> Decision {
        let (week, given) = self.published(agent_id, from)?;
        if agent_id == other_id {
            return Err(Rejection::Malformed("a swap needs a colleague".to_owned()));
        }
        let theirs = |from| self.roster(&week).shifts_of(other_id, false).find(|it| it.from == from).cloned();
        let taken = other_from
            .map(|from| theirs(from).ok_or_else(|| Rejection::ShiftGone(other_id.clone())))
            .transpose()?;
        let swaps = self.rosters.swaps_after(self.now).into_iter().map(|(_, it)| it);
        let open: Vec<Swap> =
            swaps.filter(|it| self.is_open(it) && it.terms.shift().agent_id == *agent_id).collect();
        if open.iter().any(|it| it.terms.shift() == given && it.terms.addressee() == other_id) {
            return Err(Rejection::NotPossible("this colleague has been asked about this shift already"));
        }
        if open.len() >= OPEN_COUNT_MAX {
            return Err(TOO_MANY);
        }
        let (given, other_agent_id) = (given.clone(), other_id.clone());
        let terms = SwapTerms::Exchange {
            given: given.clone(),
            other_agent_id: other_id.clone(),
            taken: taken.clone(),
        };
        self.carry_out(&terms, author).map_err(|it| told_to(agent_id, &terms, it))?;
        let taken = taken.into_iter().collect();
        Ok(vec![WorkforceFact::SwapRequested {
            swap_id,
            given,
            other_agent_id,
            taken,
            author: author.to_owned(),
        }])
    }

    /// The colleagues who could take a shift, each with the shift that they would give. Shifts of the same day come first, and
    /// those that add overtime or depart from a pattern last. No option causes or deepens a shortfall of `need`, which is that of the
    /// shift's week.
    ///
    /// # Errors
    /// When the shift is gone.
    pub fn swap_options(
        &self,
        agent_id: &AgentId,
        from: Timestamp,
        need: &Need,
    ) -> Result<Vec<(&'a AgentId, Option<&Shift>)>, Rejection> {
        let (week, given) = self.published(agent_id, from)?;
        let day = week.day_of(from);
        let mut options = Vec::new();
        for other_id in self.members(&week).into_iter().filter(|it| *it != agent_id) {
            let theirs: Vec<&Shift> = self.roster(&week).shifts_of(other_id, false).collect();
            match theirs.iter().find(|it| week.day_of(it.from) == day) {
                Some(same_day) if same_day.same_times(given) => {}
                Some(same_day) => options.push((other_id, Some(*same_day))),
                None => {
                    options.extend(theirs.into_iter().map(Some).chain([None]).map(|taken| (other_id, taken)))
                }
            }
        }
        options.sort_by_key(|(_, taken)| {
            taken.map(|it| (week.day_of(it.from) != day, it.from)).unwrap_or((false, Timestamp(i64::MAX)))
        });
        let cover = self.cover(&week, need, false);
        let legal = |(other_id, taken): &(&AgentId, Option<&Shift>)| {
            let terms = SwapTerms::Exchange {
                given: given.clone(),
                other_agent_id: (*other_id).clone(),
                taken: taken.cloned(),
            };
            let (removed, added) = terms.changes();
            self.carry_out(&terms, "").is_ok() && cover.shortfall_after(&removed, &added).is_none()
        };
        let adds_overtime = |(other_id, taken): &(&AgentId, Option<&Shift>)| {
            let moved = given.work() - taken.map_or(Millis::ZERO, Shift::work);
            let sides = [(*other_id, moved), (agent_id, Millis::ZERO - moved)];
            sides
                .into_iter()
                .any(|(agent_id, added)| self.added_overtime(&week, agent_id, false, added) > Millis::ZERO)
        };
        let departs = |(other_id, taken): &(&AgentId, Option<&Shift>)| {
            self.is_outside_pattern(&week, other_id, given)
                || taken.is_some_and(|it| self.is_outside_pattern(&week, agent_id, it))
        };
        options.sort_by_cached_key(|it| adds_overtime(it) || departs(it));
        Ok(options.into_iter().filter(legal).take(OPTION_COUNT_MAX).collect())
    }

    /// Offers an agent one more shift.
    ///
    /// # Errors
    /// When the span is no shift, is over, or breaks a rule.
    pub fn offer(
        &self,
        swap_id: SwapId,
        week: &Week,
        agent_id: &AgentId,
        (from, to): (Timestamp, Timestamp),
        author: &str,
    ) -> Result<WorkforceFact, Rejection> {
        let (staff_group_id, shift) =
            (week.staff_group_id.clone(), self.extra_shift(week, agent_id, from, to)?);
        self.carry_out(
            &SwapTerms::Extra { staff_group_id: staff_group_id.clone(), shift: shift.clone() },
            author,
        )?;
        Ok(WorkforceFact::ShiftOffered { swap_id, staff_group_id, shift, author: author.to_owned() })
    }

    /// Whether an agent has an open offer of this span.
    pub fn is_offered(&self, agent_id: &AgentId, span: (Timestamp, Timestamp)) -> bool {
        let alike = |it: &Shift| it.agent_id == *agent_id && (it.from, it.to) == span;
        let mut swaps = self.rosters.swaps_after(span.0).into_iter().map(|it| it.1);
        swaps.any(|it| {
            matches!(&it.terms, SwapTerms::Extra { shift, .. } if alike(shift)) && self.is_open(&it)
        })
    }

    /// An agent accepts or declines a request to it, or withdraws its own.
    ///
    /// # Errors
    /// When the request does not concern the agent, is closed, or would now break a rule.
    pub fn answer(
        &self,
        agent_id: &AgentId,
        request_id: &RequestId,
        accepted: bool,
        author: &str,
    ) -> Decision {
        let own = || {
            if accepted {
                Err(Rejection::NotPossible("an agent can only withdraw its own request"))
            } else {
                Ok(Withdrawn)
            }
        };
        match request_id {
            RequestId::Absence(absence_id) => {
                let (status, absence) = (own()?, self.absence(agent_id, absence_id)?);
                let open = absence.status == Requested;
                let fact = WorkforceFact::AbsenceDecided {
                    absence_id: absence_id.clone(),
                    status,
                    author: author.to_owned(),
                };
                if open { Ok(vec![fact]) } else { Err(CLOSED) }
            }
            RequestId::Swap(swap_id) => {
                let swap = self.rosters.swap(swap_id).ok_or(Rejection::UnknownRequest)?;
                let status = match &swap.terms {
                    terms if terms.addressee() == agent_id && !accepted => Declined,
                    SwapTerms::Extra { shift, .. } if shift.agent_id == *agent_id => Approved,
                    SwapTerms::Exchange { other_agent_id, .. } if other_agent_id == agent_id => Accepted,
                    terms if terms.shift().agent_id == *agent_id => own()?,
                    _ => return Err(Rejection::UnknownRequest),
                };
                self.settle(swap_id, &swap, status, author).map_err(|it| told_to(agent_id, &swap.terms, it))
            }
        }
    }

    /// A planner approves or declines an agent's request. Declining approved leave cancels it.
    ///
    /// # Errors
    /// When the request is not the agent's, is closed, lacks the other side's consent, or would break a rule.
    pub fn decide(
        &self,
        agent_id: &AgentId,
        request_id: &RequestId,
        verdict: Verdict,
        author: &str,
    ) -> Decision {
        let approved = verdict != Verdict::Declined;
        match request_id {
            RequestId::Absence(absence_id) => {
                let absence = self.absence(agent_id, absence_id)?;
                match (absence.status, verdict) {
                    (Requested, Verdict::Approved(limits)) => {
                        self.grant_leave(absence_id, &absence, limits, author)
                    }
                    (Requested | Approved, Verdict::Declined) => {
                        Ok(self.decline_leave(absence_id, &absence, author))
                    }
                    (Approved, Verdict::Approved(_)) | (Declined, Verdict::Declined) => Ok(Vec::new()),
                    _ => Err(CLOSED),
                }
            }
            RequestId::Swap(swap_id) => {
                let swap = self.rosters.swap(swap_id).filter(|it| it.terms.shift().agent_id == *agent_id);
                let swap = swap.ok_or(Rejection::UnknownRequest)?;
                if approved && swap.status == Requested {
                    return Err(Rejection::NotPossible("the recipient has not accepted yet"));
                }
                self.settle(swap_id, &swap, if approved { Approved } else { Declined }, author)
            }
        }
    }

    /// Whether a swap waits for an answer, its shift is not over, and its staff group still exists.
    pub fn is_open(&self, swap: &Swap) -> bool {
        matches!(swap.status, Requested | Accepted)
            && self.now < swap.terms.shift().to
            && !matches!(self.week_of(&swap.terms), Err(Rejection::UnknownStaffGroup(_)))
    }

    /// The rules that a swap would break now.
    pub fn swap_violations(&self, terms: &SwapTerms) -> Vec<Violation> {
        match self.carry_out(terms, "") {
            Err(Rejection::RulesBroken(violations)) => violations,
            _ => Vec::new(),
        }
    }

    /// The overtime that an open swap or offer would add, for all its agents or `only` for one.
    pub fn swap_overtime(&self, swap: &Swap, only: Option<&AgentId>) -> Millis {
        let Some(week) = self.week_of(&swap.terms).ok().filter(|_| self.is_open(swap)) else {
            return Millis::ZERO;
        };
        let (removed, added) = swap.terms.changes();
        let of_taker = |taken: &Shift| {
            let given = removed.iter().filter(|it| it.agent_id == taken.agent_id).map(Shift::work).sum();
            self.added_overtime(&week, &taken.agent_id, false, taken.work() - given)
        };
        added.iter().filter(|it| only.is_none_or(|only| it.agent_id == *only)).map(of_taker).sum()
    }

    /// The worst shortfall that leave or a swap would cause or deepen in a week. `cover` is that of its published roster.
    pub fn request_shortfall(
        &self,
        week: &Week,
        cover: &Cover<'_>,
        request_id: &RequestId,
    ) -> Option<Shortfall> {
        let (removed, added) = match request_id {
            RequestId::Swap(swap_id) => self.rosters.swap(swap_id)?.terms.changes(),
            RequestId::Absence(absence_id) => {
                let absence = self.rosters.absence(absence_id)?;
                let shifts = self.roster(week).shifts_of(&absence.agent_id, false);
                let removed: Vec<Shift> = shifts.filter(|it| absence.concerns(it)).cloned().collect();
                let rest = removed
                    .iter()
                    .filter(|_| absence.part_day)
                    .map(|it| cut_out(it.clone(), (absence.from, absence.to)));
                let added = rest.collect();
                (removed, added)
            }
        };
        // A swap whose shift is gone, or in another week, changes nothing here.
        let published = removed.iter().all(|it| self.roster(week).published.contains(it));
        cover.shortfall_after(&removed, &added).filter(|_| published)
    }

    fn absence(&self, agent_id: &AgentId, absence_id: &AbsenceId) -> Result<Absence, Rejection> {
        self.rosters
            .absence(absence_id)
            .filter(|it| it.agent_id == *agent_id)
            .ok_or(Rejection::UnknownRequest)
    }

    fn settle(&self, swap_id: &SwapId, swap: &Swap, status: RequestStatus, author: &str) -> Decision {
        if swap.status == status {
            return Ok(Vec::new());
        }
        if !matches!(swap.status, Requested | Accepted) {
            return Err(CLOSED);
        }
        let mut facts =
            vec![WorkforceFact::SwapDecided { swap_id: swap_id.clone(), status, author: author.to_owned() }];
        if matches!(status, Accepted | Approved) {
            let change = self.carry_out(&swap.terms, author)?;
            if status == Approved {
                facts.extend(change);
            }
        }
        Ok(facts)
    }

    /// An agent's published shift that is not over, and its week.
    ///
    /// # Errors
    /// When no such shift starts at `from`.
    pub fn published(&self, agent_id: &AgentId, from: Timestamp) -> Result<(Week, &Shift), Rejection> {
        let mut coming = self.rosters.shifts_of(agent_id, self.now, Timestamp(i64::MAX));
        let version =
            coming.find(|it| it.shift.from == from).ok_or_else(|| Rejection::ShiftGone(agent_id.clone()))?;
        Ok((self.week_at(&version.staff_group_id, from)?, &version.shift))
    }

    fn week_of(&self, terms: &SwapTerms) -> Result<Week, Rejection> {
        match terms {
            SwapTerms::Extra { shift, .. } if shift.to <= self.now => {
                Err(Rejection::NotPossible("the shift is over"))
            }
            SwapTerms::Extra { staff_group_id, shift } => self.week_at(staff_group_id, shift.from),
            SwapTerms::Exchange { given, .. } => Ok(self.published(&given.agent_id, given.from)?.0),
        }
    }

    /// The changes of the rosters that a swap makes.
    fn carry_out(&self, terms: &SwapTerms, author: &str) -> Decision {
        let (removed, added) = terms.changes();
        let week = self.week_of(terms)?;
        if let Some(gone) = removed.iter().find(|it| !self.roster(&week).published.contains(*it)) {
            return Err(Rejection::ShiftGone(gone.agent_id.clone()));
        }
        if removed.iter().any(|it| it.from <= self.now) {
            return Err(Rejection::NotPossible("a shift that has begun cannot be swapped"));
        }
        if removed.iter().any(|it| it.has(PlannedKind::Leave)) {
            return Err(WITH_LEAVE);
        }
        let mut agents = vec![&terms.shift().agent_id, terms.addressee()];
        agents.dedup();
        let mut violations = Vec::new();
        for agent_id in agents {
            let [removed, added] =
                [&removed, &added].map(|shifts| shifts.iter().find(|it| it.agent_id == *agent_id));
            violations.extend(self.new_violations(&week, false, agent_id, removed, added));
        }
        violations.extend(
            removed.iter().zip(&added).filter_map(|(old, new)| self.skill_violation(&week, old, new)),
        );
        if !violations.is_empty() {
            return Err(Rejection::RulesBroken(violations));
        }
        // The fold takes a shift out of the draft only if the planner has not changed it there.
        let edited = |given: &Shift| {
            let (drafted, day) =
                (self.roster(&week).shifts_of(&given.agent_id, true), week.day_of(given.from));
            Vec::from_iter(drafted.filter(|it| *it != given && week.day_of(it.from) == day).cloned())
        };
        let edited: Vec<Shift> =
            removed.iter().flat_map(edited).filter(|it| !self.roster(&week).published.contains(it)).collect();
        let of_draft = (!edited.is_empty()).then(|| shifts_changed(&week, false, edited, Vec::new(), author));
        Ok(of_draft.into_iter().chain([shifts_changed(&week, true, removed, added, author)]).collect())
    }

    /// The agent who takes over a shift must be able to do some of its work.
    fn skill_violation(&self, week: &Week, old: &Shift, new: &Shift) -> Option<Violation> {
        let day = week.day_of(old.from);
        let eligibility = Eligibility::new(
            self.directory,
            self.now,
            &week.staff_group_id,
            week.midnight(day)..week.midnight(day + 1),
        );
        let [giver, taker] = [old, new].map(|it| eligibility.served(&it.agent_id));
        let apart = giver.contains(&true) && !giver.iter().zip(taker).any(|(giver, taker)| *giver && taker);
        apart.then(|| Violation {
            agent_id: new.agent_id.clone(),
            from: new.from,
            date: week.date(day),
            rule: Rule::Skills,
            detail: "the two agents serve no queue in common".to_owned(),
        })
    }
}

/// A refusal of a swap, without what only concerns the agent's colleague.
fn told_to(agent_id: &AgentId, terms: &SwapTerms, rejection: Rejection) -> Rejection {
    let own_leave = |it: &Shift| it.agent_id == *agent_id && it.has(PlannedKind::Leave);
    match rejection {
        Rejection::RulesBroken(mut violations) => {
            let in_group = violations.iter().all(|it| it.rule != Rule::Membership);
            violations.retain(|it| it.agent_id == *agent_id || it.rule == Rule::Skills && in_group);
            if violations.is_empty() {
                Rejection::ColleagueUnavailable
            } else {
                Rejection::RulesBroken(violations)
            }
        }
        _ if rejection == WITH_LEAVE && !terms.changes().0.iter().any(own_leave) => {
            Rejection::ColleagueUnavailable
        }
        _ => rejection,
    }
}
