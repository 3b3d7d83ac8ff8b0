/**
 * Generates the options of a run from its seed: cluster size, workload, faults and their rates.
 *
 * The options depend only on the seed and the request, and are printed before the run starts. Changing the
 * order of the random choices changes every seed's run.
 */
import type { Random } from '../../lib/runtime/random.ts'

/** Kinds of faults, each drawn with its own rate; `--fault NAME` leaves only the named ones on. */
export const faultNames = [
  'crash',
  'blackout',
  'pause',
  'partition',
  'loss',
  'duplication',
  'delay',
  'clock',
  'diskStall',
  'diskFull',
  'diskFail',
  'snapshotCrash',
  'voteCrash',
  'bitFlip',
  'tornWrite',
  'serverCrash',
  'serverPause',
  'doppelganger',
  'monitorCrash',
  'monitorPause',
  'members',
  'nodeStop',
  'serverStop',
  'reset',
  'folderLost',
  'dataLost',
  'oldCopy',
  'bug',
] as const
export type FaultName = (typeof faultNames)[number]

const hourMs = 3_600_000

export interface SimOptions {
  readonly seed: number
  readonly minutes: number
  /** The number of founding nodes. If it is 1, more nodes join immediately. */
  readonly nodes: number
  /** Raft groups, on the same nodes. */
  readonly groups: number
  readonly servers: number
  /** 0: the auctions of a dead server wait until it is back. */
  readonly monitors: number
  readonly bidders: number
  /** Buyers who register at the start of the run, in addition to the bidders. */
  readonly buyers: number
  /** Bids per virtual second, on average. */
  readonly bidsPerSecond: number
  /** Linearizable reads per virtual second, on average. */
  readonly readsPerSecond: number
  /** Bursts of simultaneous bids per virtual minute, on average. */
  readonly rushesPerMinute: number
  /** Pauses, closes and the like per virtual minute, on average. */
  readonly managesPerMinute: number
  /** Edits of auctions and lots. */
  readonly editsPerMinute: number
  /** Changes of deployment-wide settings per virtual minute, on average. */
  readonly configuresPerMinute: number
  /** New auctions per virtual minute, on average. */
  readonly auctionsPerMinute: number
  /** The auction formats to use. Default: all. */
  readonly formats?: readonly string[]
  /** Whether some auctions are lots in sales, with an auctioneer and bidder limits. */
  readonly holdsSales: boolean
  /** Commands of traders per virtual second, on average; 0: there is no exchange. */
  readonly ordersPerSecond: number
  /**
   * Whether the deployment starts as if upgraded, with the features above the floor off until the operator enables
   * it.
   */
  readonly isUpgraded: boolean
  /** The duration of most auctions. */
  readonly durationMs: readonly [least: number, most: number]
  readonly network: {
    /** The usual one-way latency. */
    readonly delayMs: readonly [least: number, most: number]
    /** Chance that a message between nodes takes far longer. */
    readonly spikes: number
    readonly spikeMs: number
    /** Chances that a message between nodes is lost, or arrives twice. */
    readonly loss: number
    readonly duplication: number
    /** Chance that a client's request, or its answer, is lost. */
    readonly clientLoss: number
  }
  readonly disk: {
    /** The latency of one durable commit. */
    readonly syncMs: readonly [least: number, most: number]
    readonly bytesPerMs: number
    /**
     * The longest delay between a commit becoming durable and readable, and its completion being reported.
     */
    readonly reportMsMax: number
    /** Whether a transaction takes only some of the waiting commits. */
    readonly isSplit: boolean
  }
  readonly clocks: {
    /** The largest initial error, in either direction. */
    readonly skewMsMax: number
    /** The largest drift in either direction, in parts per million. */
    readonly driftPpmMax: number
    /** The largest jump, forward or back. */
    readonly jumpMsMax: number
  }
  readonly replica: {
    readonly tickMs: number
    readonly electionTicks: number
    readonly commandsMax: number
    readonly proposalTimeoutMs: number
    readonly entriesInFlightMax: number
    readonly commandsPerEntryMax: number
    readonly logTailBytesMax: number
    readonly logKeptBytesMax: number
    readonly memberSilenceMs: number
    readonly checkpointRows: number
    readonly checkpointMs: number
    readonly checkpointPieceRows: number
  }
  /** Size of the chunks in which a snapshot is sent. */
  readonly snapshotChunkBytes: number
  /** Chance that a node that receives a snapshot is killed meanwhile. */
  readonly snapshotCrash: number
  /** Chance that a node is killed just after it votes, and quickly restarted. */
  readonly voteCrash: number
  /** Occurrences per virtual minute of each fault that is a discrete event. 0: never. */
  readonly rates: Readonly<Record<FaultName, number>>
}

