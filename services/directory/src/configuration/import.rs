//! Turns a spreadsheet of agents into edits. A refused row blocks no other, an empty cell changes nothing, and no agent is
//! removed.

mod channels;
mod names;
mod sheet;
mod sites;

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value, json};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_rules::DesiredState;
use trunkline_model::facts::{Agent, DirectoryFact, Person};
use trunkline_model::vocabulary::{AgentId, Channel, LEVEL_MAX};

use names::Catalogue;
pub(crate) use names::slug;
use sheet::{FIELDS, field_of, folded};
use sites::Sites;
use trunkline_directory_document::{fields, sip_digests};
use trunkline_tables::sheet::Sheet;

/// Labels of a totals row below a table, as [`folded`] normalises them.
const TOTALS: [&str; 7] = ["total", "grandtotal", "sum", "summe", "gesamt", "итого", "всего"];

const TEXT_LEN_MAX: usize = 200;
/// Agents without an extension get the first free one above this.
const EXTENSIONS_ABOVE: u32 = 1_000;
/// The fields that identify an agent, the most reliable first.
const IDENTIFIERS: [&str; 4] = ["id", "staff_number", "email", "extension"];

/// What a spreadsheet would change in a configuration.
pub(super) fn plan(
    request: &pb::PlanAgentImportRequest,
    wanted: &DesiredState,
) -> Result<pb::PlanAgentImportResponse, String> {
    let Sheet { name, heading_row, headings, mut rows } = sheet::read(&request.content)?;
    let columns = meanings(&headings, &request.columns)?;
    let corrections: BTreeMap<(usize, usize), &str> = request
        .corrections
        .iter()
        .map(|it| ((it.row_number as usize, it.column_number as usize), it.value.trim()))
        .collect();
    for (number, cells) in &mut rows {
        let Ok(cells) = cells else { continue };
        cells.resize(cells.len().max(headings.len()), String::new());
        for (index, cell) in cells.iter_mut().enumerate() {
            if let Some(value) = corrections.get(&(*number, index + 1)) {
                *cell = (*value).to_owned();
            }
        }
    }
    let mut import = Import::new(wanted, &columns);
    if let Some(column) = columns.iter().position(|it| *it == "extension") {
        import
            .extensions
            .extend(rows.iter().filter_map(|(_, cells)| cells.as_ref().ok()?.get(column).cloned()));
    }
    let rows = rows.into_iter().map(|(number, cells)| import.row(number, cells)).collect();
    let described = headings
        .into_iter()
        .zip(&columns)
        .map(|(heading, field)| pb::SheetColumn { heading, field: (*field).to_owned() });
    Ok(pb::PlanAgentImportResponse {
        sheet: name,
        heading_row_number: ordinal(heading_row),
        columns: described.collect(),
        rows,
        edits: import.sites.edit().into_iter().chain(import.edits).collect(),
    })
}

fn ordinal(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

/// The field of each column: as the request says, or else as the headings suggest. Of two columns with one field the first counts.
fn meanings(headings: &[String], given: &[String]) -> Result<Vec<&'static str>, String> {
    let mut columns: Vec<&'static str> = Vec::new();
    for (index, heading) in headings.iter().enumerate() {
        let field = match given.get(index).map(String::as_str) {
            None if given.is_empty() => field_of(heading),
            None | Some("") => "",
            Some(field) => {
                FIELDS
                    .iter()
                    .find(|it| it.0 == field)
                    .ok_or_else(|| format!("`{field}` is no field of an agent"))?
                    .0
            }
        };
        columns.push(if columns.contains(&field) { "" } else { field });
    }
    Ok(columns)
}

