//! The form of a piece. `proto/trunkline/archive/v1/piece.proto` describes it.

use std::io::{Read, Write};

use bytes::{BufMut, Bytes, BytesMut};
use flate2::Compression;
use flate2::read::ZlibDecoder;
use flate2::write::ZlibEncoder;
use prost::Message;
use sha2::{Digest, Sha256};
use trunkline_model::vocabulary::{Cell, Epoch, LogName, Position, Timestamp};
use trunkline_proto::archive::v1::{ArchivedRecord, PieceHead, RecordHeader};
use trunkline_runtime::error_chain;

use crate::{Record, Stored};

const MAGIC: &[u8; 8] = b"TRKARC01";
/// The length of magic and head length, in bytes.
const PREFIX_LEN: usize = 12;
/// A piece is full when its records have this size, in bytes. A reader holds two pieces in memory.
const BYTES_MIN: u64 = 4 << 20;
/// The largest content that a head may declare, in bytes: a full piece plus the largest record.
const BYTES_MAX: u64 = BYTES_MIN + (65 << 20);

/// A piece that is being filled.
pub struct Draft {
    records: ZlibEncoder<Vec<u8>>,
    frame: BytesMut,
    head: PieceHead,
}

impl Draft {
    /// An empty piece that follows the one whose head has this digest.
    pub fn behind(previous: &Bytes) -> Self {
        let head = PieceHead { previous_digest: previous.clone(), ..PieceHead::default() };
        let records = ZlibEncoder::new(Vec::new(), Compression::default());
        Self { records, frame: BytesMut::new(), head }
    }

    pub fn add(&mut self, stored: &Stored) {
        let Stored { position, record } = stored;
        let headers =
            record.headers.iter().map(|(key, value)| RecordHeader { key: key.clone(), value: value.clone() });
        let archived = ArchivedRecord {
            position: position.0,
            lane: record.lane.clone(),
            epoch: record.epoch.0,
            sequence: record.sequence,
            headers: headers.collect(),
            payload: record.payload.clone(),
        };
        self.frame.clear();
        archived.encode_length_delimited(&mut self.frame).expect("the buffer grows");
        self.records.write_all(&self.frame).expect("memory takes everything");
        if self.head.record_count == 0 {
            self.head.first_position = position.0;
        }
        self.head.last_position = position.0;
        self.head.record_count += 1;
        self.head.byte_count += self.frame.len() as u64;
    }

    /// Whether the next record belongs to the next piece.
    pub fn full(&self) -> bool {
        self.head.byte_count >= BYTES_MIN
    }

    pub fn finish(self, cluster: &str, log: LogName, cell: Cell, now: Timestamp) -> Finished {
        let records = self.records.finish().expect("memory takes everything");
        let head = PieceHead {
            cluster: cluster.to_owned(),
            log: log.as_str().to_owned(),
            cell: cell.0,
            records_digest: digest(&records),
            written_at_ms: now.0,
            ..self.head
        };
        let mut file = BytesMut::with_capacity(PREFIX_LEN + head.encoded_len() + records.len());
        file.put_slice(MAGIC);
        file.put_u32_le(u32::try_from(head.encoded_len()).expect("a head is small"));
        head.encode(&mut file).expect("the buffer grows");
        let digest = digest(&file[PREFIX_LEN..]);
        file.put_slice(&records);
        Finished { first: head.first_position, digest, file: file.freeze() }
    }
}

/// A finished piece, ready to store.
pub struct Finished {
    /// The position of its first record.
    pub first: u64,
    /// The digest of its head, which the next piece names.
    pub digest: Bytes,
    pub file: Bytes,
}

fn digest(bytes: &[u8]) -> Bytes {
    Bytes::copy_from_slice(&Sha256::digest(bytes))
}

#[derive(Debug)]
pub struct Piece {
    pub head: PieceHead,
    /// The digest of the head, which the next piece names.
    pub digest: Bytes,
    records: std::vec::IntoIter<Stored>,
}

/// The bytes of a file's head; `None` when the file is too short for them.
fn head_bytes(file: &[u8]) -> Option<&[u8]> {
    let len = u32::from_le_bytes(file.get(MAGIC.len()..PREFIX_LEN)?.try_into().ok()?);
    file.get(PREFIX_LEN..PREFIX_LEN + len as usize)
}

/// The head of a file that may be damaged, unchecked.
pub fn head_of(file: &[u8]) -> Option<PieceHead> {
    PieceHead::decode(head_bytes(file)?).ok()
}

impl Piece {
    /// Reads a file and checks everything in it. `first` is the position in its name, if that has one.
    pub fn read(
        file: &Bytes,
        cluster: &str,
        log: LogName,
        cell: Cell,
        first: Option<u64>,
    ) -> Result<Self, String> {
        if !file.starts_with(MAGIC) {
            return Err("it is not a piece of an archive that this release can read".to_owned());
        }
        let head_bytes = head_bytes(file).ok_or("it is damaged")?;
        let head = PieceHead::decode(head_bytes)
            .map_err(|error| format!("its head is damaged: {}", error_chain(&error)))?;
        if head.cluster != cluster {
            return Err(format!("it belongs to cluster {}, not to {cluster}", head.cluster));
        }
        let first = first.unwrap_or(head.first_position);
        if (head.log.as_str(), head.cell, head.first_position) != (log.as_str(), cell.0, first) {
            let PieceHead { log, cell, first_position, .. } = &head;
            return Err(format!("its content is that of {log}/{cell} from position {first_position}"));
        }
        let compressed = file.slice(PREFIX_LEN + head_bytes.len()..);
        if digest(&compressed) != head.records_digest {
            return Err("its records are damaged".to_owned());
        }
        let records = unpack(&compressed, &head)?;
        let ends = (records.first().map(|it| it.position.0), records.last().map(|it| it.position.0));
        if records.len() as u64 != head.record_count || ends != (Some(first), Some(head.last_position)) {
            return Err("its head does not fit its records".to_owned());
        }
        Ok(Self { digest: digest(head_bytes), head, records: records.into_iter() })
    }
}

impl Iterator for Piece {
    type Item = Stored;

    fn next(&mut self) -> Option<Stored> {
        self.records.next()
    }
}

fn unpack(compressed: &[u8], head: &PieceHead) -> Result<Vec<Stored>, String> {
    let size = Some(head.byte_count).filter(|size| *size <= BYTES_MAX).ok_or("its head promises too much")?;
    let mut plain = Vec::with_capacity(size as usize);
    let read = ZlibDecoder::new(compressed).take(size + 1).read_to_end(&mut plain);
    if read.map_err(|error| error.to_string())? as u64 != size {
        return Err("its records have another size than its head says".to_owned());
    }
    let mut plain = Bytes::from(plain);
    let mut records = Vec::new();
    while !plain.is_empty() {
        let archived =
            ArchivedRecord::decode_length_delimited(&mut plain).map_err(|error| error_chain(&error))?;
        let record = Record {
            lane: archived.lane,
            epoch: Epoch(archived.epoch),
            sequence: archived.sequence,
            headers: archived.headers.into_iter().map(|header| (header.key, header.value)).collect(),
            payload: archived.payload,
        };
        records.push(Stored { position: Position(archived.position), record });
    }
    Ok(records)
}