const seldom = [0, 0.5, 1, 3]

/** How often the operator of an upgraded deployment enables some more features. */
export const upgradesPerMinute = 6

export interface DrawRequest {
  readonly seed: number
  readonly minutes: number
  /** Allows only these faults; an empty list allows none. Default: the seed chooses. */
  readonly faults?: readonly FaultName[] | undefined
  /** Faults that happen at least at the favoured rate. */
  readonly favoured?: readonly FaultName[] | undefined
}

/** The minimum rate and probability of a favoured fault. */
const favouredPerMinute = 3
const favouredChance = 0.01

/**
 * Picks fault rates for one run. A disabled fault still consumes its random number, so that the other choices
 * stay the same.
 */
class Draws {
  readonly random: Random
  readonly #faults: readonly FaultName[] | undefined
  readonly #favoured: readonly FaultName[]

  constructor(random: Random, { faults, favoured = [] }: DrawRequest) {
    this.random = random
    this.#faults = faults
    this.#favoured = favoured
  }

  /** Times per virtual minute. */
  rate(name: FaultName, choices: readonly number[]): number {
    return this.#draw(name, choices, favouredPerMinute)
  }

  chance(name: FaultName, choices: readonly number[]): number {
    return this.#draw(name, choices, favouredChance)
  }

  #draw(name: FaultName, choices: readonly number[], favouredMin: number): number {
    const drawn = this.random.pick(choices)
    if (this.#favoured.includes(name)) return Math.max(drawn, favouredMin)
    return this.#faults === undefined || this.#faults.includes(name) ? drawn : 0
  }
}

export function drawOptions(random: Random, request: DrawRequest): SimOptions {
  const { seed, minutes } = request
  const draws = new Draws(random, request)
  const delayMsMin = random.pick([0.1, 0.3, 1, 5])
  const drawn = {
    seed,
    minutes,
    ...drawWorkload(random),
    network: drawNetwork(draws, delayMsMin),
    disk: {
      syncMs: random.pick([
        [0.2, 0.5],
        [0.3, 3],
        [2, 20],
      ] as const),
      bytesPerMs: random.pick([20_000, 200_000]),
    },
    clocks: {
      skewMsMax: draws.chance('clock', [0, 50, 1_500]),
      driftPpmMax: draws.chance('clock', [0, 200, 5_000]),
      jumpMsMax: random.pick([200, 30_000, hourMs, 73 * 365 * 24 * hourMs]),
    },
    shortReplica: drawReplica(random),
    snapshotChunkBytes: random.pick([2_000, 20_000, 256 * 1024]),
    voteCrash: draws.chance('voteCrash', [0, 0.03, 0.3]),
    snapshotCrash: draws.chance('snapshotCrash', [0, 0.1, 0.5]),
    rates: drawRates(draws),
  }
  const { shortReplica, disk, ...rest } = drawn
  const replica = { ...shortReplica, ...drawLogKeeping(random), ...drawPieces(random) }
  const groups = random.pick([1, 1, 2])
  const order = { reportMsMax: random.pick([0, 0, 3, 40]), isSplit: random.chance(0.5) }
  const buyers = random.chance(0.06) ? crowd.buyers : 0
  const roomy = buyers === 0 ? {} : crowd.replica
  const nodes = random.chance(0.12) ? 1 : rest.nodes
  const holdsSales = random.chance(0.4)
  const ordersPerSecond = random.pick([0, 0, 0, 6])
  const isUpgraded = random.chance(0.2)
  // Each bug stops a group for a while and replays its log, so only runs that ask for bugs get them.
  const bug = request.favoured?.includes('bug') ? draws.rate('bug', [3, 10]) : 0
  return {
    ...rest,
    rates: { ...rest.rates, bug },
    ...(isUpgraded && { configuresPerMinute: upgradesPerMinute }),
    isUpgraded,
    holdsSales,
    nodes,
    ordersPerSecond,
    disk: { ...disk, ...order },
    replica: { ...replica, ...roomy },
    groups,
    buyers,
  }
}

