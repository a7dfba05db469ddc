import type { Cluster } from './cluster';
import { SipPhone } from './sipPhone';
import { until } from './until';

interface Account {
  user: string;
  password: string;
}

/** The SIP phones of one test. */
export class Phones {
  readonly #all: SipPhone[] = [];

  constructor(
    private readonly cluster: Cluster,
    /** The far end of the scene's trunk. It answers every external call. */
    readonly carrier: SipPhone,
  ) {}

  /** A registered phone, which answers by itself until `autoAnswer` is cleared. */
  async register({ user, password }: Account): Promise<SipPhone> {
    const phone = await this.#start(user);
    // The media node reads a new configuration a moment after the gateway.
    await until(`${user} is registered`, () => phone.register(this.cluster.sip, password).then(() => true));
    return phone;
  }

  /** Registers an agent's phone, signs the agent in and makes it available. */
  async seat(agent: Account & { id: string }): Promise<SipPhone> {
    const phone = await this.register(agent);
    await this.cluster.post('/v1/agents/{agent_id}:signIn', { agent_id: agent.id });
    await this.cluster.post('/v1/agents/{agent_id}:goReady', { agent_id: agent.id });
    return phone;
  }

  /** A caller whose call the media node has answered. */
  async dial(number: string, from = '+491713920077'): Promise<SipPhone> {
    const phone = await this.#start(from);
    await phone.call(this.cluster.sip, number);
    return phone;
  }

  close(): void {
    for (const phone of this.#all) phone.close();
  }

  async #start(user: string): Promise<SipPhone> {
    const phone = await SipPhone.start(user);
    this.#all.push(phone);
    return phone;
  }
}
