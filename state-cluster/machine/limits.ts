/**
 * All limits of the state machine.
 *
 * Production uses `limits` unchanged. Only tests lower them, to reach a limit cheaply.
 *
 * Invariant: all replicas of a group apply with the same limits, because results depend on them.
 * Source: docs/reference/spec.md LIMIT1–LIMIT4, ARCHIVE1, ARCHIVE2, ARCHIVE5, ARCHIVE7, REQUEST3, REQUEST4, REQUEST7, REQUEST8, OWNER3, OWNER7, OUTBOX4; docs/internals/design.md, "bounded".
 */
const dayMs = 86_400_000

/** The latest accepted timestamp (epoch ms). Adding any duration to it still gives a valid date. */
export const stampMsMax = 4_000_000_000_000_000

export interface Limits {
  /** The work budget of one entry, in events or equivalent searches. Further commands wait for the next. */
  readonly workPerEntryMax: number

  /** Auctions in memory per group. At the limit, `create_auction` is rejected with `limit_exceeded`. */
  readonly auctionsMax: number
  /** Ended auctions in memory. Above this, those that ended first are archived early. */
  readonly endedAuctionsMax: number
  /** Corrections that an auction's view lists. Older ones remain in its history. */
  readonly correctionsMax: number
  /** Times that a reserve may be lowered to an amount above the current bid. */
  readonly reserveCutsMax: number
  /** Rows that one entry may archive, in addition to as many rows as ended in it. */
  readonly archivedRowsPerEntry: number
  /** A page of auctions ends once it has read this many archived rows. */
  readonly archivedRowsPerPage: number
  /** Archived rows that commands may read per millisecond of cluster time: about a tenth of a CPU. */
  readonly archiveRowsPerMs: number
  /** The burst that `archiveRowsPerMs` allows, in milliseconds' worth of rows. */
  readonly archiveBurstMs: number
  /** At the limit, a new buyer evicts one that never bid, or is rejected with `limit_exceeded`. */
  readonly buyersMax: number
  /** The part of `buyersMax` that is reserved for registrations by operators. */
  readonly buyersReserved: number
  /** A buyer that never bid and was not seen for this long may be evicted. */
  readonly displacedAfterMs: number
  /** The most buyers that one registration evicts. */
  readonly displacedPerCommandMax: number
  /** A buyer that never bid is deleted after being idle for this long. */
  readonly idleBuyerMsMax: number
  /** At the limit, a new server is rejected with `limit_exceeded`. */
  readonly serversMax: number
  /** Distinct tags in auctions and interests. At the limit, a command that adds a new tag is rejected. */
  readonly distinctTagsMax: number
  /** The part of `distinctTagsMax` that interests cannot use, unless an operator registers them. */
  readonly tagsReserved: number
  /** Bidders per auction. At the limit, a new bidder is rejected with `limit_exceeded`. */
  readonly biddersMax: number
  /** Bidders per multi-unit auction. */
  readonly unitBiddersMax: number
  /** Bids per bidder in a multi-unit auction, each at a different price. */
  readonly offersMax: number
  /** Bidders per rank-only auction, where one bid may change everybody's rank. */
  readonly rankedBiddersMax: number

  /** Sales per group. At the limit, `create_sale` is rejected with `limit_exceeded`. */
  readonly salesMax: number
  /** Lots per sale. A further lot, like a paddle above `paddlesPerSaleMax`, gets `limit_exceeded`. */
  readonly lotsPerSaleMax: number
  /** Lots that one step moves. Also the most lots of a sale that has `closesEveryMs` but no `closesAtMs`. */
  readonly movedLotsMax: number
  readonly closesEveryMsMin: number
  /** The lots that one command publishes. It takes a few milliseconds, so bids need not wait. */
  readonly publishedLotsPerStep: number
  /** Characters in the private fields of all lots and auctions of a group. More are rejected with `limit_exceeded`. */
  readonly privateTotalMax: number
  readonly paddlesPerSaleMax: number
  /** Absentee bidders per lot. All their bids are placed in the entry that opens the lot. */
  readonly absenteeBidsMax: number
  /** Lots, paddles and deposits of all sales in a group. */
  readonly saleRowsMax: number
  /** Deposit records per sale. At the limit, `record_deposit` is rejected with `limit_exceeded`. */
  readonly depositsPerSaleMax: number
  /** Blocked bidders per deployment. At the limit, `block_bidder` is rejected with `limit_exceeded`. */
  readonly blockedBiddersMax: number
  /** Auctioneers per sale. More, like an announcement that is too long, gives `terms_invalid`. */
  readonly auctioneersMax: number
  /** Accounts related to a lot's consignor. With more, `create_auction` gets `terms_invalid`. */
  readonly relatedMax: number
  readonly announcementLengthMax: number

