/**
 * Chaos test: places ten thousand sealed bids, and scans everything that others can see for leaks.
 *
 * It runs one auction of each sealed format in an otherwise idle deployment. It scans all sessions' frames,
 * public pages, the feed, the outbox, webhooks, logs and metrics. Until the close, a bid must change nothing
 * except its bidder's own responses.
 *
 * To prove that the scan works, it must find the amounts after the close, and a planted amount in places that
 * never have any. Source: docs/internals/spec.md SEALED2, SECRET1.
 */
import { type Codec, jsonCodec, type Session } from '../../clients/core/index.ts'
import type { AuctionId, GroupId, ServerId } from '../../protocol/ids.ts'
import { type RemoteCluster, reads } from '../../state-cluster/index.ts'
import { openSession, transport } from '../support/bidder.ts'
import { msgpackCodec } from '../support/msgpack-codec.ts'
import { healthHeaders, until } from '../support/processes.ts'
import { openLink } from './cluster-link.ts'
import { type Drill, type DrillOptions, type DrillReport, play, type Scene } from './drill.ts'
import { pause } from './load.ts'
import { Secrets } from './secrets.ts'
import { whole } from './with-monitors.ts'

/** Bids per bidder and auction. A multi-unit auction allows 32 at a time. */
const bidsOfOne = 28
const formats = { sealed: {}, vickrey: {}, multi_unit: { formatTerms: { quantity: 100 } } }
const bidsDefault = 10_000
const groupId = 0 as GroupId
const quietMs = 1_000
const patienceMs = 120_000
/** Selects the metrics that a sealed bid must not change. Request counters may change. */
const isOfBids = (sample: string): boolean =>
  /^martillo_\w*(bid|auction|event|notification|outbox)/.test(sample)

interface Room {
  readonly scene: Scene
  readonly secrets: Secrets
  readonly link: RemoteCluster
  /** The auctions, once there are any. */
  readonly ids: AuctionId[]
  /** The bidders' ids, once all have registered. */
  readonly bidders: string[]
  readonly sessions: Session[]
  /** The distinct responses to bids per auction, without the bidder's own data. There must be only one. */
  readonly answers: Map<string, Set<string>>
}

/** Whether a text names an auction or a bidder. */
const names = ({ bidders, ids }: Room, text: string): boolean =>
  [...ids, ...bidders].some((id) => text.includes(id))

/** A session whose every frame is scanned as it comes from the socket. */
async function listen(room: Room, at: number, token: string, reader?: string): Promise<Session> {
  const urls = room.scene.cluster.serverUrls
  const codec = at % 2 === 0 ? 'json' : 'msgpack'
  const session = openSession(urls[(at >> 1) % urls.length] as string, token, codec, {
    transport: {
      open: (url, subprotocols, handlers) =>
        transport.open(url, subprotocols, {
          onOpen: (subprotocol) => handlers.onOpen(subprotocol),
          onClose: (code, reason) => handlers.onClose(code, reason),
          onMessage: (data) => {
            hear(room, codec === 'json' ? jsonCodec : msgpackCodec, data, reader)
            handlers.onMessage(data)
          },
        }),
    },
  })
  room.sessions.push(session)
  await session.opened()
  return session
}

function hear(room: Room, codec: Codec, data: string | Uint8Array, reader: string | undefined): void {
  const { answers, secrets } = room
  const frame = codec.decode(data)
  const text = JSON.stringify(frame)
  secrets.look('frames', text, reader)
  if (secrets.isOpen || frame === undefined) return
  if (!('replyTo' in frame) && frame.type !== 'hello' && names(room, text)) secrets.leak('frames', text)
  if (frame.type !== 'bid_accepted') return
  const { askingBid, auctionId, price, seq } = frame
  answers
    .getOrInsertComputed(auctionId, () => new Set())
    .add(`price ${price}, asking bid ${askingBid}, seq ${seq}`)
}

/** Fetches the pages that the public and the operator can read. */
async function pagesOf({ ids, scene }: Room): Promise<readonly string[]> {
  const { cluster } = scene
  const open = ids.flatMap((id) => [`/auctions/${id}`, `/auctions/${id}/bids`, `/streams/auction/${id}`])
  const pages: string[] = []
  for (const url of cluster.serverUrls)
    for (const path of [...open, '/auctions?status=open', '/streams/sales', '/streams/house']) {
      const headers = { authorization: `Bearer ${cluster.operatorToken()}` }
      pages.push(await (await fetch(url + path, path.startsWith('/streams/') ? { headers } : {})).text())
    }
  return pages
}

async function metricsOf({ cluster }: Scene): Promise<ReadonlyMap<string, string>> {
  const metrics = new Map<string, string>()
  for (const { healthUrl, name, url } of cluster.all) {
    // The queue is not a Martillo process.
    if (name === 'queue') continue
    const headers =
      healthUrl === undefined ? { authorization: `Bearer ${cluster.operatorToken()}` } : healthHeaders
    const response = await fetch(`${healthUrl ?? url}/metrics`, { headers })
    if (!response.ok) throw new Error(`${name} gives no metrics: ${response.status}`)
    metrics.set(name, await response.text())
  }
  return metrics
}

