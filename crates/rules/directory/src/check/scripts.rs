//! Rules for what agents see and say at their desks: scripts, wrap-up codes, phrases and drafts.

use std::collections::BTreeSet;

use trunkline_model::vocabulary::{CompanyId, QueueId};

use super::Check;

/// The longest code that agent-state accepts.
const CODE_LEN_MAX: usize = 64;
const CODE_COUNT_MAX: usize = 200;
/// The longest script, in bytes.
const TEXT_LEN_MAX: usize = 20_000;
const PHRASE_COUNT_MAX: usize = 100;
const WORDING_COUNT_MAX: usize = 20;
const WORDING_LEN_MAX: usize = 500;
const TOKEN_COUNT_MAX: u64 = 1_000_000_000_000;

impl Check<'_> {
    pub(super) fn scripts(&mut self) {
        self.wrap_up_codes();
        self.phrases();
        self.drafts();
        let scripts = &self.wanted.scripts;
        self.unique(scripts, "id", "script", |it| it.script_id.to_string());
        for placed in scripts {
            let (path, script) = (&placed.path, &placed.wanted);
            if script.title.trim().is_empty() || script.title.len() > super::NAME_LEN_MAX {
                let reason = format!("a script has a title of at most {} bytes", super::NAME_LEN_MAX);
                self.problem(format!("{path}.title"), reason);
            }
            if (script.text.trim().is_empty() && script.pages.is_empty()) || script.text.len() > TEXT_LEN_MAX
            {
                let reason = format!("a script has a text of at most {TEXT_LEN_MAX} bytes");
                self.problem(format!("{path}.text"), reason);
            }
            for (at, reason) in crate::scripts::page_problems(script) {
                self.problem(format!("{path}.{at}"), reason);
            }
            self.own_queues(path, &script.company_id, &script.queues);
        }
    }

    fn own_queues(&mut self, path: &str, company_id: &CompanyId, queues: &[QueueId]) {
        for (index, queue_id) in queues.iter().enumerate() {
            let queue = self.wanted.queues.iter().find(|it| it.wanted.queue_id == *queue_id);
            if queue.is_none_or(|it| it.wanted.company_id != *company_id) {
                self.problem(
                    format!("{path}.queues[{index}]"),
                    format!("{company_id} has no queue {queue_id}"),
                );
            }
        }
    }

    fn drafts(&mut self) {
        for placed in &self.wanted.companies {
            let Some(drafts) = &placed.wanted.drafts else { continue };
            let (at, server) = (format!("{}.drafts", placed.path), &drafts.server);
            let of_name = |it: u8| it.is_ascii_alphanumeric() || b".-_".contains(&it);
            let ipv6 = server.matches(':').count() > 1
                && server.len() < 40
                && server.bytes().all(|it| it.is_ascii_hexdigit() || it == b':');
            if !ipv6 && (!(1..=253).contains(&server.len()) || !server.bytes().all(of_name)) {
                let reason = "expected the server's host without scheme, port or path, as llm.example.com";
                self.problem(format!("{at}.server"), reason.to_owned());
            }
            if !(1..=TOKEN_COUNT_MAX).contains(&drafts.token_count_max) {
                self.problem(
                    format!("{at}.monthly_tokens"),
                    format!("expected 1 to {TOKEN_COUNT_MAX} tokens"),
                );
            }
        }
    }

    fn phrases(&mut self) {
        for placed in &self.wanted.companies {
            let (at, speech) = (format!("{}.speech", placed.path), &placed.wanted.speech);
            let language = &speech.language;
            if !matches!(language.len(), 0 | 2 | 3) || !language.bytes().all(|it| it.is_ascii_lowercase()) {
                self.problem(
                    format!("{at}.language"),
                    format!("`{language}` is not a language code, such as `en` or `ru`"),
                );
            }
            if speech.phrases.len() > PHRASE_COUNT_MAX {
                self.problem(
                    format!("{at}.phrases"),
                    format!("a company has at most {PHRASE_COUNT_MAX} phrases"),
                );
            }
            let mut seen = BTreeSet::new();
            for (index, phrase) in speech.phrases.iter().enumerate() {
                let at = format!("{at}.phrases[{index}]");
                self.name(&at, &phrase.name);
                if !seen.insert(&phrase.name) {
                    self.problem(format!("{at}.name"), format!("phrase {} stands twice", phrase.name));
                }
                let spoken = |it: &String| it.contains(char::is_alphanumeric) && it.len() <= WORDING_LEN_MAX;
                if !(1..=WORDING_COUNT_MAX).contains(&phrase.texts.len()) || !phrase.texts.iter().all(spoken)
                {
                    let reason = format!(
                        "a phrase has 1 to {WORDING_COUNT_MAX} texts, each with a word and at most {WORDING_LEN_MAX} bytes"
                    );
                    self.problem(format!("{at}.texts"), reason);
                }
                self.own_queues(&at, &placed.wanted.company_id, &phrase.queues);
            }
        }
    }

    fn wrap_up_codes(&mut self) {
        for placed in &self.wanted.companies {
            let at = format!("{}.wrap_up_codes", placed.path);
            let codes = &placed.wanted.wrap_up_codes;
            if codes.len() > CODE_COUNT_MAX {
                self.problem(at.clone(), format!("a company has at most {CODE_COUNT_MAX} codes"));
            }
            let mut seen = BTreeSet::new();
            for (index, it) in codes.iter().enumerate() {
                let at = format!("{at}[{index}]");
                if it.code.is_empty() || it.code.len() > CODE_LEN_MAX || it.code != it.code.trim() {
                    let reason = format!("a code has 1 to {CODE_LEN_MAX} bytes, without spaces around it");
                    self.problem(format!("{at}.code"), reason);
                } else if !seen.insert(&it.code) {
                    self.problem(format!("{at}.code"), format!("code {} stands twice", it.code));
                }
                if it.meaning.len() > super::NAME_LEN_MAX {
                    let reason = format!("a meaning has at most {} bytes", super::NAME_LEN_MAX);
                    self.problem(format!("{at}.meaning"), reason);
                }
            }
        }
    }
}