  /** Beyond these `create_auction` and `register_buyer` are refused: `terms_invalid`. Lengths in UTF-16 units. */
  readonly tagsPerAuctionMax: number
  readonly interestsMax: number
  readonly tagLengthMax: number
  readonly titleLengthMax: number
  readonly nameLengthMax: number
  readonly endpointLengthMax: number
  /** Webhooks per buyer, besides the one in its registration. A further one gets `limit_exceeded`. */
  readonly endpointsMax: number
  /** Lots on one watch list, and on all of them together. A further one is refused: `limit_exceeded`. */
  readonly watchedLotsMax: number
  readonly watchesMax: number
  /** How long a sign-in code works, and how often it may be tried. */
  readonly codeLifeMs: number
  readonly codeAttemptsMax: number
  /** Codes for one address since its last sign-in. A further one is refused: `limit_exceeded`. */
  readonly codesPerHourMax: number
  readonly codesPerDayMax: number
  /** Addresses whose code requests are remembered. Beyond this, the oldest is forgotten. */
  readonly codeAddressesMax: number
  /** Invited staff. A further one is refused: `limit_exceeded`. */
  readonly staffMax: number
  /** Unused sign-in links, in all and of one issuer, so that one seller cannot use them all up. */
  readonly signInLinksMax: number
  readonly signInLinksPerIssuerMax: number
  readonly itemLengthMax: number
  readonly durationMsMax: number
  /** The last opening time (epoch ms). */
  readonly opensAtMsMax: number
  /** Soft close: window and extension. */
  readonly softCloseMsMax: number
  /** One `extend_auction`. */
  readonly extendMsMax: number
  /** The largest value of the settings `outageThresholdMs` and `outageExtensionMinMs`. */
  readonly outageMsMax: number
  /** The largest value of the setting `archiveAfterMs`. */
  readonly archiveAfterMsMax: number
  /** The range of the setting `historyForMs`. */
  readonly historyForMsMin: number
  readonly historyForMsMax: number
  /** History is removed in batches that span at least this much time. */
  readonly historyStepMs: number
  /** The longest time for which unpublished notifications delay the removal of history. */
  readonly historyHeldMsMax: number
  /** The last deadline (epoch ms); an extension that would pass it is `limit_exceeded`. */
  readonly closesAtMsMax: number

  /** One `conduct` handles at most this many auctions … */
  readonly conductBatchMax: number
  /** … and stops early once it has made this many events. */
  readonly conductEventsMax: number

  /** Outbox entries that one hand-over command moves. `conductBatchMax` limits its auctions. */
  readonly moveOutboxMax: number
  /** An owner sends heartbeats more often while a close is this near. */
  readonly outageNearMs: number
  /** The shortest heartbeat timeout near a close, unless `outageThresholdMs` is shorter. */
  readonly outageNearThresholdMs: number
  /** A monitor's lease: shortest and longest. */
  readonly leaseMsMin: number
  readonly leaseMsMax: number

  /** How long a request id is remembered, in cluster time. */
  readonly requestWindowMs: number
  /** The number of latest request ids that are remembered of one subject … */
  readonly requestsPerSubjectMax: number
  /** … and of the whole group. */
  readonly requestsMax: number
  /** The same for refused requests, which are remembered apart. */
  readonly refusalsPerSubjectMax: number
  readonly refusalsMax: number
  /** A command that was repeated is applied at most this long after its sender measured `ageMs`. */
  readonly requestTransitMs: number
  /**
   * Like `requestTransitMs`, for eviction by the sender's own later requests, which mostly arrive in order.
   */
  readonly requestOwnTransitMs: number

  /** Markets and books per group. A further one is rejected with `limit_exceeded`. */
  readonly marketsMax: number
  readonly booksMax: number
  readonly assetsPerMarketMax: number
  /** Accounts in all markets. Operators open them; a further one is rejected with `limit_exceeded`. */
  readonly accountsMax: number
  readonly sessionsPerAccountMax: number
  /** Resting orders per account and per group. A further one is rejected with `limit_exceeded`. */
  readonly ordersPerAccountMax: number
  readonly ordersMax: number
  /**
   * Resting orders that one incoming order may trade with or remove. An order that would exceed this is
   * rejected with `limit_exceeded`. A call auction continues in the next entry instead. If triggered stop
   * orders exceed the limit (each stop counts too), the book halts.
   */
  readonly meetingsPerCommandMax: number
  /** The most orders that one entry removes because they expired or their gateway is gone. */
  readonly ordersEndedPerEntry: number
  /** Planned phases per book. With more, `plan_phases` is rejected with `limit_exceeded`. */
  readonly plannedPhasesMax: number
  /** The longest gap between entries that is not an outage for books. Idle servers send one per second. */
  readonly quietMsMax: number

