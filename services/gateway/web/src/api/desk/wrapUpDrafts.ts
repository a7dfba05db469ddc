/**
 * The result and the note that an agent enters, on their way to agent-state.
 *
 * Agent-state keeps a draft for each offer and stores it however the work ends. An edit stays in `localStorage` until
 * agent-state has confirmed it, so it survives a reload, an outage and the end of the session, and other tabs see it.
 */

import { absent, Problem } from '../problem';
import { endsInLongNumber, NUMBER_PAUSE_MS } from './longNumber';

export interface Draft {
  wrapUpCode: string;
  note: string;
}

/** The work that a draft belongs to. */
export interface DraftOwner {
  agentId: string;
  offerId: string;
  contactId: string;
  companyId: string;
}

/** The fields that agent-state has not confirmed. */
export interface UnsavedEdit extends DraftOwner {
  changes: Partial<Draft>;
  editedAt: number;
  /** The note was begun before the saved one had been read, so it is added to that one. */
  appends?: boolean;
  /** The work ended before the edit arrived, so it can no longer be saved. */
  tooLate?: boolean;
}

export interface DraftServer {
  read: (owner: DraftOwner) => Promise<Draft>;
  write: (owner: DraftOwner, draft: Draft) => Promise<unknown>;
  addNote: (owner: DraftOwner, note: string) => Promise<unknown>;
}

interface Known {
  /** What agent-state had when it was last asked. */
  confirmed?: Draft;
  savedAt?: number;
  error?: unknown;
}

export interface DraftView extends Known, Draft {
  unsaved: boolean;
}

const PREFIX = 'trunkline-draft:';
/** While an agent types, a save goes out this often. */
const SAVE_EVERY_MS = 400;
/** An older edit has failed to save, or its tab is gone. */
export const RETRY_MS = 2000;
const WORK_ENDED = new Set(['NOT_TALKING', 'WRONG_OFFER', 'NOT_SIGNED_IN']);

const reasonOf = (error: unknown) => (error instanceof Problem ? error.reason : '');

export class WrapUpDrafts {
  private readonly known = new Map<string, Known>();
  /** The last request of each offer. Requests replace the whole draft, so they go one at a time. */
  private readonly requests = new Map<string, Promise<unknown>>();
  private readonly scheduled = new Set<string>();
  /** Edits that the browser refused to store, as when its storage is full. */
  private readonly unstored = new Map<string, string>();
  private readonly listeners = new Set<() => void>();
  private revision = 0;

  constructor(
    private readonly server: DraftServer,
    private readonly storage: Storage,
  ) {}

  readonly version = (): number => this.revision;

  readonly listen = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  view(offerId: string): DraftView {
    const [known, edit] = [this.known.get(offerId), this.editOf(offerId)];
    return { wrapUpCode: '', note: '', ...known, ...known?.confirmed, ...edit?.changes, unsaved: Boolean(edit) };
  }

  unsaved(agentId: string): UnsavedEdit[] {
    const stored = Array.from({ length: this.storage.length }, (_, index) => this.storage.key(index) ?? '');
    const offers = stored.filter((key) => key.startsWith(PREFIX)).map((key) => key.slice(PREFIX.length));
    const edits = [...new Set([...offers, ...this.unstored.keys()])].flatMap((offerId) => this.editOf(offerId) ?? []);
    return edits.filter((it) => it.agentId === agentId).toSorted((one, other) => one.editedAt - other.editedAt);
  }

  edit(owner: DraftOwner, changes: Partial<Draft>): void {
    const { offerId } = owner;
    const before = this.editOf(offerId);
    const appends = before?.changes.note === undefined ? !this.known.get(offerId)?.confirmed : before.appends;
    this.keep(offerId, { ...owner, changes: { ...before?.changes, ...changes }, editedAt: Date.now(), appends });
    if (this.scheduled.has(offerId)) return;
    this.scheduled.add(offerId);
    const send = () => {
      this.scheduled.delete(offerId);
      // `retry` saves the others.
      if (!endsInLongNumber(this.editOf(offerId)?.changes.note)) void this.sync(owner);
    };
    setTimeout(send, 'note' in changes ? SAVE_EVERY_MS : 0);
  }

  discard(offerId: string): void {
    this.keep(offerId, null);
  }

  /** Reads the draft and saves what is unsaved. A failure is in `view().error`, and `retry` tries again. */
  sync(owner: DraftOwner): Promise<unknown> {
    return Promise.allSettled([this.inTurn(owner, () => this.save(owner))]);
  }

  busy(offerId: string): boolean {
    return this.requests.has(offerId);
  }

