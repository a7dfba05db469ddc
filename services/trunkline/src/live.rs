//! Draws tables that update themselves until Ctrl-C.

use std::io::{IsTerminal, Write as _};
use std::time::Duration;

use tokio::sync::watch;

/// The redraw interval while nothing changes.
const PAUSE: Duration = Duration::from_secs(1);
/// Changes within this interval are drawn in one frame.
const FRAME: Duration = Duration::from_millis(100);
/// Moves the cursor home and clears the rest of the screen, which redraws without flicker.
const REDRAW: &str = "\x1b[H\x1b[J";

/// Whether to print once: by request, or because the output is no terminal.
pub(crate) fn once(said: bool) -> bool {
    said || !std::io::stdout().is_terminal()
}

/// Redraws on every change, and once a second so that durations advance.
pub(crate) async fn keep<T>(mut known: watch::Receiver<T>, show: impl Fn(&T) -> String) {
    let drawn = async {
        // Nothing is known before the first change.
        let mut more = known.changed().await.is_ok();
        while more {
            let screen = show(&known.borrow_and_update());
            if !draw(&screen) {
                return;
            }
            tokio::time::sleep(FRAME).await;
            more = tokio::time::timeout(PAUSE - FRAME, known.changed()).await.unwrap_or(Ok(())).is_ok();
        }
    };
    tokio::select! {
        biased;
        _ = tokio::signal::ctrl_c() => {}
        () = drawn => {}
    }
}

/// Redraws the screen; `false` when the terminal has gone.
fn draw(screen: &str) -> bool {
    let mut out = std::io::stdout();
    out.write_all(format!("{REDRAW}{screen}").as_bytes()).and_then(|()| out.flush()).is_ok()
}

/// `7 s`, `3:07` or `2:03:07`; never negative, even if a clock lags slightly.
pub(crate) fn span(ms: i64) -> String {
    let seconds = ms.max(0) / 1_000;
    match (seconds / 3_600, seconds / 60 % 60, seconds % 60) {
        (0, 0, seconds) => format!("{seconds} s"),
        (0, minutes, seconds) => format!("{minutes}:{seconds:02}"),
        (hours, minutes, seconds) => format!("{hours}:{minutes:02}:{seconds:02}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_span_is_read_at_a_glance() {
        for (ms, text) in
            [(-5, "0 s"), (59_999, "59 s"), (60_000, "1:00"), (3_599_000, "59:59"), (7_387_000, "2:03:07")]
        {
            assert_eq!(span(ms), text);
        }
    }
}
