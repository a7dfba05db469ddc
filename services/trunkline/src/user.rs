//! Lets root run a command on the data directory of the service's user.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use clap::ArgMatches;
use rustix::process::{Gid, Uid, geteuid};
use rustix::thread::{capabilities, set_capabilities, set_thread_res_gid, set_thread_res_uid};

/// The `--data` of the innermost command that has one.
pub(crate) fn data_dir(matches: &ArgMatches) -> Option<&PathBuf> {
    let inner = matches.subcommand().and_then(|(_, inner)| data_dir(inner));
    inner.or_else(|| matches.try_get_one("data").ok().flatten())
}

/// Makes every new file belong to the owner of the data directory, if root runs the program. Root's capabilities stay, so its own
/// files can still be named. Call it before any thread starts: Linux keeps the ids for each thread, and new ones inherit them.
pub(crate) fn act_as_owner_of(data: &Path) {
    let Some(owner) = std::fs::metadata(data).ok().filter(|it| it.uid() != 0 && geteuid().is_root()) else {
        return;
    };
    let switched = capabilities(None).and_then(|kept| {
        set_thread_res_gid(None, Gid::from_raw(owner.gid()), None)?;
        set_thread_res_uid(None, Uid::from_raw(owner.uid()), None)?;
        set_capabilities(None, kept)
    });
    // As in a container without capabilities, whose services run as root too.
    if let Err(error) = switched {
        eprintln!(
            "trunkline: {} belongs to the user {}, and new files will be root's: {error}",
            data.display(),
            owner.uid()
        );
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    #[ignore = "needs root"]
    fn new_files_belong_to_the_owner_and_roots_own_can_still_be_read() {
        let dir = tempfile::tempdir().unwrap();
        let (data, private) = (dir.path().join("data"), dir.path().join("private"));
        fs::create_dir(&data).unwrap();
        std::os::unix::fs::chown(&data, Some(65_534), Some(65_533)).unwrap();
        fs::write(&private, "secret").unwrap();
        fs::set_permissions(&private, fs::Permissions::from_mode(0o600)).unwrap();
        let copy = data.join("copy");
        std::thread::scope(|scope| {
            scope.spawn(|| {
                act_as_owner_of(&data);
                scope.spawn(|| fs::write(&copy, fs::read(&private).unwrap()).unwrap());
            });
        });
        let made = fs::metadata(copy).unwrap();
        assert_eq!((made.uid(), made.gid()), (65_534, 65_533));
    }
}
