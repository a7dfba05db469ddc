/** One WebRTC connection to a media node. `services/media/src/webrtc/protocol.rs` is the other side. */

export interface Call {
  id: number;
  state: 'ringing' | 'dialing' | 'talking' | 'held';
  name: string;
  number: string;
}

/** The whole state of the phone. The node sends it on each change, and every 500 ms. */
export interface NodeState {
  sequence: number;
  registered: boolean;
  call: Call | null;
  muted: boolean;
  /** The node has seen packet loss and recommends a connection with Opus. */
  opus: boolean;
  closed: 'replaced' | 'signedOut' | 'removed' | 'draining' | 'silent' | 'ended' | null;
}

export type Command =
  | { type: 'pong' | 'echo' }
  | { type: 'answer' | 'hangUp'; call: number }
  | { type: 'hold' | 'mute'; call: number; on: boolean }
  | { type: 'dtmf'; call: number; digit: string };

export interface Quality {
  roundTripMs: number;
  /** The share of the node's packets that were lost since the last reading. */
  lossPercent: number;
  /** The audio goes through a TURN server. */
  relayed: boolean;
}

/** The node's answer to an offer. A gateway of an earlier release sends no `iceServers`. */
export interface Answer {
  answer: string;
  iceServers?: RTCIceServer[];
}

/** Chromium reports a dead connection only after 7 to 17 s, so the heartbeat decides. */
const SILENCE_MS = 2000;
/** TURN over TLS doubles the round trips. The node waits 10 s. */
const OPEN_WITHIN_MS = { direct: 5000, withTurn: 9000 };
const BUNDLED: RTCConfiguration = { bundlePolicy: 'max-bundle' };
const LOOPBACK_CANDIDATE = /^a=candidate:(\S+ ){4}(127\.|::1 )/m;

export class Link {
  onState: (state: NodeState) => void = () => {};
  /** Called when the heartbeat stops. It may come back. */
  onLost: () => void = () => {};
  readonly audio: MediaStream;

  private readonly connection = new RTCPeerConnection(BUNDLED);
  private readonly transceiver = this.connection.addTransceiver('audio', { direction: 'sendrecv' });
  // Unordered: a lost packet must not hold up the heartbeats behind it.
  private readonly channel = this.connection.createDataChannel('phone', { ordered: false });
  private turnRefused = false;
  private sequence = 0;
  private heardAt = 0;
  private watchdog = 0;
  private counted = { received: 0, lost: 0 };

  constructor(private readonly silenceMs = SILENCE_MS) {
    this.audio = new MediaStream([this.transceiver.receiver.track]);
    this.connection.addEventListener('icecandidateerror', ({ errorCode }) => {
      // Codes from 700 on are the browser's own, for a server that it did not reach.
      this.turnRefused ||= errorCode >= 400 && errorCode < 600;
    });
  }

  /** Resolves with the node's first state. `exchange` sends the offer and returns the answer. */
  async open(exchange: (offer: string) => Promise<Answer>): Promise<NodeState> {
    try {
      // The node learns this browser's address from its first check, so the offer does not wait for candidates.
      const offer = await this.connection.createOffer();
      const { answer, iceServers = [] } = await exchange(offer.sdp ?? '');
      // The local description starts the gathering of candidates, so the servers come first.
      this.connection.setConfiguration({ ...BUNDLED, iceServers });
      await this.connection.setLocalDescription(offer);
      await this.connection.setRemoteDescription({ type: 'answer', sdp: answer });
      const withinMs = iceServers.length > 0 ? OPEN_WITHIN_MS.withTurn : OPEN_WITHIN_MS.direct;
      return await new Promise((resolve, reject) => {
        this.watchdog = window.setTimeout(() => reject(new Unreachable(this.diagnose(answer))), withinMs);
        this.onState = resolve;
        this.channel.addEventListener('message', (event) => this.receive(JSON.parse(event.data) as NodeState));
      });
    } catch (error) {
      this.close();
      throw error;
    }
  }

  private diagnose(answer: string): NetworkTrouble {
    if (LOOPBACK_CANDIDATE.test(answer)) return 'loopback';
    return this.turnRefused ? 'turnRefused' : 'unreachable';
  }

  private receive(state: NodeState): void {
    // A frozen page finds old messages waiting, before its watchdog can fire.
    if (this.silentMs() > this.silenceMs) this.onLost();
    // Answered on arrival: the timers of a background tab may be throttled.
    this.send({ type: 'pong' });
    this.heardAt = Date.now();
    clearTimeout(this.watchdog);
    this.watchdog = window.setTimeout(() => this.onLost(), this.silenceMs);
    if (state.sequence <= this.sequence) return;
    this.sequence = state.sequence;
    this.onState(state);
  }

  /** The time since the last heartbeat; zero before the first. */
  silentMs(): number {
    return this.heardAt && Date.now() - this.heardAt;
  }

  send(command: Command): void {
    if (this.channel.readyState === 'open') this.channel.send(JSON.stringify(command));
  }

  /** Without a track the browser sends no audio at all. */
  setMicrophone(track: MediaStreamTrack | null): void {
    const { sender } = this.transceiver;
    // It is refused only when the connection has been closed meanwhile.
    if (sender.track !== track) sender.replaceTrack(track).catch(() => {});
  }

  async quality(): Promise<Quality> {
    const quality = { roundTripMs: 0, lossPercent: 0, relayed: false };
    const stats = await this.connection.getStats();
    const reports = [...stats.values()];
    // With TURN, several pairs may have been nominated. Firefox marks the one in use as `selected`.
    const pairId = reports.find((it) => it.type === 'transport')?.selectedCandidatePairId;
    for (const report of reports) {
      if (report.type === 'candidate-pair' && (report.selected || report.id === pairId)) {
        // Behind a NAT the type of a relayed candidate turns into `prflx`, but it keeps this field.
        quality.relayed = stats.get(report.localCandidateId)?.relayProtocol !== undefined;
        quality.roundTripMs = Math.round((report.currentRoundTripTime ?? 0) * 1000);
      } else if (report.type === 'inbound-rtp') {
        const lost = Math.max(0, report.packetsLost - this.counted.lost);
        quality.lossPercent = (100 * lost) / Math.max(1, lost + report.packetsReceived - this.counted.received);
        this.counted = { received: report.packetsReceived, lost: report.packetsLost };
      }
    }
    return quality;
  }

  close(): void {
    clearTimeout(this.watchdog);
    this.onState = this.onLost = () => {};
    this.connection.close();
  }
}

/** `loopback`: the node has a loopback address, which Firefox and other computers do not reach. */
export type NetworkTrouble = 'unreachable' | 'loopback' | 'turnRefused';

/** The node answered the offer, but its WebRTC port cannot be reached. */
export class Unreachable extends Error {
  constructor(readonly trouble: NetworkTrouble) {
    super(trouble);
  }
}
