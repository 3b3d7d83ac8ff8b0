/**
 * All limits of the state machine.
 *
 * Production uses `limits` unchanged. Only tests lower them, to reach a limit cheaply. Lengths are in UTF-16 units.
 * The doc comment of each limit that concerns users becomes a row of docs/reference/limits.md.
 *
 * Invariant: all replicas of a group apply with the same limits, because results depend on them.
 * Source: docs/internals/spec.md LIMIT1–LIMIT4, ARCHIVE1, ARCHIVE2, ARCHIVE5, ARCHIVE7, REQUEST3, REQUEST4, REQUEST7, REQUEST8, OWNER3, OWNER7, OUTBOX4; docs/internals/design.md, "bounded".
 */
const dayMs = 86_400_000

/** The latest accepted timestamp (epoch ms). Adding any duration to it still gives a valid date. */
export const stampMsMax = 4_000_000_000_000_000

export interface Limits {
  /**
   * The work budget of one log entry, in events or equivalent searches. Further commands move to the next entries, in
   * order, except that bids overtake waiting orders. A command that has waited for five seconds gets `outcome_unknown`
   * and may be retried.
   */
  readonly workPerEntryMax: number

  /**
   * Auctions in memory per group, including ended ones until they are archived. A further one gets `limit_exceeded`. If
   * one seller fills it, revoke that seller's tokens.
   */
  readonly auctionsMax: number
  /** Ended auctions in memory. Above this, those that ended first are archived early. */
  readonly endedAuctionsMax: number
  /** Corrections that an auction's view lists. Older ones remain in its history. */
  readonly correctionsMax: number
  /**
   * Times that a reserve may be lowered to an amount above the current bid. After that (`limit_exceeded`), it can still
   * be removed or lowered to the current bid.
   */
  readonly reserveCutsMax: number
  /** Rows that one entry may archive, in addition to as many rows as ended in it. The next entry continues. */
  readonly archivedRowsPerEntry: number
  /** A page of auctions ends early, with a `next`, once it has read this many archived rows. */
  readonly archivedRowsPerPage: number
  /**
   * Archived rows that commands may read per millisecond of cluster time: about a tenth of a CPU. Beyond that, commands
   * on archived or unknown auctions get `outcome_unknown` and must be retried. Live auctions are unaffected.
   */
  readonly archiveRowsPerMs: number
  /** The burst that `archiveRowsPerMs` allows, in milliseconds' worth of rows. */
  readonly archiveBurstMs: number
  /** Replaces `archiveBurstMs` for bids, with the feature `indexed_past`. The rest of the burst is left to staff. */
  readonly archiveBidBurstMs: number
  /**
   * Registered buyers. At the limit, a new buyer evicts the longest-idle one that never bid, or gets `limit_exceeded`.
   * At the default rates, one IP address needs 11 days to fill it, and all together need 5 hours per server.
   */
  readonly buyersMax: number
  /** The part of `buyersMax` that is reserved for registrations by operators. */
  readonly buyersReserved: number
  /** A buyer that never bid and was not seen for this long may be evicted. */
  readonly displacedAfterMs: number
  /** The most buyers that one registration evicts. A registration that would evict more gets `limit_exceeded`. */
  readonly displacedPerCommandMax: number
  /** A buyer that never bid is deleted after being idle for this long. */
  readonly idleBuyerMsMax: number
  /** Registered servers. A further one gets `limit_exceeded`. */
  readonly serversMax: number
  /**
   * Distinct tags in auctions and interests. At the limit, interests of buyers that never bid are evicted, or the
   * command gets `limit_exceeded`. One IP address can fill the unreserved part in about 45 minutes.
   */
  readonly distinctTagsMax: number
  /** The part of `distinctTagsMax` that interests cannot use, unless an operator registers them. */
  readonly tagsReserved: number
  /** Bidders per auction. A new bidder gets `limit_exceeded`; earlier bidders continue. */
  readonly biddersMax: number
  /** Bidders per multi-unit auction. A new bidder gets `limit_exceeded`. */
  readonly unitBiddersMax: number
  /**
   * Bids per bidder in a multi-unit auction, each at a different price. A bid at a further price gets `limit_exceeded`.
   */
  readonly offersMax: number
  /** Bidders per rank-only auction, where one bid may change everybody's rank. A new bidder gets `limit_exceeded`. */
  readonly rankedBiddersMax: number

