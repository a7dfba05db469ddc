//! Phones, browsers and carriers: transports, registration and the limits of SIP.

mod browser_phone;
mod carriers;
mod foreign;
mod home_node;
mod ipv6;
mod outbound_policy;
mod passwords;
mod pools;
mod refused;
mod registration;
mod secured;
mod session_timers;
mod sites;
