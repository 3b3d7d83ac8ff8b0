/**
 * Two runs that differ only in hidden amounts must look the same to everyone who has no right to those amounts. The requests
 * come from the registry of operations, so a new route is covered without a change here. `SECRECY_SEED` selects another run.
 */
import { expect, test } from 'vitest'
import { Random } from '../../../lib/runtime/random.ts'
import { httpBodies } from '../../../protocol/http/http-bodies.ts'
import { httpQueries } from '../../../protocol/http/http-queries.ts'
import { operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { observers, type Received, SecrecyRun, type Subject } from '../../testing/secrecy-run.ts'

const seed = Number(process.env['SECRECY_SEED'] ?? 1)
const registry: Readonly<Record<string, Operation>> = operations
const terms = { title: 'A clock', openingBid: 10_000, durationMs: 86_400_000 }

interface Scene {
  readonly run: SecrecyRun
  /** Makes the same choices in both runs. */
  readonly random: Random
  readonly sale: string
  readonly lots: Readonly<
    Record<'english' | 'reserved' | 'sealed' | 'vickrey' | 'absentee' | 'free' | 'unbid', string>
  >
  readonly auctions: readonly string[]
  /** Bidders see their ranks only. Its owner and operators may read the bids. */
  readonly ranked: string
  readonly secrets: readonly number[]
}

/** Hidden bids lie between `base` and `base` + 100,000, and reserves above all bids. Rivals stay below 200,000. */
async function arrange(run: SecrecyRun, base: number): Promise<Scene> {
  const secrets: number[] = []
  const hidden = new Random(seed + base)
  const secret = (plus = 0): number => {
    secrets.push(plus + base + 10 * hidden.below(10_000) + 7)
    return secrets.at(-1) as number
  }
  const make = async (subject: Subject, path: string, body: object) =>
    String((await run.arrange(subject, path, body))['id'])
  const sale = await make('sam', '/sales', {
    title: 'Clocks',
    auctioneers: ['abe'],
    deposit: { least: 1, multiple: 1 },
  })
  for (const bidderId of ['ann', 'bob'] as const) {
    await run.arrange(bidderId, `/sales/${sale}/paddle`, {})
    await run.arrange('sam', `/sales/${sale}/deposits`, {
      bidderId,
      kind: 'received',
      amount: 6_000_000,
      reference: bidderId,
    })
  }
  const lot = (number: string, own: object = {}) =>
    make('sam', `/sales/${sale}/lots`, { ...terms, lot: number, ...own })
  const lots = {
    english: await lot('1'),
    reserved: await lot('2', { reserve: secret(2_000_000) }),
    sealed: await lot('3', { format: 'sealed', reserve: secret(2_000_000) }),
    vickrey: await lot('4', { format: 'vickrey' }),
    absentee: await lot('5', { opensAt: run.clock.nowMs() + 86_400_000 }),
    free: await lot('6'),
    unbid: await lot('7', { reserve: secret(2_000_000) }),
  }
  const auction = (own: object) => make('owen', '/auctions', { ...terms, ...own })
  const rising = [
    await auction({ reserve: secret(2_000_000), reserveVisibility: 'hidden' }),
    await auction({ format: 'multi_unit', formatTerms: { quantity: 5 } }),
  ]
  const falling = [
    await auction({ format: 'reverse', openingBid: 5_000_000 }),
    await auction({ format: 'reverse', openingBid: 5_000_000, formatTerms: { visibility: 'rank' } }),
  ]
  const auctions = [...Object.values(lots), ...rising, ...falling]
  for (const auctionId of auctions.filter((id) => id !== lots.free && id !== lots.unbid)) {
    await run.arrange('ann', '/bids', { auctionId, amount: secret() })
    await run.arrange('bob', '/bids', { auctionId, amount: falling.includes(auctionId) ? 4_000_000 : 20_000 })
  }
  return { run, random: new Random(seed), sale, lots, auctions, ranked: falling[1] as string, secrets }
}

/** The observers whose role may call the operation, and who have no right to what the path names. */
function listCallers({ ranked }: Scene, { allow }: Operation, path: string): Subject[] {
  const isForOperators = path.includes(ranked) || path.includes('owen')
  return Object.entries(observers)
    .filter(
      ([, role]) => (allow?.some((one) => one === role) ?? true) && !(isForOperators && role === 'operator'),
    )
    .map(([subject]) => subject as Subject)
}

/** Every path of an operation, with each id of the scene that fits it. */
function listPaths({ auctions, sale }: Scene, { parts, path }: Operation): string[] {
  const isOfAuction = /^\/(auctions?|share)\//.test(path)
  const others = [sale, 'ann', 'owen', 'house']
  const isOfAnything = /^\/(streams|ledger)\//.test(path)
  const ids = path.startsWith('/sales')
    ? [sale]
    : isOfAuction
      ? auctions
      : isOfAnything
        ? [...auctions, ...others]
        : ['ann']
  const values: Readonly<Record<string, readonly string[]>> = { id: ids, ...parts }
  return path
    .split('/')
    .slice(1)
    .reduce(
      (paths, part) => {
        const choices = part.startsWith(':') ? (values[part.slice(1)] ?? ['0']) : [part]
        return paths.flatMap((start) => choices.map((choice) => `${start}/${choice}`))
      },
      [''],
    )
}

async function readEverything(scene: Scene): Promise<void> {
  const { groups } = await scene.run.arrange('operator', '/ledger')
  const [{ size }] = groups as [{ size: number }]
  const parameters: Record<string, readonly (string | number)[]> = {
    lot: ['', 1, 3, 5],
    seq: [2, 3],
    size: [size],
    limit: [500],
  }
  for (const operation of Object.values(registry)) {
    if (operation.method !== 'GET' || operation.status === 101) continue
    const names = operation.query ? Object.keys(httpQueries[operation.query].shape) : []
    const queries = names.reduce(
      (all, name) =>
        parameters[name]?.flatMap((value) => all.map((start) => `${start}&${name}=${value}`)) ?? all,
      ['?'],
    )
    for (const path of listPaths(scene, operation))
      for (const query of queries)
        for (const subject of listCallers(scene, operation, path))
          await scene.run.observe(subject, 'GET', path + query)
  }
}

/** The staff set limits and deposits around the hidden amounts, and watch what is refused. */
async function probeLimits({ lots, random, run, sale }: Scene): Promise<void> {
  const act = (lot: string, what: string, body: object = {}) =>
    run.observe(random.pick(['sam', 'abe', 'operator'] as const), 'POST', `/auctions/${lot}/${what}`, body)
  const setLimit = (limit: number | null = null) =>
    run.observe('sam', 'POST', `/sales/${sale}/paddles`, { bidderId: 'ann', status: 'approved', limit })
  for (let round = 1; round <= 6; round++) {
    await setLimit()
    for (const kind of ['refunded', 'received'])
      await run.observe('sam', 'POST', `/sales/${sale}/deposits`, {
        bidderId: 'ann',
        kind,
        amount: 900_000 * round,
        reference: kind + round,
      })
    await setLimit(1_000_000 * round - random.below(500_000))
    for (const lot of [lots.english, lots.sealed, lots.free])
      await act(lot, 'floor-bid', { paddle: 1, amount: 150_000 * round + random.below(10_000) })
    await act(lots.english, 'floor-bid', { paddle: 2, amount: 25_000 * (round + 1) })
    for (const what of ['retract-bid', 'close', 'reopen']) await act(lots.english, what)
    await act(lots.free, 'retract-bid')
  }
  await setLimit(500_000 + random.below(200_000))
  await act(lots.absentee, 'open')
}

/** An auctioneer names amounts below, between and above the reserves of the two runs, in every field that is compared with one. */
async function probeReserves({ lots, run, sale }: Scene): Promise<void> {
  for (const id of [lots.reserved, lots.sealed, lots.unbid])
    for (const guess of [1_000_000, 1_500_000, 2_600_000, 4_000_000]) {
      const lot = id.split(':')[1]
      for (const changes of [
        { reserve: guess },
        { buyNow: guess },
        { format: 'sealed', openingBid: guess },
      ]) {
        await run.observe('abe', 'PATCH', `/auctions/${id}`, { ...changes, reason: 'A guess' })
        await run.observe('abe', 'POST', `/sales/${sale}/lots/batch`, {
          lots: [{ lot, ...changes }],
          dryRun: true,
        })
      }
      // Only the first two prices are tested against the reserve.
      await run.observe('abe', 'POST', `/auctions/${id}/paper-result`, { paddle: 2, amount: guess })
    }
}

/** The staff correct every lot and the conditions, and the leader withdraws a maximum whose size differs between the runs. */
async function correctEverything({ lots, run, sale }: Scene): Promise<void> {
  const reason = 'Corrected'
  for (const lot of Object.values(lots))
    await run.observe('sam', 'PATCH', `/auctions/${lot}`, { item: { description: 'Repaired' }, reason })
  await run.observe('sam', 'PATCH', `/sales/${sale}`, { conditions: 'Pay at once', reason })
  await run.arrange('ann', `/auctions/${lots.reserved}/withdraw-bid`, {})
}

/** Calls every write on auctions and sales, with a body made from the field names of its schema. */
async function writeEverything(scene: Scene): Promise<void> {
  const { auctions, lots, random, run } = scene
  const writes = Object.values(registry).filter(
    ({ method, path }) => method !== 'GET' && /^\/(auction|sale|bid)/.test(path),
  )
  const endsAuction = ({ path }: Operation): boolean => /\/(close|cancel)$/.test(path)
  // A rival's bid that passes a maximum reveals it, and so does a close of sealed bids: both are the rules of an auction.
  const bidOn = auctions.slice(0, -2)
  const mayClose = (path: string): boolean => [lots.english, lots.absentee].some((id) => path.includes(id))
  for (const operation of writes.sort((x, y) => Number(endsAuction(x)) - Number(endsAuction(y))))
    for (const path of listPaths(scene, operation)) {
      if (path.endsWith('/close') && !mayClose(path)) continue
      const fields: Record<string, unknown> = {
        ...terms,
        lot: '9',
        bidderId: 'ann',
        status: 'approved',
        reference: 'last',
        text: 'Going',
        byMs: 1_000,
        auctionId: random.pick(bidOn),
        amount: 30_000 + random.below(150_000),
        paddle: 1 + random.below(2),
        kind: path.endsWith('/deposits') ? 'refunded' : path.endsWith('/announce') ? 'note' : undefined,
      }
      const names = operation.body && Object.keys(httpBodies[operation.body].shape)
      const body = names && Object.fromEntries(names.map((name) => [name, fields[name]]))
      await run.observe(random.pick(listCallers(scene, operation, path)), operation.method, path, body)
    }
}

/** Connects every observer to every auction. The returned function adds their frames to the transcript. */
async function watchEverything({ auctions, ranked, run, sale }: Scene): Promise<() => Promise<void>> {
  const last = String((await run.arrange('owen', '/auctions', terms))['id'])
  const clients = new Map<string, Awaited<ReturnType<SecrecyRun['connect']>>>()
  for (const subject of Object.keys(observers) as Subject[]) {
    const client = await run.connect(subject)
    for (const auctionId of [...auctions, last])
      if (subject !== 'operator' || auctionId !== ranked) await client.ask({ type: 'subscribe', auctionId })
    for (const stream of [
      `sale/${sale}`,
      'sales',
      'account/ann',
      ...(subject === 'operator' ? [] : ['account/owen']),
    ])
      await client.ask({ type: 'subscribe_stream', stream })
    clients.set(subject, client)
  }
  return async () => {
    await run.arrange('owen', `/auctions/${last}/cancel`, {})
    for (const [subject, client] of clients) {
      await client.find(({ auctionId, type }) => type === 'auction_cancelled' && auctionId === last)
      const frames = client.frames.filter((frame) =>
        ['auctionId', 'replyTo', 'stream'].some((name) => name in frame),
      )
      const texts = frames.map((frame) => normalize(JSON.stringify(frame))).sort()
      run.transcript.push(...texts.map((text) => ({ label: `${subject}: frame`, status: 101, text })))
    }
  }
}

/**
 * Decodes receipts, so that their contents are compared, and blanks hashes and signatures. The ledger commits to the hidden
 * amounts, so its salted hashes must differ between the runs, and so must the signatures over them.
 */
function normalize(text: string): string {
  return text
    .replace(/(?:extra|martillo\/terms) ([\w+/=]+)/g, (_, encoded: string) =>
      Buffer.from(encoded, 'base64').toString(),
    )
    .replace(/[\w+/]{43,}=*/g, 'HASH')
}

/** Staff may read the reserves that they set. Everything else in these responses is still compared. */
function withoutOwnReserve({ label, text }: Received): string {
  // Reserves are the only amounts of $20,000 or more.
  if (/^(operator|sam): GET .*\/auctioneers-book\?/.test(label))
    return text.replace(/\$2\d,\d{3}\.\d\d/g, 'RESERVE')
  const isOwn =
    /^(operator: GET \/\w+\/[^/]+|sam: GET \/(sales\/\w+|auctions\/\w+:\w+))\/(terms|catalogue|desk)\?/
  return isOwn.test(label) ? text.replace(/"reserve":\d+/g, '"reserve":0') : text
}

async function play(base: number): Promise<{ transcript: Received[]; leaks: string[] }> {
  const run = new SecrecyRun()
  try {
    await run.start()
    const scene = await arrange(run, base)
    const recordFrames = await watchEverything(scene)
    // A new amount while the observers follow the streams.
    await run.arrange('ann', '/bids', { auctionId: scene.ranked, amount: base - 50_000 })
    await probeReserves(scene)
    await probeLimits(scene)
    await correctEverything(scene)
    await readEverything(scene)
    await writeEverything(scene)
    await recordFrames()
    const transcript = run.transcript.map((one) => ({ ...one, text: normalize(withoutOwnReserve(one)) }))
    const amounts = new RegExp(`(?<![\\w.])(${scene.secrets.join('|')})(?!\\w)`)
    const texts = [...transcript.map(({ label, text }) => `${label} ${text}`), ...run.sideChannels]
    return { transcript, leaks: texts.filter((text) => amounts.test(text)) }
  } finally {
    await run.stop()
  }
}

/**
 * Responses that count heartbeats or report the lag of background work, which run on real timers. They may differ between any two
 * runs, but are still searched.
 */
const isVolatile = ({ label }: Received): boolean => /GET \/(metrics|house\/servers)/.test(label)

test('SECRET1, SEALED2, PADDLE10 and PERMIT8 hidden amounts change nothing that others receive', {
  timeout: 300_000,
}, async () => {
  const low = await play(300_000)
  const high = await play(800_000)
  const differing = low.transcript.flatMap((one, at) => {
    const other = high.transcript[at]
    const isSame = isVolatile(one) || (one.status === other?.status && one.text === other.text)
    return isSame ? [] : [{ low: one, high: other }]
  })
  expect(differing.slice(0, 3), `seed ${seed}: ${differing.length} responses differ`).toEqual([])
  expect([...low.leaks, ...high.leaks]).toEqual([])
  expect(high.transcript).toHaveLength(low.transcript.length)
  // Equal refusals would prove nothing.
  expect(
    low.transcript.filter(
      ({ label, status }) => status === 429 || (status >= 500 && !label.includes('after-sale')),
    ),
  ).toEqual([])
  for (const part of [
    '/paddles?',
    '/audit/',
    '/receipt?',
    '/versions?',
    '/conditions?',
    '/exports/',
    '/floor-bid',
    '/retract-bid',
    '/reopen',
    '/open',
  ])
    expect(
      low.transcript.some(({ label, status }) => label.includes(part) && status < 300),
      part,
    ).toBe(true)
})
