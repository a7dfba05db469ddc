//! Loads the files that a document includes.

use std::collections::BTreeSet;
use std::path::Path;
use std::{fs, io};

use super::{DocumentSource, FILE_COUNT_MAX, IncludedFile, check_count, path_of, problem};
use crate::schema::Text;
use crate::{DOCUMENT_BYTES_MAX, PlacedProblem, check_size, decode, parse};

#[derive(serde::Deserialize)]
struct Includes {
    #[serde(default)]
    include: Vec<Text>,
}

impl DocumentSource {
    /// `text` is that of the main file, at `file`. The included files are in the order of their paths.
    pub fn load(file: &Path, text: String) -> Result<Self, Vec<PlacedProblem>> {
        check_size(text.len())?;
        // A document that cannot be parsed is refused when it is read, with the better reason.
        let includes =
            Some(&text).filter(|it| it.contains("include")).and_then(|it| parse::<Includes>(it).ok());
        let (folder, mut paths) = (file.parent().unwrap_or(file), BTreeSet::new());
        for entry in includes.iter().flat_map(|it| &it.include) {
            let (path, mut found) = (path_of(entry).map_err(|it| vec![it])?, Vec::new());
            list(folder, path, &mut found).map_err(|why| vec![problem(entry, why)])?;
            if found.is_empty() {
                return Err(vec![problem(entry, format!("the folder {path} has no .yaml or .yml file"))]);
            }
            paths.extend(found);
            check_count(paths.len()).map_err(|it| vec![it])?;
        }
        let (mut byte_count, mut included) = (text.len(), Vec::new());
        for path in paths {
            let file = folder.join(&path);
            // UTF-16 has up to twice the bytes of its text.
            let size = fs::metadata(&file).ok().and_then(|it| usize::try_from(it.len()).ok());
            check_size(byte_count + size.filter(|it| it / 2 > DOCUMENT_BYTES_MAX).unwrap_or(0))?;
            let bytes = fs::read(file).map_err(|error| PlacedProblem::new(0, 0, error.to_string()));
            let text = bytes.and_then(|it| decode(&it)).map_err(|it| vec![it.in_file(&path)])?;
            byte_count += text.len();
            included.push(IncludedFile { path, text });
        }
        check_size(byte_count).map(|()| Self { text, included })
    }
}

/// A file, or the YAML files below a folder. Hidden names are left out: editors and Kubernetes keep copies under them.
fn list(folder: &Path, path: &str, found: &mut Vec<String>) -> Result<(), String> {
    let unreadable = |error: io::Error| format!("could not read {path}: {error}");
    if fs::metadata(folder.join(path)).map_err(unreadable)?.is_file() {
        found.push(path.to_owned());
        return Ok(());
    }
    for entry in fs::read_dir(folder.join(path)).map_err(unreadable)? {
        let entry = entry.map_err(unreadable)?;
        let (name, file) = (entry.file_name().to_string_lossy().into_owned(), entry.path());
        if name.starts_with('.') || found.len() > FILE_COUNT_MAX {
            continue;
        }
        let yaml = file
            .extension()
            .is_some_and(|it| it.eq_ignore_ascii_case("yaml") || it.eq_ignore_ascii_case("yml"));
        // A broken link is an error, and so is a cycle of links in the end.
        if yaml || fs::metadata(&file).ok().is_none_or(|it| it.is_dir()) {
            list(folder, &format!("{path}/{name}"), found)?;
        }
    }
    Ok(())
}
