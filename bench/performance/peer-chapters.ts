/** The performance page's comparisons with other software. */
import { maxBy } from 'es-toolkit'
import { z } from 'zod'
import { burstBatching } from '../peers/broadcasts.ts'
import {
  compare,
  count,
  defineChapter,
  distinct,
  format,
  formatMeasured,
  formatRounds,
  formatTime,
  rounds,
} from './chapter.ts'

const commitSample = z.object({
  name: z.string(),
  inFlight: count,
  perSecond: count,
  p50Ms: count,
  p99Ms: count,
})

function compareWithEtcd(samples: readonly z.infer<typeof commitSample>[]): string {
  const own = samples.findLast(({ name }) => name.endsWith('auctions'))
  const etcd = samples.findLast(({ name }) => name === 'etcd')
  if (own === undefined || etcd === undefined) return ''
  return ` With ${own.inFlight} in flight on ${own.name}, Martillo has ${formatMeasured(own.perSecond / etcd.perSecond)} times the rate of etcd.`
}

/** A delay of 0 means that nobody watched. */
const formatDelay = (ms: number | null): string => (ms === null || ms === 0 ? '–' : formatTime(ms))

export const commitFigures = z.object({
  ...rounds,
  bids: count.optional(),
  peerVersions: z.array(z.string()).default([]),
  samples: z.array(commitSample),
})

export const commit = defineChapter(commitFigures, (run) => ({
  title: 'Durable bids',
  text: `Bids arrive over WebSockets and are synced to three disks. The prototype is the same path without auction rules, elections or state.${run.peerVersions.map((peer) => ` The peer is ${peer} on three nodes, which takes puts of 100 bytes from its own Go client.`).join('')}
In each round, each system is started, warmed up and measured alone.${compareWithEtcd(run.samples)}

Each cell gives bids per second, then the median and p99 response time in ms. ${formatRounds(run)}${run.bids === undefined ? '' : ` Under the highest load, a round lasts for at least ${format(run.bids)} bids.`}`,
  comparison: compare(
    run.samples.map((one) => ({
      ...one,
      name: one.name.replace(/^(one auction|\d+ auctions)$/, 'Martillo, $1'),
    })),
    {
      title: 'Bids committed per second',
      loadName: 'in flight',
      load: ({ inFlight }) => inFlight,
      rate: ({ perSecond }) => perSecond,
      cell: (one) =>
        `${formatMeasured(one.perSecond)} (${formatMeasured(one.p50Ms)}, ${formatMeasured(one.p99Ms)})`,
    },
  ),
}))

export const fanoutFigures = z.object({
  ...rounds,
  steadyPerSecond: count,
  samples: z.array(
    z.object({
      name: z.string(),
      watchers: count,
      deliveriesPerSecond: count,
      deliveryP99Ms: count,
      bidP50Ms: count.nullable(),
      bidP99Ms: count.nullable(),
      steadyDeliveryP50Ms: count,
    }),
  ),
})

function compareWithSocketIo({ samples }: z.infer<typeof fanoutFigures>): string[] {
  return samples.flatMap(({ deliveriesPerSecond, name, watchers }) => {
    const peer = samples.find((one) => one.name === 'Socket.IO' && one.watchers === watchers)
    if (name !== 'martillo' || peer === undefined) return []

    const ratio = deliveriesPerSecond / peer.deliveriesPerSecond
    const verdict = ratio < 1 ? ' **It is slower there.**' : ''
    return `With ${format(watchers)} watchers, Martillo makes ${formatMeasured(ratio)} times as many deliveries as Socket.IO.${verdict}`
  })
}

export const fanout = defineChapter(fanoutFigures, (run) => {
  const samples = run.samples.map((one) => ({ ...one, name: one.name.replace('martillo', 'Martillo') }))
  const chart = compare(samples, {
    title: 'Events delivered per second',
    loadName: 'watchers',
    load: ({ watchers }) => watchers,
    rate: ({ deliveriesPerSecond }) => deliveriesPerSecond,
    cell: ({ deliveriesPerSecond }) => formatMeasured(deliveriesPerSecond),
  })

  return {
    title: 'Watchers of one auction',
    text: `Under full load, bids come in groups of 64, and each group waits for the responses to the previous one. The steady load is ${run.steadyPerSecond} bids per second.
The delivery delay runs from sending a bid until a watcher has its event. Watchers send heartbeats, as the JavaScript client does.
They ask for [bursts](websocket.md#bursts), except for the older clients, which get each event in a frame of its own.

The peers only publish: they have no auction rules, disks or cluster, and send the events of ${burstBatching.batchMs} ms as one frame of the same compact form.
They hold each response until that frame is due, which limits how often they write. Martillo itself runs on uWebSockets.js, so a higher rate here does not make it faster than that library.

${[...compareWithSocketIo(run), formatRounds(run)].join(' ')}`,
    comparison: {
      ...chart,
      heads: [
        'Watchers',
        'System',
        'Full load: deliveries per second',
        'Full load: delivery delay, p99',
        'Steady: response, median; p99',
        'Steady: delivery delay, median',
      ],
      rows: samples.map((one) => [
        format(one.watchers),
        one.name,
        formatMeasured(one.deliveriesPerSecond),
        formatDelay(one.deliveryP99Ms),
        `${formatDelay(one.bidP50Ms)}; ${formatDelay(one.bidP99Ms)}`,
        formatDelay(one.steadyDeliveryP50Ms),
      ]),
    },
  }
})

