//! `trunkline reference`: every key of a document and every setting of a process, read from the code.
//!
//! A document's keys come from the types that parse them. For settings, the names, types and meanings come from the source of
//! their structs, and the defaults are those that a process starts with.

use std::fmt::{Debug, Write as _};

use trunkline_directory_document::{Part, reference};

use crate::settings::{EndpointsSection, ListenSection, ProcessSection};

/// A section of settings: its name, its struct, the source of that, and its defaults.
struct Section {
    name: &'static str,
    of: &'static str,
    source: &'static str,
    defaults: String,
}

macro_rules! sections {
    ($($name:literal $of:literal in $source:literal = $type:ty;)+) => {
        [$(Section {
            name: $name,
            of: $of,
            source: include_str!($source),
            defaults: pretty(&<$type>::default()),
        }),+]
    };
}

fn sections() -> impl IntoIterator<Item = Section> {
    sections! {
        "log" "LogSettings" in "../../../crates/log/src/settings.rs"
            = trunkline_runtime_log::settings::LogSettings;
        "backup" "BackupConfig" in "../../../crates/backup/src/config.rs" = trunkline_backup::BackupConfig;
        "key_store" "KeyStoreConfig" in "../../../crates/keys/src/config.rs"
            = trunkline_runtime_keys::KeyStoreConfig;
        "process" "ProcessSection" in "settings.rs" = ProcessSection;
        "listen" "ListenSection" in "settings.rs" = ListenSection;
        "endpoints" "EndpointsSection" in "settings.rs" = EndpointsSection;
        "tls" "TlsConfig" in "../../../crates/runtime/src/tls/mod.rs" = trunkline_runtime::tls::TlsConfig;
        "telemetry" "TelemetryConfig" in "../../../crates/runtime/src/telemetry/mod.rs"
            = trunkline_runtime::telemetry::TelemetryConfig;
        "agent_state" "Config" in "../../agent-state/src/config.rs" = trunkline_agent_state::Config;
        "billing" "BillingConfig" in "../../billing/src/config.rs" = trunkline_billing::BillingConfig;
        "channels" "ChannelsConfig" in "../../channels/src/config.rs" = trunkline_channels::ChannelsConfig;
        "dialler" "DiallerConfig" in "../../dialler/src/config.rs" = trunkline_dialler::DiallerConfig;
        "quality" "QualityConfig" in "../../quality/src/config.rs" = trunkline_quality::QualityConfig;
        "quality.speech" "SpeechConfig" in "../../quality/src/speech/server.rs" = trunkline_quality::SpeechConfig;
        "quality.llm" "LlmConfig" in "../../quality/src/drafts/server.rs" = trunkline_quality::LlmConfig;
        "workforce" "WorkforceConfig" in "../../workforce/src/config.rs" = trunkline_workforce::WorkforceConfig;
        "directory" "DirectoryConfig" in "../../directory/src/service.rs" = trunkline_directory::DirectoryConfig;
        "gateway" "GatewayConfig" in "../../gateway/src/lib.rs" = trunkline_gateway::GatewayConfig;
        "gateway.providers" "ProviderConfig" in "../../gateway/src/auth/providers/config.rs"
            = trunkline_gateway::ProviderConfig;
        "media" "MediaConfig" in "../../media/src/config.rs" = trunkline_media::MediaConfig;
        "media.plane" "PlaneConfig" in "../../../crates/audio/src/plane/config.rs" = trunkline_media::plane::PlaneConfig;
        "media.recordings" "RecordingsConfig" in "../../media/src/recording/store.rs"
            = trunkline_media::RecordingsConfig;
        "media.sip_tls" "SipTlsConfig" in "../../../crates/sip/src/tls.rs" = trunkline_media::SipTlsConfig;
        "media.tts" "TtsConfig" in "../../../crates/tts/src/config.rs" = trunkline_media::TtsConfig;
        "media.webrtc" "WebrtcConfig" in "../../media/src/webrtc/config.rs" = trunkline_media::WebrtcConfig;
        "reporting" "ReportingConfig" in "../../reporting/src/config.rs" = trunkline_reporting::ReportingConfig;
        "reporting.exports" "ExportsConfig" in "../../reporting/src/exports/config.rs"
            = trunkline_reporting::ExportsConfig;
        "routing" "RoutingConfig" in "../../routing/src/config.rs" = trunkline_routing::RoutingConfig;
    }
}

pub(crate) fn text() -> String {
    let mut text = String::from(INTRODUCTION);
    for part in reference() {
        write_part(&mut text, part);
    }
    text.push_str(SETTINGS);
    for section in sections() {
        let _ = write!(
            text,
            "\n### `{}`\n\n| setting | value | default | meaning |\n|---|---|---|---|\n",
            section.name
        );
        for field in fields(section.source, section.of) {
            let Some(form) = form(&field.type_name) else { continue };
            let default = default_of(&section.defaults, &field.name);
            let _ = writeln!(
                text,
                "| `{}` | {form} | {} | {} |",
                field.name,
                cell(&default),
                cell(&field.meaning)
            );
        }
    }
    text
}

const INTRODUCTION: &str = "# Reference

Every key of the operator's document and every setting of a process. `trunkline reference` prints this page.
[Configuration](configure/document.md) explains how a document is written and applied.

## The document