const samplesOfBids = (metrics: ReadonlyMap<string, string>): readonly string[] =>
  [...metrics].flatMap(([name, text]) =>
    text
      .split('\n')
      .filter(isOfBids)
      .map((sample) => `${name}: ${sample}`),
  )

async function outboxOf({ link, scene }: Room): Promise<readonly object[]> {
  const pages = await Promise.all(
    scene.cluster.servers.map(({ name }) =>
      link.read(reads.outbox, { groupId, serverId: name as ServerId, after: 0, limit: 1_000 }),
    ),
  )
  return pages.flat()
}

/** Waits until nothing is published any more. */
async function untilQuiet(room: Room): Promise<void> {
  const posts = (): number => room.scene.load.webhooks?.posts.length ?? 0
  let seen = -1
  const isQuiet = async (): Promise<boolean> => {
    const isSame = seen === posts()
    seen = posts()
    if (isSame && (await outboxOf(room)).length === 0) return true
    await pause(quietMs)
    return false
  }
  await until('nothing waits to be published', isQuiet, patienceMs)
}

/** Each bidder's session, by id. All of them watch all auctions. */
type Bidders = ReadonlyMap<string, Session>

async function gather(room: Room, count: number): Promise<Bidders> {
  const { ids, scene } = room
  const { cluster, load } = scene
  for (const [format, own] of Object.entries(formats)) {
    const terms = { title: `In a ${format} way`, openingBid: 100, durationMs: 36_000_000 }
    ids.push((await load.operator.createAuction({ format, tags: ['sealed'], ...terms, ...own })).id)
  }
  const bidders = new Map<string, Session>()
  const endpoint = load.webhooks?.url
  const join = async (at: number): Promise<void> => {
    const buyer = { name: `Bidder ${at}`, interests: ['sealed'], ...(endpoint !== undefined && { endpoint }) }
    const { id, token } = await load.operator.registerBuyer(buyer)
    bidders.set(id, await listen(room, at, token, id))
  }
  for (let at = 0; at < count; at += 10)
    await Promise.all(Array.from({ length: Math.min(10, count - at) }, (_, offset) => join(at + offset)))
  // Somebody who never bids, and an operator, who may follow every stream.
  const { token } = await load.operator.registerBuyer({ name: 'Only looks', interests: ['sealed'] })
  await listen(room, 0, token)
  const operator = await listen(room, 3, cluster.operatorToken())
  const accounts = [...bidders.keys()].slice(0, 30).map((id) => `account/${id}`)
  const streams = ['sales', 'house', ...ids.map((id) => `auction/${id}`), ...accounts]
  const answered = new Set<string>()
  for (const stream of streams) operator.follow(stream, () => void answered.add(stream))
  for (const [at, session] of room.sessions.entries())
    for (const id of ids) session.watch(id, () => void answered.add(`${at} ${id}`))
  const isReady = (): boolean => answered.size === streams.length + room.sessions.length * ids.length
  await until('all watch and follow', isReady, patienceMs)
  room.bidders.push(...bidders.keys())
  return bidders
}

/** All bidders raise their bids concurrently, and some withdraw at the end. */
async function bidAll({ ids, scene, secrets }: Room, bidders: Bidders): Promise<void> {
  const { random } = scene
  let accepted = 0
  const bidOne = async ([bidder, session]: [string, Session]): Promise<void> => {
    for (let round = 0; round < bidsOfOne && !scene.signal.aborted; round++)
      for (const [at, auctionId] of ids.entries()) {
        const units = at === ids.length - 1 ? { quantity: 1 + random.below(9) } : {}
        const outcome = await session.placeBid({ auctionId, amount: secrets.next(bidder), ...units })
        if (outcome.type !== 'bid_accepted') throw new Error(`${auctionId}: ${outcome.code}`)
        accepted += 1
        if (accepted % 1_000 === 0) scene.note(`${accepted} sealed bids`)
      }
    if (random.chance(0.1)) {
      await session.withdrawBid({ auctionId: ids[0] as AuctionId })
      scene.count('withdrawn')
    }
  }
  await Promise.all([...bidders].map(bidOne))
  scene.count('sealedBids', accepted)
}