  retry(agentId: string): void {
    for (const edit of this.unsaved(agentId)) {
      const pauseMs = endsInLongNumber(edit.changes.note) ? NUMBER_PAUSE_MS : RETRY_MS;
      const due = !edit.tooLate && Date.now() - edit.editedAt >= pauseMs;
      if (due && !this.busy(edit.offerId)) void this.sync(edit);
    }
  }

  /** Runs `end`, which ends the work, once everything is saved. It gets the result. */
  async saveThen(owner: DraftOwner, end: (wrapUpCode: string) => Promise<unknown>): Promise<void> {
    try {
      await this.inTurn(owner, () => this.save(owner));
    } catch (error) {
      if (reasonOf(error) !== 'FEATURE_LEVEL' && !absent(error)) throw error;
      // During a rolling upgrade agent-state keeps no drafts yet, but takes notes, and the result with `end`.
      const { note, wrapUpCode } = this.view(owner.offerId);
      if (note.trim()) await this.server.addNote(owner, note);
      this.keep(owner.offerId, wrapUpCode ? { ...owner, changes: { wrapUpCode }, editedAt: Date.now() } : null);
    }
    await end(this.view(owner.offerId).wrapUpCode);
  }

  /** Turns the draft's note into a note of the contact now, so that a colleague can read it. */
  publishNote(owner: DraftOwner): Promise<void> {
    return this.inTurn(owner, async () => {
      const draft = await this.save(owner);
      if (!draft.note.trim()) return;
      await this.server.addNote(owner, draft.note);
      this.learn(owner.offerId, { confirmed: { ...draft, note: '' } });
    });
  }

  /** Another tab has edited or saved a draft. */
  storageChanged({ key, oldValue, newValue }: Pick<StorageEvent, 'key' | 'oldValue' | 'newValue'>): void {
    if (!key?.startsWith(PREFIX)) return;
    const offerId = key.slice(PREFIX.length);
    const confirmed = this.known.get(offerId)?.confirmed;
    const saved = !newValue && oldValue ? (JSON.parse(oldValue) as UnsavedEdit).changes : null;
    this.learn(offerId, confirmed && saved ? { confirmed: { ...confirmed, ...saved }, error: undefined } : {});
  }

  /** Reads before it writes, so that a field that was changed on another computer is not overwritten. */
  private async save(owner: DraftOwner): Promise<Draft> {
    const { offerId } = owner;
    const confirmed = await this.server.read(owner);
    const edit = this.editOf(offerId);
    if (edit?.appends && edit.changes.note !== undefined) {
      edit.changes.note = [confirmed.note, edit.changes.note].filter(Boolean).join('\n');
      this.keep(offerId, { ...edit, appends: false });
    }
    const sent = edit?.changes;
    if (!sent) {
      this.learn(offerId, { confirmed, error: undefined });
      return confirmed;
    }
    const draft = { ...confirmed, ...sent };
    await this.server.write(owner, draft);
    this.learn(offerId, { confirmed: draft, savedAt: Date.now(), error: undefined });
    // What was typed meanwhile stays unsaved.
    if (JSON.stringify(this.editOf(offerId)?.changes) === JSON.stringify(sent)) this.keep(offerId, null);
    return draft;
  }

  private inTurn<T>({ offerId }: DraftOwner, request: () => Promise<T>): Promise<T> {
    const result = (this.requests.get(offerId) ?? Promise.resolve()).then(request);
    const settled = result
      .catch((error: unknown) => this.failed(offerId, error))
      .finally(() => this.requests.get(offerId) === settled && this.requests.delete(offerId));
    this.requests.set(offerId, settled);
    return result;
  }

  private failed(offerId: string, error: unknown): void {
    this.learn(offerId, { error });
    const edit = this.editOf(offerId);
    if (edit && WORK_ENDED.has(reasonOf(error))) this.keep(offerId, { ...edit, tooLate: true });
  }

  private editOf(offerId: string): UnsavedEdit | null {
    return JSON.parse(this.unstored.get(offerId) ?? this.storage.getItem(PREFIX + offerId) ?? 'null');
  }

  private keep(offerId: string, edit: UnsavedEdit | null): void {
    this.unstored.delete(offerId);
    try {
      if (edit) this.storage.setItem(PREFIX + offerId, JSON.stringify(edit));
      else this.storage.removeItem(PREFIX + offerId);
    } catch {
      this.unstored.set(offerId, JSON.stringify(edit));
      this.storage.removeItem(PREFIX + offerId);
    }
    this.learn(offerId, {});
  }

  private learn(offerId: string, known: Known): void {
    this.known.set(offerId, { ...this.known.get(offerId), ...known });
    this.revision += 1;
    for (const listener of this.listeners) listener();
  }
}
