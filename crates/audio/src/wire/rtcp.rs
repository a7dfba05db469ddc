//! Reads and writes RTCP sender and receiver reports (RFC 3550 §6.4). Other packets of a compound are skipped.

const SENDER_REPORT: u8 = 200;
const RECEIVER_REPORT: u8 = 201;
const SOURCE_DESCRIPTION: u8 = 202;
const BYE: u8 = 203;
const CNAME: u8 = 1;
const BLOCK_LEN: usize = 24;

/// Whether a datagram is RTCP by its first two bytes, which SRTCP does not encrypt (RFC 5761 §4).
pub fn is_rtcp(datagram: &[u8]) -> bool {
    matches!(datagram, [0x80..=0xbf, 192..=223, ..])
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SenderInfo {
    /// The time of the report, in seconds since 1900 with 32 bits of fraction.
    pub ntp_time: u64,
    /// The same instant on the stream's clock.
    pub timestamp: u32,
    pub packet_count: u32,
    /// Payload bytes sent so far.
    pub byte_count: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ReportBlock {
    /// The stream.
    pub ssrc: u32,
    /// The loss since the last report, in 256ths.
    pub fraction_lost: u8,
    /// The loss so far; negative after duplicates. 24 bits on the wire.
    pub lost_count: i32,
    /// The highest sequence number received, with the count of its wraps in the upper half.
    pub highest_sequence: u32,
    /// The interarrival jitter, in ticks of the stream's clock.
    pub jitter: u32,
    /// The middle 32 bits of the time in the stream's last sender report; 0 before the first.
    pub last_sender_report: u32,
    /// How long ago that report arrived, in 65,536ths of a second.
    pub delay: u32,
}

/// A report of a party with one stream in each direction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Report {
    /// The SSRC of its author.
    pub ssrc: u32,
    /// `None` in a receiver report.
    pub sender: Option<SenderInfo>,
    /// `None` when the author has not received the stream.
    pub block: Option<ReportBlock>,
}

impl Report {
    /// Reads a compound packet, with its block about the stream `about`. `None` when the datagram is not valid RTCP.
    pub fn parse(datagram: &[u8], about: u32) -> Option<Self> {
        let mut report = Self { ssrc: word(datagram, 1)?, sender: None, block: None };
        let mut rest = datagram;
        while !rest.is_empty() {
            let length = (word(rest, 0).filter(|_| is_rtcp(rest))? as usize & 0xffff) * 4 + 4;
            let packet;
            (packet, rest) = rest.split_at_checked(length)?;
            let blocks = match packet[1] {
                SENDER_REPORT => {
                    report.sender = Some(SenderInfo {
                        ntp_time: (u64::from(word(packet, 2)?) << 32) | u64::from(word(packet, 3)?),
                        timestamp: word(packet, 4)?,
                        packet_count: word(packet, 5)?,
                        byte_count: word(packet, 6)?,
                    });
                    &packet[28..]
                }
                RECEIVER_REPORT => packet.get(8..)?,
                _ => continue,
            };
            let blocks = blocks.get(..usize::from(packet[0] & 0x1f) * BLOCK_LEN)?;
            let mut blocks = blocks.chunks(BLOCK_LEN).filter_map(ReportBlock::parse);
            report.block = blocks.find(|block| block.ssrc == about).or(report.block);
        }
        Some(report)
    }

    /// The compound packet: the report, the author's CNAME of at most 255 bytes, and a BYE if the author is `leaving`.
    pub fn to_bytes(&self, cname: &str, leaving: bool) -> Vec<u8> {
        let mut words = vec![self.ssrc];
        if let Some(SenderInfo { ntp_time, timestamp, packet_count, byte_count }) = self.sender {
            words.extend([(ntp_time >> 32) as u32, ntp_time as u32, timestamp, packet_count, byte_count]);
        }
        if let Some(it) = self.block {
            let lost = it.lost_count.clamp(-0x80_0000, 0x7f_ffff) as u32 & 0xff_ffff;
            let loss = (u32::from(it.fraction_lost) << 24) | lost;
            words.extend([it.ssrc, loss, it.highest_sequence, it.jitter, it.last_sender_report, it.delay]);
        }
        let mut compound = Vec::with_capacity(128);
        let mut append = |count: u8, kind: u8, body: &[u8]| {
            compound.extend([0x80 | count, kind]);
            compound.extend(((body.len() / 4) as u16).to_be_bytes());
            compound.extend(body);
        };
        let kind = if self.sender.is_some() { SENDER_REPORT } else { RECEIVER_REPORT };
        append(
            self.block.is_some().into(),
            kind,
            &words.iter().flat_map(|it| it.to_be_bytes()).collect::<Vec<_>>(),
        );
        let ssrc = self.ssrc.to_be_bytes();
        let mut chunk = [&ssrc[..], &[CNAME, cname.len() as u8], cname.as_bytes()].concat();
        // At least one zero ends the list of items.
        chunk.resize((chunk.len() + 1).next_multiple_of(4), 0);
        append(1, SOURCE_DESCRIPTION, &chunk);
        if leaving {
            append(1, BYE, &ssrc);
        }
        compound
    }
}

impl ReportBlock {
    fn parse(block: &[u8]) -> Option<Self> {
        let loss = word(block, 1)?;
        Some(Self {
            ssrc: word(block, 0)?,
            fraction_lost: (loss >> 24) as u8,
            lost_count: ((loss << 8) as i32) >> 8,
            highest_sequence: word(block, 2)?,
            jitter: word(block, 3)?,
            last_sender_report: word(block, 4)?,
            delay: word(block, 5)?,
        })
    }
}

/// The 32-bit word with this index.
fn word(bytes: &[u8], index: usize) -> Option<u32> {
    bytes.get(4 * index..)?.first_chunk().map(|word| u32::from_be_bytes(*word))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn bytes(text: &str) -> Vec<u8> {
        hex::decode(text.replace(' ', "")).unwrap()
    }

    #[test]
    fn a_report_has_the_layout_of_rfc_3550_and_is_read_back() {
        let sender =
            SenderInfo { ntp_time: 0x1122_3344_5566_7788, timestamp: 160, packet_count: 2, byte_count: 320 };
        let block = ReportBlock {
            ssrc: 7,
            fraction_lost: 64,
            lost_count: -2,
            highest_sequence: 0x1_0005,
            jitter: 9,
            last_sender_report: 0x3344_5566,
            delay: 0x8000,
        };
        let report = Report { ssrc: 1, sender: Some(sender), block: Some(block) };
        let expected = "81c8000c 00000001 11223344 55667788 000000a0 00000002 00000140 \
                        00000007 40fffffe 00010005 00000009 33445566 00008000 \
                        81ca0003 00000001 01026162 00000000 81cb0001 00000001";
        assert_eq!(report.to_bytes("ab", true), bytes(expected));
        assert_eq!(Report::parse(&bytes(expected), 7), Some(report));
        assert_eq!(Report::parse(&bytes(expected), 8), Some(Report { block: None, ..report }));
        let receiver = Report { sender: None, ..report };
        assert_eq!(Report::parse(&receiver.to_bytes("a", false), 7), Some(receiver));
    }

    #[test]
    fn lengths_are_checked_and_unknown_packets_are_skipped() {
        for (what, datagram, valid) in [
            ("an empty receiver report", "80c90001 00000001", true),
            ("feedback alone (RFC 5506)", "81cd0003 00000001 00000007 00050000", true),
            ("a block that is not there", "81c90001 00000001", false),
            ("a short sender report", "80c80001 00000001", false),
            ("longer than the datagram", "80c90002 00000001", false),
            ("bytes after the last packet", "80c90001 00000001 00", false),
            ("version 1", "40c90001 00000001", false),
            ("RTP", "80000001 00000001", false),
        ] {
            assert_eq!(Report::parse(&bytes(datagram), 7).is_some(), valid, "{what}");
        }
    }

    proptest! {
        #[test]
        fn no_datagram_makes_the_reader_panic(
            head in (0x80..=0x83_u8, 200..=203_u8, 0..16_u8),
            body in proptest::collection::vec(any::<u8>(), 0..80),
        ) {
            let _ = Report::parse(&[&[head.0, head.1, 0, head.2][..], &body].concat(), 0);
        }
    }
}