struct Import<'a> {
    columns: &'a [&'static str],
    teams: Catalogue<'a>,
    skills: Catalogue<'a>,
    sites: Sites<'a>,
    /// Agents by the value of an identifier, and by `name`.
    agents: BTreeMap<(&'static str, String), Vec<&'a Agent>>,
    logins: BTreeSet<&'a str>,
    people: BTreeMap<&'a AgentId, &'a Person>,
    /// The ids and extensions that a new agent cannot get.
    ids: BTreeSet<String>,
    extensions: BTreeSet<String>,
    last_extension: u32,
    /// The row that has used the value of an identifier.
    rows: BTreeMap<(&'static str, String), usize>,
    edits: Vec<pb::Edit>,
}

struct RowReader<'a> {
    columns: &'a [&'static str],
    cells: &'a [String],
    problems: Vec<pb::CellProblem>,
}

impl<'a> RowReader<'a> {
    fn get(&self, field: &str) -> &'a str {
        self.columns
            .iter()
            .position(|it| *it == field)
            .and_then(|it| self.cells.get(it))
            .map_or("", String::as_str)
    }

    /// The value of an identifier, in the form in which it is stored.
    fn identifier(&self, field: &str) -> String {
        if field == "email" { self.get(field).to_lowercase() } else { self.get(field).to_owned() }
    }

    fn name(&self) -> String {
        // Beside a column of first names, `Name` holds the last name.
        let last = if self.get("last_name").is_empty() { self.get("name") } else { self.get("last_name") };
        let first = self.get("first_name");
        let whole = self.get("name");
        let complete = whole.starts_with(&format!("{first} ")) || whole.ends_with(&format!(" {first}"));
        let name = if !whole.is_empty() && (first.is_empty() || complete) {
            whole.to_owned()
        } else {
            format!("{first} {last}")
        };
        name.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    fn refuse(&mut self, field: &str, code: &str, reason: String, subject: &str, suggestion: String) {
        let column = self.columns.iter().position(|it| !field.is_empty() && *it == field);
        let (code, subject) = (code.to_owned(), subject.to_owned());
        self.problems.push(pb::CellProblem {
            column_number: column.map_or(0, |it| ordinal(it + 1)),
            code,
            reason,
            subject,
            suggestion,
        });
    }
}

