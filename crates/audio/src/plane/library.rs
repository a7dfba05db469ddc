//! Prompts and music, found by name. Each file is decoded once, kept in both codecs, and shared by all legs.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Mutex as AsyncMutex;
use tokio::task::spawn_blocking;
use trunkline_media_rules::{REFUSED, TONE_MS};

use super::uploads::Uploads;
use crate::wire::Codec;
use crate::wire::g711::{CLOCK_HZ, FRAME_LEN};
use crate::wire::wav::{self, WavError};

/// How many prompts are kept in memory. Further ones are read from disk each time.
const PROMPT_COUNT_MAX: usize = 1_024;
/// The largest file, in bytes.
const FILE_LEN_MAX: u64 = 64 * 1_024 * 1_024;
/// The music class with every file that lies directly in the music directory.
pub const DEFAULT_MUSIC: &str = "default";
/// The music class with the tone that a caller hears while a phone rings. Exists without a file.
pub const RINGING: &str = "ringing";

/// The music class with silence. A caller that receives no packets at all may think that the line is dead. Exists
/// without a file.
pub const SILENCE: &str = "silence";
/// The tone before a caller leaves a message. Exists without a file.
pub const BEEP: &str = "beep";

#[derive(Debug, thiserror::Error)]
pub enum LibraryError {
    /// The name has other characters than letters, digits, `-`, `_` and inner `/`.
    #[error("`{0}` is not a valid name for a prompt or music class")]
    Name(String),
    #[error("could not read {what} `{name}` at {}", path.display())]
    Read {
        /// `prompt` or `music`.
        what: &'static str,
        name: String,
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
    #[error("{} is larger than 64 MiB", .0.display())]
    TooLarge(PathBuf),
    #[error("could not play {}: {reason}", path.display())]
    Format { path: PathBuf, reason: WavError },
    #[error("there is no music in {}", .0.display())]
    NoMusic(PathBuf),
    #[error("there is nothing to say")]
    Nothing,
    /// The process stopped while the file was being read.
    #[error("could not finish reading `{0}`")]
    Interrupted(String),
    /// The directory names an upload whose audio the node has not read.
    #[error("the audio of the upload `{0}` is missing")]
    UploadMissing(String),
}

/// One piece of audio in both codecs, in whole packets of 20 ms. The last packet is filled with silence.
#[derive(Debug)]
pub struct Clip {
    sample_count: usize,
    pcmu: Box<[u8]>,
    pcma: Box<[u8]>,
}

impl Clip {
    /// Encodes samples of 8 kHz.
    pub fn new(samples: &[i16]) -> Self {
        let encode = |codec: Codec| {
            let mut codes: Vec<u8> = samples.iter().map(|sample| codec.encode(*sample)).collect();
            codes.resize(samples.len().next_multiple_of(FRAME_LEN), codec.silence());
            codes.into_boxed_slice()
        };
        Self { sample_count: samples.len(), pcmu: encode(Codec::Pcmu), pcma: encode(Codec::Pcma) }
    }

    /// The clips in a row. Each begins with a packet of its own.
    fn joined(clips: &[Arc<Self>]) -> Result<Arc<Self>, LibraryError> {
        match clips {
            [] => return Err(LibraryError::Nothing),
            [clip] => return Ok(Arc::clone(clip)),
            _ => {}
        }
        let codes = |of: fn(&Self) -> &[u8]| clips.iter().flat_map(|clip| of(clip)).copied().collect();
        let (pcmu, pcma): (Box<[u8]>, Box<[u8]>) = (codes(|it| &it.pcmu), codes(|it| &it.pcma));
        Ok(Arc::new(Self { sample_count: pcmu.len(), pcmu, pcma }))
    }

    /// The payload of one packet. `None` after the end.
    pub fn frame(&self, codec: Codec, index: usize) -> Option<&[u8]> {
        let codes = match codec {
            Codec::Pcmu => &self.pcmu,
            Codec::Pcma => &self.pcma,
        };
        codes.get(index * FRAME_LEN..(index + 1) * FRAME_LEN)
    }

    pub fn frame_count(&self) -> usize {
        self.pcmu.len() / FRAME_LEN
    }

