/** A server, its notifier and Twilio's emulator in one process, and without a mail server unless the settings name one. */
import { join } from 'node:path'
import { buyersIn } from '../../../../cmd/wiring/buyer-source.ts'
import { type Clock, systemClock } from '../../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../../lib/runtime/config.ts'
import { Drill } from '../../../../lib/runtime/drill.ts'
import { createLogger } from '../../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../../lib/runtime/metrics.ts'
import type { TextStatus } from '../../../../protocol/office/texts.ts'
import {
  notifierConfig,
  type RunningNotifier,
  startNotifier,
  visitDeadLetters,
} from '../../../../services/notifier/index.ts'
import { type Cluster, openSingleNode, reads } from '../../../../state-cluster/index.ts'
import { removeFolder, temporaryFolder, until } from '../../../../tests/support/processes.ts'
import { LocalTwilio, twilioAccount } from '../../../../tests/support/twilio.ts'
import { type Answer, TestHouse } from '../../../testing/test-server.ts'

export interface Guest {
  readonly id: string
  readonly token: string
  readonly phone: string
}

interface Created {
  readonly id: string
}

export class TextingSite {
  readonly drill = new Drill(undefined)
  readonly logLines: string[] = []
  twilio!: LocalTwilio
  house!: TestHouse<Cluster>
  #notifier!: RunningNotifier
  readonly #folder = temporaryFolder()
  #numbers = 0
  #offsetMs = 0
  /** The notifier's waits of a second to a minute, which end only in `passMinute`. */
  readonly #waits = new Set<() => void>()
  readonly #clock: Clock = {
    ...systemClock,
    nowMs: () => systemClock.nowMs() + this.#offsetMs,
    setTimer: (ms, run) => {
      if (ms < 1_000 || ms > 60_000) return systemClock.setTimer(ms, run)
      this.#waits.add(run)
      return () => this.#waits.delete(run)
    },
  }

  async open(
    groupCount: number,
    shared: object = {},
    ofServer: object = {},
    ofNotifier: object = {},
  ): Promise<void> {
    this.twilio ??= await LocalTwilio.start()
    const onFatal = (error: Error): never => {
      throw error
    }
    const cluster = await openSingleNode({
      dataDir: join(this.#folder, 'node'),
      clock: systemClock,
      groupCount,
      onFatal,
    })
    const overrides = {
      twilioUrl: this.twilio.url,
      twilioAccountSid: twilioAccount.accountSid,
      twilioAuthToken: twilioAccount.authToken,
      textsFrom: twilioAccount.from,
      textsCountries: 'US,ES',
      textsPerSecond: 1_000,
      ...shared,
    }
    const destination = { write: (line: string) => this.logLines.push(line) }
    const parts = {
      ...loadConfig({ config: notifierConfig }, { env: {}, overrides: { ...overrides, ...ofNotifier } }),
      dataFolder: join(this.#folder, 'notifier'),
      clock: this.#clock,
    }
    this.#notifier = await startNotifier({
      ...parts,
      drill: this.drill,
      buyers: () => buyersIn(cluster),
      logger: createLogger({ level: 'debug', role: 'notifier', destination }),
      metrics: createMetrics({ withProcess: false }),
      random: Math.random,
    })
    const settings = { ...overrides, ...ofServer, jwtSecret: Buffer.alloc(32, 7).toString('base64url') }
    this.house = await TestHouse.openOn(cluster, {
      settings,
      sink: this.#notifier.sink,
      mailer: this.#notifier.mailer,
      notifications: {
        pushKey: undefined,
        listRetriedMail: this.#notifier.listRetriedMail,
        visitDeadLetters: visitDeadLetters({ ...parts, sendMail: this.#notifier.sendMail }),
      },
      drill: this.drill,
    })
  }

  async stop(): Promise<void> {
    await this.house.close()
    await this.#notifier.stop()
    await this.house.cluster.close()
  }

  async close(): Promise<void> {
    await this.stop()
    await this.twilio.close()
    removeFolder(this.#folder)
  }

  /** Moves the notifier's clock on. */
  passMinute(): void {
    this.#offsetMs += 60_000
    for (const run of [...this.#waits]) if (this.#waits.delete(run)) run()
  }

  /** Lets minutes pass until every notice has been sent or dropped. */
  drain(): Promise<void> {
    const { cluster } = this.house
    const first = { serverId: 'server-1', after: 0, limit: 1 }
    return until('the outbox is empty', async () => {
      if (this.#waits.size > 0) this.passMinute()
      const pages = await Promise.all(
        cluster.groups.map((groupId) => cluster.read(reads.outbox, { ...first, groupId })),
      )
      return pages.flat().length === 0
    })
  }

  /** All texts to a guest once the outbox has drained, without the site's address. */
  async listTexts({ phone }: Pick<Guest, 'phone'>): Promise<string[]> {
    await this.drain()
    return this.twilio.texts.flatMap(({ body, to }) =>
      to === phone ? body.replace(this.house.server.url, '') : [],
    )
  }

  ask(token: string | undefined, path: string, body?: object, method?: string): Promise<Answer> {
    return this.house.ask(path, { token, body, ...(method && { method }) })
  }

  /** Throws if the request is refused. */
  async must<Body = Answer['body']>(...request: Parameters<TextingSite['ask']>): Promise<Body> {
    const answer = await this.ask(...request)
    if (answer.status >= 300) throw new Error(`${answer.status} ${answer.text}`)
    return answer.body as Body
  }

  operate<Body = Answer['body']>(path: string, body?: object, method?: string): Promise<Body> {
    return this.must(this.house.operatorToken, path, body, method)
  }

  readStatus(): Promise<TextStatus> {
    return this.operate('/texts')
  }

  takeNumber(): string {
    return `+1202555${String(100 + this.#numbers++).padStart(4, '0')}`
  }

  async createSale(
    titles: readonly string[] = ['Quilt'],
    terms: object = {},
    ofLots: object = {},
  ): Promise<string> {
    const closesAt = Date.now() + 3_600_000
    const { id } = await this.operate<Created>('/sales', {
      title: 'Gala',
      mode: 'silent',
      currency: 'USD',
      closesAt,
      ...terms,
    })
    for (const [at, title] of titles.entries())
      await this.operate(`/sales/${id}/lots`, { lot: String(at + 1), title, openingBid: 1_000, ...ofLots })
    return id
  }

  /** The guest list has the number as people write it at home. */
  async list(saleId: string, name = 'Ana', phone = this.takeNumber()): Promise<Guest> {
    const written = phone.replace(/^\+1(\d{3})(\d{3})/, '($1) $2-')
    const { id } = await this.operate<Created>('/people', {
      name,
      phone: written,
      saleId,
      allowDuplicate: true,
    })
    return { id, phone, token: await this.house.tokenFor(id, 'bidder') }
  }

  /** A listed guest who agrees to texts at the door. */
  async checkIn(saleId: string): Promise<Guest> {
    const guest = await this.list(saleId)
    await this.operate(`/sales/${saleId}/arrivals`, { bidderId: guest.id, texts: true })
    return guest
  }

  async register(name = 'Bea'): Promise<Guest> {
    const phone = this.takeNumber()
    return { ...(await this.must<Guest>(undefined, '/buyers', { name, phone })), phone }
  }

  /** With a token, the code confirms that guest's number. Without one, it signs in. */
  async enterCode<Body = Answer['body']>(phone: string, token?: string): Promise<Body> {
    const body = { phone, alerts: token !== undefined }
    await this.must(token, '/sign-in/text/start', body)
    return await this.must(token, '/sign-in/text/check', { ...body, code: await this.twilio.nextCode(phone) })
  }

  /** Each guest in turn bids $10 more, from `dollars` on. */
  async bid(auctionId: string, guests: readonly Guest[], dollars = 10): Promise<void> {
    for (const [at, { token }] of guests.entries())
      await this.must(token, '/bids', { auctionId, amount: 100 * dollars + 1_000 * at })
  }
}
