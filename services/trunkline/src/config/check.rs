//! `trunkline check`: whether a document can be applied, as far as it shows without a cluster.

use std::path::{Path, PathBuf};

use clap::Args;
use trunkline_directory_document::{Document, DocumentSource, PlacedProblem, decode};
use trunkline_directory_rules::{Directory, Problem, Sound, notices, past_holidays, problems, sounds};
use trunkline_media::plane::Library;
use trunkline_model::vocabulary::Timestamp;

use crate::Failure;

#[derive(Args)]
pub(crate) struct CheckArgs {
    /// The document, YAML.
    file: PathBuf,
    #[command(flatten)]
    sounds: SoundArgs,
}

/// Where the files are that callers hear.
#[derive(Args, Default)]
pub(crate) struct SoundArgs {
    /// The directory of the prompts, as `media.plane.prompt_dir` has it: missing prompts are reported.
    #[arg(long, requires = "music_dir")]
    pub prompt_dir: Option<PathBuf>,
    /// The directory of the music, as `media.plane.music_dir` has it.
    #[arg(long, requires = "prompt_dir")]
    pub music_dir: Option<PathBuf>,
}

impl SoundArgs {
    pub(crate) fn library(&self) -> Option<Library> {
        Some(Library::open(self.prompt_dir.as_deref()?, self.music_dir.as_deref()?))
    }
}

pub(crate) fn run(args: &CheckArgs) -> Result<(), Failure> {
    let name = args.file.display().to_string();
    let now = Timestamp(jiff::Timestamp::now().as_millisecond());
    let document = load(&args.file)?.read().map_err(|problems| refuse(&name, &problems))?;
    let found = document.place(&problems(&document.wanted, now));
    if !found.is_empty() {
        return Err(refuse(&name, &found));
    }
    let mut told = document.place(&notices(&document.wanted));
    told.extend(document.place(&past_holidays(&document.wanted, &Directory::default(), now)));
    told.extend(unheard(&document, args.sounds.library().as_ref()));
    told.iter().for_each(|it| eprintln!("notice: {}", place(&name, it)));
    let wanted = &document.wanted;
    let counted =
        |count: usize, one: &str, many: &str| format!("{count} {}", if count == 1 { one } else { many });
    let companies = counted(wanted.companies.len(), "company", "companies");
    let queues = counted(wanted.queues.len(), "queue", "queues");
    println!(
        "{name} can be applied: {companies}, {queues}, {}",
        counted(wanted.agents.len(), "agent", "agents")
    );
    Ok(())
}

pub(crate) fn read(file: &Path) -> Result<String, Failure> {
    let bytes = std::fs::read(file)
        .map_err(|error| Failure::usage(format!("could not read {}: {error}", file.display())))?;
    decode(&bytes).map_err(|problem| Failure::usage(place(&file.display().to_string(), &problem)))
}

/// A document's text with the files that it includes.
pub(crate) fn load(file: &Path) -> Result<DocumentSource, Failure> {
    DocumentSource::load(file, read(file)?).map_err(|problems| refuse(&file.display().to_string(), &problems))
}

pub(crate) fn refuse(name: &str, problems: &[PlacedProblem]) -> Failure {
    let lines: Vec<String> = problems.iter().map(|it| place(name, it)).collect();
    Failure::usage(format!("the document has {} problem(s)\n{}", lines.len(), lines.join("\n")))
}

/// `FILE:LINE:COLUMN: REASON`, as editors jump to it; without what is not known.
pub(crate) fn place(name: &str, it: &PlacedProblem) -> String {
    let name = it.file_name(name);
    match (it.line_number, it.column_number) {
        (0, _) if name.is_empty() => it.reason.clone(),
        (0, _) => format!("{name}: {}", it.reason),
        (line, 0) => format!("{name}:{line}: {}", it.reason),
        (line, column) => format!("{name}:{line}:{column}: {}", it.reason),
    }
}

/// Prompts and music that callers would not hear. Without a library nothing is known of them but their names.
pub(crate) fn unheard(document: &Document, library: Option<&Library>) -> Vec<PlacedProblem> {
    let sounds = sounds(&document.wanted);
    let Some(library) = library else {
        let mut names: Vec<&str> = sounds.iter().map(|(_, sound)| name_of(sound)).collect();
        names.sort_unstable();
        names.dedup();
        let reason = format!(
            "prompts and music are files on the media nodes and were not looked up: {}; see --prompt-dir",
            names.join(", ")
        );
        let whole = PlacedProblem::new(0, 0, reason);
        return if names.is_empty() { Vec::new() } else { vec![whole] };
    };
    let missing = sounds.into_iter().filter_map(|(path, sound)| {
        let unplayed = match &sound {
            Sound::Prompt(name) => library.read_prompt(name).err(),
            Sound::Music(name) => library.read_music(name).err(),
        };
        let reason = format!("callers will not hear `{}`: {}", name_of(&sound), unplayed?);
        Some(Problem { path, reason, other: None })
    });
    document.place(&missing.collect::<Vec<_>>())
}

fn name_of(sound: &Sound) -> &str {
    let (Sound::Prompt(name) | Sound::Music(name)) = sound;
    name
}
