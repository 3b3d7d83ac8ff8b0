/**
 * Assembles one server from its parts, and starts, drains and closes it.
 *
 * ```
 *   transport ─► Gateway (sockets) ─► FanOut ◄─ feed ─► GroupDuties (conductor, publisher)
 *            └─► Http (routes)
 * ```
 *
 * The port is open only while every part is running, and a failed start cancels its feed subscriptions.
 * Frames are handled in ws/ and requests in http/. Source: ARCHITECTURE.md, "Processes".
 */

import { join } from 'node:path'
import { createMailer, type Mailer } from '../lib/mail/mailer.ts'
import { type CancelTimer, sleep } from '../lib/runtime/clock.ts'
import { noDrill } from '../lib/runtime/drill.ts'
import { passingTraces } from '../lib/runtime/traces.ts'
import type { FrameId } from '../protocol/client-frames.ts'
import type { GroupId, ServerId } from '../protocol/ids.ts'
import { type Cluster, ClusterError, reads } from '../state-cluster/index.ts'
import { Arrivals } from './engine/arrivals.ts'
import { Admission } from './engine/auth/admission.ts'
import type { Tokens } from './engine/auth/auth.ts'
import { Revocations } from './engine/auth/revocations.ts'
import { keepOperatorToken, operatorFile } from './engine/auth/secrets.ts'
import { type OpenedTokens, openTokens } from './engine/auth/tokens.ts'
import { warmUp } from './engine/auth/warm-up.ts'
import { Catalogues } from './engine/catalogue/catalogues.ts'
import { Faults } from './engine/faults.ts'
import { Following } from './engine/following.ts'
import { clusterFault } from './engine/http/answers.ts'
import { Http } from './engine/http/http.ts'
import { Corrections } from './engine/jobs/corrections.ts'
import { GroupDuties } from './engine/jobs/group-duties.ts'
import { HouseTime } from './engine/jobs/house-time.ts'
import { WatcherCounts } from './engine/jobs/watcher-counts.ts'
import { Backlog } from './engine/limits/backlog.ts'
import type { Holder } from './engine/limits/budget.ts'
import { ExportPace } from './engine/limits/export-pace.ts'
import { ReadQueue } from './engine/limits/read-queue.ts'
import { Tally } from './engine/limits/tally.ts'
import { type Listener, listen } from './engine/listener.ts'
import { type ServerMetrics, serverMetrics } from './engine/metrics.ts'
import { loadPages, type Pages } from './engine/pages/pages.ts'
import { Topics } from './engine/topics/topics.ts'
import { Books } from './engine/ws/books.ts'
import { Commands } from './engine/ws/commands.ts'
import { FanOut, type FanOutContext } from './engine/ws/fan-out.ts'
import { frameHandlers } from './engine/ws/frame-handlers.ts'
import { Gateway } from './engine/ws/gateway.ts'
import { Orders } from './engine/ws/orders.ts'
import { refuse } from './engine/ws/refuse.ts'
import { sectionSockets } from './engine/ws/sections.ts'
import type { SocketSession } from './engine/ws/socket-session.ts'
import { StreamReaders } from './engine/ws/stream-readers.ts'
import { TaskScheduler } from './engine/ws/task-scheduler.ts'
import { type Cards, createCards } from './office/billing/cards/cards.ts'
import { readLook } from './office/billing/documents/look.ts'
import { Intents } from './office/intents.ts'
import { remindWatchers } from './office/mail/closing-reminders.ts'
import { MailLinks } from './office/mail/mail-links.ts'
import { SiteWebhookJob } from './office/marketplace/site-webhooks.ts'
import { ErasureSweeper } from './office/people/buyers/erasure.ts'
import { EmailSignIn } from './office/people/sign-in/email-sign-in.ts'
import { routes } from './routes.ts'
import type { RunningServer, ServerLoad, ServerOptions } from './server-options.ts'

export type { RunningServer, ServerLoad, ServerOptions }

/** Time for the last bytes to be sent before connections are dropped. */
const closeGraceMs = 5000
/** The shortest pause between two checks of the sockets; usually it is a quarter of a heartbeat. */
const tendMsMin = 25