    /// The length in ms, without the silence that fills the last packet.
    pub fn length_ms(&self) -> u64 {
        self.sample_count as u64 * 1_000 / u64::from(CLOCK_HZ)
    }
}

pub type Music = Arc<[Arc<Clip>]>;

/// All prompts and music. A file is read when it is first needed.
pub struct Library {
    /// An upload takes precedence over a file of the same name.
    pub(super) uploads: Uploads,
    prompt_dir: PathBuf,
    music_dir: PathBuf,
    prompts: Mutex<BTreeMap<String, Arc<Clip>>>,
    music: Mutex<BTreeMap<String, Music>>,
    /// One lock for reading prompts, and one for reading music.
    read_locks: [AsyncMutex<()>; 2],
}

impl Library {
    /// A library of two directories. Reads nothing yet.
    pub fn open(prompt_dir: &Path, music_dir: &Path) -> Self {
        Self {
            prompt_dir: prompt_dir.to_owned(),
            music_dir: music_dir.to_owned(),
            prompts: Mutex::default(),
            music: Mutex::default(),
            read_locks: Default::default(),
            uploads: Uploads::default(),
        }
    }

    /// The upload `name`, or else the prompt as [`Library::read_prompt`] returns it. A file is read on a thread of its own, so no other
    /// call waits for it.
    pub async fn prompt(self: &Arc<Self>, name: &str) -> Result<Arc<Clip>, LibraryError> {
        if let Some(parts) = self.uploads.clips(name, false).await? {
            return Clip::joined(&parts);
        }
        match cached(&self.prompts, name) {
            Some(clip) => Ok(clip),
            None => self.read_in_background(&self.read_locks[0], name, Self::read_prompt).await,
        }
    }

    /// Several prompts as one. Each is taken from the language's folder, or else from the default folder.
    ///
    /// # Errors
    /// When a prompt is in neither place, or there is none.
    pub async fn sentence(
        self: &Arc<Self>,
        language: &str,
        names: &[String],
    ) -> Result<Arc<Clip>, LibraryError> {
        let mut clips = Vec::new();
        for name in names {
            let spoken = match language {
                "" => None,
                language => self.prompt(&format!("{language}/{name}")).await.ok(),
            };
            clips.push(match spoken {
                Some(clip) => clip,
                None => self.prompt(name).await?,
            });
        }
        Clip::joined(&clips)
    }

    /// The uploaded music `class`, or else the class as [`Library::read_music`] returns it. Files are read on a thread of their own, so no
    /// other call waits for them.
    pub async fn music(self: &Arc<Self>, class: &str) -> Result<Music, LibraryError> {
        if let Some(parts) = self.uploads.clips(class, true).await? {
            return Ok(parts);
        }
        match cached(&self.music, class) {
            Some(clips) => Ok(clips),
            None => self.read_in_background(&self.read_locks[1], class, Self::read_music).await,
        }
    }

    /// Reads one file at a time. After a start, the first callers all need the same music: it is read once for all of
    /// them.
    async fn read_in_background<T: Send + 'static>(
        self: &Arc<Self>,
        lock: &AsyncMutex<()>,
        name: &str,
        read: fn(&Self, &str) -> Result<T, LibraryError>,
    ) -> Result<T, LibraryError> {
        let _guard = lock.lock().await;
        let (library, asked) = (Arc::clone(self), name.to_owned());
        let read = spawn_blocking(move || read(&library, &asked)).await;
        read.unwrap_or_else(|_| Err(LibraryError::Interrupted(name.to_owned())))
    }

    /// The prompt `name`: the file `name.wav` in the prompt directory.
    ///
    /// # Errors
    /// When the name is not valid, or the file does not exist or cannot be played.
    pub fn read_prompt(&self, name: &str) -> Result<Arc<Clip>, LibraryError> {
        if let Some(clip) = cached(&self.prompts, name) {
            return Ok(clip);
        }
        let path = self.prompt_dir.join(file_name(name)?);
        let clip = match name {
            BEEP if !path.exists() => beep(),
            REFUSED if !path.exists() => refused(),
            _ => read("prompt", name, &path)?,
        };
        let clip = Arc::new(clip);
        let mut prompts = self.prompts.lock();
        if prompts.len() < PROMPT_COUNT_MAX {
            prompts.insert(name.to_owned(), Arc::clone(&clip));
        }
        Ok(clip)
    }

