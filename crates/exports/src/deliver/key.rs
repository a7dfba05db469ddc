//! The place of a file below a folder or in a bucket.

use std::fmt;
use std::path::{Path, PathBuf};

/// Maximum bytes of a path component: the file systems' limit, less room for a temporary name.
const PART_LENGTH_MAX: usize = 200;
const PART_COUNT_MAX: usize = 10;

/// A relative path of folders and a file name. It cannot escape its root, whatever the input.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key(Vec<String>);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{name:?} cannot be the name of a file or folder: {reason}")]
pub struct KeyError {
    name: String,
    reason: &'static str,
}

impl Key {
    /// Folders, and the name of the file last.
    ///
    /// # Errors
    /// When a component could escape the root, or is invalid on some file system.
    pub fn new<'a>(parts: impl IntoIterator<Item = &'a str>) -> Result<Self, KeyError> {
        let parts: Vec<String> = parts.into_iter().map(part).collect::<Result<_, _>>()?;
        match parts.len() {
            1..=PART_COUNT_MAX => Ok(Self(parts)),
            _ => Err(KeyError { name: parts.join("/"), reason: "it has no part, or more than ten" }),
        }
    }

    pub fn file_name(&self) -> &str {
        self.0.last().map_or("", String::as_str)
    }

    pub fn below(&self, root: &Path) -> PathBuf {
        self.0.iter().fold(root.to_owned(), |path, part| path.join(part))
    }
}

impl fmt::Display for Key {
    /// With slashes, as in a bucket.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.join("/"))
    }
}

/// Validates one path component for every common file system, including Windows, because folders are shared.
fn part(name: &str) -> Result<String, KeyError> {
    let refuse = |reason| Err(KeyError { name: name.chars().take(PART_LENGTH_MAX).collect(), reason });
    let stem = name.split('.').next().unwrap_or_default().to_ascii_uppercase();
    let device = matches!(stem.as_str(), "CON" | "PRN" | "AUX" | "NUL")
        || (stem.len() == 4
            && (stem.starts_with("COM") || stem.starts_with("LPT"))
            && stem.ends_with(|it: char| it.is_ascii_digit()));
    if name.is_empty() {
        refuse("it is empty")
    } else if name.len() > PART_LENGTH_MAX {
        refuse("it is longer than 200 bytes")
    } else if name.starts_with('.') || name.ends_with(['.', ' ']) {
        refuse("it begins with a point, or ends with a point or blank")
    } else if name.contains(|it: char| it.is_control() || r#"/\:*?"<>|"#.contains(it)) {
        refuse(r#"it has a control character or one of / \ : * ? " < > |"#)
    } else if device {
        refuse("Windows has a device of this name")
    } else {
        Ok(name.to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_stays_below_its_folder() {
        let key = Key::new(["contacts", "company=cmp_a", "day=2026-12-24", "Anrufe März.csv"]).unwrap();
        assert_eq!(key.to_string(), "contacts/company=cmp_a/day=2026-12-24/Anrufe März.csv");
        assert_eq!(key.below(Path::new("/srv")), Path::new("/srv").join(key.to_string()));
        assert_eq!(key.file_name(), "Anrufe März.csv");
        let long = "a".repeat(201);
        let wrong = [
            "",
            ".",
            "..",
            "../x",
            "/etc/passwd",
            "a/b",
            r"a\b",
            "C:",
            "a\0",
            "a\r\nb",
            ".ssh",
            "a.",
            "a ",
            "nul",
            "NUL.txt",
            "com1.csv",
            "a?",
            &long,
        ];
        for name in wrong {
            assert!(Key::new(["folder", name, "file"]).is_err(), "{name:?}");
        }
        assert!(Key::new([]).is_err());
        assert!(Key::new(["a"; 11]).is_err());
    }
}
