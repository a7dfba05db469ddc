//! Finds a record near the end of a segment without reading the segment from its beginning.

use std::fs::File;
use std::io;
use std::path::Path;

use super::frame::{self, HEADER_LEN};
use super::segment::{self, SEGMENT_HEADER_LEN};
use super::stream::read_window;

/// The first and the largest end of a segment that is searched, in bytes.
const WINDOW_LEN_MIN: u64 = 4 << 10;
const WINDOW_LEN_MAX: u64 = 16 << 20;

/// The position and the offset of the record `wanted`, or of the segment's last if that is earlier. `None` when it is far from the
/// end, and when the end is torn or being written.
pub fn from_end(dir: &Path, base: u64, wanted: u64) -> io::Result<Option<(u64, u64)>> {
    let file = File::open(segment::path(dir, base))?;
    let (file_len, mut len) = (file.metadata()?.len(), WINDOW_LEN_MIN);
    while len <= WINDOW_LEN_MAX {
        let offset = file_len.saturating_sub(len).max(SEGMENT_HEADER_LEN).next_multiple_of(8);
        let window = read_window(&file, base, offset, file_len.saturating_sub(offset) as usize)?;
        let found = frames_to_end(&window).into_iter().rfind(|(position, _)| *position <= wanted);
        if found.is_some() || len >= file_len {
            return Ok(found.map(|(position, at)| (position, offset + at as u64)));
        }
        len *= 4;
    }
    Ok(None)
}

/// The position and the offset of each frame in the unbroken run that ends with the window. A payload may look like frames, but those
/// cannot end where a real one does: its last bytes are the checksum of all of it.
fn frames_to_end(window: &[u8]) -> Vec<(u64, usize)> {
    let (mut frames, mut at) = (Vec::<(u64, usize)>::new(), 0);
    while at < window.len() {
        let header = window[at..].first_chunk::<HEADER_LEN>().and_then(frame::header);
        let sound = header.filter(|it| {
            window.get(at..at + it.frame_len()).is_some_and(|frame| frame::body_holds(it, frame))
                && frames.last().is_none_or(|(last, _)| last.checked_add(1) == Some(it.position))
        });
        match sound {
            Some(header) => {
                frames.push((header.position, at));
                at += header.frame_len();
            }
            None => {
                frames.clear();
                at += 8;
            }
        }
    }
    frames
}

#[cfg(test)]
mod tests {
    use trunkline_model::vocabulary::Epoch;

    use super::*;
    use crate::Record;

    fn frame(out: &mut Vec<u8>, position: u64, payload: Vec<u8>) {
        let record = Record {
            lane: String::new(),
            epoch: Epoch(1),
            sequence: 1,
            headers: Vec::new(),
            payload: payload.into(),
        };
        frame::encode(out, &record, position, 0, 0, 0);
    }

    #[test]
    fn a_record_is_found_from_the_end_and_a_frame_in_a_payload_is_not_taken_for_one() {
        let mut forged = Vec::new();
        frame(&mut forged, 7, Vec::new());
        frame::whiten(0, 0, &mut forged);
        let (mut file, mut offsets) = (vec![0; SEGMENT_HEADER_LEN as usize], Vec::new());
        for position in 0..300 {
            offsets.push(file.len() as u64);
            frame(&mut file, position, forged.repeat(if position == 299 { 200 } else { 2 }));
        }
        let dir = tempfile::tempdir().unwrap();
        let find = |file: &[u8], wanted| {
            std::fs::write(segment::path(dir.path(), 0), file).unwrap();
            from_end(dir.path(), 0, wanted).unwrap()
        };
        for (wanted, found) in [(0, 0), (7, 7), (250, 250), (299, 299), (u64::MAX, 299)] {
            assert_eq!(find(&file, wanted), Some((found, offsets[found as usize])));
        }
        assert_eq!(find(&file[..offsets[299] as usize + 20], u64::MAX), None, "the end is torn");
    }
}
