//! What a revision records, says and must not do about moves.

use trunkline_model::facts::DirectoryFact;
use trunkline_model::vocabulary::{LogName, Millis, Timestamp};

use crate::{DesiredState, Directory, Problem};

/// A planned move is final so long before its time. A cell that read of its withdrawal too late would give the company away.
const FINAL_BEFORE: Millis = Millis::from_secs(60);

impl Directory {
    /// The facts for each company whose cell the planned facts change.
    pub(crate) fn moves_by(&self, planned: &[DirectoryFact], at: Timestamp) -> Vec<DirectoryFact> {
        let moved = |fact: &DirectoryFact| match fact {
            DirectoryFact::CompanyDefined(it) if self.last_company(&it.company_id, at)?.cell != it.cell => {
                Some([
                    DirectoryFact::CompanyMoved { company_id: it.company_id.clone() },
                    DirectoryFact::ArticlesMoved { company_id: it.company_id.clone() },
                ])
            }
            _ => None,
        };
        planned.iter().filter_map(moved).flatten().collect()
    }

    /// The final moves that `after` no longer has.
    pub(crate) fn undone_moves(&self, after: &Self, now: Timestamp) -> Vec<Problem> {
        let undone = self.moved_companies().filter(|company_id| {
            let [before, after] = [self, after].map(|it| it.moves(LogName::Campaigns, company_id, now));
            before.iter().any(|it| it.at < now + FINAL_BEFORE && !after.contains(it))
        });
        let problem = |company_id| Problem {
            path: "companies".to_owned(),
            reason: format!("{company_id} moves to another cell within a minute: change its cell after that"),
            other: None,
        };
        undone.map(problem).collect()
    }

    pub(crate) fn move_notices(&self, wanted: &DesiredState, at: Timestamp) -> Vec<Problem> {
        let moved = wanted.companies.iter().filter(|it| {
            let company_id = &it.wanted.company_id;
            self.last_company(company_id, at).is_some_and(|known| known.cell != it.wanted.cell)
        });
        let reason = "its inboxes and outbound calls wait until the new cell has copied its history, which a scheduled move does in advance; digital contacts that are open then count twice in reports";
        moved
            .map(|it| Problem { path: format!("{}.cell", it.path), reason: reason.to_owned(), other: None })
            .collect()
    }
}
