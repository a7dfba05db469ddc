//! The top level of the main file and of included ones.

use trunkline_directory_rules::DesiredState;

use super::Lower;
use crate::{Document, PlacedProblem, schema};

impl Lower {
    pub(crate) fn main_file(file: &schema::Document) -> Result<(Self, DesiredState), Vec<PlacedProblem>> {
        let Some(operator) = &file.operator else {
            return Err(vec![PlacedProblem::new(1, 1, "key `operator` is missing".to_owned())]);
        };
        let mut lower = Self::in_zone(&operator.value.time_zone.value);
        // First, because numbers everywhere are read by it.
        let plan = operator.value.number_plan.as_ref();
        lower.number_plan =
            plan.map(|node| lower.one("operator.number_plan".to_owned(), node, Self::number_plan).wanted);
        let mut wanted = DesiredState::new(lower.one("operator".to_owned(), operator, Self::operator));
        lower.lists("", file, &mut wanted);
        Ok((lower, wanted))
    }

    pub(crate) fn included_file(&mut self, path: &str, file: &schema::Document, wanted: &mut DesiredState) {
        let prefix = self.places.include(path);
        self.lists(&prefix, file, wanted);
    }

    pub(crate) fn finish(
        mut self,
        main: &schema::Document,
        wanted: DesiredState,
    ) -> Result<Document, Vec<PlacedProblem>> {
        let known_revision = self.whole("", "revision", main.revision.as_ref(), "a revision");
        if !self.problems.is_empty() {
            return Err(self.places.place(&self.problems));
        }
        Ok(Document { wanted, known_revision, kept_secrets: self.kept_secrets, places: self.places })
    }

    fn lists(&mut self, prefix: &str, file: &schema::Document, wanted: &mut DesiredState) {
        let top = |key: &str| format!("{prefix}{key}");
        wanted.skills.extend(self.all(&top("skills"), &file.skills, Self::skill));
        wanted.teams.extend(self.all(&top("teams"), &file.teams, Self::team));
        wanted.prompts.extend(self.all(&top("prompts"), &file.prompts, Self::prompt));
        wanted.calendars.extend(self.all(&top("calendars"), &file.calendars, Self::calendar));
        wanted.agents.extend(self.all(&top("agents"), &file.agents, Self::agent));
        wanted.api_keys.extend(self.all(&top("api_keys"), &file.api_keys, Self::api_key));
        wanted.blocklist.extend(self.all(&top("blocklist"), &file.blocklist, Self::blocklist_entry));
        wanted.people.extend(self.all(&top("people"), &file.people, Self::person));
        for (index, node) in file.companies.iter().enumerate() {
            let path = format!("{prefix}companies[{index}]");
            let company = self.one(path.clone(), node, Self::company);
            let (id, node) = (&company.wanted.company_id, &node.value);
            let under = |key: &str| format!("{path}.{key}");
            let queues = self.all(&under("queues"), &node.queues, |it, at, node| it.queue(at, node, id));
            wanted.queues.extend(queues);
            let flows = self.all(&under("flows"), &node.flows, |it, at, node| it.flow(at, node, id));
            wanted.flows.extend(flows);
            let numbers = self.all(&under("numbers"), &node.numbers, |it, at, node| it.number(at, node, id));
            wanted.numbers.extend(numbers);
            let scripts = self.all(&under("scripts"), &node.scripts, |it, at, node| it.script(at, node, id));
            wanted.scripts.extend(scripts);
            let inboxes = self.all(&under("inboxes"), &node.inboxes, |it, at, node| it.inbox(at, node, id));
            wanted.inboxes.extend(inboxes);
            let canned_replies = self.all(&under("canned_replies"), &node.canned_replies, |it, at, node| {
                it.canned_reply(at, node, id)
            });
            wanted.canned_replies.extend(canned_replies);
            let contracts =
                self.all(&under("contracts"), &node.contracts, |it, at, node| it.contract(at, node, id));
            wanted.contracts.extend(contracts);
            wanted.companies.push(company);
        }
    }
}
