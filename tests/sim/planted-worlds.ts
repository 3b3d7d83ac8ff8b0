/**
 * Tunes a run's options so that an injected bug can show. A set of options is called a world.
 *
 * Each function changes as few of the seed's options as the bug needs. Without the bug, the tuned run must
 * pass all checks. Source: docs/internals/sim.md, "Planted faults".
 */
import { boundlessLog, crowd, type SimOptions, upgradesPerMinute } from './options.ts'

/** Slow disks on which no write fails, and power cuts of all nodes, which lose what is in a cache. */
export function withPowerCuts(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    bidsPerSecond: 12,
    disk: { ...drawn.disk, syncMs: [20, 60] },
    rates: { ...drawn.rates, blackout: 12, diskFull: 0, diskFail: 0 },
  }
}

/** Many checkpoints on slow disks, and nodes that die in the middle of one. */
export function withManyCheckpoints(drawn: SimOptions): SimOptions {
  const cut = withPowerCuts(drawn)
  return {
    ...cut,
    replica: { ...cut.replica, checkpointRows: 40, checkpointMs: 1_000 },
    rates: { ...cut.rates, crash: 12 },
  }
}

/** A busy exchange, and little auction traffic. */
export function withTraders(drawn: SimOptions): SimOptions {
  const quiet = { bidsPerSecond: 1, rushesPerMinute: 0, auctionsPerMinute: 1, readsPerSecond: 1 }
  return { ...drawn, ...quiet, ordersPerSecond: 25 }
}

/** Short auctions with few bids. */
export function withFewBidders(drawn: SimOptions): SimOptions {
  const seldom = { bidsPerSecond: 1, rushesPerMinute: 0, managesPerMinute: 90 }
  return { ...drawn, ...seldom, auctionsPerMinute: 20, durationMs: [2_000, 6_000] }
}

/** Disks with many log entries, which are read at every start, and flipped bits. */
export function withRottenLogs(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    nodes: 5,
    replica: { ...drawn.replica, logTailBytesMax: 2 ** 24, checkpointRows: 100_000, checkpointMs: 600_000 },
    rates: { ...drawn.rates, bitFlip: 6, crash: 6, members: 6 },
  }
}

/** Leaders that are often cut off with some of their clients, and slow to notice. */
export function withStrandedLeaders(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    nodes: 3,
    servers: 3,
    bidsPerSecond: 12,
    readsPerSecond: 60,
    auctionsPerMinute: 4,
    replica: { ...drawn.replica, electionTicks: 20 },
    rates: { ...drawn.rates, partition: 25, blackout: 0 },
  }
}

/** Auctions of a single format. */
export function withFormat(format: string): (drawn: SimOptions) => SimOptions {
  return (drawn) => ({ ...drawn, formats: [format], auctionsPerMinute: 20, durationMs: [2_000, 15_000] })
}

/** Lots of sales, for few bidders whose limits count over all of them. */
export function withSales(drawn: SimOptions): SimOptions {
  const lots = { formats: ['english', 'sealed'], auctionsPerMinute: 20, durationMs: [5_000, 40_000] } as const
  return { ...drawn, ...lots, holdsSales: true, bidders: 4 }
}

/** An upgraded deployment, whose features are enabled while clients already try to use them. */
export function withUpgrade(drawn: SimOptions): SimOptions {
  return { ...drawn, isUpgraded: true, configuresPerMinute: upgradesPerMinute, auctionsPerMinute: 20 }
}

/** So many requests that accepted ones are soon forgotten, while their auctions are still open. */
export function withManyRequests(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    bidders: 14,
    bidsPerSecond: 12,
    rushesPerMinute: 6,
    managesPerMinute: 60,
    durationMs: [40_000, 90_000],
    network: { ...drawn.network, clientLoss: 0.1 },
  }
}

/** Servers that often pause, so that a retry overtakes the original. It uses formats whose rows do not show an earlier bid. */
export function withPausedServers(drawn: SimOptions): SimOptions {
  const rates = { ...drawn.rates, serverPause: 6, blackout: 0, partition: 0 }
  const open = { managesPerMinute: 1, auctionsPerMinute: 2, durationMs: [90_000, 120_000] } as const
  const busy = {
    bidders: 90,
    bidsPerSecond: 70,
    rushesPerMinute: 0,
    buyers: 0,
    isUpgraded: false,
    holdsSales: false,
  }
  return { ...drawn, ...open, ...busy, rates, servers: 2, formats: ['sealed', 'multi_unit'] }
}

/** Servers that often die, under monitors that are often paused when they should act. */
export function withBusyMonitors(drawn: SimOptions): SimOptions {
  const rates = { ...drawn.rates, monitorPause: 12, serverCrash: 8, partition: 6, blackout: 0 }
  return { ...drawn, monitors: 2, servers: 3, rates }
}

/** Delays so long that candidates compete, and disks so slow that a vote is durable late. */
export function withHardElections(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    nodes: 3,
    network: { ...drawn.network, delayMs: [40, 150] },
    disk: { ...drawn.disk, syncMs: [20, 60] },
    replica: { ...drawn.replica, electionTicks: 12 },
    voteCrash: 1,
    rates: { ...drawn.rates, crash: 40, members: 0, diskFull: 0, diskFail: 0 },
  }
}

