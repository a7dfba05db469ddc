//! A name server that knows the servers of one domain.

use std::net::SocketAddr;

use hickory_resolver::proto::op::{Message, OpCode};
use hickory_resolver::proto::rr::rdata::SRV;
use hickory_resolver::proto::rr::{Name, RData, Record};
use tokio::net::UdpSocket;

/// Answers questions about `name`, such as `_sip._udp.carrier.test.`, with these ports of this machine: the first is to be tried first.
/// There are no other names.
pub async fn name_server(name: &str, ports: Vec<u16>) -> SocketAddr {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let address = socket.local_addr().unwrap();
    let name = Name::from_ascii(name).unwrap();
    tokio::spawn(async move {
        let mut question = [0; 1_500];
        while let Ok((length, from)) = socket.recv_from(&mut question).await {
            let asked = Message::from_vec(&question[..length]).unwrap();
            let mut answer = Message::response(asked.metadata.id, OpCode::Query);
            answer.add_queries(asked.queries.clone());
            if asked.queries.iter().any(|query| *query.name() == name) {
                for (nth, port) in ports.iter().enumerate() {
                    let host = Name::from_ascii("localhost.").unwrap();
                    let server = RData::SRV(SRV::new(nth as u16, 0, *port, host));
                    answer.add_answer(Record::from_rdata(name.clone(), 60, server));
                }
            }
            socket.send_to(&answer.to_vec().unwrap(), from).await.unwrap();
        }
    });
    address
}