/**
 * Rejects with `ListenError`, `EdgeUnavailableError`, `TlsFilesError` or `SecretFileError`, and then leaves
 * nothing running.
 */
export async function startServer(options: ServerOptions): Promise<RunningServer> {
  const opened = await openTokens(options)
  const page: Pages = options.webDir === undefined ? () => undefined : await loadPages(options.webDir)
  // The parts share this copy, whose mail and card settings can change.
  const server = new Server({ ...options, config: { ...options.config } }, opened, page)
  await server.open()
  // Bound methods, because callers pass them as functions.
  return {
    url: server.url,
    drain: () => server.drain(),
    close: () => server.close(),
    load: () => server.load(),
    isReady: () => server.isReady(),
    changeMail: server.changeMail,
    changeCards: server.changeCards,
  }
}

class Server {
  readonly #options: ServerOptions
  readonly #tokens: Tokens
  readonly #admission: Admission
  #mailer: Mailer | undefined
  #isReminding = false
  readonly #mailLinks: MailLinks
  readonly #reminders = new AbortController()
  readonly #metrics: ServerMetrics
  readonly #faults: Faults
  readonly #fanOut: FanOut
  readonly #watchers: WatcherCounts
  readonly #streams: StreamReaders
  readonly #catalogues: Catalogues
  readonly #topics: Topics
  readonly #books: Books
  readonly #readQueue: ReadQueue
  /** The cluster handle for reads that several clients share. They are scheduled round-robin by kind. */
  readonly #clusterOfClients: Cluster
  readonly #gateway: Gateway
  readonly #http: Http
  readonly #emailSignIn: EmailSignIn
  readonly #groups: readonly GroupDuties[]
  /** The clock for the times that are reported to clients. */
  readonly #houseTime: HouseTime
  readonly #arrivals: Arrivals
  readonly #corrections: Corrections
  readonly #revocations: Revocations
  /** Counts the bids and orders in flight. */
  readonly #bids: Tally
  /** Limits the bids and orders that wait for an outcome. */
  readonly #backlog: Backlog
  readonly #following: Following
  readonly #exportPace: ExportPace
  readonly #erasures: ErasureSweeper
  readonly #intents: Intents
  readonly #siteWebhooks: SiteWebhookJob
  #cards: Cards | undefined
  #endFeeds: readonly (() => void)[] = []
  #listener: Listener | undefined
  #cancelTending: CancelTimer = () => undefined
  readonly #followTokenKeys: () => () => void
  #endTokenKeys: () => void = () => undefined
  #isDraining = false
  /** Whether new bids are refused. */
  #isEnding = false
  #hasReleased = false
  #draining: Promise<void> | undefined
  #closing: Promise<void> | undefined