const stackSample = z.object({
  name: z.string(),
  workload: z.string(),
  perSecond: count,
  acceptedPerSecond: count,
  batchMs: count.optional(),
  deliveryP99Ms: count,
  p50Ms: count,
  p99Ms: count,
  cpuMicros: count,
})

/** Lists Martillo's rates as multiples of the other stack's best, and each figure in which it is worse. */
function describeStackResults(samples: readonly z.infer<typeof stackSample>[]): string {
  const lines = samples.flatMap((own) => {
    const [software, nodes] = own.name.split(', ')
    const others = samples.filter(
      ({ name, workload }) => name === `PostgreSQL, ${nodes}` && workload === own.workload,
    )
    const other = maxBy(others, ({ perSecond }) => perSecond)
    if (software !== 'Martillo' || other === undefined) return []

    const losses = [
      own.perSecond < other.perSecond && 'rate',
      others.some(({ p50Ms }) => own.p50Ms > p50Ms) && 'median response time',
      others.some(({ p99Ms }) => own.p99Ms > p99Ms) && 'p99',
      others.some(({ deliveryP99Ms }) => own.deliveryP99Ms > deliveryP99Ms) && 'delivery delay',
      own.cpuMicros > other.cpuMicros && 'CPU per bid',
    ].filter((loss) => loss !== false)
    const verdict = losses.length > 0 ? ` It loses on ${new Intl.ListFormat('en-GB').format(losses)}.` : ''
    const acceptedMax = Math.max(...others.map(({ acceptedPerSecond }) => acceptedPerSecond))
    return `* ${own.workload}, ${nodes}: Martillo answers ${formatMeasured(own.perSecond / other.perSecond)} times as many bids, and accepts ${formatMeasured(own.acceptedPerSecond / acceptedMax)} times as many.${verdict}`
  })
  return lines.join('\n')
}

export const stack = defineChapter(
  z.object({ ...rounds, inFlight: count, poolSize: count, samples: z.array(stackSample) }),
  ({ inFlight, poolSize, samples, ...run }) => {
    const workloads = distinct(samples.map(({ workload }) => workload))
    const names = distinct(samples.map(({ name }) => name))
    const findBestRate = (name: string, workload: string): number => {
      const own = samples.filter((one) => one.name === name && one.workload === workload)
      return Math.max(...own.map(({ perSecond }) => perSecond))
    }
    return {
      title: 'Compared with Socket.IO and PostgreSQL',
      text: `The other stack has one Socket.IO process, a pool of ${poolSize} connections and one prepared statement for each bid. It has no tokens, maximum bids, history for reconnecting or ledger.
It batches its broadcasts, and each ratio below is against its better length of batch. On three nodes, both sides answer once two of three disks have the bid.

${describeStackResults(samples)}

There are ${inFlight} bids in flight. The delivery delay runs from sending a bid until a watcher has its event.
A pool reorders the bids on one lot, so more of them arrive too low, and PostgreSQL writes nothing for those. ${formatRounds(run)}`,
      comparison: {
        heads: [
          'Workload',
          'System',
          'Answered per second',
          'Accepted per second',
          'Response, p99',
          'Delivery delay, p99',
        ],
        rows: samples.map((one) => [
          one.workload,
          one.batchMs === undefined ? one.name : `${one.name}, batches of ${one.batchMs} ms`,
          formatMeasured(one.perSecond),
          formatMeasured(one.acceptedPerSecond),
          formatTime(one.p99Ms),
          formatDelay(one.deliveryP99Ms),
        ]),
        picture: {
          title: 'Bids answered per second',
          placeName: 'workload',
          places: workloads,
          series: names.map((name) => ({
            name,
            values: workloads.map((workload) => findBestRate(name, workload)),
          })),
        },
      },
    }
  },
)
