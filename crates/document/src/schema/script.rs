//! The schema of scripts' pages, of speech analytics and of drafts.

use serde_saphyr::Spanned;

use super::{DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// One step of a script. [Scripts](configure/campaigns.md#scripts) has examples.
    ScriptPage at "companies[].scripts[].pages[]" {
        /// Its name, to which branches refer.
        name: Text = NEEDED, "letters, digits and `_`";
        /// Its heading.
        title: Option<Text> = NOTHING, "text";
        /// What the agent says. It may have `{{FIELD}}`, `{{lead.COLUMN}}`, `{{agent}}`, `{{company}}` and `{{caller}}`.
        text: Option<Text> = NOTHING, "text, at most 20000 bytes";
        /// What the agent enters.
        fields: Vec<Spanned<ScriptField>> = NOTHING, "list";
        /// The first branch that matches names the next page.
        branches: Vec<Spanned<ScriptBranch>> = NOTHING, "list, at most 100";
        /// The next page when no branch matches. A page without it and without branches leads to the following page.
        next: Option<Text> = NOTHING, "page, or `end`";
    }

    /// An input of a page.
    ScriptField at "companies[].scripts[].pages[].fields[]" {
        /// Its name in exports and webhooks.
        name: Text = NEEDED, "letters, digits and `_`";
        /// What the agent reads. Without it, the name.
        label: Option<Text> = NOTHING, "text";
        /// What it accepts.
        kind: Option<Text> = "text",
            "`text`, `long_text`, `integer`, `number`, `yes_no`, `choice`, `multiple_choice`, `date`, `phone` or `email`";
        /// Whether the page cannot be left without an answer.
        required: bool = "false", "`true` or `false`";
        /// The options of a choice.
        options: Vec<Text> = NOTHING, "list, at most 200";
        /// The least number.
        at_least: Option<Text> = NOTHING, "number";
        /// The greatest number.
        at_most: Option<Text> = NOTHING, "number";
        /// What the input holds at first, such as `{{lead.street}}`.
        initial: Option<Text> = NOTHING, "text";
    }

    /// A condition on an answer. Without `is` and bounds it matches any answer.
    ScriptBranch at "companies[].scripts[].pages[].branches[]" {
        /// A field of this page or of an earlier one.
        field: Text = NEEDED, "field";
        /// It matches when the answer is, or includes, one of these.
        is: Vec<Text> = NOTHING, "list";
        /// The least number that matches.
        at_least: Option<Text> = NOTHING, "number";
        /// The greatest number that matches.
        at_most: Option<Text> = NOTHING, "number";
        /// Where it leads.
        to: Text = NEEDED, "page, or `end`";
    }

    /// Transcripts of the company's recordings. See [Speech analytics](configure/speech-analytics.md).
    Speech at "companies[].speech" {
        /// Whether the company allows that its audio goes to the operator's speech-to-text server.
        transcribe: bool = "false", "`true` or `false`";
        /// The language of its calls. Without it, the server detects it.
        language: Option<Text> = NOTHING, "`en`, `ru`, …";
        /// What its agents must say, or must not.
        phrases: Vec<Spanned<Phrase>> = NOTHING, "list, at most 100";
        /// Whether the company allows that its customers' values go to the operator's text-to-speech server. Otherwise espeak-ng speaks them.
        synthesize_values: bool = "false", "`true` or `false`";
        /// Whether the company allows that its callers' audio and numbers go to the voice bots of its flows.
        allow_bots: bool = "false", "`true` or `false`";
    }

    /// The company's consent that its transcripts and messages go to a language model. See [Drafts](configure/drafts.md).
    Drafts at "companies[].drafts" {
        /// The host of `quality.llm.url`. Nothing is sent to another one.
        server: Text = NEEDED, "a host name or an IP address";
        /// Whether contacts get a summary and a suggested result.
        summaries: bool = "false", "`true` or `false`";
        /// Whether evaluations get drafted answers.
        evaluations: bool = "false", "`true` or `false`";
        /// The most tokens that its drafts use in a month.
        monthly_tokens: DocumentSchema = NEEDED, "1 to 1,000,000,000,000";
    }

    /// A required or forbidden phrase.
    Phrase at "companies[].speech.phrases[]" {
        /// Its name in reports.
        name: Text = NEEDED, "text";
        /// Whether agents must not say it. Otherwise they must.
        forbidden: bool = "false", "`true` or `false`";
        /// Its wordings; any of them counts.
        texts: Vec<Text> = NEEDED, "list, at most 20";
        /// The queues in which it applies. Without it, all.
        queues: Vec<Text> = NOTHING, "list of `que_…`";
    }
}