  /** Sales per group, until they are removed. A further one gets `limit_exceeded`. */
  readonly salesMax: number
  /** Lots per sale. A further one gets `limit_exceeded`. */
  readonly lotsPerSaleMax: number
  /**
   * Lots whose close one log entry moves; the others follow in later entries. Also the most lots of a sale that has a
   * closing interval but no first closing time (`limit_exceeded`).
   */
  readonly movedLotsMax: number
  /** The shortest interval between the closes of a sale's lots (`terms_invalid`). */
  readonly closesEveryMsMin: number
  /**
   * Lots of a draft that one command publishes; the others follow in later commands. A step takes a few milliseconds,
   * so bids need not wait.
   */
  readonly publishedLotsPerStep: number
  /**
   * Characters in the private fields of all of a group's lots, including archived ones. More get `limit_exceeded` until
   * some are cleared or their history is removed.
   */
  readonly privateTotalMax: number
  /** Paddles per sale. A further bidder gets `limit_exceeded`. */
  readonly paddlesPerSaleMax: number
  /**
   * Absentee bidders per lot, whose bids are all placed in the entry that opens it. A further bidder gets
   * `limit_exceeded`, and can bid once the lot is open.
   */
  readonly absenteeBidsMax: number
  /** Lots, paddles and deposits of all sales in a group. More get `limit_exceeded` until sales are removed. */
  readonly saleRowsMax: number
  /**
   * Deposit records per sale; each step of a deposit is one. A further one gets `limit_exceeded`. Give bidders
   * individual limits instead.
   */
  readonly depositsPerSaleMax: number
  /**
   * Blocked bidders. Blocking another gets `limit_exceeded`. Close registration or approve bidders for each sale
   * instead.
   */
  readonly blockedBiddersMax: number
  /** Staff per sale, auctioneers included (`terms_invalid`). */
  readonly auctioneersMax: number
  /** Accounts related to a lot's consignor (`terms_invalid`). */
  readonly relatedMax: number
  /** Length of an announcement (`terms_invalid`). */
  readonly announcementLengthMax: number

