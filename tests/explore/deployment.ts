/** The built server on a new data folder, with local stand-ins for Stripe, Twilio, the mail server, an identity provider and webhooks. */

import { chmodSync, createWriteStream, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { Agent, type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { buffer, text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { setTimeout } from 'node:timers/promises'
import { attempt, isEqual } from 'es-toolkit'
import { Authority, issuer } from '../support/authority.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { builtMain, collect, localEnv, root, spawnMartillo, temporaryFolder } from '../support/processes.ts'
import { type PushService, startPushService } from '../support/push-service.ts'
import { holdUpgrade, lastRelease, unpackRelease } from '../support/releases.ts'
import { Station } from '../support/station.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { LocalTwilio } from '../support/twilio.ts'
import { until } from '../support/until.ts'
import { type Receiver, startReceiver } from '../support/webhook-receiver.ts'
import {
  listOrderSettings,
  type OrderMode,
  type OrderProviders,
  startOrderProviders,
} from './order-providers.ts'
import {
  type Caller,
  Finding,
  formatStep,
  type Interruption,
  operator,
  type Reply,
  type Request,
  receiverUrl,
} from './steps.ts'

const picture = readFileSync(join(root, 'clients/web/public/icon-192.png'))
const responseTimeoutMs = 120_000
const stripePath = '/stripe/webhook'
/** The address in mailed links. Nothing connects to it. */
export const publicUrl = 'http://auction.invalid'

/** The developer's own settings could point the walk at a real mail server, bucket or queue. */
const withoutInherited = Object.fromEntries(
  Object.keys(process.env)
    .filter((name) => /^(MARTILLO|AWS|OTEL)_/.test(name))
    .map((name) => [name, undefined]),
)

/** The settings that name no stand-in. */
const baseSettings: NodeJS.ProcessEnv = {
  ...withoutInherited,
  ...localEnv,
  HOLD_MARTILLO_UPGRADE: undefined,
  AWS_EC2_METADATA_DISABLED: 'true',
  MARTILLO_PUBLIC_URL: publicUrl,
  // Setup from the office would connect to any host that a request names.
  MARTILLO_OFFICE_SETUP: 'false',
  MARTILLO_GROUP_COUNT: '3',
  MARTILLO_DRAIN_GRACE_MS: '0',
}

function createServerStation(main: string, dataDir: string, env: NodeJS.ProcessEnv): Station {
  return new Station({
    name: 'server',
    dataDir,
    logFile: `${dataDir}.log`,
    address: '127.0.0.1',
    port: 0,
    argv: [main, 'start', '--json', '--port', '0', '--data', dataDir],
    env,
  })
}

interface Services {
  readonly mail: MailServer
  readonly stripe: FakeStripe
  readonly receiver: Receiver
  readonly twilio: LocalTwilio
  readonly push: PushService
  readonly providers: OrderProviders
  readonly authority: Authority
}

export interface Build {
  /** The `main.js` to run. Default: this checkout's. */
  readonly main?: string | undefined
  /** Preloads `instrument.mjs`, and uses Stripe's live mode, in which payments count as money. */
  readonly isInstrumented?: boolean
  /** Pages connect to a second server, which handles none of the writes. It needs `isInstrumented`. */
  readonly hasOtherServer?: boolean
  /** Turns the after-sale services on. */
  readonly orderMode?: OrderMode | undefined
  /** The last release creates the data folder, and this build then keeps the newer features off until `upgrade`. */
  readonly startsBeforeUpgrade?: boolean
}

export class Deployment {
  readonly services: Services
  readonly orderMode: OrderMode | undefined
  hasBug = false
  /** Whether only the last release's features are on. */
  awaitsUpgrade = false
  readonly #folder = temporaryFolder()
  readonly #backupFile = join(this.#folder, 'backup.tar.gz')
  readonly #faultFile = join(this.#folder, 'fault')
  /** Holds the URL of the pages' server, if that is another. */
  readonly #readersFile: string | undefined
  readonly #main: string
  readonly #isInstrumented: boolean
  readonly #agent = new Agent({ keepAlive: true, timeout: 2_000 })
  readonly #tokens = new Map<string, string>()
  readonly #seenMisses = new Set<string>()
  #station: Station
  #copies = 0
  /** Stripe's undelivered events. A walk that picks the webhook sends the latest. */
  readonly #stripeEvents: unknown[] = []

  private constructor(
    services: Services,
    { hasOtherServer, isInstrumented = false, main = builtMain(), orderMode }: Build,
  ) {
    this.services = services
    this.orderMode = orderMode
    // Under root, PostgreSQL runs as another user.
    if (orderMode !== undefined) chmodSync(this.#folder, 0o755)
    this.#readersFile = hasOtherServer ? join(this.#folder, 'readers') : undefined
    this.#main = main
    this.#isInstrumented = isInstrumented
    services.stripe.onEvent = (event) => void this.#stripeEvents.push(event)
    this.#station = this.#createStation()
  }

  static async start(build: Build): Promise<Deployment> {
    const [mail, stripe, receiver, twilio, push, providers, authority] = await Promise.all([
      startMailServer(),
      FakeStripe.start({ livemode: build.isInstrumented === true }),
      startReceiver(),
      LocalTwilio.start(),
      startPushService(),
      startOrderProviders(),
      Authority.open(),
    ])
    const deployment = new Deployment({ mail, stripe, receiver, twilio, push, providers, authority }, build)
    process.once('exit', deployment.#stopDatabases)
    try {
      await (build.startsBeforeUpgrade ? deployment.#startAfterLastRelease() : deployment.#start())
      return deployment
    } catch (error) {
      await deployment.stop()
      throw error
    }
  }

  /** Runs `work` on a new deployment, and removes the deployment afterwards. */
  static async use<Result>(build: Build, work: (deployment: Deployment) => Promise<Result>): Promise<Result> {
    const deployment = await Deployment.start(build)
    return await work(deployment).finally(() => deployment.stop())
  }

  async stop(): Promise<void> {
    const { authority, mail, providers, push, receiver, stripe, twilio } = this.services
    await this.#station.kill()
    this.#stopDatabases()
    process.off('exit', this.#stopDatabases)
    this.#agent.destroy()
    stripe.close()
    authority.close()
    await Promise.all([mail.close(), receiver.stop(), twilio.close(), push.close(), providers.server.stop()])
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 10 })
  }

  /** PostgreSQL outlives a server that is killed. Without the services, there is no such file. */
  readonly #stopDatabases = (): void => {
    const pidFile = join(this.#station.dataDir, 'after-sale/postgres/postmaster.pid')
    attempt(() => process.kill(Number.parseInt(readFileSync(pidFile, 'utf8'), 10), 'SIGQUIT'))
  }

  get isOfCheckout(): boolean {
    return this.#main.startsWith(join(root, 'dist'))
  }

  get url(): string {
    return String(this.#station.facts['url'])
  }

  get pagesUrl(): string {
    return this.#readersFile === undefined ? this.url : readFileSync(this.#readersFile, 'utf8')
  }

  /** The operations in which the server's audit has found a change that no key announced, since the last call. */
  takeMissedReads(): string[] {
    const lines = this.#station.log
      .split('\n')
      .filter((line) => line.includes('live_read_missed') && !this.#seenMisses.has(line))
    for (const line of lines) this.#seenMisses.add(line)
    return lines.map((line) => JSON.parse(line).read)
  }

  /** Throws a `Finding` for a 500, and if no response arrives. */
  async send(step: Request): Promise<Reply> {
    let reply = await this.#exchange(step, step.token ?? (await this.findToken(step.caller)))
    // The walk revokes tokens too.
    if (reply.status === 401 && this.#tokens.delete(JSON.stringify(step.caller)))
      reply = await this.#exchange(step, await this.findToken(step.caller))
    if (reply.status === 500) throw this.explain(`500 ${reply.body.code}`, formatStep(step))
    return reply
  }

  read(path: string): Promise<Reply> {
    return this.send({ method: 'GET', path, caller: operator })
  }

  /** Resolves with `undefined` if the server has no such file. */
  async download(path: string): Promise<Buffer | undefined> {
    const response = await this.#open({ method: 'GET', path }, await this.findToken(operator))
    const bytes = await buffer(response)
    if (response.statusCode === 500) throw this.explain('500 for a file', `GET ${path}`)
    return response.statusCode === 200 ? bytes : undefined
  }

  /** Creates a finding with the server's last errors. */
  explain(kind: string, detail: string): Finding {
    const errors = this.#station.log.split('\n').filter((line) => /^[^{]|"level":"(error|fatal)"/.test(line))
    return new Finding(kind, [detail, ...errors.slice(-3).map((line) => line.slice(0, 1_500))].join('\n'))
  }

  /** Rises with every change, also with those of background work. */
  async countEvents(): Promise<string | undefined> {
    return /^martillo_server_events_total (\d+)/m.exec((await this.read('/metrics')).body)?.[1]
  }

  /** Delivers Stripe's new events, and waits until every notice and webhook has left. */
  async drain(): Promise<void> {
    for (const body of this.#stripeEvents.splice(0))
      await this.send({ method: 'POST', path: stripePath, body })
    const deadlineMs = performance.now() + responseTimeoutMs
    while (!(await this.#isDrained())) {
      if (performance.now() > deadlineMs) throw this.explain('mail is stuck', 'the outbox does not drain')
      await setTimeout(25)
    }
  }

  async #isDrained(): Promise<boolean> {
    const { cluster } = (await this.read('/house/servers')).body
    return cluster.queue.outbox === 0
  }

  /** Runs `work` while the state machine fails at its event number `at`. It needs `Build.isInstrumented`. */
  async whileFailing(kind: 'exception' | 'kill', at: number, work: () => Promise<void>): Promise<void> {
    // The time tells the server that this fault is a new one.
    writeFileSync(this.#faultFile, `${kind} ${at} ${performance.now()}`)
    try {
      await work()
    } finally {
      const hasKilled = !existsSync(this.#faultFile)
      rmSync(this.#faultFile, { force: true })
      if (hasKilled) await this.interrupt('crash')
    }
  }

  /** Runs `work` with one of `injected-bugs.mjs` switched on. It needs `Build.isInstrumented`. */
  async withBug(name: string, work: () => Promise<void>): Promise<void> {
    const file = `${this.#faultFile}.${name}`
    writeFileSync(file, '')
    this.hasBug = true
    try {
      await work()
    } finally {
      this.hasBug = false
      rmSync(file)
    }
  }

  async takeBackup(): Promise<void> {
    const response = await this.#open({ method: 'POST', path: '/backups' }, await this.findToken(operator))
    await pipeline(response, createWriteStream(this.#backupFile))
  }

  /** Moves to a new data folder, made from the latest backup. */
  async restore(): Promise<void> {
    await this.#station.kill()
    this.#station = this.#createStation()
    for (const args of [
      ['verify', this.#backupFile],
      ['restore', this.#backupFile, '--live', '--data', this.#station.dataDir],
    ]) {
      const { code, stderr, stdout } = await collect(spawnMartillo(args, withoutInherited, this.#main)).exit
      if (code !== 0) throw new Finding(`${args[0]} failed`, stdout + stderr)
    }
    await this.#start()
  }

  async interrupt(how: Interruption): Promise<void> {
    if (how === 'restore') return await this.takeBackup().then(() => this.restore())
    if (how === 'crash') await this.#station.kill()
    else if ((await this.#station.stop()).code !== 0)
      throw this.explain('exit', 'the server did not stop cleanly')
    await this.#start()
  }

  /** Switches the newest features on. At a restart without the hold, the server does that by itself. */
  async upgrade(way: 'request' | 'restart'): Promise<void> {
    this.awaitsUpgrade = false
    if (way === 'restart') await this.interrupt('restart')
    else await this.send({ method: 'POST', path: '/house', caller: operator, body: { features: 'all' } })

    // After a restart, the switch waits for a backup that is taken in the background.
    const isFinished = async (): Promise<boolean> => (await this.read('/house')).body.featuresOff.length === 0
    await until('the newest features', isFinished).catch((error: Error) => {
      throw this.explain('no upgrade', `after a ${way}: ${error.message}`)
    })
  }

  /** A new data folder has every feature of the build that creates it. */
  async #startAfterLastRelease(): Promise<void> {
    const readFeatures = async (): Promise<string[]> => (await this.read('/house')).body.features
    const own = this.#station
    const main = unpackRelease(lastRelease(), join(this.#folder, 'last-release'))
    this.#station = createServerStation(main, own.dataDir, baseSettings)
    await this.#station.start()
    const features = await readFeatures()
    await this.#station.stop()

    this.#station = own
    this.awaitsUpgrade = true
    await this.#start()
    if (!isEqual(await readFeatures(), features)) throw this.explain('no hold', 'the features have changed')
  }

  async #start(): Promise<void> {
    this.#agent.destroy()
    await this.#station.start(this.awaitsUpgrade ? holdUpgrade() : {}).catch((error: Error) => {
      throw new Finding('no start', error.message)
    })
    if (this.orderMode !== undefined)
      await until(
        'the after-sale services',
        async () => (await this.read('/after-sale/parked')).status === 200,
      )
  }

  #createStation(): Station {
    const { authority, mail, providers, push, stripe, twilio } = this.services
    const dataDir = join(this.#folder, `data-${this.#copies++}`)
    return createServerStation(this.#main, dataDir, {
      ...baseSettings,
      ...mail.env,
      ...twilio.env,
      ...push.env,
      MARTILLO_TEXTS_COUNTRIES: 'US,ES',
      MARTILLO_TEXTS_PER_DAY: '1000000',
      MARTILLO_TEXTS_PER_NUMBER: '500',
      MARTILLO_TEXTS_PER_SECOND: '1000',
      ...(this.#isInstrumented && {
        NODE_OPTIONS: `--import ${new URL('instrument.mjs', import.meta.url)}`,
        EXPLORE_FAULT_FILE: this.#faultFile,
        EXPLORE_READERS_FILE: this.#readersFile,
      }),
      MARTILLO_TOKEN_ISSUER: issuer,
      MARTILLO_JWKS_URL: authority.url,
      MARTILLO_AUTHORITY_AUDIENCE: 'martillo',
      MARTILLO_TOKEN_ROLES: 'operator=operator,seller=seller,bidder=bidder',
      MARTILLO_STRIPE_KEY: stripe.key,
      MARTILLO_STRIPE_WEBHOOK_SECRET: stripe.webhookSecret,
      MARTILLO_PAYMENTS_URL: stripe.url,
      // Reconciliation at an arbitrary moment would change the books between two reads.
      MARTILLO_STRIPE_RECONCILE_MS: '3600000',
      ...(this.orderMode && listOrderSettings(this.orderMode, providers)),
    })
  }

  async findToken(caller: Caller | undefined): Promise<string | undefined> {
    if (caller === undefined) return undefined
    const name = JSON.stringify(caller)
    if (!this.#tokens.has(name)) {
      const own = readFileSync(join(this.#station.dataDir, 'operator.token'), 'utf8').trim()
      const body = { subject: caller.subject, roles: [caller.role] }
      // Sam stands for one of the house's own people in the hints, so Sam's sales have the powers of staff.
      if (caller.subject === 'sam') {
        const seller = { subject: 'sam', name: 'Sam', vouched: true }
        await this.#exchange({ method: 'POST', path: '/marketplace/sellers', body: seller }, own)
      }
      this.#tokens.set(
        name,
        (await this.#exchange({ method: 'POST', path: '/tokens', body }, own)).body.token,
      )
    }
    return this.#tokens.get(name)
  }

  async #exchange(step: Request, token: string | undefined): Promise<Reply> {
    try {
      const response = await this.#open(step, token)
      const body = await text(response)
      const isJson = body !== '' && /[/+]json\b/.test(response.headers['content-type'] ?? '')
      return {
        status: response.statusCode ?? 0,
        body: isJson ? JSON.parse(body) : body,
        location: response.headers.location,
      }
    } catch (error) {
      // A process closes its sockets just before its exit is reported.
      await Promise.race([this.#station.ended(), setTimeout(1_000)])
      throw this.explain(this.#station.isRunning ? 'no response' : 'exit', `${formatStep(step)}: ${error}`)
    }
  }

  #open({ body, isUpload, key, method, path }: Request, token: string | undefined): Promise<IncomingMessage> {
    const { receiver, stripe } = this.services
    const isFromStripe = path === stripePath
    const json = JSON.stringify(isFromStripe ? (body ?? this.#stripeEvents.at(-1)) : body)?.replaceAll(
      receiverUrl,
      receiver.endpoint('hook'),
    )
    const content = isUpload ? picture : (json ?? '')
    const headers = {
      'content-type': isUpload ? 'image/png' : 'application/json',
      'content-length': Buffer.byteLength(content),
      ...(token !== undefined && { authorization: `Bearer ${token}` }),
      ...(isFromStripe && { 'stripe-signature': stripe.sign(json ?? '') }),
      ...(key !== undefined && { 'idempotency-key': key }),
    }
    return new Promise((resolve, reject) => {
      const sent = request(this.url, { path, method, headers, agent: this.#agent }, resolve)
      sent.setTimeout(responseTimeoutMs, () => sent.destroy(new Error('timed out')))
      sent.on('error', reject).end(content)
    })
  }
}
