//! The keys of encrypted audio, and how a session description carries them: `a=crypto` (RFC 4568).

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

/// Bytes of a master key and its salt (RFC 4568 §6.1).
pub const MASTER_LEN: usize = 30;

/// How audio is encrypted and signed (RFC 4568 §6.2). Both encrypt with AES in counter mode, and differ in the length of
/// the tag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Suite {
    /// `AES_CM_128_HMAC_SHA1_80`.
    Sha1Tag80,
    /// `AES_CM_128_HMAC_SHA1_32`.
    Sha1Tag32,
}

impl Suite {
    /// The suites that media has, best first.
    pub const ALL: [Self; 2] = [Self::Sha1Tag80, Self::Sha1Tag32];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Sha1Tag80 => "AES_CM_128_HMAC_SHA1_80",
            Self::Sha1Tag32 => "AES_CM_128_HMAC_SHA1_32",
        }
    }

    /// Bytes of the tag at the end of each packet.
    pub const fn tag_len(self) -> usize {
        match self {
            Self::Sha1Tag80 => 10,
            Self::Sha1Tag32 => 4,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Key {
    pub suite: Suite,
    /// The master key, followed by the salt.
    pub master: [u8; MASTER_LEN],
    /// Bytes of the master key identifier (MKI), which precedes the tag of each packet. 0 when packets have none.
    pub mki_len: u8,
}

impl std::fmt::Debug for Key {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Key({})", self.suite.name())
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Keys {
    /// Encrypts what the leg sends.
    pub ours: Key,
    /// Decrypts what the other side sends.
    pub theirs: Key,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Crypto {
    /// The number by which an answer names the line of the offer that it takes.
    pub tag: u32,
    /// The key of the side that wrote the line.
    pub key: Key,
}

impl Crypto {
    /// Reads the value of an `a=crypto` attribute. `None` when media cannot use the line, and another one may do: it has
    /// another suite, several keys, or parameters that change how packets are written.
    pub fn parse(value: &str) -> Option<Self> {
        let mut fields = value.split_whitespace();
        let tag = fields.next().filter(|tag| tag.len() <= 9)?.parse().ok()?;
        let name = fields.next()?;
        let suite = Suite::ALL.into_iter().find(|suite| suite.name() == name)?;
        let mut parts = fields.next()?.strip_prefix("inline:")?.split('|');
        let master = STANDARD.decode(parts.next()?).ok()?.try_into().ok()?;
        // `2^20` is the key's lifetime and `1:4` its MKI. A call ends long before the shortest lifetime in use.
        let mki = parts.find_map(|part| Some(part.split_once(':')?.1));
        let mki_len = mki.map_or(Some(0), |len| len.parse().ok().filter(|len| *len <= 128))?;
        // RFC 4568 §6.3.7: a parameter with a minus may be ignored. WSH is a hint about the writer's own replay window.
        let ignored = |param: &str| param.starts_with('-') || param.starts_with("WSH=");
        fields.all(ignored).then_some(Self { tag, key: Key { suite, master, mki_len } })
    }

    pub fn line(&self) -> String {
        let Self { tag, key } = self;
        format!("a=crypto:{tag} {} inline:{}\r\n", key.suite.name(), STANDARD.encode(key.master))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const INLINE: &str = "inline:PS1uQCVeeCFCanVmcjkpPywjNWhcYD0mXXtxaVBR";

    #[test]
    fn a_line_is_read_with_its_key_or_passed_over() {
        let read = |value: &str| {
            let Crypto { tag, key } = Crypto::parse(&value.replace('@', INLINE))?;
            assert_eq!(key.master, *b"=-n@%^x!Bjufr9)?,#5h\\`=&]{qiPQ");
            Some((tag, key.suite.tag_len(), key.mki_len))
        };
        for (value, expected) in [
            ("1 AES_CM_128_HMAC_SHA1_80 @", Some((1, 10, 0))),
            ("2 AES_CM_128_HMAC_SHA1_32 @|2^20", Some((2, 4, 0))),
            ("3 AES_CM_128_HMAC_SHA1_80 @|2^20|1:4", Some((3, 10, 4))),
            ("4 AES_CM_128_HMAC_SHA1_80 @|1:32 WSH=64 -X=1", Some((4, 10, 32))),
            ("5 F8_128_HMAC_SHA1_80 @", None),
            ("6 AES_CM_128_HMAC_SHA1_80 @ UNENCRYPTED_SRTP", None),
            ("7 AES_CM_128_HMAC_SHA1_80 @;@", None),
            ("8 AES_CM_128_HMAC_SHA1_80 inline:c2hvcnQ=", None),
            ("9 AES_CM_128_HMAC_SHA1_80 @|1:999", None),
            ("0123456789 AES_CM_128_HMAC_SHA1_80 @", None),
            ("x AES_CM_128_HMAC_SHA1_80 @", None),
            ("", None),
        ] {
            assert_eq!(read(value), expected, "{value}");
        }
    }

    #[test]
    fn a_written_line_is_read_back_and_a_printed_key_is_hidden() {
        let key = Key { suite: Suite::Sha1Tag32, master: [7; MASTER_LEN], mki_len: 0 };
        let crypto = Crypto { tag: 2, key };
        let line = crypto.line();
        assert_eq!(Crypto::parse(line.trim_end().strip_prefix("a=crypto:").unwrap()), Some(crypto));
        assert_eq!(format!("{key:?}"), "Key(AES_CM_128_HMAC_SHA1_32)");
    }
}