/** Members are often added and removed, and nodes often restart. */
export function withManyChanges(drawn: SimOptions): SimOptions {
  return { ...drawn, nodes: 3, rates: { ...drawn.rates, members: 15, crash: 10, partition: 3 } }
}

/** Checkpoints of many commits on slow disks, and power cuts between them. */
export function withSmallPieces(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    disk: { ...drawn.disk, syncMs: [2, 20] },
    replica: { ...drawn.replica, checkpointRows: 200, checkpointPieceRows: 2 },
    rates: { ...drawn.rates, crash: 10, blackout: 3 },
  }
}

/** Logs so short that a node that misses a little needs a snapshot. */
export function withShortLogs(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    replica: { ...drawn.replica, logTailBytesMax: 500, checkpointRows: 40, checkpointMs: 1_000 },
    rates: { ...drawn.rates, crash: 8, pause: 6, partition: 8 },
  }
}

/**
 * Nodes that rejoin a leader with a short log, on disks so slow that the leader has moved on before a
 * snapshot is installed.
 */
export function withSlowFollowers(drawn: SimOptions): SimOptions {
  const short = withShortLogs(drawn)
  return {
    ...short,
    bidsPerSecond: 12,
    disk: { ...drawn.disk, syncMs: [20, 60] },
    replica: { ...short.replica, ...boundlessLog },
  }
}

/** Accurate clocks, except one at a time that is off by an hour or more, and power cuts of all nodes. */
export function withWrongClocks(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    clocks: { skewMsMax: 50, driftPpmMax: 200, jumpMsMax: 73 * 365 * 24 * 3_600_000 },
    rates: { ...drawn.rates, clock: 60, blackout: 6, crash: 3 },
  }
}

/** Nodes that often lose their folders, and an operator who repairs them. */
export function withLostFolders(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    nodes: 5,
    rates: { ...drawn.rates, folderLost: 6, blackout: 0, bitFlip: 0, tornWrite: 0 },
  }
}

/** Returns rates of zero for all faults. */
function nothingOf({ rates }: SimOptions): SimOptions['rates'] {
  return Object.fromEntries(Object.keys(rates).map((name) => [name, 0])) as SimOptions['rates']
}

/**
 * Nodes that revert to old copies under a stable leader. The network is slow, because a leader and a copy
 * that disagree exchange messages as fast as it allows.
 */
export function withOldCopies(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    nodes: 5,
    network: { ...drawn.network, delayMs: [30, 60], spikes: 0, loss: 0 },
    rates: { ...nothingOf(drawn), oldCopy: 10 },
  }
}

/** Two groups, whose leaders are often on different nodes. */
export function withTwoGroups(drawn: SimOptions): SimOptions {
  const rates = { ...drawn.rates, crash: 6, nodeStop: 3, partition: 6 }
  return { ...drawn, groups: 2, readsPerSecond: 30, auctionsPerMinute: 20, rates }
}

/** More than 10,000 rows, and nodes that restart and take snapshots. */
export function withCrowd(drawn: SimOptions): SimOptions {
  const replica = { ...drawn.replica, ...crowd.replica, checkpointRows: 5_000, checkpointMs: 5_000 }
  return { ...drawn, buyers: crowd.buyers, replica, rates: { ...drawn.rates, crash: 8 } }
}

/** Many checkpoints, on disks whose transactions take only some of the waiting commits. */
export function withSplitCommits(drawn: SimOptions): SimOptions {
  const many = withManyCheckpoints(drawn)
  return { ...many, disk: { ...many.disk, isSplit: true } }
}

/**
 * Nodes that are down for a while, in a cluster that is busy until the workload stops and idle soon after.
 */
export function withBusyHours(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    nodes: 3,
    bidsPerSecond: 12,
    durationMs: [2_000, 15_000],
    auctionsPerMinute: 20,
    network: { ...drawn.network, delayMs: [0.3, 1], spikes: 0, loss: 0 },
    replica: { ...drawn.replica, ...boundlessLog, logTailBytesMax: 2 ** 24 },
    rates: { ...nothingOf(drawn), crash: 3 },
  }
}

/** History retention that is often set to seconds, and nodes that are down for longer than that. */
export function withQuickRemovals(drawn: SimOptions): SimOptions {
  const short = withShortLogs(drawn)
  return {
    ...short,
    configuresPerMinute: 60,
    auctionsPerMinute: 60,
    durationMs: [500, 4_000],
    replica: { ...short.replica, logKeptBytesMax: 20_000, memberSilenceMs: 500 },
    rates: { ...short.rates, pause: 0, partition: 4 },
  }
}

/** Auctions that are created, end and are archived during a single slow checkpoint. */
export function withQuickArchives(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    buyers: 0,
    bidsPerSecond: 3,
    rushesPerMinute: 0,
    auctionsPerMinute: 240,
    durationMs: [300, 900],
    disk: { ...drawn.disk, syncMs: [2, 20] },
    replica: { ...drawn.replica, checkpointRows: 400, checkpointPieceRows: 2 },
    rates: { ...drawn.rates, crash: 12, blackout: 3 },
  }
}

/** Many bids that throw, beside the faults that the seed drew. */
export function withManyBugs(drawn: SimOptions): SimOptions {
  return {
    ...drawn,
    buyers: 0,
    formats: ['english'],
    auctionsPerMinute: 30,
    rates: { ...drawn.rates, bug: 40 },
  }
}
