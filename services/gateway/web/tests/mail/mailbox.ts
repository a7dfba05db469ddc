import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { createInterface } from 'node:readline';

import { until } from '../support/until';

/** An IMAP server on loopback with one folder. It takes any password. */
export class Mailbox {
  /** The UID of a mail is its position, from 1. */
  readonly #mails: string[] = [];
  readonly #idling = new Set<Socket>();
  readonly #server = createServer((socket) => this.#serve(socket));

  /** Resolves to its URL. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `imap://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
  }

  /** It waits for the inbox, because a new one skips earlier mail. */
  async deliver(mail: string): Promise<void> {
    await until('the inbox waits for mail', async () => this.#idling.size > 0);
    this.#mails.push(mail.replaceAll('\n', '\r\n'));
    for (const socket of this.#idling) socket.write(`* ${this.#mails.length} EXISTS\r\n`);
    this.#idling.clear();
  }

  #serve(socket: Socket): void {
    let tag = '';
    const read = (line: string) => {
      this.#idling.delete(socket);
      if (line !== 'DONE') tag = line.replace(/ .*/, '');
      if (line.endsWith(' IDLE')) this.#idling.add(socket);
      socket.write(this.#idling.has(socket) ? '+ idling\r\n' : `${this.#untagged(line)}${tag} OK done\r\n`);
    };
    socket.on('error', () => socket.destroy()).on('close', () => this.#idling.delete(socket));
    createInterface({ input: socket, crlfDelay: Infinity })
      .on('line', read)
      .on('error', () => socket.destroy());
    socket.write('* OK test\r\n');
  }

  #untagged(line: string): string {
    const [, command, uid] = / (EXAMINE|SEARCH UID|FETCH) (\d*)/.exec(line) ?? [];
    const mail = this.#mails[Number(uid) - 1];
    if (command === 'EXAMINE') return `* OK [UIDVALIDITY 1] ok\r\n* OK [UIDNEXT ${this.#mails.length + 1}] ok\r\n`;
    if (command === 'SEARCH UID') return `* SEARCH${this.#mails.map((_, index) => ` ${index + 1}`).join('')}\r\n`;
    if (!mail) return '';
    const size = Buffer.byteLength(mail);
    return `* ${uid} FETCH (UID ${uid} RFC822.SIZE ${size} BODY[] {${size}}\r\n${mail})\r\n`;
  }
}
