/** A SIP phone over UDP (RFC 3261): it registers, calls, answers and hangs up. Of the audio it keeps only DTMF (RFC 4733). */

import { createHash, randomUUID } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { EventEmitter, on, once } from 'node:events';

const HOST = '127.0.0.1';
const RETRANSMIT_MS = 500;
const WAIT_MS_MAX = 60_000;
const DTMF_DIGITS = '0123456789*#ABCD';
const DTMF_PAYLOAD_TYPE = 101;

interface Peer {
  address: string;
  port: number;
}

interface Dialog {
  peer: Peer;
  uri: string;
  id: string;
  from: string;
  to: string;
  sequence: number;
}

const md5 = (...parts: string[]) => createHash('md5').update(parts.join(':')).digest('hex');
const first = (pattern: RegExp, text: string) => pattern.exec(text)?.[1] ?? '';
const uriIn = (header: string) => first(/(sip:[^>;\s]+)/, header);
const peerOf = (server: string): Peer => ({ address: first(/(.+):/, server), port: Number(first(/:(\d+)$/, server)) });

function parse(packet: Buffer, peer: Peer) {
  const [head = '', body = ''] = packet.toString().split('\r\n\r\n');
  const [start = '', ...lines] = head.split('\r\n');
  const all = (name: string) => lines.filter((line) => line.toLowerCase().startsWith(`${name}:`));
  const header = (name: string) => all(name)[0]?.replace(/^[^:]+:\s*/, '') ?? '';
  const [method, code] = start.split(' ');
  return { peer, all, header, body, method, status: method === 'SIP/2.0' ? Number(code) : 0 };
}
type Message = ReturnType<typeof parse>;

async function bound(): Promise<Socket> {
  const socket = createSocket('udp4').bind(0, HOST);
  await once(socket, 'listening');
  return socket;
}

export class SipPhone {
  /** Whether the phone answers by itself. */
  autoAnswer = true;
  /** Whether it offers to be answered remotely, by NOTIFY with `Event: talk`. */
  remoteAnswer = true;
  /** The DTMF digits that it has received. */
  digits = '';
  /** The RTP packets that it has received with more than silence in them. */
  loudCount = 0;
  readonly address: string;

  readonly #events = new EventEmitter();
  /** Established calls by Call-ID. */
  readonly #dialogs = new Map<string, Dialog>();
  readonly #tag = randomUUID();
  /** The INVITE that is not answered yet. */
  #ringing: Message | undefined;
  /** The RTP port and the DTMF payload type of the last session description. */
  #remote = { port: 0, dtmf: DTMF_PAYLOAD_TYPE };
  #sentCount = 0;
  #lastDigitAt = -1;
  #closed = false;

  /** `user` is an agent's `sip_user`, or a caller's number. */
  static async start(user: string): Promise<SipPhone> {
    return new SipPhone(user, await bound(), await bound());
  }

