//! `trunkline prompts`: has a speech engine say what callers are told about their place and their wait. Files that are there stay: a
//! centre's own recordings count.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use clap::Args;
use trunkline_media_rules::{LANGUAGES, texts};

use crate::Failure;

#[derive(Args)]
pub(crate) struct PromptsArgs {
    /// The directory of the prompts, as `media.plane.prompt_dir` has it. The files go to its folder for the language.
    dir: PathBuf,
    /// The languages.
    #[arg(long, value_delimiter = ',', default_value = "en", value_parser = LANGUAGES)]
    language: Vec<String>,
    /// The speech engine: a program that reads a text from its input and writes a WAV file. `{language}` and `{file}` stand for the
    /// language and the file.
    #[arg(long, default_value = "espeak-ng -v {language} -s 150 -w {file} --stdin")]
    engine: String,
    /// Print the name and the text of each prompt, for a person who records them, and make nothing.
    #[arg(long)]
    texts: bool,
}

pub(crate) fn run(args: &PromptsArgs) -> Result<(), Failure> {
    let mut listed = String::new();
    for language in &args.language {
        let (mut made, mut kept) = (0, 0);
        for (name, text) in texts(language) {
            if args.texts {
                listed.push_str(&format!("{language}/{name}.wav\t{text}\n"));
                continue;
            }
            let file = args.dir.join(language).join(format!("{name}.wav"));
            if file.exists() {
                kept += 1;
                continue;
            }
            say(&args.engine, language, &text, &file)?;
            made += 1;
        }
        if !args.texts {
            println!("{language}: {made} prompts made, {kept} were there");
        }
    }
    print!("{listed}");
    Ok(())
}

/// Has a file made. It gets its name once it is whole.
fn say(engine: &str, language: &str, text: &str, file: &Path) -> Result<(), Failure> {
    let world = |what: &str, error: &dyn std::fmt::Display| Failure::world(format!("{what}: {error}"));
    let dir = file.parent().unwrap_or(file);
    std::fs::create_dir_all(dir)
        .map_err(|error| world(&format!("could not make {}", dir.display()), &error))?;
    let begun = file.with_extension("part.wav");
    let put = |word: &str| word.replace("{language}", language).replace("{file}", &begun.to_string_lossy());
    let mut words = engine.split_whitespace().map(put);
    let program = words.next().ok_or_else(|| Failure::usage("--engine names no program"))?;
    let mut engine = Command::new(&program)
        .args(words)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()
        .map_err(|error| {
            let advice = "install it, or name another with --engine";
            Failure::world(format!("could not run the speech engine {program}: {error}; {advice}"))
        })?;
    if let Some(mut input) = engine.stdin.take() {
        // An engine that ends without having read says why below.
        let _ = input.write_all(text.as_bytes());
    }
    let done = engine.wait_with_output()?;
    if !done.status.success() || !begun.exists() {
        let told = String::from_utf8_lossy(&done.stderr).trim().to_owned();
        return Err(Failure::world(format!("{program} made no file for `{text}`: {told}")));
    }
    trunkline_runtime::files::rename_into_place(&begun, file)
        .map_err(|error| world(&format!("could not write {}", file.display()), &error))
}