/** Scans all sources for leaks while `work` runs. */
async function watched(room: Room, work: () => Promise<void>): Promise<void> {
  const { answers, ids, link, scene, secrets } = room
  const { cluster } = scene
  const before = await pagesOf(room)
  const samples = samplesOfBids(await metricsOf(scene))
  const logged = new Map(cluster.all.map((station) => [station, station.log.length]))
  let batches = 0
  const end = link.subscribe(groupId, (batch) => {
    const text = JSON.stringify(batch)
    batches += 1
    secrets.look('feed', text)

    // A bidder's own pages follow their bids through these keys, which name no auction.
    const rest = JSON.stringify({ ...batch, keys: batch.keys?.filter((key) => !/^(bids|person) /.test(key)) })
    if (!secrets.isOpen && (batch.hasOutboxEntries || names(room, rest))) secrets.leak('feed', text)
  })
  let isDone = false
  const working = work().finally(() => {
    isDone = true
  })
  working.catch(() => undefined)
  let scans = 0
  for (let isLast = false; !isLast; scans++) {
    // Once more after the last bid.
    isLast = isDone
    const pages = await pagesOf(room)
    for (const [at, page] of pages.entries()) {
      secrets.look('pages', page)
      if (page !== before[at])
        secrets.leak('pages', `${page.slice(0, 300)}, and before ${before[at]?.slice(0, 300)}`)
    }
    for (const entry of await outboxOf(room)) secrets.leak('outbox', JSON.stringify(entry))
    if (!isLast) await pause(200)
  }
  await working
  end()
  const metrics = await metricsOf(scene)
  for (const text of metrics.values()) secrets.look('metrics', text)
  const changed = samplesOfBids(metrics).filter((sample) => !samples.includes(sample))
  if (changed.length > 0) secrets.leak('metrics', changed.join())
  scene.count('metricsOfBids', samples.length)
  for (const [{ log, name }, from] of logged)
    for (const line of log.slice(from).split('\n')) {
      scene.count('logLines', +(line !== ''))
      secrets.look('logs', line)
      if (names(room, line)) secrets.leak('logs', `${name}: ${line}`)
    }
  for (const [id, same] of answers)
    if (same.size > 1) secrets.leak('answers', `${id}: ${[...same].slice(0, 3)}`)
  if (samples.length === 0 || answers.size !== ids.length) scene.missed.push('nothing was there to scan')
  scene.count('scans', scans)
  scene.count('feedBatches', batches)
}

/** Opens the bids, and checks that the scan now finds amounts in every source that may have them. */
async function opened(room: Room): Promise<void> {
  const { ids, link, scene, secrets } = room
  const { cluster, load } = scene
  secrets.isOpen = true
  const end = link.subscribe(groupId, (batch) => secrets.look('feed', JSON.stringify(batch)))
  // Pause the queue, so that the notifications stay in the outbox.
  cluster.queue?.pause()
  for (const id of ids) await load.operator.manage(id, 'close')
  for (const entry of await outboxOf(room)) secrets.look('outbox', JSON.stringify(entry))
  cluster.queue?.resume()
  for (const page of await pagesOf(room)) secrets.look('pages', page)
  // Logs and metrics never contain amounts, so plant one to test the scan.
  const planted = secrets.next('nobody')
  secrets.look('logs', `${cluster.servers[0]?.log}{"event":"planted","amount":${planted}}`)
  secrets.look('metrics', `${[...(await metricsOf(scene)).values()].join('\n')}planted ${planted}\n`)
  const places = ['frames', 'feed', 'outbox', 'pages', 'webhooks', 'logs', 'metrics']
  const isFound = (): boolean => places.every((where) => secrets.found.has(where))
  await until('the scan finds opened bids', isFound, patienceMs).catch(() => undefined)
  end()
  for (const where of places) {
    scene.count(`openedIn_${where}`, secrets.found.get(where) ?? 0)
    if (!secrets.found.has(where))
      scene.missed.push(`the scan found no opened bid in the ${where}: it is blind`)
  }
}

async function keepSecrets(scene: Scene, bids: number): Promise<void> {
  const { cluster, load } = scene
  // End all other activity, so that any change from here on is caused by a sealed bid.
  await load.closeAll()
  const link = await openLink(cluster.nodes, 'sealed-drill')
  const secrets = new Secrets()
  const room: Room = { scene, secrets, link, ids: [], bidders: [], sessions: [], answers: new Map() }
  load.webhooks?.onBody((body) => {
    secrets.look('webhooks', body)
    // Notifications about the new auctions and registrations may arrive late, and are not leaks.
    const isNews = /NEW_AUCTION|MATCHING_AUCTIONS|WEBHOOK_CHALLENGE/.test(body)
    if (!secrets.isOpen && !isNews && names(room, body)) secrets.leak('webhooks', body)
  })
  try {
    const bidders = await gather(room, Math.ceil(bids / bidsOfOne / Object.keys(formats).length))
    await untilQuiet(room)
    scene.note(`${bidders.size} bidders begin`)
    await watched(room, () => bidAll(room, bidders))
    scene.count('leaks', secrets.leaks.length)
    scene.missed.push(...secrets.leaks.slice(0, 10))
    await opened(room)
  } finally {
    for (const session of room.sessions) session.close()
    await link.close()
  }
}

export async function playSealed(options: DrillOptions, bids: number): Promise<DrillReport> {
  const stage = {
    ...whole,
    name: 'sealed',
    bidders: 4,
    env: { MARTILLO_LOG_LEVEL: 'debug', MARTILLO_MONITOR_SILENCE_MS: '30000' },
    auctions: { count: 4, fromMs: 3_600_000, toMs: 3_600_001 },
  }
  return await play(stage, options, (scene) => keepSecrets(scene, bids))
}

export const sealed: Drill = {
  name: 'sealed',
  description: `${bidsDefault} sealed bids: nothing that others get tells of one, until the close`,
  run: (options) => playSealed(options, options.bids ?? bidsDefault),
}
