/**
 * The constants of load control: the scheduler, the admission of commands, and the two kinds of process. Each says what a
 * wrong value costs. Limits that an operator may change are settings instead.
 *
 * Source: docs/internals/load.md; docs/internals/spec.md LOAD1 to LOAD5, LOAD9, AUTH19.
 */

/** How a single server differs from the processes of a cluster. */
export interface LoadProfile {
  /** The most tasks of one kind that start together. Fewer cost a crowd more CPU, and more keep bids waiting. */
  readonly groupTasksMax: number
  /**
   * While a bid is late, a pause follows an iteration with more than this much other work. Too low, the process idles
   * although no replica needs the CPU. Too high, a crowd starves the replicas.
   */
  readonly pauseAfterMs: number
  /**
   * The tokens of new sockets that are verified without a turn. With too few, a returning bidder waits behind the crowd.
   * With too many, the crowd delays the bidders who were already there.
   */
  readonly promptTokens: { readonly perSecond: number; readonly burst: number }
  /**
   * The part of a burst that may wait however slow the responses are. Too low, a slow disk refuses bursts. Too high, many
   * servers together make commands time out.
   */
  readonly burstCommandsMin: number
}

export const loadProfiles: Readonly<Record<'single' | 'cluster', LoadProfile>> = {
  /** The replica is in this process, so a task runs through its reads. After a restart, every bidder is in the crowd. */
  single: {
    groupTasksMax: 32,
    pauseAfterMs: 32,
    promptTokens: { perSecond: 500, burst: 10_000 },
    burstCommandsMin: 4_000,
  },
  /** Bids wait for other processes. A task ends at its first read, so a group would only keep bids waiting. Members count too. */
  cluster: {
    groupTasksMax: 1,
    pauseAfterMs: 0,
    promptTokens: { perSecond: 500, burst: 200 },
    burstCommandsMin: 1_500,
  },
}

/** How scheduler.ts shares time among work other than bids. */
export const scheduling = {
  /** The slice while bids wait. A shorter one is mostly overhead. A bid waits for a longer one in each of its iterations. */
  sliceMsMin: 1,
  /** The slice while no bid waits. A shorter one slows a crowd, and a longer one delays the next bid. */
  sliceMsMax: 8,
  /** The slice grows by 1 ms in this much time without bids. Too low, steady bids meet long slices. Too high, rare bids slow a crowd. */
  quietMsPerSliceMs: 10,
  /** Bids or a pause may take this many times as long as a slice. Too low, a crowd slows bids. Too high, bids starve pages. */
  bidMsPerSliceMs: 4,
  /** The longest pause. A shorter one lets long tasks exceed their share, and a longer one stalls pages. */
  pauseMsMax: 100,
  /** New connections go before other work for this long at a time. Too low, the port overflows. Too high, open pages stall. */
  acceptingMsMax: 32,
  /**
   * For this long, a task goes on with its own further steps, such as the reads of a replica in the same process. Too low,
   * a crowd's requests all finish last, each with many writes to its socket. Too high, one request delays bids.
   */
  taskMs: 4,
  /** The share of a kind that is held back. Too high, started requests pile up and time out. Too low, new clients starve. */
  heldBackShare: 1 / 32,
  /** A group is sized to take this long, and starts no task after that. Too low, a crowd costs more CPU. Too high, bids wait. */
  groupMs: 12,
  /** After this long, a group's further steps wait for another turn. Too near `groupMs`, most groups are cut. Too high, bids wait. */
  groupMsMax: 24,
  /** A group leaves out this many waiting clients. With none, a light client pays for a heavy one. With many, small crowds cost more CPU. */
  ungroupedClients: 2,
  /** The weight of the latest group in a kind's usual time. Too high, group sizes swing. Too low, they follow the work late. */
  latestWeight: 1 / 4,
} as const

