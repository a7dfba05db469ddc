use proptest::prelude::*;

use super::super::rtp::{Header, PACKET_LEN_MAX};
use super::super::sdes::Suite;
use super::*;

fn bytes(text: &str) -> Vec<u8> {
    hex::decode(text.split_whitespace().collect::<String>()).unwrap()
}

fn key(suite: Suite, master: &str) -> Key {
    Key { suite, master: bytes(master).try_into().unwrap(), mki_len: 0 }
}

/// The master key and salt of RFC 3711 appendix B.3.
const MASTER: &str = "E1F97A0D3E018BE0D64FA32C06DE4139 0EC675AD498AFEEBB6960B3AABE6";

#[test]
fn the_key_stream_is_that_of_rfc_3711_appendix_b_2() {
    let cipher = Aes128Enc::new_from_slice(&bytes("2B7E151628AED2A6ABF7158809CF4F3C")).unwrap();
    let salt = u128::from_str_radix("F0F1F2F3F4F5F6F7F8F9FAFBFCFD0000", 16).unwrap();
    let mut stream = vec![0; 0xff02 * BLOCK_LEN];
    xor_with_stream(&cipher, salt, &mut stream);
    for (block, expected) in [
        (0x0000, "E03EAD0935C95E80E166B16DD92B4EB4"),
        (0x0001, "D23513162B02D0F72A43A2FE4A5F97AB"),
        (0x0002, "41E95B3BB0A2E8DD477901E4FCA894C0"),
        (0xfeff, "EC8CDF7398607CB0F2D21675EA9EA1E4"),
        (0xff00, "362B7C3C6773516318A077D7FC5073AE"),
        (0xff01, "6A2CC3787889374FBEB4C81B17BA6C44"),
    ] {
        assert_eq!(stream[block * BLOCK_LEN..][..BLOCK_LEN], bytes(expected), "block {block:#x}");
    }
}

#[test]
fn the_session_keys_are_those_of_rfc_3711_appendix_b_3() {
    let keys = SessionKeys::rtp(&key(Suite::Sha1Tag80, MASTER));
    assert_eq!(keys.salt.to_be_bytes()[..14], bytes("30CBBC08863D8C85D49DB34A9AE1"));
    let mut block = [Array::from([0; BLOCK_LEN])];
    let expected = Aes128Enc::new_from_slice(&bytes("C61E7A93744F39EE10734AFE3FF7A087")).unwrap();
    expected.encrypt_blocks(&mut block);
    let mut ours = [Array::from([0; BLOCK_LEN])];
    keys.cipher.encrypt_blocks(&mut ours);
    assert_eq!(ours, block);
    let signer = Hmac::<Sha1>::new_from_slice(&bytes("CEBE321F6FF7716B6FD4AB49AF256A156D38BAA4")).unwrap();
    let signed = signer.chain_update([1, 2, 3, 0, 0, 0, 0]).finalize().into_bytes();
    assert_eq!(keys.sign(&[1, 2, 3], 9).finalize().into_bytes(), signed);
}

#[test]
fn a_whole_packet_is_encrypted_as_by_libsrtp() {
    let plain = bytes("800f1234 decafbad cafebabe abababababababababababababababab");
    let sealed = bytes("800f1234 decafbad cafebabe 4e55dc4ce79978d88ca4d215949d2402 b78d6acc99ea179b8dbb");
    let key = key(Suite::Sha1Tag80, MASTER);
    let mut buffer = plain.clone();
    buffer.resize(sealed.len(), 0);
    assert_eq!(Sealer::new(&key).seal(&mut buffer, 0..plain.len()), Some(sealed.len()));
    assert_eq!(buffer, sealed);
    assert_eq!(Opener::new(&key).open(&mut buffer), Ok(plain.len()));
    assert_eq!(buffer[..plain.len()], plain);
}

/// The two packets are the output of libsrtp 2.5.0.
#[test]
fn rtcp_is_encrypted_as_by_libsrtp_and_opened_once() {
    let plain = [bytes("81c90007 0a0b0c0d"), (0..24).collect()].concat();
    let key = key(Suite::Sha1Tag32, MASTER);
    let (mut sealer, mut opener) = (Sealer::new(&key), Opener::new(&key));
    for sealed in [
        "81c900070a0b0c0d f232a6fd652ef4affc0f0750e9e63ca26c7597388b8863fb 80000001 e0d71b969230b4bba883",
        "81c900070a0b0c0d 97fbe1a388b5817956e00a0926d8d4053c1aeecff01f4aef 80000002 6676d2fbbf6b8621179d",
    ] {
        let mut datagram = bytes(sealed);
        assert_eq!(sealer.seal_rtcp(plain.clone()).unwrap(), datagram);
        for length in 0..datagram.len() {
            assert!(opener.open_rtcp(&mut datagram[..length]).is_err(), "cut to {length}");
        }
        assert_eq!(opener.open_rtcp(&mut datagram), Ok(plain.len()));
        assert_eq!(datagram[..plain.len()], plain);
        assert_eq!(opener.open_rtcp(&mut bytes(sealed)), Err(SrtpError::Replayed));
    }
    assert_eq!(opener.open_rtcp(&mut plain.clone()), Err(SrtpError::Unauthentic));
}

fn packet(ssrc: u32, sequence: u16) -> Vec<u8> {
    let header = Header { marker: false, payload_type: 0, sequence, timestamp: 1, ssrc };
    [&header.to_bytes()[..], &[0x55; 160]].concat()
}

fn sealed(sealer: &mut Sealer, ssrc: u32, sequence: u16) -> Option<Vec<u8>> {
    let mut buffer = packet(ssrc, sequence);
    let length = buffer.len();
    buffer.resize(length + 10, 0);
    let end = sealer.seal(&mut buffer, 0..length)?;
    buffer.truncate(end);
    Some(buffer)
}

