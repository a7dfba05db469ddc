//! The program's memory allocator.

use std::os::unix::process::CommandExt as _;
use std::process::Command;

/// A message of a few hundred bytes is allocated, copied and freed a hundred times, on many threads.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const PURGE_DELAY: &str = "MIMALLOC_PURGE_DELAY";

/// Makes the allocator return free memory at once, unless the environment chooses a delay. By default it keeps what was freed in the
/// last second, so a command that reads all logs would need more memory on a faster machine.
///
/// The allocator reads the setting before `main`, so this replaces the process. If that fails, the default stays.
pub(crate) fn purge_at_once() {
    let mut args = std::env::args_os();
    if std::env::var_os(PURGE_DELAY).is_none()
        && let (Ok(program), Some(name)) = (std::env::current_exe(), args.next())
    {
        drop(Command::new(program).arg0(name).args(args).env(PURGE_DELAY, "0").exec());
    }
}