    /// The music class `class`, in the order of its file names. The class `default` has every WAV file of the music
    /// directory. Another class is the subdirectory with its name, or else the file `class.wav`.
    ///
    /// # Errors
    /// When the name is not valid, the class does not exist, or a file cannot be played.
    pub fn read_music(&self, class: &str) -> Result<Music, LibraryError> {
        if let Some(clips) = cached(&self.music, class) {
            return Ok(clips);
        }
        let file = self.music_dir.join(file_name(class)?);
        let directory = match class {
            DEFAULT_MUSIC => self.music_dir.clone(),
            _ => self.music_dir.join(class),
        };
        let own = match class {
            RINGING => Some(ringing as fn() -> Clip),
            SILENCE => Some(silence as fn() -> Clip),
            _ => None,
        };
        if let Some(own) = own.filter(|_| !directory.is_dir() && !file.exists()) {
            let clips: Music = vec![Arc::new(own())].into();
            self.music.lock().insert(class.to_owned(), clips.clone());
            return Ok(clips);
        }
        let paths = if directory.is_dir() { wav_files(class, &directory)? } else { vec![file] };
        let mut clips = Vec::new();
        for path in paths {
            let clip = read("music", class, &path)?;
            if clip.frame_count() > 0 {
                clips.push(Arc::new(clip));
            }
        }
        if clips.is_empty() {
            return Err(LibraryError::NoMusic(directory));
        }
        let clips: Music = clips.into();
        let mut music = self.music.lock();
        music.insert(class.to_owned(), Arc::clone(&clips));
        Ok(clips)
    }
}

fn cached<T: Clone>(all: &Mutex<BTreeMap<String, T>>, name: &str) -> Option<T> {
    all.lock().get(name).cloned()
}

/// 425 Hz for 1 s, then 4 s of silence (ITU-T E.180, ringing tone).
fn ringing() -> Clip {
    let rate = f64::from(CLOCK_HZ);
    let tone = |n: u32| (f64::from(n) * 425.0 * std::f64::consts::TAU / rate).sin() * 3_000.0;
    let samples = (0..5 * CLOCK_HZ).map(|n| if n < CLOCK_HZ { tone(n) as i16 } else { 0 });
    Clip::new(&samples.collect::<Vec<i16>>())
}

/// 1 s of silence.
fn silence() -> Clip {
    Clip::new(&[0; CLOCK_HZ as usize])
}

/// 1,000 Hz until the recording begins.
fn beep() -> Clip {
    let rate = f64::from(CLOCK_HZ);
    let tone = |n: i64| ((n as f64) * 1_000.0 * std::f64::consts::TAU / rate).sin() * 6_000.0;
    let samples = (0..TONE_MS.0 * i64::from(CLOCK_HZ) / 1_000).map(|n| tone(n) as i16);
    Clip::new(&samples.collect::<Vec<i16>>())
}

/// 425 Hz, three times for 200 ms with pauses as long (ITU-T E.180, congestion tone).
fn refused() -> Clip {
    let rate = f64::from(CLOCK_HZ);
    let tone = |n: u32| (f64::from(n) * 425.0 * std::f64::consts::TAU / rate).sin() * 6_000.0;
    let sounds = |n: u32| (n * 5 / CLOCK_HZ).is_multiple_of(2);
    let samples = (0..CLOCK_HZ).map(|n| if sounds(n) { tone(n) as i16 } else { 0 });
    Clip::new(&samples.collect::<Vec<i16>>())
}

/// `name.wav`. Refuses a name that could lead out of the directory.
fn file_name(name: &str) -> Result<String, LibraryError> {
    let part_ok = |part: &str| {
        !part.is_empty() && part.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-' || b == b'_')
    };
    if name.len() <= 200 && name.split('/').all(part_ok) {
        Ok(format!("{name}.wav"))
    } else {
        Err(LibraryError::Name(name.chars().take(80).collect()))
    }
}