/** When bid-waits.ts calls a bid late, so that the scheduler pauses. */
export const lateBids = {
  /** A bid is late this long after twice the fastest recent wait. Too low, jitter pauses pages. Too high, bids lose their priority. */
  toleranceMs: 20,
  /** The fastest wait is kept for one or two such periods. Too low, a crowd's delay passes for normal. Too high, a slower disk looks like a crowd. */
  periodMs: 10_000,
  /** After this long without a response, bids wait for a leader. Too low, a starved replica gets no CPU. Too high, an election slows pages. */
  outageMs: 1_000,
  /** Bidding counts as going on for this long after a bid. Too low, archive reads fill the gaps between bids. Too high, they stay slow. */
  biddingMs: 1_000,
} as const

/** How many bids and orders the server's backlog lets wait. */
export const commandAdmission = {
  /** The limit is the number of commands that take this long. Too low, the log idles between batches. Too high, a flood delays everybody. */
  waitMs: 100,
  /**
   * A bidder's first command may exceed the limit by this multiple of it. Too low, a room's burst is refused. Too high,
   * a crowd's commands time out, and their outcomes are unknown.
   */
  headroom: 5,
  /** Each further command has this many times less headroom. Too low, floods use it up. Too high, a guest's second bid is refused. */
  headroomDivisor: 3,
  /**
   * Added to every measurement, because a short queue says little about speed. Their ratio sets a quiet server's limit:
   * too low refuses a room's first bids, and too high lets them time out. Larger values outweigh real measurements.
   */
  assumed: { count: 500, ms: 50 },
  /**
   * A quiet server lets a burst of this many commands wait, if they are likely to take no longer than `waitMs`. Too low, a
   * trader's or a room's burst is refused. Too high, the beginning of a flood delays everybody. `shared` replaces
   * `sharedMin` for `overdueMs` after a burst has filled the queue.
   */
  burst: { commands: 4_000, waitMs: 500, shared: 1_024 },
  /** The lowest limit. Too low, a slow moment refuses ordinary bidders. Too high, many servers together swamp their leader. */
  limitMin: 128,
  /**
   * Bidders who do not flood may always share this many commands equally. Too low, one flood's stall refuses busy bidders.
   * Too high, many servers together swamp their leader.
   */
  sharedMin: 512,
  /**
   * A wait of this length lowers the limit, even if this server's queue has room. Too low, a slow disk refuses bursts.
   * Too high, many servers with short queues together make commands time out.
   */
  overdueMs: 1_500,
  /**
   * A lowered limit lasts this long after the last full queue or overdue response. Too low, a lasting flood gets new bursts
   * in. Too high, a slow disk keeps refusing bursts after the flood has gone.
   */
  memoryMs: 5_000,
  /**
   * A bidder with this many commands waiting gets no share beyond the limit. Too low, floods get a busy bidder refused. Too
   * high, many floods together lengthen the queue.
   */
  floodCommands: 16,
} as const

/** When the server closes sockets, because even refusing their frames takes too long. */
export const refusalLimits = {
  /** The milliseconds that refusals may take. With too few, floods are closed that could be refused. With too many, admitted commands starve. */
  time: { perSecond: 250, burst: 50 },
  /**
   * A process that gets less than this share of a core has a smaller budget, by the square of the ratio. Too low, a small
   * machine does nothing but refuse. Too high, a server that shares its cores closes floods that it could refuse.
   */
  fullBudgetCoreShare: 0.5,
  /** The share of a core is measured over at least this long. Too low, coarse CPU clocks distort it. Too high, floods are closed late. */
  coreSampleMs: 200,
  /** A longer gap between two refusals is not charged. Too low, a slow machine's refusals are free. Too high, other work is charged. */
  otherWorkMs: 0.1,
  /** This many refused frames in one read show a flood. Too low, ordinary clients are closed. Too high, floods on many sockets never are. */
  floodFrames: 8,
  /** So many further frames of a dismissed socket are searched for bids. Too low, a dealer loses lots. Too high, ignoring a flood is slow. */
  dismissedFramesMax: 256,
  /** The most time that one read is charged. Too high, one socket uses up the budget alone. Too low, long reads are nearly free. */
  runMsMax: 25,
} as const
