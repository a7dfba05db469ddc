// An SMS centre for tests, built on the npm package `smpp`. It prints one JSON line for each event, and reads one for each order.
'use strict';

const readline = require('node:readline');
const smpp = require('smpp');

const print = (event) => console.log(JSON.stringify(event));
// The statuses with which the next submissions are answered; `null` closes the connection instead.
const answers = [];
let bound;
let nextId = 0x1a2b;

const server = smpp.createServer((session) => {
  session.on('error', () => session.destroy());
  session.on('enquire_link', (pdu) => session.send(pdu.response()));
  session.on('bind_transceiver', (pdu) => {
    const accepted = pdu.password === 'secret';
    session.send(pdu.response({ command_status: accepted ? smpp.ESME_ROK : smpp.ESME_RINVPASWD }));
    if (accepted) {
      bound = session;
      print({ event: 'bound', systemId: pdu.system_id });
    }
  });
  session.on('submit_sm', (pdu) => {
    const status = answers.length > 0 ? answers.shift() : smpp.ESME_ROK;
    const header = [pdu.short_message.udh ?? []].flat().flatMap((element) => [...element]);
    print({ event: 'submit', from: pdu.source_addr, to: pdu.destination_addr, text: pdu.short_message.message, header, status });
    if (status === null) return session.destroy();
    if (status !== smpp.ESME_ROK) return session.send(pdu.response({ command_status: status }));
    const id = nextId++;
    // The receipt overtakes the response, and names in decimal what the response names in hexadecimal.
    if (pdu.registered_delivery) {
      const text = `id:${String(id).padStart(10, '0')} sub:001 dlvrd:001 stat:DELIVRD err:000 text:`;
      session.deliver_sm({ source_addr: pdu.destination_addr, esm_class: 4, data_coding: 1, short_message: text });
    }
    return session.send(pdu.response({ message_id: id.toString(16).toUpperCase() }));
  });
});

readline
  .createInterface({ input: process.stdin })
  .on('line', (line) => {
    const order = JSON.parse(line);
    if (order.answers) {
      answers.push(...order.answers);
      print({ event: 'armed' });
      return;
    }
    const text = order.part ? { udh: Buffer.from([5, 0, 3, ...order.part]), message: order.text } : order.text;
    const fields = { source_addr_ton: 1, source_addr_npi: 1, source_addr: order.from, destination_addr: '7070', short_message: text };
    bound.deliver_sm(fields, (response) => print({ event: 'delivered', status: response.command_status }));
  })
  .on('close', () => process.exit());

server.listen(0, '127.0.0.1', () => print({ event: 'listening', port: server.address().port }));
