//! Rules for what agents see at their desks: scripts and wrap-up codes.

use std::collections::BTreeSet;

use super::Check;

/// The longest code that agent-state accepts.
const CODE_LEN_MAX: usize = 64;
const CODE_COUNT_MAX: usize = 200;
/// The longest script, in bytes.
const TEXT_LEN_MAX: usize = 20_000;

impl Check<'_> {
    pub(super) fn scripts(&mut self) {
        self.wrap_up_codes();
        let scripts = &self.wanted.scripts;
        self.unique(scripts, "id", "script", |it| it.script_id.to_string());
        for placed in scripts {
            let (path, script) = (&placed.path, &placed.wanted);
            if script.title.trim().is_empty() || script.title.len() > super::NAME_LEN_MAX {
                let reason = format!("a script has a title of at most {} bytes", super::NAME_LEN_MAX);
                self.problem(format!("{path}.title"), reason);
            }
            if script.text.trim().is_empty() || script.text.len() > TEXT_LEN_MAX {
                let reason = format!("a script has a text of at most {TEXT_LEN_MAX} bytes");
                self.problem(format!("{path}.text"), reason);
            }
            for (index, queue_id) in script.queues.iter().enumerate() {
                let queue = self.wanted.queues.iter().find(|it| it.wanted.queue_id == *queue_id);
                if queue.is_none_or(|it| it.wanted.company_id != script.company_id) {
                    let reason = format!("{} has no queue {queue_id}", script.company_id);
                    self.problem(format!("{path}.queues[{index}]"), reason);
                }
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