  /** Tags per auction (`terms_invalid`). */
  readonly tagsPerAuctionMax: number
  /** Interests per buyer (`terms_invalid`). */
  readonly interestsMax: number
  /** Length of a tag (`terms_invalid`). */
  readonly tagLengthMax: number
  /** Length of a title (`terms_invalid`). */
  readonly titleLengthMax: number
  /** Length of a name (`terms_invalid`). */
  readonly nameLengthMax: number
  /** Length of a webhook URL (`terms_invalid`). */
  readonly endpointLengthMax: number
  /** Webhooks per buyer, besides the one in its registration. A further one gets `limit_exceeded`. */
  readonly endpointsMax: number
  /** Lots on one watch list. A further one replaces the oldest ended lot, or else gets `limit_exceeded`. */
  readonly watchedLotsMax: number
  /** Lots on all watch lists together. A further one gets `limit_exceeded`. */
  readonly watchesMax: number
  /** How long a sign-in code works. */
  readonly codeLifeMs: number
  /** Attempts after which a sign-in code stops working. Anyone who knows the address can use them up. */
  readonly codeAttemptsMax: number
  /**
   * Sign-in codes per hour for one address, counted since its last sign-in. Beyond that no code is sent, and the
   * pending one stays valid.
   */
  readonly codesPerHourMax: number
  /** Like `codesPerHourMax`, per day. */
  readonly codesPerDayMax: number
  /** Addresses whose code requests are remembered. Beyond this, the oldest loses its code and its counts. */
  readonly codeAddressesMax: number
  /** Invited staff. A further invitation gets `limit_exceeded`. */
  readonly staffMax: number
  /** Consignors, erased ones included. A further one gets `limit_exceeded`. */
  readonly consignorsMax: number
  /** Consignors of one seller who is not invited staff (`limit_exceeded`). */
  readonly consignorsPerSellerMax: number
  /** Expenses on a consignor's statement, and likewise payouts (`limit_exceeded`). */
  readonly statementEntriesMax: number
  /** Events of books that a group caches. The most recently used book stays even if it alone has more. */
  readonly cachedBookEventsMax: number
  /** Unused sign-in links. A further one gets `limit_exceeded`. */
  readonly signInLinksMax: number
  /** Unused sign-in links per issuer (`limit_exceeded`), so that one seller cannot use them all up. */
  readonly signInLinksPerIssuerMax: number
  /** How long a guest stays signed in through a clerk's link, renewals included. */
  readonly linkSessionMs: number
  /** Guests who are signed in through clerks' links. A further link gets `limit_exceeded`. */
  readonly linkSessionsMax: number
  /** Removed staff whose names stay on tills and histories. The oldest name is dropped. */
  readonly formerStaffMax: number
  /** Length of an auction's `item` as JSON (`terms_invalid`). */
  readonly itemLengthMax: number
  /** The longest duration of an auction (`terms_invalid`). */
  readonly durationMsMax: number
  /** The latest opening time, in epoch ms (`terms_invalid`). */
  readonly opensAtMsMax: number
  /** The longest soft-close window or extension (`terms_invalid`). */
  readonly softCloseMsMax: number
  /** The longest single extension by staff (`terms_invalid`). */
  readonly extendMsMax: number
  /** The largest value of the settings `outageThresholdMs`, `outageExtensionMinMs` and `recoveryMs` (`terms_invalid`). */
  readonly outageMsMax: number
  /** Recovery times that failures may add to one lot. After that, the lot closes in spite of further failures. */
  readonly recoveriesMax: number
  /** The time that slow or busy servers may add to one lot, apart from what failures add. */
  readonly waitMsMax: number
  /** The largest value of the setting `archiveAfterMs` (`terms_invalid`). */
  readonly archiveAfterMsMax: number
  /** The smallest value of the setting `historyForMs` (`terms_invalid`). */
  readonly historyForMsMin: number
  /** The largest value of the setting `historyForMs` (`terms_invalid`). Without a value, history is kept for ever. */
  readonly historyForMsMax: number
  /** History is removed in batches that span at least this much time. */
  readonly historyStepMs: number
  /**
   * The longest time for which unpublished notifications delay the removal of history. After that, they are dropped.
   */
  readonly historyHeldMsMax: number
  /**
   * The latest deadline, in epoch ms. An extension beyond it gets `limit_exceeded`, and soft close leaves the deadline
   * unchanged.
   */
  readonly closesAtMsMax: number

  /** Auctions that one `conduct` command handles. The owner's next heartbeat continues. */
  readonly conductBatchMax: number
  /** Events after which a `conduct` command stops early. The owner's next heartbeat continues. */
  readonly conductEventsMax: number

  /**
   * Outbox entries that one hand-over command moves. `conductBatchMax` limits its auctions. The next command continues.
   */
  readonly moveOutboxMax: number
  /** An owner sends heartbeats more often while a close is this near. */
  readonly outageNearMs: number
  /** The shortest heartbeat timeout near a close, unless `outageThresholdMs` is shorter. */
  readonly outageNearThresholdMs: number
  /** The shortest lease of a monitor (`terms_invalid`). */
  readonly leaseMsMin: number
  /** The longest lease of a monitor (`terms_invalid`). */
  readonly leaseMsMax: number