A *span* is written `250ms`, `4s`, `2m`, `8h`, `30d`, or put together, as `1m30s`. A *prompt* is a text, an upload, or a file in
`media.plane.prompt_dir` without its `.wav`, a *music class* one in `media.plane.music_dir`. A *destination* has the keys
of the part of that name.
";

const SETTINGS: &str = "
## Settings

Settings stand in `trunkline.toml` in the data directory, or in the file that `--config` names, one section each. An
environment variable such as `TRUNKLINE_MEDIA__RING_MS` goes over the file, and `--set media.ring_ms=500` over both. A text may be
in a file of its own, as a password: `{file = '/run/secrets/password'}`, or a variable that ends with `__FILE`. One `trunkline.toml` can
serve all machines: such a file is read only where its service runs.
";

fn write_part(text: &mut String, part: &Part) {
    let place =
        if part.place.is_empty() { "The whole document".to_owned() } else { format!("`{}`", part.place) };
    let meaning = part.meaning.trim();
    let _ = write!(
        text,
        "\n### {place}\n\n{meaning}\n\n| key | value | without it | meaning |\n|---|---|---|---|\n"
    );
    for key in part.keys {
        let name = key.name.trim_start_matches("r#");
        let _ = writeln!(
            text,
            "| `{name}` | {} | {} | {} |",
            cell(key.form),
            cell(key.default),
            cell(key.meaning)
        );
    }
}

fn cell(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    words.join(" ").replace('|', "\\|")
}

fn pretty(defaults: &impl Debug) -> String {
    format!("{defaults:#?}")
}

/// A field of a struct, as its source has it.
struct Field {
    name: String,
    type_name: String,
    meaning: String,
}

/// The fields of a struct in its source, which rustfmt has put one on a line.
fn fields(source: &str, of: &str) -> Vec<Field> {
    let head = format!("struct {of} {{");
    let lines =
        source.lines().skip_while(|line| !line.ends_with(&head)).skip(1).take_while(|line| *line != "}");
    let (mut fields, mut meaning) = (Vec::new(), String::new());
    for line in lines.map(str::trim) {
        if let Some(words) = line.strip_prefix("///") {
            meaning.push_str(words);
        } else if let Some((name, type_name)) = line.trim_end_matches(',').split_once(": ") {
            let name = name.rsplit(' ').next().unwrap_or(name).to_owned();
            fields.push(Field {
                name,
                type_name: type_name.to_owned(),
                meaning: std::mem::take(&mut meaning),
            });
        }
    }
    fields
}

/// The format of a value; `None` for a nested section.
fn form(type_name: &str) -> Option<&'static str> {
    let inner =
        type_name.strip_prefix("Option<").and_then(|rest| rest.strip_suffix('>')).unwrap_or(type_name);
    Some(match inner {
        "ExportsConfig"
        | "LlmConfig"
        | "PlaneConfig"
        | "RecordingsConfig"
        | "SipTlsConfig"
        | "SpeechConfig"
        | "TtsConfig"
        | "WebrtcConfig"
        | "Vec<ProviderConfig>" => {
            return None;
        }
        "SocketAddr" => "`IP:PORT`",
        "IpAddr" | "Ipv6Addr" => "IP address",
        "bool" => "`true` or `false`",
        "PathBuf" => "path",
        "Vec<String>" | "Vec<PathBuf>" | "Vec<SocketAddr>" | "Vec<u32>" => "list",
        "BTreeMap<String, String>" => "table",
        number if number.starts_with(['u', 'i']) => "number",
        _ => "text",
    })
}

/// The default of a field in the printed defaults of its struct.
fn default_of(defaults: &str, name: &str) -> String {
    let head = format!("    {name}: ");
    let mut lines = defaults.lines().skip_while(|line| !line.starts_with(&head));
    let first = lines.next().and_then(|line| line.strip_prefix(&head)).unwrap_or_default();
    let more = lines.take_while(|line| line.starts_with("     ") || matches!(*line, "    }," | "    ],"));
    let opened = first.ends_with(['[', '{', '(']);
    let value: String =
        std::iter::once(first).chain(more.filter(|_| opened).map(str::trim)).collect::<Vec<_>>().join(" ");
    let value = value.trim_end_matches(',').replace(", ]", "]").replace("[ ", "[");
    match value.as_str() {
        "None" | "\"\"" | "[]" | "{}" => "–".to_owned(),
        // Enum values are written in lower case.
        word if word.chars().all(char::is_alphabetic) => format!("`{}`", word.to_lowercase()),
        value => format!("`{}`", value.trim_matches('"')),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reference_in_the_docs_is_the_one_of_the_code() {
        expect_test::expect_file!["../../../docs/reference.md"].assert_eq(&text());
    }

    #[test]
    fn every_setting_has_a_meaning_and_its_default() {
        for section in sections() {
            let fields = fields(section.source, section.of);
            assert!(!fields.is_empty(), "{}", section.name);
            for field in fields {
                assert!(section.defaults.contains(&format!("    {}: ", field.name)), "{}", field.name);
                assert!(!field.meaning.is_empty(), "{}.{} says nothing", section.name, field.name);
            }
        }
        let text = text();
        for line in [
            "| `ring_ms` | number | `0` |",
            "| `kind` | text | `embedded` |",
            "| `music` | list | `[\"default\"]` |",
        ] {
            assert!(text.contains(line), "{line}");
        }
    }
}
