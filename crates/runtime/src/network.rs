//! Ranges of IP addresses in settings.

use std::net::IpAddr;

use ipnet::IpNet;

/// A range of addresses, such as `10.1.0.0/16`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Network(IpNet);

impl Network {
    /// Reads `address/bits`, or one address.
    pub fn parse(text: &str) -> Result<Self, String> {
        let wrong = || format!("`{text}` is not a network such as 10.1.0.0/16");
        let (ip, bits) = text.split_once('/').map_or((text, None), |(ip, bits)| (ip, Some(bits)));
        let ip: IpAddr = ip.trim().parse().map_err(|_| wrong())?;
        let bits_max = if ip.is_ipv4() { 32 } else { 128 };
        let bits = bits.map_or(Ok(bits_max), |bits| bits.trim().parse().map_err(|_| wrong()))?;
        IpNet::new(ip, bits).map(Self).map_err(|_| wrong())
    }

    pub fn contains(&self, ip: IpAddr) -> bool {
        self.0.contains(&ip.to_canonical())
    }
}

/// Whether an address is of a loopback, private or link-local network, or of the shared space that VPNs use (RFC 6598).
/// This is narrower than not being public: a 6to4 or NAT64 address stands for a host of the internet.
pub fn is_private(ip: IpAddr) -> bool {
    match ip.to_canonical() {
        IpAddr::V4(ip) => {
            ip.is_private()
                || ip.is_loopback()
                || ip.is_link_local()
                || matches!(ip.octets(), [100, 64..128, ..])
        }
        IpAddr::V6(ip) => ip.is_loopback() || ip.is_unique_local() || ip.is_unicast_link_local(),
    }
}

/// Whether an address is globally routable, as opposed to local or private.
pub fn is_public(ip: IpAddr) -> bool {
    match ip.to_canonical() {
        IpAddr::V4(ip) => {
            let [a, b, c, _] = ip.octets();
            let reserved = a == 0 || a >= 240 || (a, b, c) == (192, 0, 0) || (a, b & 0xfe) == (198, 18);
            !(is_private(ip.into()) || ip.is_multicast() || ip.is_documentation() || reserved)
        }
        // Of the rest, only this range is allocated (IANA, IPv6 global unicast).
        IpAddr::V6(ip) => {
            let [first, second, ..] = ip.segments();
            (first & 0xe000) == 0x2000 && (first, second) != (0x2001, 0x0db8) && first != 0x2002
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_of_the_neighbourhood_are_not_public() {
        let public = |text: &str| is_public(text.parse().unwrap());
        for text in ["8.8.8.8", "100.128.0.1", "198.20.0.1", "2a00:1450::1", "::ffff:8.8.8.8"] {
            assert!(public(text), "{text}");
        }
        for text in [
            "127.0.0.1",
            "0.0.0.0",
            "10.1.2.3",
            "172.16.0.1",
            "192.168.1.1",
            "169.254.169.254",
            "100.64.0.1",
            "192.0.0.1",
            "198.18.0.1",
            "224.0.0.1",
            "255.255.255.255",
            "::1",
            "::",
            "fe80::1",
            "fd00::1",
            "ff02::1",
            "2001:db8::1",
            "::ffff:10.0.0.1",
            "2002:7f00:1::",
            "64:ff9b::a00:1",
        ] {
            assert!(!public(text), "{text}");
        }
    }

    #[test]
    fn no_address_that_the_internet_can_send_from_is_private() {
        let private = |text: &str| is_private(text.parse().unwrap());
        assert_eq!(
            ["127.0.0.66", "10.1.2.3", "100.64.0.1", "::1", "fd00::1", "::ffff:10.0.0.1"].map(private),
            [true; 6]
        );
        assert_eq!(
            ["8.8.8.8", "100.128.0.1", "203.0.113.9", "2002:808:808::", "64:ff9b::808:808"].map(private),
            [false; 5]
        );
    }

    #[test]
    fn a_network_holds_its_addresses_and_no_others() {
        for (network, ip, inside) in [
            ("10.1.0.0/16", "10.1.255.255", true),
            ("10.1.0.0/16", "10.2.0.0", false),
            ("10.1.2.3", "10.1.2.3", true),
            ("10.1.2.3", "10.1.2.4", false),
            ("0.0.0.0/0", "8.8.8.8", true),
            ("10.1.0.0/16", "::ffff:10.1.0.1", true),
            ("fd00::/8", "fd12::1", true),
            ("fd00::/8", "10.1.0.1", false),
        ] {
            let network = Network::parse(network).unwrap();
            assert_eq!(network.contains(ip.parse().unwrap()), inside, "{network:?} {ip}");
        }
        for bad in ["", "10.1", "10.1.0.0/33", "10.1.0.0/x", "host/8"] {
            assert!(Network::parse(bad).is_err(), "{bad}");
        }
    }
}
