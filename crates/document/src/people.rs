//! The people who sign in at the portal, and what agents see and say at their desks.

use trunkline_model::facts::quality::DraftSettings;
use trunkline_model::facts::{
    Person, PhraseRule, Role, Script, ScriptBranch, ScriptField, ScriptFieldKind, ScriptPage, SpeechSettings,
    WrapUpCode,
};
use trunkline_model::vocabulary::CompanyId;

use super::lower::{Lower, unplaced};
use super::schema;

impl Lower {
    pub(super) fn person(&mut self, at: &str, node: &schema::Person) -> Person {
        let mut companies: Vec<CompanyId> = Vec::new();
        for (index, node) in node.companies.iter().enumerate() {
            let company_id = self.id(at, &format!("companies[{index}]"), node);
            // A company that is listed twice counts once.
            if !companies.contains(&company_id) {
                companies.push(company_id);
            }
        }
        if node.keep_secret && node.password.is_none() {
            self.kept_secrets.0.insert(at.to_owned());
        }
        Person {
            login: self.text(at, "login", &node.login).trim().to_lowercase(),
            name: self.text(at, "name", &node.name),
            role: self.read(format!("{at}.role"), &node.role, Role::Reader, |text| {
                Role::ALL.into_iter().find(|role| role.as_str() == text).ok_or_else(|| {
                    let roles = Role::ALL.map(Role::as_str).join(", ");
                    format!("`{text}` is not a role: expected one of {roles}")
                })
            }),
            companies,
            teams: self.texts(&format!("{at}.teams"), &node.teams),
            agent_id: node.agent.as_ref().map(|node| self.id(at, "agent", node)),
            language: self.optional_text(at, "language", node.language.as_ref()),
            password_hash: self.optional_text(at, "password", node.password.as_ref()),
            subject: self.optional_text(at, "subject", node.subject.as_ref()),
            kept: false,
            password_chosen: false,
        }
    }

    pub(super) fn wrap_up_code_of(&mut self, at: &str, node: &schema::WrapUpCode) -> WrapUpCode {
        let code = self.text(at, "code", &node.code);
        WrapUpCode { code, meaning: self.optional_text(at, "meaning", node.meaning.as_ref()) }
    }

    pub(super) fn script(&mut self, at: &str, node: &schema::Script, company_id: &CompanyId) -> Script {
        let queues = node.queues.iter().enumerate();
        Script {
            script_id: self.id(at, "id", &node.id),
            company_id: company_id.clone(),
            queues: queues.map(|(index, node)| self.id(at, &format!("queues[{index}]"), node)).collect(),
            title: self.text(at, "title", &node.title),
            text: self.optional_text(at, "text", node.text.as_ref()),
            pages: unplaced(self.all(&format!("{at}.pages"), &node.pages, Self::script_page)),
        }
    }

    fn script_page(&mut self, at: &str, node: &schema::script::ScriptPage) -> ScriptPage {
        ScriptPage {
            name: self.text(at, "name", &node.name),
            title: self.optional_text(at, "title", node.title.as_ref()),
            text: self.optional_text(at, "text", node.text.as_ref()),
            fields: unplaced(self.all(&format!("{at}.fields"), &node.fields, Self::script_field)),
            branches: unplaced(self.all(&format!("{at}.branches"), &node.branches, Self::script_branch)),
            next: self.optional_text(at, "next", node.next.as_ref()),
        }
    }

    fn script_field(&mut self, at: &str, node: &schema::script::ScriptField) -> ScriptField {
        let kind =
            self.one_of(at, "kind", node.kind.as_ref(), &ScriptFieldKind::ALL, ScriptFieldKind::as_str);
        ScriptField {
            name: self.text(at, "name", &node.name),
            label: self.optional_text(at, "label", node.label.as_ref()),
            kind: kind.unwrap_or_default(),
            required: node.required,
            options: self.texts(&format!("{at}.options"), &node.options),
            at_least: self.optional_text(at, "at_least", node.at_least.as_ref()),
            at_most: self.optional_text(at, "at_most", node.at_most.as_ref()),
            initial: self.optional_text(at, "initial", node.initial.as_ref()),
        }
    }

    fn script_branch(&mut self, at: &str, node: &schema::script::ScriptBranch) -> ScriptBranch {
        ScriptBranch {
            field: self.text(at, "field", &node.field),
            is: self.texts(&format!("{at}.is"), &node.is),
            at_least: self.optional_text(at, "at_least", node.at_least.as_ref()),
            at_most: self.optional_text(at, "at_most", node.at_most.as_ref()),
            to: self.text(at, "to", &node.to),
        }
    }

    pub(super) fn speech(&mut self, at: &str, node: &schema::Company) -> SpeechSettings {
        let read = |it: &mut Self, at: &str, node: &schema::script::Speech| SpeechSettings {
            transcribed: node.transcribe,
            language: it.optional_text(at, "language", node.language.as_ref()),
            phrases: unplaced(it.all(&format!("{at}.phrases"), &node.phrases, Self::phrase)),
            values_synthesized: node.synthesize_values,
            bots_allowed: node.allow_bots,
        };
        node.speech
            .as_ref()
            .map(|node| self.one(format!("{at}.speech"), node, read).wanted)
            .unwrap_or_default()
    }

    pub(super) fn drafts(&mut self, at: &str, node: &schema::Company) -> Option<Box<DraftSettings>> {
        let read = |it: &mut Self, at: &str, node: &schema::script::Drafts| DraftSettings {
            server: it.text(at, "server", &node.server),
            summarised: node.summaries,
            evaluated: node.evaluations,
            token_count_max: it.whole(at, "monthly_tokens", Some(&node.monthly_tokens), "a number of tokens"),
        };
        node.drafts.as_ref().map(|node| Box::new(self.one(format!("{at}.drafts"), node, read).wanted))
    }

    fn phrase(&mut self, at: &str, node: &schema::script::Phrase) -> PhraseRule {
        PhraseRule {
            name: self.text(at, "name", &node.name),
            forbidden: node.forbidden,
            texts: self.texts(&format!("{at}.texts"), &node.texts),
            queues: self.texts(&format!("{at}.queues"), &node.queues),
        }
    }

    /// Whether readers see whole telephone numbers.
    pub(super) fn callers_shown(&mut self, at: &str, node: &schema::Operator) -> bool {
        let words = |shown| if shown { "shown" } else { "masked" };
        let shown =
            self.one_of(at, "callers_for_readers", node.callers_for_readers.as_ref(), &[false, true], words);
        shown.unwrap_or_default()
    }
}