  private constructor(
    readonly user: string,
    private readonly sip: Socket,
    private readonly rtp: Socket,
  ) {
    this.address = `${HOST}:${sip.address().port}`;
    sip.on('message', (packet, peer) => this.#receive(parse(packet, peer)));
    rtp.on('message', (packet) => this.#hear(packet));
  }

  get inCall(): boolean {
    return this.#dialogs.size > 0;
  }

  async register(server: string, password: string, expires = 600): Promise<void> {
    const peer = peerOf(server);
    const [uri, self] = [`sip:${server}`, `<sip:${this.user}@${peer.address}>`];
    const dialog = { peer, uri, id: randomUUID(), from: `${self};tag=${this.#tag}`, to: self, sequence: 0 };
    const challenge = await this.#request(dialog, 'REGISTER', [`Expires: ${expires}`]);
    const offer = challenge.all('www-authenticate').find((it) => !/SHA-/i.test(it)) ?? '';
    const [realm, nonce] = [first(/realm="([^"]*)"/, offer), first(/nonce="([^"]*)"/, offer)];
    const response = md5(md5(this.user, realm, password), nonce, '00000001', this.#tag, 'auth', md5('REGISTER', uri));
    const fields = Object.entries({ username: this.user, realm, nonce, uri, response, cnonce: this.#tag });
    const digest = `${fields.map(([name, value]) => `${name}="${value}"`).join(', ')}, qop=auth, nc=00000001`;
    const { status } = await this.#request(dialog, 'REGISTER', [
      `Expires: ${expires}`,
      `Authorization: Digest ${digest}`,
    ]);
    if (status !== 200) throw new Error(`REGISTER of ${this.user}: ${status}`);
  }

  /** Resolves when the media node has answered the call. */
  async call(server: string, number: string): Promise<void> {
    const uri = `sip:${number}@${server}`;
    const from = `<sip:${this.user}@${this.address}>;tag=${this.#tag}`;
    const dialog = { peer: peerOf(server), uri, id: randomUUID(), from, to: `<${uri}>`, sequence: 0 };
    const answer = await this.#request(dialog, 'INVITE', [], this.#sdp());
    if (answer.status !== 200) throw new Error(`INVITE to ${number}: ${answer.status}`);
    Object.assign(dialog, { to: answer.header('to'), uri: uriIn(answer.header('contact')) });
    this.#dialogs.set(dialog.id, dialog);
    this.#send(dialog.peer, this.#head(dialog, 'ACK'));
  }

  /** Answers the call that rings, or the next one. */
  async answer(): Promise<void> {
    if (!this.#ringing) await this.#next('ringing');
    this.#pickUp();
  }

  /** Resolves when the phone has a call. */
  async connected(): Promise<void> {
    if (!this.inCall) await this.#next('connected');
  }

  /** Sends DTMF digits. */
  press(digits: string): void {
    for (const digit of digits) {
      const timestamp = (this.#sentCount + 1) * 800;
      for (const [index, end] of [0, 0x80, 0x80, 0x80].entries()) {
        const packet = Buffer.alloc(16);
        packet.set([0x80, this.#remote.dtmf | (index === 0 ? 0x80 : 0)]);
        packet.writeUInt16BE(++this.#sentCount, 2);
        packet.writeUInt32BE(timestamp, 4);
        packet.writeUInt32BE(this.rtp.address().port, 8);
        packet.set([DTMF_DIGITS.indexOf(digit), end | 10], 12);
        packet.writeUInt16BE(end ? 800 : 160, 14);
        this.rtp.send(packet, this.#remote.port, HOST);
      }
    }
  }

  /** Sends a loud sound, in real time. */
  async speak(ms: number): Promise<void> {
    const ssrc = this.rtp.address().port + 1;
    for (let count = 0; count < ms / 20; count++) {
      const packet = Buffer.alloc(172, 0x20).fill(0, 0, 12);
      packet.writeUInt8(0x80, 0);
      packet.writeUInt16BE(count, 2);
      packet.writeUInt32BE(count * 160, 4);
      packet.writeUInt32BE(ssrc, 8);
      this.rtp.send(packet, this.#remote.port, HOST);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }

  async hangUp(): Promise<void> {
    const dialogs = [...this.#dialogs.values()];
    this.#dialogs.clear();
    await Promise.all(dialogs.map((dialog) => this.#request(dialog, 'BYE')));
  }

  close(): void {
    this.#closed = true;
    this.sip.close();
    this.rtp.close();
  }

  #next(event: string): Promise<unknown> {
    return once(this.#events, event, { signal: AbortSignal.timeout(WAIT_MS_MAX) });
  }

  /** All packets of one digit have the same timestamp. */
  #hear(packet: Buffer): void {
    if (new Set(packet.subarray(12)).size > 16) this.loudCount++;
    if (packet.length < 16 || (packet.readUInt8(1) & 0x7f) !== this.#remote.dtmf) return;
    if (packet.readUInt32BE(4) !== this.#lastDigitAt) this.digits += DTMF_DIGITS[packet.readUInt8(12)];
    this.#lastDigitAt = packet.readUInt32BE(4);
  }

  #receive(message: Message): void {
    const id = message.header('call-id');
    const known = this.#dialogs.get(id);
    const port = Number(first(/^m=audio (\d+)/m, message.body));
    if (port)
      this.#remote = {
        port,
        dtmf: Number(first(/rtpmap:(\d+) telephone-event\/8000/, message.body) || DTMF_PAYLOAD_TYPE),
      };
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
      this.#respond(message, '180 Ringing', this.remoteAnswer ? ['Allow-Events: talk'] : []);
      this.#events.emit('ringing');
    } else if (message.method !== 'ACK' && id) {
      this.#respond(message, '200 OK');
      if (message.method === 'BYE') this.#dialogs.delete(id);
      if (message.method === 'NOTIFY' && message.header('event') === 'talk') this.#pickUp();
      if (message.method === 'CANCEL' && this.#ringing) {
        this.#respond(this.#ringing, '487 Request Terminated');
        this.#ringing = undefined;
      }
    }
  }

  #pickUp(): void {
    if (this.#ringing) this.#accept(this.#ringing);
    this.#ringing = undefined;
  }

  #accept(invite: Message): void {
    const [id, { peer }] = [invite.header('call-id'), invite];
    const parties = { from: this.#tagged(invite), to: invite.header('from'), uri: uriIn(invite.header('contact')) };
    if (!this.#dialogs.has(id)) this.#dialogs.set(id, { peer, id, sequence: 0, ...parties });
    this.#respond(invite, '200 OK', [], this.#sdp());
    this.#events.emit('connected');
  }

  #tagged(request: Message): string {
    const to = request.header('to');
    return to.includes(';tag=') ? to : `${to};tag=${this.#tag}`;
  }

  #respond(request: Message, status: string, headers: string[] = [], body = ''): void {
    const copied = ['via', 'from', 'call-id', 'cseq'].flatMap(request.all);
    this.#send(request.peer, [`SIP/2.0 ${status}`, ...copied, `To: ${this.#tagged(request)}`, ...headers], body);
  }

  /** Sends a request until its final response arrives. */
  async #request(dialog: Dialog, method: string, headers: string[] = [], body = ''): Promise<Message> {
    dialog.sequence += 1;
    const lines = [...this.#head(dialog, method), ...headers];
    const sequence = `${dialog.sequence} ${method}`;
    const responses = on(this.#events, 'response', { signal: AbortSignal.timeout(WAIT_MS_MAX) });
    const timer = setInterval(() => this.#send(dialog.peer, lines, body), RETRANSMIT_MS);
    this.#send(dialog.peer, lines, body);
    try {
      for await (const [it] of responses as AsyncIterable<[Message]>) {
        if (it.status >= 200 && it.header('call-id') === dialog.id && it.header('cseq') === sequence) return it;
      }
      throw new Error(`no response to ${method}`);
    } finally {
      clearInterval(timer);
    }
  }

  #head({ uri, id, from, to, sequence }: Dialog, method: string): string[] {
    const via = `Via: SIP/2.0/UDP ${this.address};branch=z9hG4bK${randomUUID()};rport`;
    const parties = [`From: ${from}`, `To: ${to}`, `Call-ID: ${id}`, `CSeq: ${sequence} ${method}`];
    return [`${method} ${uri} SIP/2.0`, via, 'Max-Forwards: 70', ...parties];
  }

  #send({ address, port }: Peer, lines: string[], body = ''): void {
    const content = [...(body ? ['Content-Type: application/sdp'] : []), `Content-Length: ${body.length}`];
    const text = [...lines, `Contact: <sip:${this.user}@${this.address}>`, ...content, '', body].join('\r\n');
    if (!this.#closed) this.sip.send(text, port, address);
  }

  #sdp(): string {
    const { dtmf } = this.#remote;
    const formats = ['a=rtpmap:0 PCMU/8000', `a=rtpmap:${dtmf} telephone-event/8000`];
    const media = [`m=audio ${this.rtp.address().port} RTP/AVP 0 ${dtmf}`, ...formats, 'a=sendrecv'];
    return ['v=0', `o=- 1 1 IN IP4 ${HOST}`, 's=-', `c=IN IP4 ${HOST}`, 't=0 0', ...media, ''].join('\r\n');
  }
}