fn wav_files(class: &str, directory: &Path) -> Result<Vec<PathBuf>, LibraryError> {
    let fail = |source| LibraryError::Read {
        what: "music",
        name: class.to_owned(),
        path: directory.to_owned(),
        source,
    };
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(directory).map_err(fail)? {
        let path = entry.map_err(fail)?.path();
        if path.extension().is_some_and(|extension| extension == "wav") {
            paths.push(path);
        }
    }
    paths.sort();
    Ok(paths)
}

fn read(what: &'static str, name: &str, path: &Path) -> Result<Clip, LibraryError> {
    let fail = |source| LibraryError::Read { what, name: name.to_owned(), path: path.to_owned(), source };
    if std::fs::metadata(path).map_err(fail)?.len() > FILE_LEN_MAX {
        return Err(LibraryError::TooLarge(path.to_owned()));
    }
    let file = std::fs::read(path).map_err(fail)?;
    let samples =
        wav::samples(&file).map_err(|reason| LibraryError::Format { path: path.to_owned(), reason })?;
    Ok(Clip::new(&samples))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn library() -> (tempfile::TempDir, Library) {
        let directory = tempfile::tempdir().unwrap();
        let prompts = directory.path().join("prompts");
        let music = directory.path().join("music");
        std::fs::create_dir_all(prompts.join("digits")).unwrap();
        std::fs::create_dir_all(music.join("calm")).unwrap();
        std::fs::create_dir_all(music.join("silent")).unwrap();
        for (path, sample_count) in [
            (prompts.join("hello.wav"), 400),
            (prompts.join("digits/1.wav"), 160),
            (music.join("b.wav"), 320),
            (music.join("a.wav"), 160),
            (music.join("calm/only.wav"), 480),
        ] {
            std::fs::write(path, wav::file_of(&vec![1_000; sample_count])).unwrap();
        }
        std::fs::write(prompts.join("text.wav"), "not audio").unwrap();
        let library = Library::open(&prompts, &music);
        (directory, library)
    }

    #[test]
    fn a_clip_has_whole_packets_and_its_true_length() {
        for (sample_count, frame_count, length_ms) in [(0, 0, 0), (1, 1, 0), (160, 1, 20), (400, 3, 50)] {
            let clip = Clip::new(&vec![1_000; sample_count]);
            assert_eq!((clip.frame_count(), clip.length_ms()), (frame_count, length_ms), "{sample_count}");
        }
        let clip = Clip::new(&[1_000; 161]);
        for codec in [Codec::Pcmu, Codec::Pcma] {
            let last = clip.frame(codec, 1).unwrap();
            assert_eq!(last[0], codec.encode(1_000));
            assert!(last[1..].iter().all(|code| *code == codec.silence()));
            assert_eq!(clip.frame(codec, 2), None);
        }
    }

    #[test]
    fn prompts_are_found_by_name_and_cached() {
        let (directory, library) = library();
        assert_eq!(library.read_prompt("hello").unwrap().length_ms(), 50);
        assert_eq!(library.read_prompt("digits/1").unwrap().length_ms(), 20);
        std::fs::remove_file(directory.path().join("prompts/hello.wav")).unwrap();
        assert_eq!(library.read_prompt("hello").unwrap().length_ms(), 50);
    }

    #[tokio::test]
    async fn a_sentence_is_put_together_in_the_language_as_far_as_it_is_there() {
        let (directory, library) = library();
        let (library, german) = (Arc::new(library), directory.path().join("prompts/de"));
        std::fs::create_dir_all(&german).unwrap();
        std::fs::write(german.join("hello.wav"), wav::file_of(&[1_000; 800])).unwrap();
        let names = |names: &[&str]| names.iter().map(|it| (*it).to_owned()).collect::<Vec<_>>();
        for (language, said, length_ms) in [
            ("", names(&["hello"]), 50),
            ("de", names(&["hello"]), 100),
            ("fr", names(&["hello"]), 50),
            ("de", names(&["hello", "digits/1"]), 120),
        ] {
            assert_eq!(library.sentence(language, &said).await.unwrap().length_ms(), length_ms, "{language}");
        }
        let missing = library.sentence("de", &names(&["hello", "gone"])).await.unwrap_err();
        assert!(missing.to_string().starts_with("could not read prompt `gone`"), "{missing}");
        assert!(matches!(library.sentence("de", &[]).await, Err(LibraryError::Nothing)));
    }

    #[test]
    fn a_missing_or_bad_file_is_named() {
        let (directory, library) = library();
        for (name, expected) in [
            ("absent", "could not read prompt `absent` at DIR/prompts/absent.wav"),
            ("text", "could not play DIR/prompts/text.wav: not a WAV file"),
            ("../music/a", "`../music/a` is not a valid name for a prompt or music class"),
            ("/etc/passwd", "`/etc/passwd` is not a valid name for a prompt or music class"),
            ("", "`` is not a valid name for a prompt or music class"),
        ] {
            let error = library.read_prompt(name).unwrap_err().to_string();
            assert_eq!(error.replace(directory.path().to_str().unwrap(), "DIR"), expected);
        }
        let silent = library.read_music("silent").unwrap_err().to_string();
        assert!(silent.starts_with("there is no music in ") && silent.ends_with("music/silent"));
        assert!(library.read_music("absent").unwrap_err().to_string().ends_with("music/absent.wav"));
    }

    #[test]
    fn ringing_is_there_without_a_file_and_may_have_one() {
        let (directory, library) = library();
        let lengths = |library: &Library| -> Vec<u64> {
            library.read_music(RINGING).unwrap().iter().map(|clip| clip.length_ms()).collect()
        };
        assert_eq!(lengths(&library), [5_000]);
        assert_eq!(library.read_music(SILENCE).unwrap()[0].frame(Codec::Pcmu, 49), Some(&[0xff; 160][..]));
        let music = directory.path().join("music");
        std::fs::write(music.join("ringing.wav"), wav::file_of(&[1_000; 160])).unwrap();
        assert_eq!(lengths(&Library::open(directory.path(), &music)), [20]);
    }

    #[test]
    fn the_tone_before_a_message_is_there_without_a_file_and_may_have_one() {
        let (directory, library) = library();
        assert_eq!(library.read_prompt(BEEP).unwrap().length_ms(), 500);
        assert_eq!(library.read_prompt(REFUSED).unwrap().length_ms(), 1_000);
        let prompts = directory.path().join("prompts");
        std::fs::write(prompts.join("beep.wav"), wav::file_of(&[1_000; 160])).unwrap();
        assert_eq!(Library::open(&prompts, directory.path()).read_prompt(BEEP).unwrap().length_ms(), 20);
    }

    #[test]
    fn a_music_class_is_the_directory_a_subdirectory_or_one_file() {
        let (_directory, library) = library();
        for (class, lengths) in [("default", vec![20, 40]), ("calm", vec![60]), ("b", vec![40])] {
            let got: Vec<u64> =
                library.read_music(class).unwrap().iter().map(|clip| clip.length_ms()).collect();
            assert_eq!(got, lengths, "{class}");
        }
    }

    /// The file is a pipe. A reader waits until the test writes to it, and its content can be read only once.
    #[tokio::test]
    async fn a_file_is_read_once_for_all_requests_and_blocks_no_task() {
        let (directory, library) = library();
        let library = Arc::new(library);
        for name in ["prompts/slow.wav", "music/slow.wav"] {
            let pipe = directory.path().join(name);
            let (kind, mode) = (rustix::fs::FileType::Fifo, rustix::fs::Mode::RWXU);
            rustix::fs::mknodat(rustix::fs::CWD, &pipe, kind, mode, 0).unwrap();
        }
        let ask = async |music: bool| match music {
            true => library.music("slow").await.unwrap()[0].length_ms(),
            false => library.prompt("slow").await.unwrap().length_ms(),
        };
        for (music, name) in [(false, "prompts/slow.wav"), (true, "music/slow.wav")] {
            let pipe = directory.path().join(name);
            let written = async {
                // The test has one thread. It would not get here if that thread read the file itself.
                let file = wav::file_of(&[1_000; 400]);
                spawn_blocking(move || std::fs::write(pipe, file)).await.unwrap().unwrap();
            };
            assert_eq!(tokio::join!(ask(music), ask(music), written), (50, 50, ()));
        }
    }
}
