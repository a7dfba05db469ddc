//! The names that a company's export may show for ids.

use std::collections::BTreeMap;

use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::{AgentId, CompanyId, Timestamp};

#[derive(Default)]
pub(crate) struct ExportNames {
    /// Of queues, agents and scripts.
    pub(super) by_id: BTreeMap<String, String>,
    pub(super) wrap_up_codes: BTreeMap<String, String>,
    /// The labels of scripts' fields, by script and field.
    pub(super) fields: BTreeMap<String, BTreeMap<String, String>>,
}

impl ExportNames {
    pub(super) fn of(directory: &Directory, company_id: &CompanyId, now: Timestamp) -> Self {
        let all = directory.names_about_company(company_id, now);
        let hidden = directory.operator(now).is_some_and(|it| it.agents_unnamed);
        let shown = all.names.into_iter().filter(|it| !(hidden && AgentId::parse(&it.id).is_ok()));
        let mut names = Self {
            by_id: shown.map(|it| (it.id, it.name)).collect(),
            wrap_up_codes: all.wrap_up_codes.into_iter().map(|it| (it.code, it.meaning)).collect(),
            fields: BTreeMap::new(),
        };
        for script in directory.scripts(now).filter(|it| it.company_id == *company_id) {
            let labels = script.fields().map(|it| (it.name.clone(), it.label.clone()));
            names.fields.insert(script.script_id.to_string(), labels.collect());
            names.by_id.insert(script.script_id.to_string(), script.title.clone());
        }
        names
    }
}