  /** Subjects with individually revoked tokens. A further one is rejected with `limit_exceeded`. */
  readonly revokedSubjectsMax: number
  /** How long a revocation is kept: no token lives longer. */
  readonly tokenLifeMsMax: number

  /** With this many outbox entries waiting, NEW_BID and OUTBID are counted and no longer queued. */
  readonly outboxMax: number
  /**
   * Waiting MATCHING_AUCTIONS, NEW_BID and OUTBID entries per recipient. The oldest is dropped and counted.
   */
  readonly outboxPerSubjectMax: number
}

export const limits: Limits = {
  workPerEntryMax: 10_000,
  auctionsMax: 2_000_000,
  endedAuctionsMax: 300_000,
  correctionsMax: 20,
  reserveCutsMax: 3,
  archivedRowsPerEntry: 64,
  archivedRowsPerPage: 20_000,
  archiveRowsPerMs: 50,
  archiveBurstMs: 400,
  buyersMax: 1_000_000,
  buyersReserved: 50_000,
  displacedAfterMs: 600_000,
  displacedPerCommandMax: 8,
  idleBuyerMsMax: 90 * dayMs,
  serversMax: 1_024,
  distinctTagsMax: 200_000,
  tagsReserved: 100_000,
  biddersMax: 10_000,
  unitBiddersMax: 1_000,
  offersMax: 32,
  rankedBiddersMax: 100,
  salesMax: 10_000,
  lotsPerSaleMax: 10_000,
  movedLotsMax: 1_000,
  closesEveryMsMin: 1_000,
  publishedLotsPerStep: 100,
  privateTotalMax: 200_000_000,
  paddlesPerSaleMax: 10_000,
  absenteeBidsMax: 1_000,
  saleRowsMax: 1_000_000,
  depositsPerSaleMax: 40_000,
  blockedBiddersMax: 100_000,
  auctioneersMax: 16,
  relatedMax: 64,
  announcementLengthMax: 500,
  tagsPerAuctionMax: 32,
  interestsMax: 64,
  tagLengthMax: 64,
  titleLengthMax: 512,
  nameLengthMax: 512,
  endpointLengthMax: 2_048,
  endpointsMax: 8,
  watchedLotsMax: 500,
  watchesMax: 2_000_000,
  codeLifeMs: 900_000,
  codeAttemptsMax: 5,
  codesPerHourMax: 5,
  codesPerDayMax: 20,
  codeAddressesMax: 200_000,
  staffMax: 200,
  signInLinksMax: 1_000,
  signInLinksPerIssuerMax: 200,
  itemLengthMax: 65_536,
  durationMsMax: 366 * dayMs,
  opensAtMsMax: 253_402_300_799_999,
  softCloseMsMax: dayMs,
  extendMsMax: 366 * dayMs,
  outageMsMax: dayMs,
  archiveAfterMsMax: 3_660 * dayMs,
  historyForMsMin: dayMs,
  historyForMsMax: 3_660 * dayMs,
  historyStepMs: dayMs,
  historyHeldMsMax: 7 * dayMs,
  closesAtMsMax: 8_640_000_000_000_000,
  conductBatchMax: 512,
  conductEventsMax: 20_000,
  moveOutboxMax: 4_096,
  outageNearMs: 5_000,
  outageNearThresholdMs: 500,
  leaseMsMin: 100,
  leaseMsMax: 60_000,
  requestWindowMs: 600_000,
  requestsPerSubjectMax: 1_024,
  requestsMax: 500_000,
  refusalsPerSubjectMax: 16,
  refusalsMax: 50_000,
  requestTransitMs: 15_000,
  requestOwnTransitMs: 5_000,
  marketsMax: 64,
  booksMax: 1_000,
  assetsPerMarketMax: 256,
  accountsMax: 1_000_000,
  sessionsPerAccountMax: 16,
  ordersPerAccountMax: 10_000,
  ordersMax: 2_000_000,
  meetingsPerCommandMax: 10_000,
  ordersEndedPerEntry: 1_000,
  plannedPhasesMax: 64,
  quietMsMax: 2_000,
  revokedSubjectsMax: 1_000,
  tokenLifeMsMax: 400 * dayMs,
  outboxMax: 1_000_000,
  outboxPerSubjectMax: 256,
}

/** Whether the value is an integer from `least` to `most`. */
export function isWithin(value: number, least: number, most: number): boolean {
  return Number.isSafeInteger(value) && value >= least && value <= most
}