  /**
   * How long a request id is remembered, in cluster time. A retry that reports a greater age gets `outcome_unknown`.
   */
  readonly requestWindowMs: number
  /** Request ids remembered per subject. Beyond this, the subject's own oldest one is forgotten. */
  readonly requestsPerSubjectMax: number
  /**
   * Request ids remembered per group. Beyond this, the oldest is forgotten, but each row still knows the last request
   * that changed it.
   */
  readonly requestsMax: number
  /**
   * Refused requests remembered per subject, separately from accepted ones. The subject's own oldest one is forgotten.
   * With the feature `final_refusals`, as many are remembered as accepted ones.
   */
  readonly refusalsPerSubjectMax: number
  /** Refused requests remembered per group. The oldest is forgotten. */
  readonly refusalsMax: number
  /** The time allowed for a retry to be applied after its sender measured `ageMs`. */
  readonly requestTransitMs: number
  /**
   * Like `requestTransitMs`, for eviction by the sender's own later requests, which mostly arrive in order.
   */
  readonly requestOwnTransitMs: number
  /** Cancel-alls remembered per group, separately from other requests. The oldest is forgotten, and its repeat runs again. */
  readonly cancellationsMax: number

  /** Markets per group. A further one gets `limit_exceeded`. */
  readonly marketsMax: number
  /** Books per group. A further one gets `limit_exceeded`. */
  readonly booksMax: number
  /** Assets per market. A further one gets `limit_exceeded`. */
  readonly assetsPerMarketMax: number
  /** Accounts in all markets. Operators open them; a further one is rejected with `limit_exceeded`. */
  readonly accountsMax: number
  /** Sessions per trading account (`terms_invalid`). */
  readonly sessionsPerAccountMax: number
  /** Resting orders per account. A further one gets `limit_exceeded`. */
  readonly ordersPerAccountMax: number
  /** Resting orders per group. A further one gets `limit_exceeded`. */
  readonly ordersMax: number
  /**
   * Resting orders that one incoming order may trade with or remove (`limit_exceeded`). A call auction continues in the
   * next entry instead. If triggered stop orders exceed the limit (each stop counts too), the book halts until an
   * operator opens it.
   */
  readonly meetingsPerCommandMax: number
  /**
   * The most orders that one entry removes because they expired or their gateway is gone. The next entries remove the
   * rest. Meanwhile expired orders never trade, but those of a dead gateway may.
   */
  readonly ordersEndedPerEntry: number
  /** Planned phases per book. With more, `plan_phases` is rejected with `limit_exceeded`. */
  readonly plannedPhasesMax: number
  /**
   * The longest gap between log entries that is not an outage. After a longer one, books reopen with a call auction.
   * Idle servers send one entry per second.
   */
  readonly quietMsMax: number

  /** Subjects with individually revoked tokens, beyond which a backend gets `limit_exceeded`. Operators have more room (HOUSE7). */
  readonly revokedSubjectsMax: number
  /** How long a revocation is kept: no token lives longer. */
  readonly tokenLifeMsMax: number

  /**
   * With this many outbox entries waiting, NEW_BID and OUTBID are counted and no longer queued. Other notifications are
   * still queued.
   */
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
  archiveBidBurstMs: 50,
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
  auctioneersMax: 200,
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
  consignorsMax: 10_000,
  consignorsPerSellerMax: 2_000,
  statementEntriesMax: 1_000,
  cachedBookEventsMax: 100_000,
  signInLinksMax: 1_000,
  signInLinksPerIssuerMax: 200,
  linkSessionMs: 30 * 86_400_000,
  linkSessionsMax: 10_000,
  formerStaffMax: 2_000,
  itemLengthMax: 65_536,
  durationMsMax: 366 * dayMs,
  opensAtMsMax: 253_402_300_799_999,
  softCloseMsMax: dayMs,
  extendMsMax: 366 * dayMs,
  outageMsMax: dayMs,
  recoveriesMax: 5,
  waitMsMax: 600_000,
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
  cancellationsMax: 100_000,
  marketsMax: 64,
  booksMax: 1_000,
  assetsPerMarketMax: 256,
  accountsMax: 1_000_000,
  sessionsPerAccountMax: 19,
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
