// A SIP phone over UDP for the browser tests: it registers, calls, answers and hangs up (RFC 3261). It discards the audio.
import { createHash, randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { EventEmitter, on, once } from 'node:events';

const HOST = '127.0.0.1';
const RETRANSMIT_MS = 500;
const WAIT_MS_MAX = 60_000;

const md5 = (...parts) => createHash('md5').update(parts.join(':')).digest('hex');
const uriIn = (header) => /sip:[^>;\s]+/.exec(header)[0];

function mediaNode() {
  const [, address, port] = /^(.+):(\d+)$/.exec(process.env.TRUNKLINE_SIP ?? '') ?? [];
  if (!port) throw new Error('TRUNKLINE_SIP must be the SIP address of a media node, as 127.0.0.1:5060');
  return { address, port: Number(port) };
}

function parse(packet, peer) {
  const [first, ...lines] = packet.toString().split('\r\n\r\n')[0].split('\r\n');
  const all = (name) => lines.filter((line) => line.toLowerCase().startsWith(`${name}:`));
  const header = (name) => all(name)[0]?.replace(/^[^:]+:\s*/, '');
  const [word, code] = first.split(' ');
  return { peer, all, header, ...(word === 'SIP/2.0' ? { status: Number(code) } : { method: word }) };
}

async function bound() {
  const socket = createSocket('udp4').bind(0, HOST);
  await once(socket, 'listening');
  return socket;
}

export class Phone {
  #events = new EventEmitter();
  /** Established calls by Call-ID. */
  #dialogs = new Map();
  /** The INVITE that is not answered yet. */
  #ringing = null;
  #tag = randomUUID();
  #sip;
  #rtp;
  /** Whether the phone answers by itself. */
  autoAnswer = true;

  /** `user` is an agent's `sip_user`, or a caller's number. */
  static async start(user) {
    const phone = new Phone();
    [phone.user, phone.#sip, phone.#rtp] = [user, await bound(), await bound()];
    phone.address = `${HOST}:${phone.#sip.address().port}`;
    phone.#sip.on('message', (packet, peer) => phone.#receive(parse(packet, peer)));
    return phone;
  }

  async register(password, expires = 600) {
    const peer = mediaNode();
    const [uri, self] = [`sip:${peer.address}:${peer.port}`, `<sip:${this.user}@${peer.address}>`];
    const dialog = { peer, uri, id: randomUUID(), from: `${self};tag=${this.#tag}`, to: self, sequence: 0 };
    const challenge = await this.#request(dialog, 'REGISTER', [`Expires: ${expires}`]);
    const offer = challenge.all('www-authenticate').find((it) => !/SHA-/i.test(it));
    const [realm, nonce] = ['realm', 'nonce'].map((name) => new RegExp(`${name}="([^"]*)"`).exec(offer)[1]);
    const response = md5(md5(this.user, realm, password), nonce, '00000001', this.#tag, 'auth', md5('REGISTER', uri));
    const fields = Object.entries({ username: this.user, realm, nonce, uri, response, cnonce: this.#tag });
    const digest = `${fields.map(([name, value]) => `${name}="${value}"`).join(', ')}, qop=auth, nc=00000001`;
    const { status } = await this.#request(dialog, 'REGISTER', [
      `Expires: ${expires}`,
      `Authorization: Digest ${digest}`,
    ]);
    if (status !== 200) throw new Error(`REGISTER of ${this.user}: ${status}`);
    this.password = password;
  }

  /** Resolves when the media node has answered the call. */
  async call(number) {
    const peer = mediaNode();
    const uri = `sip:${number}@${peer.address}:${peer.port}`;
    const from = `<sip:${this.user}@${this.address}>;tag=${this.#tag}`;
    const dialog = { peer, uri, id: randomUUID(), from, to: `<${uri}>`, sequence: 0 };
    const answer = await this.#request(dialog, 'INVITE', [], this.#sdp());
    if (answer.status !== 200) throw new Error(`INVITE to ${number}: ${answer.status}`);
    Object.assign(dialog, { to: answer.header('to'), uri: uriIn(answer.header('contact')) });
    this.#dialogs.set(dialog.id, dialog);
    this.#send(peer, this.#head(dialog, 'ACK'));
  }

  /** Answers the call that rings, or the next one. */
  async answer() {
    if (!this.#ringing) await this.#next('ringing');
    const invite = this.#ringing;
    this.#ringing = null;
    this.#accept(invite);
  }

  /** Resolves when the phone has a call. */
  async connected() {
    if (this.#dialogs.size === 0) await this.#next('connected');
  }

  async hangUp() {
    const dialogs = [...this.#dialogs.values()];
    this.#dialogs.clear();
    await Promise.all(dialogs.map((dialog) => this.#request(dialog, 'BYE')));
  }

  async stop() {
    try {
      await this.hangUp();
      if (this.password) await this.register(this.password, 0);
    } finally {
      this.#sip.close();
      this.#rtp.close();
    }
  }

  #next(event) {
    return once(this.#events, event, { signal: AbortSignal.timeout(WAIT_MS_MAX) });
  }

  #receive(message) {
    const id = message.header('call-id');
    const known = this.#dialogs.get(id);
    if (message.status) {
      this.#events.emit('response', message);
      // A repeated 200 means that the ACK was lost.
      if (known && message.status === 200 && message.header('cseq').endsWith('INVITE')) {
        this.#send(known.peer, this.#head(known, 'ACK'));
      }
    } else if (message.method === 'INVITE' && (known || this.autoAnswer)) {
      this.#accept(message);
    } else if (message.method === 'INVITE') {
      this.#ringing = message;
      this.#respond(message, '180 Ringing');
      this.#events.emit('ringing');
    } else if (message.method !== 'ACK' && id) {
      this.#respond(message, '200 OK');
      if (message.method === 'BYE') this.#dialogs.delete(id);
      if (message.method === 'CANCEL' && this.#ringing) {
        this.#respond(this.#ringing, '487 Request Terminated');
        this.#ringing = null;
      }
    }
  }

  #accept(invite) {
    const [id, { peer }] = [invite.header('call-id'), invite];
    const parties = { from: this.#tagged(invite), to: invite.header('from'), uri: uriIn(invite.header('contact')) };
    if (!this.#dialogs.has(id)) this.#dialogs.set(id, { peer, id, sequence: 0, ...parties });
    this.#respond(invite, '200 OK', this.#sdp());
    this.#events.emit('connected');
  }

  #tagged(request) {
    const to = request.header('to');
    return to.includes(';tag=') ? to : `${to};tag=${this.#tag}`;
  }

  #respond(request, status, body) {
    const copied = ['via', 'from', 'call-id', 'cseq'].flatMap(request.all);
    this.#send(request.peer, [`SIP/2.0 ${status}`, ...copied, `To: ${this.#tagged(request)}`], body);
  }

  /** Sends a request until its final response arrives. */
  async #request(dialog, method, headers = [], body = '') {
    dialog.sequence += 1;
    const lines = [...this.#head(dialog, method), ...headers];
    const sequence = `${dialog.sequence} ${method}`;
    const responses = on(this.#events, 'response', { signal: AbortSignal.timeout(WAIT_MS_MAX) });
    const timer = setInterval(() => this.#send(dialog.peer, lines, body), RETRANSMIT_MS);
    this.#send(dialog.peer, lines, body);
    try {
      for await (const [it] of responses) {
        if (it.status >= 200 && it.header('call-id') === dialog.id && it.header('cseq') === sequence) return it;
      }
      throw new Error(`no response to ${method}`);
    } finally {
      clearInterval(timer);
    }
  }

  #head({ uri, id, from, to, sequence }, method) {
    const via = `Via: SIP/2.0/UDP ${this.address};branch=z9hG4bK${randomUUID()};rport`;
    const parties = [`From: ${from}`, `To: ${to}`, `Call-ID: ${id}`, `CSeq: ${sequence} ${method}`];
    return [`${method} ${uri} SIP/2.0`, via, 'Max-Forwards: 70', ...parties];
  }

  #send({ address, port }, lines, body = '') {
    const content = [...(body ? ['Content-Type: application/sdp'] : []), `Content-Length: ${body.length}`];
    const text = [...lines, `Contact: <sip:${this.user}@${this.address}>`, ...content, '', body].join('\r\n');
    this.#sip.send(text, port, address);
  }

  #sdp() {
    const media = [`m=audio ${this.#rtp.address().port} RTP/AVP 0`, 'a=rtpmap:0 PCMU/8000', 'a=sendrecv'];
    return ['v=0', `o=- 1 1 IN IP4 ${HOST}`, 's=-', `c=IN IP4 ${HOST}`, 't=0 0', ...media, ''].join('\r\n');
  }
}