impl<'a> Import<'a> {
    fn new(wanted: &'a DesiredState, columns: &'a [&'static str]) -> Self {
        let people = wanted.people.iter().map(|it| &it.wanted);
        let people: BTreeMap<&AgentId, &Person> =
            people.filter_map(|it| Some((it.agent_id.as_ref()?, it))).collect();
        let mut agents: BTreeMap<(&'static str, String), Vec<&Agent>> = BTreeMap::new();
        for agent in wanted.agents.iter().map(|it| &it.wanted) {
            let login = people.get(&agent.agent_id).map(|it| it.login.clone()).unwrap_or_default();
            let values =
                [agent.agent_id.to_string(), agent.staff_number.clone(), login, agent.sip_user.clone()];
            for key in IDENTIFIERS.into_iter().zip(values).chain([("name", folded(&agent.name))]) {
                if !key.1.is_empty() {
                    agents.entry(key).or_default().push(agent);
                }
            }
        }
        Self {
            columns,
            teams: Catalogue::new(
                wanted.teams.iter().map(|it| (it.wanted.team_id.as_str(), it.wanted.name.as_str())),
            ),
            skills: Catalogue::new(
                wanted.skills.iter().map(|it| (it.wanted.skill_id.as_str(), it.wanted.name.as_str())),
            ),
            sites: Sites::new(&wanted.operator.wanted),
            agents,
            logins: wanted.people.iter().map(|it| it.wanted.login.as_str()).collect(),
            people,
            ids: wanted.agents.iter().map(|it| it.wanted.agent_id.to_string()).collect(),
            extensions: wanted.agents.iter().map(|it| it.wanted.sip_user.clone()).collect(),
            last_extension: EXTENSIONS_ABOVE,
            rows: BTreeMap::new(),
            edits: Vec::new(),
        }
    }

    fn row(&mut self, number: usize, cells: Result<Vec<String>, String>) -> pb::SheetRow {
        let mut result = pb::SheetRow { row_number: ordinal(number), ..Default::default() };
        let mut row = RowReader {
            columns: self.columns,
            cells: cells.as_deref().unwrap_or_default(),
            problems: Vec::new(),
        };
        if let Err(reason) = &cells {
            row.refuse("", "ROW_UNREADABLE", reason.clone(), "", String::new());
        } else if row.cells.iter().skip(self.columns.len()).any(|it| !it.is_empty()) {
            let reason = "it has more cells than there are headings: put lists into quotation marks";
            row.refuse("", "ROW_TOO_LONG", reason.to_owned(), "", String::new());
        } else if let Some((agent_id, change)) = self.read(number, &mut row) {
            (result.agent_id, result.change) = (agent_id, change.into());
            self.sites.name(row.get("site"));
        }
        let shown = row.cells.iter().zip(self.columns);
        result.cells = shown
            .map(|(cell, field)| if *field == "password" { String::new() } else { cell.clone() })
            .collect();
        result.problems = row.problems;
        result
    }

    fn holders(&self, field: &'static str, value: String) -> &[&'a Agent] {
        self.agents.get(&(field, value)).map_or(&[], Vec::as_slice)
    }

    /// The existing agent that a row describes, if any. Extensions are reassigned, so one matches only together with the name.
    fn known(&self, row: &mut RowReader<'_>, name: &str) -> Option<&'a Agent> {
        if let Some(agent) =
            IDENTIFIERS[..3].iter().find_map(|it| self.holders(it, row.identifier(it)).first())
        {
            return Some(agent);
        }
        let namesakes = self.holders("name", folded(name));
        let holder = self.holders("extension", row.identifier("extension")).first();
        if let Some(holder) = holder.filter(|it| name.is_empty() || namesakes.contains(it)) {
            return Some(holder);
        }
        // An agent with another staff number, address or extension is another person of that name.
        let differs = |agent: &Agent| {
            !row.get("id").is_empty()
                || (!row.get("extension").is_empty() && !agent.sip_user.is_empty())
                || (!row.get("staff_number").is_empty() && !agent.staff_number.is_empty())
                || (!row.get("email").is_empty() && self.people.contains_key(&agent.agent_id))
        };
        let candidates: Vec<&Agent> = namesakes.iter().copied().filter(|it| !differs(it)).collect();
        if candidates.len() > 1 {
            let reason = format!("several agents are called {name}: give the staff number or extension");
            row.refuse("name", "NAME_AMBIGUOUS", reason, name, String::new());
        }
        candidates.first().copied()
    }

    fn free_extension(&mut self) -> String {
        loop {
            self.last_extension += 1;
            if self.extensions.insert(self.last_extension.to_string()) {
                return self.last_extension.to_string();
            }
        }
    }

    /// Checks that the identifiers of a row are well formed, and belong to no other agent or row.
    fn identifiers(&mut self, row: &mut RowReader<'_>, known: Option<&Agent>) {
        for field in IDENTIFIERS {
            let value = row.identifier(field);
            let holder = self.holders(field, value.clone()).first().copied().filter(|it| Some(*it) != known);
            let own_login = known.and_then(|it| self.people.get(&it.agent_id)).map(|it| it.login.as_str());
            let (code, reason, subject) = if value.is_empty() {
                continue;
            } else if let Some((code, reason)) = malformed(field, &value) {
                (code, reason.to_owned(), String::new())
            } else if let Some(other) = self.rows.get(&(field, value.clone())) {
                ("DUPLICATE", format!("row {other} has the same value"), other.to_string())
            } else if let Some(holder) = holder {
                ("TAKEN", format!("{} has this already", holder.name), holder.name.clone())
            } else if let Some(login) = own_login.filter(|it| field == "email" && *it != value) {
                ("LOGIN_DIFFERS", format!("the agent signs in as {login}"), login.to_owned())
            } else if field == "email" && own_login.is_none() && self.logins.contains(value.as_str()) {
                ("LOGIN_TAKEN", "a person who is not this agent signs in with it".to_owned(), String::new())
            } else {
                continue;
            };
            let suggestion = match code {
                "TAKEN" | "DUPLICATE" if field == "extension" => self.free_extension(),
                "LOGIN_DIFFERS" => subject.clone(),
                _ => String::new(),
            };
            row.refuse(field, code, reason, &subject, suggestion);
        }
    }

    /// The keys that a row gives its agent.
    fn keys(&self, row: &mut RowReader<'_>, name: &str) -> Map<String, Value> {
        let mut keys = Map::new();
        let public_name = row.get("public_name").split_whitespace().collect::<Vec<_>>().join(" ");
        if public_name.len() > TEXT_LEN_MAX {
            row.refuse("public_name", "TOO_LONG", "it is too long".to_owned(), "", String::new());
        }
        for (key, value) in [
            ("name", name),
            ("public_name", public_name.as_str()),
            ("staff_number", row.get("staff_number")),
            ("sip_user", row.get("extension")),
        ] {
            if !value.is_empty() {
                keys.insert(key.to_owned(), value.into());
            }
        }
        let (team, site) = (row.get("team"), row.get("site"));
        if !team.is_empty() {
            keys.insert("team".to_owned(), look_up(&self.teams, row, "team", team).into());
        }
        if !site.is_empty() {
            match self.sites.id_of(site) {
                Ok(site_id) => drop(keys.insert("site".to_owned(), site_id.as_str().into())),
                Err(reason) => row.refuse("site", "SITE_INVALID", reason.to_owned(), "", String::new()),
            }
        }
        let mut skills: Vec<(&str, u8)> = Vec::new();
        for entry in entries(row.get("skills")) {
            let (name, level) =
                if self.skills.find(entry).is_empty() { split_number(entry) } else { (entry, None) };
            let skill_id = look_up(&self.skills, row, "skills", name);
            let level = level.map_or(Some(LEVEL_MAX), |it| u8::try_from(it).ok());
            match level.filter(|it| (1..=LEVEL_MAX).contains(it)) {
                Some(_) if skills.iter().any(|it| it.0 == skill_id) => {}
                Some(level) => skills.push((skill_id, level)),
                None => row.refuse(
                    "skills",
                    "LEVEL_INVALID",
                    format!("a level is from 1 to {LEVEL_MAX}"),
                    entry,
                    String::new(),
                ),
            }
        }
        if !skills.is_empty() {
            let text = |(id, level): (&str, u8)| {
                if level == LEVEL_MAX { id.to_owned() } else { format!("{id} {level}") }
            };
            keys.insert("skills".to_owned(), skills.into_iter().map(text).collect());
        }
        keys
    }

    /// Reads a row into edits; `None` when it is refused.
    fn read(&mut self, number: usize, row: &mut RowReader<'_>) -> Option<(String, pb::ChangeKind)> {
        let name = row.name();
        let known = self.known(row, &name);
        self.identifiers(row, known);
        let mut keys = self.keys(row, &name);
        let channels = channels::read(row, known.map_or(&[], |it| &it.channels));
        let identified = IDENTIFIERS.iter().any(|it| !row.get(it).is_empty());
        let own = match known {
            Some(agent) => Some(("agent", agent.agent_id.to_string())),
            None => (!identified).then(|| ("name", folded(&name))),
        };
        let column_count = self.columns.iter().filter(|it| !it.is_empty()).count();
        if (known.is_none() && name.is_empty()) || name.len() > TEXT_LEN_MAX {
            row.refuse(
                "name",
                "NAME_MISSING",
                format!("an agent needs a name of at most {TEXT_LEN_MAX} bytes"),
                "",
                String::new(),
            );
        } else if known.is_none() && TOTALS.contains(&folded(&name).as_str()) {
            row.refuse("name", "ROW_TOTAL", "this is a total, not an agent".to_owned(), "", String::new());
        } else if known.is_none()
            && column_count > 2
            && row.cells.iter().filter(|it| !it.is_empty()).count() == 1
        {
            // A total or a note below the table is no agent.
            row.refuse("", "ROW_INCOMPLETE", "it has nothing but a name".to_owned(), "", String::new());
        } else if let Some(other) =
            own.as_ref().and_then(|it| self.rows.get(it)).filter(|_| row.problems.is_empty())
        {
            row.refuse(
                "name",
                "DUPLICATE",
                format!("row {other} is the same agent"),
                &other.to_string(),
                String::new(),
            );
        }
        if !row.problems.is_empty() {
            return None;
        }
        let used = IDENTIFIERS.into_iter().map(|it| (it, row.identifier(it))).filter(|it| !it.1.is_empty());
        self.rows.extend(used.chain(own).map(|key| (key, number)));
        let password = row.get("password");
        let takes_calls = match &channels {
            Some(rules) => rules.iter().any(|it| it.channel == Channel::Voice),
            None => known.is_none_or(Agent::takes_calls),
        };
        let has_extension = keys.contains_key("sip_user") || known.is_some_and(|it| !it.sip_user.is_empty());
        if !has_extension && (takes_calls || !password.is_empty()) {
            keys.insert("sip_user".to_owned(), self.free_extension().into());
        }
        keys.extend(channels.map(|it| ("channels".to_owned(), it.iter().map(channels::json).collect())));
        let mut previous = Map::new();
        let agent_id = match known {
            Some(agent) => {
                let current = fields(&DirectoryFact::AgentDefined(agent.clone()), "UTC");
                keys.retain(|key, value| !same(current.get(key), value));
                previous.extend(
                    keys.keys().map(|key| (key.clone(), current.get(key).cloned().unwrap_or_default())),
                );
                agent.agent_id.to_string()
            }
            None => {
                let agent_id = self.new_id(row.get("id"), &name);
                keys.insert("id".to_owned(), agent_id.as_str().into());
                agent_id
            }
        };
        let same_password = |it: &Agent| {
            !keys.contains_key("sip_user")
                && it.sip_password_short == Agent::is_short_password(password)
                && sip_digests(&it.sip_user, password).1 == it.sip_ha1_sha256
        };
        if !password.is_empty() && !known.is_some_and(same_password) {
            keys.insert("sip_password".to_owned(), password.into());
        }
        let (login, edit_count) = (row.identifier("email"), self.edits.len());
        let change = if known.is_some() { pb::ChangeKind::Changed } else { pb::ChangeKind::Added };
        if !keys.is_empty() {
            self.edits.push(edit("agent", &agent_id, change, &keys.into(), &previous.into()));
        }
        if !login.is_empty() && !self.logins.contains(login.as_str()) {
            let name = known.filter(|_| name.is_empty()).map_or(&name, |it| &it.name);
            let person = json!({ "login": login, "name": name, "role": "agent", "agent": agent_id });
            self.edits.push(edit("person", &login, pb::ChangeKind::Added, &person, &json!({})));
        }
        Some((agent_id, if self.edits.len() > edit_count { change } else { pb::ChangeKind::Unspecified }))
    }

    fn new_id(&mut self, given: &str, name: &str) -> String {
        let stem = if given.is_empty() {
            format!("agt_{}", Some(slug(name)).filter(|it| !it.is_empty()).as_deref().unwrap_or("agent"))
        } else {
            given.to_owned()
        };
        let (mut agent_id, mut nth) = (stem.clone(), 1);
        while !self.ids.insert(agent_id.clone()) {
            nth += 1;
            agent_id = format!("{stem}-{nth}");
        }
        agent_id
    }
}

fn edit(kind: &str, key: &str, change: pb::ChangeKind, json: &Value, previous: &Value) -> pb::Edit {
    let (kind, key, company_id) = (kind.to_owned(), key.to_owned(), String::new());
    pb::Edit {
        kind,
        key,
        company_id,
        change: change.into(),
        json: json.to_string(),
        previous_json: previous.to_string(),
    }
}

/// Whether two values are equal; the order of skills means nothing.
fn same(current: Option<&Value>, value: &Value) -> bool {
    match (current, value) {
        (Some(Value::Array(one)), Value::Array(other)) => {
            one.len() == other.len() && one.iter().all(|it| other.contains(it))
        }
        _ => current == Some(value),
    }
}

/// The id of the team or skill that a cell names; empty when the row is refused for it.
fn look_up<'a>(catalogue: &Catalogue<'a>, row: &mut RowReader<'_>, field: &str, name: &str) -> &'a str {
    let (what, unknown) = if field == "team" { ("team", "TEAM_UNKNOWN") } else { ("skill", "SKILL_UNKNOWN") };
    match catalogue.find(name).as_slice() {
        [only] => return only,
        [] => {
            let mended = catalogue.nearest(name).map(|it| row.get(field).replacen(name, it, 1));
            row.refuse(
                field,
                unknown,
                format!("there is no {what} {name}"),
                name,
                mended.unwrap_or_default(),
            );
        }
        several => {
            let reason = format!("several {what}s are called {name}: write one of {}", several.join(", "));
            row.refuse(field, "NAME_AMBIGUOUS", reason, name, String::new());
        }
    }
    ""
}

/// The entries of a cell that holds a list.
fn entries(cell: &str) -> impl Iterator<Item = &str> {
    cell.split([',', ';', '|', '\n']).map(str::trim).filter(|it| !it.is_empty())
}

/// Splits `German 7`, `German: 7` or `German (7)`.
fn split_number(entry: &str) -> (&str, Option<u32>) {
    let inner = entry.trim_end_matches(')');
    let stem = inner.trim_end_matches(|it: char| it.is_ascii_digit());
    let name = stem.trim_end_matches([' ', ':', '=', '(']);
    if stem == inner || name == stem || name.is_empty() {
        return (entry, None);
    }
    (name, Some(inner[stem.len()..].parse().unwrap_or(u32::MAX)))
}

/// The code and the cause when the value of an identifier has the wrong form.
fn malformed(field: &str, value: &str) -> Option<(&'static str, &'static str)> {
    let scientific = value
        .to_ascii_lowercase()
        .split_once("e+")
        .is_some_and(|(it, _)| it.replace(',', ".").parse::<f64>().is_ok());
    let login = |it: char| it.is_alphanumeric() || "._-+@".contains(it);
    let domain = |it: &str| !it.contains('@') && it.contains('.') && it.split('.').all(|it| !it.is_empty());
    let address = value.split_once('@').is_some_and(|(user, host)| !user.is_empty() && domain(host));
    let extension =
        value.len() <= 64 && value.chars().all(|it| it.is_ascii_alphanumeric() || "._-".contains(it));
    // A spreadsheet that formats numbers writes 1001 as 1.001 or 1001.00.
    let formatted = value.contains('.') && value.parse::<f64>().is_ok();
    match field {
        _ if scientific => Some(("DIGITS_LOST", "the spreadsheet has cut off digits: type them again")),
        "id" if AgentId::parse(value).is_err() => {
            Some(("ID_INVALID", "an id is agt_ and up to 60 of a-z, 0-9, `-`"))
        }
        "email" if !address || value.len() > 100 || !value.chars().all(login) => {
            Some(("EMAIL_INVALID", "this is no complete e-mail address"))
        }
        "extension" if !extension || formatted => {
            Some(("EXTENSION_INVALID", "an extension is a whole number, or a SIP user name"))
        }
        _ if value.len() > TEXT_LEN_MAX => Some(("TOO_LONG", "it is too long")),
        _ => None,
    }
}
