/**
 * Three network namespaces in a row: the browser's, coturn's, and that of the tests with the cluster.
 * The middle one drops what is not addressed to it, as a firewall does, so neither UDP nor ICE-TCP reaches the media node.
 */

import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { createHash, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

import { test as base } from '../support/fixtures';
import { until } from '../support/until';

export const MEDIA_IP = '198.51.100.1';
export const TURN_IP = '203.0.113.2';
const [RELAY_IP, HOME_IP] = ['198.51.100.2', '203.0.113.1'];
export const TURN_HOST = 'turn.test';
export const TURN_SECRET = 'a-secret-of-the-tests';
const CHART_SETTINGS = path.resolve(import.meta.dirname, '../../../../../helm/trunkline/files/turnserver.conf');

const entering = (pid: number | undefined, command: string[]) => [`--net=/proc/${pid}/ns/net`, ...command];
const shell = (pid: number | undefined, script: string) =>
  execFileSync('nsenter', entering(pid, ['sh', '-ec', script]), { encoding: 'utf8', stdio: 'pipe' });

/** A process that holds a new namespace, and ends at the latest with the worker. */
async function namespace(): Promise<ChildProcess> {
  const child = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
  await once(child.stdout, 'data');
  return child;
}

export async function kill(child: ChildProcess | undefined): Promise<void> {
  if (child?.kill('SIGKILL')) await once(child, 'exit');
}

export class Network {
  readonly dir = mkdtempSync(path.join(tmpdir(), 'trunkline-network-'));
  readonly certificate = path.join(this.dir, 'tls.crt');
  #coturn: ChildProcess | undefined;

  constructor(
    private readonly home: ChildProcess,
    private readonly edge: ChildProcess,
  ) {
    const up = (link: string, ip: string) =>
      `ip link set lo up; ip addr add ${ip}/24 dev ${link}; ip link set ${link} up`;
    shell(
      edge.pid,
      `ip link add name inner type veth peer name eth0 netns ${process.pid}; ${up('inner', RELAY_IP)}
      ip link add name outer type veth peer name eth0 netns ${home.pid}; ${up('outer', TURN_IP)}
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=${TURN_HOST} -addext subjectAltName=DNS:${TURN_HOST} \
        -keyout '${this.dir}/tls.key' -out '${this.certificate}'`,
    );
    shell(process.pid, `${up('eth0', MEDIA_IP)}; ip route add default via ${RELAY_IP}`);
    shell(home.pid, `${up('eth0', HOME_IP)}; ip route add default via ${TURN_IP}`);
  }

  /** The hash by which Chromium is told to trust coturn's certificate. */
  get publicKeyHash(): string {
    const key = new X509Certificate(readFileSync(this.certificate)).publicKey.export({ type: 'spki', format: 'der' });
    return createHash('sha256').update(key).digest('base64');
  }

  /** Returns a program that runs `program` behind the firewall. */
  atHome(program: string): string {
    const file = path.join(this.dir, path.basename(program));
    writeFileSync(file, `#!/bin/sh\nexec nsenter ${entering(this.home.pid, [`'${program}'`]).join(' ')} "$@"\n`, {
      mode: 0o755,
    });
    return file;
  }

  setFirewall(state: 'open' | 'closed'): void {
    shell(this.edge.pid, `echo ${Number(state === 'open')} >/proc/sys/net/ipv4/ip_forward`);
  }

  /** Starts coturn with the chart's settings, in place of a running one. */
  async startCoturn(allowedPeer = MEDIA_IP): Promise<void> {
    await this.killCoturn();
    const options = Object.entries({
      realm: TURN_HOST,
      'static-auth-secret': TURN_SECRET,
      'listening-ip': TURN_IP,
      'tls-listening-port': 443,
      'relay-ip': RELAY_IP,
      'allowed-peer-ip': allowedPeer,
      cert: this.certificate,
      pkey: `${this.dir}/tls.key`,
      pidfile: `${this.dir}/pid`,
      db: `${this.dir}/db`,
    }).map(([name, value]) => `--${name}=${value}`);
    this.#coturn = spawn('nsenter', entering(this.edge.pid, ['turnserver', '-c', CHART_SETTINGS, ...options]), {
      stdio: 'ignore',
    });
    await until('coturn listens', async () => shell(this.edge.pid, 'ss -Hltn').includes(':443 '));
  }

  killCoturn(): Promise<void> {
    return kill(this.#coturn);
  }

  /** Forwards the portal's port from the browser's loopback, where the microphone needs no certificate. */
  async withPortal(port: number, provide: () => Promise<void>): Promise<void> {
    const socket = path.join(this.dir, `portal-${port}`);
    const options = { stdio: 'ignore' } as const;
    const inner = spawn('socat', [`UNIX-LISTEN:${socket},fork,backlog=64`, `TCP:127.0.0.1:${port}`], options);
    const outer = spawn(
      'nsenter',
      entering(this.home.pid, ['socat', `TCP-LISTEN:${port},bind=127.0.0.1,fork,backlog=64`, `UNIX:${socket}`]),
      options,
    );
    await until(
      'the portal is forwarded',
      async () => existsSync(socket) && shell(this.home.pid, 'ss -Hltn').includes(`:${port} `),
    );
    await provide();
    await Promise.all([kill(inner), kill(outer)]);
  }

  async close(): Promise<void> {
    // The kernel removes an abandoned namespace only later, and the next worker needs the link's name.
    shell(this.edge.pid, 'ip link delete inner');
    await Promise.all([kill(this.home), kill(this.edge)]);
    rmSync(this.dir, { recursive: true });
  }
}

/** Each test begins with a closed firewall, and without coturn. */
export const test = base.extend<{ portal: void }, { network: Network }>({
  network: [
    // oxlint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern
    async ({}, provide) => {
      if (shell(process.pid, 'ip route')) throw new Error('these tests change routes: run them with ./check --network');
      const network = new Network(await namespace(), await namespace());
      await provide(network);
      await network.close();
    },
    { scope: 'worker', auto: true },
  ],

  portal: [
    async ({ network, cluster }, provide) => {
      network.setFirewall('closed');
      await network.withPortal(Number(new URL(cluster.http).port), provide);
      await network.killCoturn();
    },
    { auto: true },
  ],
});