#[test]
fn both_sides_count_the_wraps_of_the_sequence_also_when_packets_are_lost_or_late_around_them() {
    let key = key(Suite::Sha1Tag32, MASTER);
    let (mut sealer, mut opener) = (Sealer::new(&key), Opener::new(&key));
    let mut late = None;
    for index in 32_000..200_000_u32 {
        // Every packet around a wrap, and few of the others.
        let from_wrap = (index + 100) % 65_536;
        if from_wrap >= 198 && index % 5_000 != 0 {
            continue;
        }
        let mut datagram = sealed(&mut sealer, 7, index as u16).unwrap();
        match index % 3 {
            0 if from_wrap < 190 => late = Some((index, datagram)),
            1 => {}
            _ => {
                assert_eq!(opener.open(&mut datagram), Ok(172), "{index}");
                if let Some((index, mut datagram)) = late.take() {
                    assert_eq!(opener.open(&mut datagram), Ok(172), "{index} came late");
                    assert_eq!(datagram[..172], packet(7, index as u16));
                }
            }
        }
    }
    assert_eq!(sealer.sent.highest >> 16, 3, "the sequence wrapped three times");
}

#[test]
fn packets_that_are_changed_foreign_repeated_or_plain_are_refused_for_a_named_reason() {
    let right = key(Suite::Sha1Tag80, MASTER);
    let other = key(Suite::Sha1Tag80, &MASTER.replace('E', "F"));
    let (mut sealer, mut opener) = (Sealer::new(&right), Opener::new(&right));
    let good = sealed(&mut sealer, 7, 1_000).unwrap();
    let mut changed = good.clone();
    changed[20] ^= 1;
    for (what, datagram, expected) in [
        ("changed", changed, Err(SrtpError::Unauthentic)),
        ("foreign", sealed(&mut Sealer::new(&other), 7, 1_000).unwrap(), Err(SrtpError::Unauthentic)),
        ("plain", packet(7, 1_000), Err(SrtpError::Unauthentic)),
        ("short", good[..14].to_vec(), Err(SrtpError::Unauthentic)),
        ("a header alone", good[..12].to_vec(), Err(SrtpError::Unauthentic)),
        ("no RTP", b"hello, hello, hello".to_vec(), Err(SrtpError::Malformed)),
        ("empty", Vec::new(), Err(SrtpError::Malformed)),
        ("good", good.clone(), Ok(172)),
        ("repeated", good, Err(SrtpError::Replayed)),
        ("later", sealed(&mut sealer, 7, 2_000).unwrap(), Ok(172)),
        ("too old", sealed(&mut Sealer::new(&right), 7, 1_500).unwrap(), Err(SrtpError::Replayed)),
    ] {
        let mut opened = datagram.clone();
        assert_eq!(opener.open(&mut opened), expected, "{what}");
        assert!(expected.is_ok() || opened == datagram, "{what}: unchanged");
    }
}

#[test]
fn no_two_packets_are_encrypted_with_the_same_part_of_the_key_stream() {
    let mut sealer = Sealer::new(&key(Suite::Sha1Tag80, MASTER));
    for (sequence, sent) in
        [(5, true), (7, true), (6, true), (7, false), (6, false), (65_530, false), (8, true)]
    {
        assert_eq!(sealed(&mut sealer, 7, sequence).is_some(), sent, "{sequence}");
    }
    let mut full = [0x80; PACKET_LEN_MAX];
    assert_eq!(sealer.seal(&mut full, 0..PACKET_LEN_MAX - 9), None, "no room for the tag");
}

#[test]
fn a_peer_may_change_its_source_and_the_number_of_a_key_is_passed_over() {
    let right = key(Suite::Sha1Tag80, MASTER);
    let mut opener = Opener::new(&Key { mki_len: 2, ..right });
    for ssrc in 0..20 {
        let mut datagram = sealed(&mut Sealer::new(&right), ssrc, 9).unwrap();
        let tag_at = datagram.len() - 10;
        datagram.splice(tag_at..tag_at, [0, 1]);
        assert_eq!(opener.open(&mut datagram), Ok(172), "source {ssrc}");
    }
    assert_eq!(opener.sources.len(), SOURCE_COUNT_MAX);
}

#[test]
fn with_a_new_key_a_peer_counts_wraps_on_or_again() {
    let (first, second) = (key(Suite::Sha1Tag80, MASTER), key(Suite::Sha1Tag80, &MASTER.replace('E', "F")));
    for goes_on in [true, false] {
        let (mut sealer, mut opener) = (Sealer::new(&first), Opener::new(&first));
        for sequence in [30_000, 60_000, 20_000] {
            assert_eq!(opener.open(&mut sealed(&mut sealer, 7, sequence).unwrap()), Ok(172));
        }
        let sent = if goes_on { sealer.sent } else { ReplayWindow::default() };
        let mut sealer = Sealer { sent, ..Sealer::new(&second) };
        let mut opener = opener.with(&second);
        for sequence in [20_001, 20_002] {
            let mut datagram = sealed(&mut sealer, 7, sequence).unwrap();
            assert_eq!(opener.open(&mut datagram), Ok(172), "{sequence}, goes on: {goes_on}");
        }
    }
}

proptest! {
    #[test]
    fn no_datagram_makes_the_opener_panic(mut datagram in proptest::collection::vec(any::<u8>(), 0..200)) {
        let key = Key { mki_len: 4, ..key(Suite::Sha1Tag32, MASTER) };
        prop_assert!(Opener::new(&key).open(&mut datagram).is_err());
    }
}