  constructor(options: ServerOptions, opened: OpenedTokens, page: Pages) {
    const { config, cluster, clock } = options
    this.#options = options
    this.#faults = new Faults({
      logger: options.logger,
      count: () => this.#metrics.faults.add(1),
      resetDelivery: () => this.#resetDelivery(cluster.groups),
    })
    this.#tokens = opened.tokens
    this.#followTokenKeys = () => opened.follow(() => this.#gateway.tend())
    this.#admission = new Admission(config)
    const mail = { ...options, dataFolder: config.dataDir, readLook: () => readLook(cluster, options) }
    this.#mailer = options.mailer ?? createMailer(config, mail)
    const hash = (text: string): string => this.#tokens.hashWithKey(text)
    // The webhook key comes first, because it stays the same when the token key is rotated.
    this.#mailLinks = new MailLinks(config, () => this.url, options.webhookSecretOf ?? hash, hash)
    this.#bids = new Tally(clock)
    this.#backlog = new Backlog(clock)
    this.#following = new Following(options.traces ?? passingTraces, clock, config.logRequests)
    this.#exportPace = new ExportPace(clock)
    this.#houseTime = new HouseTime(clock)
    const serverId = config.serverId as ServerId
    this.#arrivals = new Arrivals({
      cluster,
      clock,
      serverId,
      houseTime: this.#houseTime,
      fault: this.#faults.report,
    })
    this.#metrics = serverMetrics(options.metrics, {
      sockets: () => this.#gateway.sessionCount,
      subscriptions: () => this.#fanOut.subscriptionCount,
      ready: () => this.isReady(),
      onLatency: (seconds) => this.#exportPace.observe(seconds),
    })
    this.#tokens.onAuthorityFailure(() => this.#metrics.authorityFailures.add(1))
    this.#readQueue = new ReadQueue(cluster, clock)
    this.#clusterOfClients = this.#readQueue.clusterOf()
    const sweeps = new TaskScheduler(this.#faults.deliverLater)
    const clusterFor = ({ key, network }: Holder) => ({ read: this.#readQueue.readOf(network ?? key) })
    this.#fanOut = this.#newFanOut(clusterFor)
    this.#corrections = new Corrections(cluster, this.#fanOut, this.#faults.report)
    const { topics } = this.#fanOut
    this.#watchers = new WatcherCounts({
      presence: cluster.presence,
      clock,
      topics,
      fault: this.#faults.report,
    })
    this.#streams = new StreamReaders({
      clusterFor,
      sweeps,
      pause: () => new Promise((resolve) => setImmediate(resolve)),
      sleep: (ms) => sleep(clock, ms),
      readFailed: this.#readFailed,
    })
    this.#books = this.#newBooks(sweeps)
    this.#catalogues = new Catalogues(this.#readQueue.clusterOf('/catalogues'))
    this.#groups = cluster.groups.map((groupId) => this.#newDuties(groupId))
    this.#revocations = this.#newRevocations()
    this.#emailSignIn = new EmailSignIn({
      ...options,
      cluster: this.#clusterOfClients,
      admission: this.#admission,
      mailer: this.#mailer,
      metrics: this.#metrics,
      tokens: this.#tokens,
      revoked: () => this.#revocations.look(),
    })
    this.#erasures = new ErasureSweeper({ ...options, fault: this.#faults.report })
    this.#siteWebhooks = new SiteWebhookJob({ ...options, fault: this.#faults.report })
    this.#intents = new Intents({ ...options, fault: this.#faults.report })
    this.#cards = this.#newCards()
    this.#http = this.#newHttp(page)
    this.#topics = this.#newTopics(sweeps)
    this.#gateway = this.#newGateway()
  }

  get url(): string {
    return (this.#listener as Listener).url
  }

  /**
   * Subscribes to the feeds, opens the port, and starts the background jobs. A failed start leaves nothing
   * running.
   */
  async open(): Promise<void> {
    const { config, drill = noDrill, logger } = this.#options
    this.#endFeeds = this.#groups.map((group) => this.#follow(group))
    try {
      await Promise.all([this.#revocations.look(), this.#arrivals.look()])
      await warmUp(this.#tokens)
      this.#listener = await listen(this.#options, {
        gateway: this.#gateway,
        http: this.#http,
        admission: this.#admission,
        fault: this.#faults.report,
      })
    } catch (error) {
      for (const end of this.#endFeeds) end()
      throw error
    }
    for (const group of this.#groups) group.start()
    this.#tend()
    this.#revocations.start()
    this.#watchers.start()
    if (this.#mailer !== undefined) this.#remindWatchers()
    this.#erasures.start()
    this.#intents.start()
    this.#siteWebhooks.start()
    drill.whenOff(() => void this.#cards?.reconciliation.run())
    this.#endTokenKeys = this.#followTokenKeys()
    logger.info('server_listening', {
      url: this.url,
      serverId: config.serverId,
      carrier: this.#listener.edge.carrier,
    })
  }

  drain(): Promise<void> {
    return this.#drainOnce(this.#options.config.drainGraceMs)
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  load(): ServerLoad {
    return {
      sockets: this.#gateway.sessionCount,
      epochs: this.#groups.flatMap(({ groupId, epoch }) => (epoch === undefined ? [] : [{ groupId, epoch }])),
    }
  }

  isReady(): boolean {
    return !this.#isDraining && this.#options.cluster.status().ready
  }

  readonly changeMail: RunningServer['changeMail'] = (config, mailer) => {
    Object.assign(this.#options.config, config)
    if (mailer === this.#mailer) return
    this.#mailer = mailer
    this.#emailSignIn.changeMailer(mailer)
    if (!this.#isReminding) this.#remindWatchers()
  }

  readonly changeCards: RunningServer['changeCards'] = (changed) => {
    const { config } = this.#options
    const isSameKey = changed.stripeKey === config.stripeKey
    Object.assign(config, changed)
    if (isSameKey) return
    this.#cards?.link.close()
    this.#cards = this.#newCards()
    void this.#cards?.reconciliation.run()
  }

  // ── Parts ──────────────────────────────────────────────────────────────────────────────────────────

  #newFanOut(clusterFor: FanOutContext['clusterFor']): FanOut {
    const { config } = this.#options
    return new FanOut({
      cluster: this.#clusterOfClients,
      clusterFor,
      clock: this.#houseTime,
      subscriptionsMax: config.subscriptionsMax,
      publish: (topic, message) => this.#listener?.edge.publish(topic, message),
      sectionSockets,
      afterTurn: this.#faults.deliverLater,
      // The transport flushes published messages at the end of each event-loop iteration, so after two more
      // iterations all earlier ones are sent.
      afterSweep: (work) => setImmediate(this.#faults.deliverLater, work),
      readFailed: this.#readFailed,
      resynced: () => this.#metrics.resyncs.add(1),
    })
  }

  #newBooks(sweeps: TaskScheduler): Books {
    const { clock } = this.#options
    return new Books({
      cluster: this.#clusterOfClients,
      sweeps,
      afterTurn: this.#faults.deliverLater,
      sleep: (ms) => sleep(clock, ms),
      nowMs: () => this.#houseTime.nowMs(),
      monotonicMs: () => clock.monotonicMs(),
      readFailed: this.#readFailed,
    })
  }

  #newTopics(sweeps: TaskScheduler): Topics {
    return new Topics({
      clock: this.#options.clock,
      routes: new Map(this.#http.routes.map((route) => [route.id, route])),
      clusterFor: (client) => this.#readQueue.clusterOf(client),
      buildPayUrl: this.#cards && this.#mailLinks.buildPayUrl,
      sweeps,
      fault: this.#faults.report,
    })
  }

  #newGateway(): Gateway {
    const { config, cluster } = this.#options
    const ofCommands = {
      clock: this.#houseTime,
      metrics: this.#metrics,
      pending: this.#bids,
      backlog: this.#backlog,
      fault: this.#faults.report,
    }
    const commands = new Commands(ofCommands)
    const ofOrders = {
      ...ofCommands,
      cluster,
      admission: this.#admission,
      serverId: config.serverId as ServerId,
      epochOf: (groupId: GroupId) => this.#groups.find((group) => group.groupId === groupId)?.epoch,
    }
    const shared = {
      ...ofCommands,
      admission: this.#admission,
      fanOut: this.#fanOut,
      streams: this.#streams,
      books: this.#books,
      topics: this.#topics,
      orders: new Orders(ofOrders, commands),
      isEnding: () => this.#isEnding,
    }
    return new Gateway({
      ...shared,
      config,
      tokens: this.#tokens,
      handlers: frameHandlers({
        ...shared,
        cluster,
        commands,
        arrivals: this.#arrivals,
        following: this.#following,
        sessionCount: () => this.#gateway.sessionCount,
        limits: config,
      }),
      bufferedBytesMax: config.bufferedBytesMax,
      queuedBytesMax: config.queuedBytesMax,
      defer: (work) => process.nextTick(this.#faults.deliver, work),
    })
  }

  #newDuties(groupId: GroupId): GroupDuties {
    const { config, cluster, clock, random, logger, sink } = this.#options
    return new GroupDuties({
      cluster,
      clock,
      random,
      logger,
      metrics: this.#metrics,
      serverId: config.serverId as ServerId,
      groupId,
      // All groups keep the same time, so the first group's timestamps are enough.
      ...(groupId === cluster.groups[0] && {
        stamped: this.#houseTime.stamped.bind(this.#houseTime),
      }),
      fault: this.#faults.reportBackground,
      // Buyers are stored in the first group, so the others cannot tell who has a webhook.
      webhooksOnly: (sink === undefined || sink.webhooksOnly === true) && groupId === cluster.groups[0],
      sink,
      drill: this.#options.drill,
      windowMax: config.publishWindow,
      findMailLinks: () => this.#mailer && this.#mailLinks,
      ...(config.publicUrl !== undefined && { publicUrl: config.publicUrl }),
    })
  }

  #remindWatchers(): void {
    this.#isReminding = true
    const { config, cluster, clock } = this.#options
    const serverId = config.serverId as ServerId
    const nowMs = (): number => this.#houseTime.nowMs()
    const fault = this.#faults.reportBackground
    void remindWatchers({ cluster, clock, nowMs, serverId, fault }, this.#reminders.signal)
  }

  #newCards(): Cards | undefined {
    return createCards({
      ...this.#options,
      cluster: this.#readQueue.clusterOf('cards'),
      metrics: this.#metrics,
      mailLinks: this.#mailLinks,
      nowMs: () => this.#houseTime.nowMs(),
      fault: this.#faults.report,
    })
  }

  #newRevocations(): Revocations {
    const { config, cluster, clock } = this.#options
    return new Revocations({
      cluster,
      clock,
      tokens: this.#tokens,
      changed: () => this.#gateway.tend(),
      keepOperatorToken: () =>
        keepOperatorToken(join(config.dataDir, operatorFile), this.#tokens, clock.nowMs()),
      fault: this.#faults.report,
    })
  }

  #newHttp(page: Pages): Http {
    const { config, cluster, clock, metrics: registry, orderDesk, webhookSecretOf } = this.#options
    const shared = {
      config,
      clock,
      tokens: this.#tokens,
      admission: this.#admission,
      metrics: this.#metrics,
    }
    const readMailer = () => this.#mailer
    const readCards = () => this.#cards
    const { buildPayUrl } = this.#mailLinks
    return new Http({
      ...shared,
      following: this.#following,
      clusterFor: ({ key, network }) => this.#readQueue.clusterOf(network ?? key),
      get buildPayUrl() {
        return readCards() && buildPayUrl
      },
      page,
      routes: routes({
        ...shared,
        cluster: this.#clusterOfClients,
        registry,
        intents: this.#intents,
        sitePoster: this.#options.sitePoster,
        webDir: this.#options.webDir,
        catalogues: this.#catalogues,
        notifications: this.#options.notifications,
        logger: this.#options.logger,
        get mailer() {
          return readMailer()
        },
        mailLinks: this.#mailLinks,
        get cards() {
          return readCards()
        },
        setup: this.#options.setup,
        beforeUpgrade: this.#options.beforeUpgrade,
        readRenewalProblem: this.#options.readRenewalProblem,
        readAuctionTime: () => this.#houseTime.nowMs(),
        emailSignIn: this.#emailSignIn,
        arrivals: this.#arrivals,
        exportPace: this.#exportPace,
        watchersOf: (auctionId) => this.#watchers.of(auctionId),
        searchLogs: this.#options.searchLogs,
        openBackup: this.#options.openBackup,
        readBackupHealth: this.#options.readBackupHealth,
        faults: this.#faults,
        drill: this.#options.drill,
        backlog: this.#backlog,
        isDraining: () => this.#isDraining,
        revoked: () => this.#revocations.look(),
        ...(webhookSecretOf === undefined ? {} : { webhookSecretOf }),
        ...(orderDesk === undefined ? {} : { orderDesk }),
        dueAt: (auctionId, atMs) => {
          const groupId = cluster.groupOf(auctionId)
          this.#groups.find((group) => group.groupId === groupId)?.dueAt(atMs)
        },
      }),
    })
  }

  #follow(group: GroupDuties): () => void {
    const { cluster, logger } = this.#options
    return cluster.subscribe(
      group.groupId,
      (batch) => {
        this.#metrics.events.add(batch.events.length)
        this.#faults.deliver(() => {
          this.#fanOut.deliver(batch)
          this.#streams.deliver(batch)
          this.#books.deliver(batch)
          this.#catalogues.deliver(batch)
          this.#topics.deliver(batch)
          this.#corrections.deliver(batch)
        })
        this.#arrivals.fed(batch.groupId, batch.events)
        group.observe(batch)
      },
      (gap) => {
        logger.warn('feed_gap', { ...gap, sockets: this.#gateway.sessionCount })
        this.#resetDelivery([group.groupId])
        group.missed()
      },
    )
  }

  /** Events and private frames may be missing, so all sockets are closed and their clients resume. */
  #resetDelivery(groups: readonly GroupId[]): void {
    this.#gateway.closeAll(1012)
    this.#catalogues.clear()
    for (const groupId of groups) this.#books.missed(groupId)
  }

  #tend(): void {
    const { clock, config } = this.#options
    this.#gateway.tend()
    this.#books.tend()
    this.#cancelTending = clock.setTimer(Math.max(tendMsMin, config.heartbeatMs / 4), () => this.#tend())
  }

  /**
   * Handles a subscription's failed read. The frame gets an error, or the session is closed if the frame was
   * already answered.
   */
  readonly #readFailed = (session: SocketSession, replyTo: FrameId | undefined, error: unknown): void => {
    const code = clusterFault(error)
    if (code === undefined) this.#faults.report(error, 'subscribe')
    if (replyTo === undefined) session.close(1011)
    else {
      const message = 'it could not be read; subscribe again'
      refuse(session, replyTo, { code: code ?? 'internal', message })
    }
  }

  // ── The end ────────────────────────────────────────────────────────────────────────────────────────

  #drainOnce(graceMs: number): Promise<void> {
    this.#draining ??= this.#drain(graceMs)
    return this.#draining
  }

  async #drain(graceMs: number): Promise<void> {
    const gateway = this.#gateway
    this.#isDraining = true
    this.#http.isDraining = true
    this.#options.logger.info('server_draining', { graceMs, sockets: gateway.sessionCount })
    gateway.announceDrain(graceMs)
    const released = this.#hasSuccessor().then((isThere) => (isThere ? this.#release() : undefined))
    await gateway.untilEmpty(graceMs)
    await released
    this.#listener?.edge.stopListening()
    this.#isEnding = true
    await Promise.all([this.#bids.untilZero(closeGraceMs), this.#http.untilIdle(closeGraceMs)])
    gateway.closeAll(1012)
    await gateway.untilEmpty(closeGraceMs)
  }

  async #close(): Promise<void> {
    const { url } = this
    await this.#drainOnce(0)
    if (!this.#hasReleased) await this.#release()
    for (const end of this.#endFeeds) end()
    this.#cancelTending()
    this.#watchers.stop()
    this.#erasures.stop()
    this.#intents.stop()
    this.#siteWebhooks.stop()
    this.#cards?.link.close()
    this.#endTokenKeys()
    this.#revocations.close()
    this.#emailSignIn.close()
    if (this.#options.mailer === undefined) await this.#mailer?.close()
    this.#listener?.close()
    this.#options.logger.info('server_closed', { url })
  }

  async #release(): Promise<void> {
    this.#hasReleased = true
    this.#reminders.abort()
    await Promise.all(this.#groups.map((group) => group.release()))
  }

  /** Whether another live server can take over this server's auctions. */
  async #hasSuccessor(): Promise<boolean> {
    const { cluster, config } = this.#options
    try {
      const all = await Promise.all(cluster.groups.map((groupId) => cluster.read(reads.owners, { groupId })))
      return all.every(({ servers }) =>
        servers.some(({ serverId, standing }) => standing === 'live' && serverId !== config.serverId),
      )
    } catch (error) {
      if (error instanceof ClusterError) return false
      throw error
    }
  }
}
