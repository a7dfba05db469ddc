/** The microphone, the speaker and the ringer. */

import { chosenDevice, preferences } from './preferences';

/** Whether `Sound.open` failed because the site may not use the microphone. Otherwise there is none that works. */
export const permissionDenied = (error: unknown): boolean =>
  error instanceof DOMException && error.name === 'NotAllowedError';

export class Sound {
  microphone: MediaStreamTrack | null = null;

  private readonly speaker = new Audio();
  private readonly ringer = new Audio();
  private readonly context = new AudioContext();
  private readonly analyser = this.context.createAnalyser();
  private readonly ringOutput = this.context.createMediaStreamDestination();
  private source: MediaStreamAudioSourceNode | undefined;
  private ringing = 0;
  private closed = false;

  /**
   * Opens the chosen devices, or the system's defaults. A page that captures may also play without a click.
   *
   * Rejects when there is no microphone, or the person refuses it.
   */
  async open(): Promise<void> {
    const devices = await navigator.mediaDevices.enumerateDevices();
    const chosen = chosenDevice('microphone', devices);
    const stream = await navigator.mediaDevices.getUserMedia({
      audio: chosen ? { deviceId: { exact: chosen.deviceId } } : true,
    });
    this.microphone?.stop();
    this.microphone = stream.getAudioTracks()[0] ?? null;
    if (this.closed) return this.microphone?.stop();
    this.source?.disconnect();
    this.source = this.context.createMediaStreamSource(stream);
    this.source.connect(this.analyser);
    void this.context.resume();
    for (const role of ['speaker', 'ringer'] as const) {
      // An output that is refused leaves the one in use. Safari cannot choose outputs.
      await this[role].setSinkId?.(chosenDevice(role, devices)?.deviceId ?? '').catch(() => {});
    }
  }

  /** Plays the node's audio. `onBlocked` is called when the browser wants a click first. */
  play(stream: MediaStream, onBlocked: () => void): void {
    this.speaker.srcObject = stream;
    this.speaker.play().catch((error: DOMException) => error.name === 'NotAllowedError' && onBlocked());
  }

  /** The microphone's peak in the last 40 ms, 0 to 1. `undefined` while the browser keeps the meter off. */
  level(): number | undefined {
    if (this.context.state !== 'running') return undefined;
    const samples = new Float32Array(this.analyser.fftSize);
    this.analyser.getFloatTimeDomainData(samples);
    return samples.reduce((peak, sample) => Math.max(peak, Math.abs(sample)), 0);
  }

  ring(on: boolean): void {
    if (on === (this.ringing !== 0)) return;
    clearInterval(this.ringing);
    this.ringing = on ? window.setInterval(() => this.chime(), 2500) : 0;
    this.ringer.srcObject = on ? this.ringOutput.stream : null;
    if (!on) return;
    // A browser that refuses this has refused the speaker too, and the phone has said so.
    this.ringer.play().catch(() => {});
    this.chime();
  }

  /** Announces a call that is answered without the agent. */
  beep(): void {
    this.tone(880, 0, 0.15);
    this.ringer.srcObject = this.ringOutput.stream;
    this.ringer.play().catch(() => {});
  }

  /** Resolves when the browser lets the page play, which may take a click. */
  resume(): Promise<void> {
    return this.context.resume();
  }

  /** Announces new work, and resolves when the sound is over. The soft one plays in the headset, where the caller does not hear it. */
  async alert(soft: boolean): Promise<void> {
    const role = soft ? 'speaker' : 'ringer';
    const chosen = preferences()[role] && chosenDevice(role, await navigator.mediaDevices.enumerateDevices());
    if (chosen) await this.ringer.setSinkId?.(chosen.deviceId).catch(() => {});
    this.ringer.srcObject = this.ringOutput.stream;
    this.ringer.play().catch(() => {});
    if (soft) this.tone(520, 0.1, 0.12, 0.05);
    else [520, 780].forEach((hz, nth) => this.tone(hz, 0.1 + nth * 0.18, 0.25));
    await new Promise((resolve) => setTimeout(resolve, 800));
  }

  private chime(): void {
    [660, 880, 660, 880].forEach((hz, nth) => this.tone(hz, nth * 0.22, 0.2));
  }

  private tone(hz: number, afterSeconds: number, seconds: number, volume = 0.25): void {
    const at = this.context.currentTime + afterSeconds;
    const oscillator = new OscillatorNode(this.context, { frequency: hz });
    const gain = new GainNode(this.context, { gain: volume });
    gain.gain.setTargetAtTime(0, at + seconds * 0.6, seconds / 10);
    oscillator.connect(gain).connect(this.ringOutput);
    oscillator.start(at);
    oscillator.stop(at + seconds);
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.ring(false);
    this.microphone?.stop();
    this.speaker.srcObject = this.ringer.srcObject = null;
    void this.context.close();
  }
}