/** Picks the number of processes, and what their clients do. */
function drawWorkload(random: Random) {
  return {
    nodes: random.pick([3, 3, 3, 5]),
    servers: random.pick([1, 2, 2, 3]),
    monitors: random.pick([0, 1, 2, 2]),
    bidders: 3 + random.below(12),
    bidsPerSecond: random.pick([4, 8, 12]),
    readsPerSecond: random.pick([1, 5, 10]),
    managesPerMinute: 20,
    editsPerMinute: 60,
    rushesPerMinute: random.pick([0, 2, 10]),
    configuresPerMinute: random.pick([0, 0, 2]),
    auctionsPerMinute: random.pick([4, 10, 20]),
    durationMs: random.pick([
      [2_000, 15_000],
      [5_000, 40_000],
      [10_000, 90_000],
    ] as const),
  }
}

function drawNetwork(draws: Draws, delayMsMin: number): SimOptions['network'] {
  const { random } = draws
  return {
    delayMs: [delayMsMin, delayMsMin * random.pick([1.5, 4, 20])],
    spikes: draws.chance('delay', [0, 0.001, 0.02]),
    spikeMs: random.pick([50, 400, 2_000]),
    loss: draws.chance('loss', [0, 0.001, 0.01, 0.08]),
    duplication: draws.chance('duplication', [0, 0.01, 0.1]),
    clientLoss: draws.chance('loss', [0, 0.02, 0.1]),
  }
}

function drawReplica(random: Random) {
  return {
    tickMs: 25,
    electionTicks: random.pick([12, 12, 20]),
    commandsMax: random.pick([20_000, 20_000, 20]),
    proposalTimeoutMs: random.pick([5_000, 5_000, 700]),
    entriesInFlightMax: random.pick([1, 4, 16]),
    commandsPerEntryMax: random.pick([5, 1_000]),
    logTailBytesMax: random.pick([1_000, 1_000, 20_000, 16 * 2 ** 20]),
    checkpointRows: random.pick([40, 200, 1_000]),
    checkpointMs: random.pick([2_000, 10_000, 30_000]),
  }
}

/** Settings with which a run never reaches the log retention limits. */
export const boundlessLog = { logKeptBytesMax: 2 ** 30, memberSilenceMs: 600_000 }

/**
 * A state large enough that a checkpoint's commits grow with it (STORE8), and replica settings that can
 * handle it.
 */
export const crowd = {
  buyers: 17_000,
  replica: {
    commandsMax: 20_000,
    commandsPerEntryMax: 1_000,
    entriesInFlightMax: 4,
    checkpointPieceRows: 128,
  },
}

/** How much log a leader keeps for members that lag. */
function drawLogKeeping(random: Random) {
  return random.pick([boundlessLog, boundlessLog, { logKeptBytesMax: 20_000, memberSilenceMs: 500 }])
}

/**
 * With few rows per commit, a small state is written and transferred in pieces, like a state of 10,000 rows.
 */
function drawPieces(random: Random) {
  return { checkpointPieceRows: random.pick([128, 16, 2]) }
}

function drawRates(draws: Draws): SimOptions['rates'] {
  return {
    crash: draws.rate('crash', [0, 1, 3, 6]),
    blackout: draws.rate('blackout', seldom),
    pause: draws.rate('pause', seldom),
    partition: draws.rate('partition', [0, 1, 3, 6]),
    loss: 0,
    duplication: 0,
    delay: 0,
    snapshotCrash: 0,
    voteCrash: 0,
    clock: draws.rate('clock', [0, 1, 4]),
    diskStall: draws.rate('diskStall', seldom),
    diskFull: draws.rate('diskFull', [0, 0.5, 1]),
    diskFail: draws.rate('diskFail', [0, 0.5, 1]),
    bitFlip: draws.rate('bitFlip', [0, 0, 1]),
    tornWrite: draws.rate('tornWrite', [0, 0, 1]),
    serverCrash: draws.rate('serverCrash', seldom),
    serverPause: draws.rate('serverPause', seldom),
    doppelganger: draws.rate('doppelganger', [0, 0, 1]),
    monitorCrash: draws.rate('monitorCrash', seldom),
    monitorPause: draws.rate('monitorPause', seldom),
    members: draws.rate('members', [0, 0, 3, 10]),
    nodeStop: draws.rate('nodeStop', seldom),
    serverStop: draws.rate('serverStop', seldom),
    reset: draws.rate('reset', [0, 1, 6]),
    folderLost: draws.rate('folderLost', [0, 0, 1]),
    dataLost: draws.rate('dataLost', [0, 0, 1]),
    oldCopy: draws.rate('oldCopy', [0, 0, 2]),
    bug: 0,
  }
}
