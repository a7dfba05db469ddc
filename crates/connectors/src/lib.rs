//! Clients of mail servers, messengers and SMS centres.
