import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { createInterface } from 'node:readline';

/** An SMTP server on loopback that keeps what it accepts. */
export class MailServer {
  readonly mails: { to: string; text: string }[] = [];
  /** The same mails as they came, with all recipients of their envelopes. */
  readonly submissions: { recipients: string[]; raw: string }[] = [];
  /** The replies to recipients that it does not accept. */
  readonly refusals = new Map<string, string>();
  readonly #server = createServer((socket) => this.#serve(socket));

  /** Resolves to the settings with which a cluster uses it. */
  async listen(): Promise<string[]> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = this.#server.address() as AddressInfo;
    const settings = ['host=127.0.0.1', `port=${port}`, 'security=none', 'from=portal@northwind.example'];
    return settings.map((it) => `reporting.exports.mail_${it}`);
  }

  get url(): string {
    return `smtp://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
  }

  #serve(socket: Socket): void {
    let to = '';
    let recipients: string[] = [];
    let lines: string[] | undefined;
    const reply = (text: string) => socket.write(`${text}\r\n`);
    const read = (line: string) => {
      if (lines && line !== '.') return lines.push(line);
      if (lines) this.mails.push({ to, text: bodyOf(lines) });
      if (lines) this.submissions.push({ recipients, raw: lines.join('\n') });
      if (line.startsWith('MAIL')) recipients = [];
      lines = line === 'DATA' ? [] : undefined;
      if (!line.startsWith('RCPT')) return reply(lines ? '354 go on' : line === 'QUIT' ? '221 bye' : '250 ok');
      to = /<(.*)>/.exec(line)?.[1] ?? '';
      if (!this.refusals.has(to)) recipients.push(to);
      return reply(this.refusals.get(to) ?? '250 ok');
    };
    socket.on('error', () => socket.destroy());
    createInterface({ input: socket, crlfDelay: Infinity })
      .on('line', read)
      .on('error', () => socket.destroy());
    reply('220 test');
  }
}

/** The text of a message with one part, decoded far enough to read a link. */
function bodyOf(lines: string[]): string {
  const body = lines.slice(lines.indexOf('') + 1).join('\n');
  return lines.includes('Content-Transfer-Encoding: base64')
    ? Buffer.from(body, 'base64').toString()
    : body.replaceAll('=\n', '');
}
