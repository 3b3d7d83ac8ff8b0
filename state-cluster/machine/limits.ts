/**
 * Every bound of the auction machine, by name.
 *
 * Production uses `limits` as it is; only tests lower them, to reach a bound cheaply. Leaves the behaviour at a bound
 * to the code that checks it.
 *
 * Invariant: all replicas of a group apply with the same limits, because results depend on them.
 * Source: docs/reference/spec.md LIMIT1–LIMIT4, ARCHIVE1, ARCHIVE2, ARCHIVE5, ARCHIVE7, REQUEST3, REQUEST4, REQUEST7, REQUEST8, OWNER3, OWNER7, OUTBOX4; docs/internals/design.md, "bounded".
 */
const dayMs = 86_400_000

/** The last stamp that is accepted (epoch ms), so that every sum of a stamp and durations is still a date. */
export const stampMsMax = 4_000_000_000_000_000

export interface Limits {
  /** Events of one entry, and searches that take as long. Once it has done so much, its other commands wait for the next one. */
  readonly workPerEntryMax: number

  /** Auctions of a group in memory. At the bound `create_auction` is refused: `limit_exceeded`. */
  readonly auctionsMax: number
  /** So many of them may have ended. With more, those that ended first are archived before their time … */
  readonly endedAuctionsMax: number
  /** … by at least so many rows with each entry, and as many as ended in it. */
  readonly archivedRowsPerEntry: number
  /** A page of auctions ends when its archived ones have so many rows. */
  readonly archivedRowsPerPage: number
  /** Commands may read so many rows of archived auctions in a millisecond of house time: about a tenth of a processor … */
  readonly archiveRowsPerMs: number
  /** … and those of so many milliseconds at once. */
  readonly archiveBurstMs: number
  /** At the bound a new buyer displaces one that never bid, or is refused: `limit_exceeded`. */
  readonly buyersMax: number
  /** So many of them are for operators: registrations by others meet the bound earlier. */
  readonly buyersReserved: number
  /** A buyer that never bid and was not seen for this long may be displaced … */
  readonly displacedAfterMs: number
  /** … at most so many by one registration … */
  readonly displacedPerCommandMax: number
  /** … and is forgotten after this long. */
  readonly idleBuyerMsMax: number
  /** At the bound a new server is refused: `limit_exceeded`. */
  readonly serversMax: number
  /** Distinct tags in use by auctions and interests. At the bound a command that brings a new one is refused. */
  readonly distinctTagsMax: number
  /** So many of them are kept free of interests, but for those that operators register. */
  readonly tagsReserved: number
  /** Bidders of one auction. At the bound a bid of a new bidder is refused: `limit_exceeded`. */
  readonly biddersMax: number
  /** The same where many units are sold … */
  readonly unitBiddersMax: number
  /** … and bids of one of them, each at another price. */
  readonly offersMax: number
  /** Bidders of one auction where each sees its rank: a bid may change the rank of all of them. */
  readonly rankedBiddersMax: number

  /** Sales of a group. At the bound `create_sale` is refused: `limit_exceeded`. */
  readonly salesMax: number
  /** Lots of a sale, and its paddles. At the bounds a further one is refused: `limit_exceeded`. */
  readonly lotsPerSaleMax: number
  /** The same where soft close of a lot moves the later ones (`closesEveryMs`), which it does once in so long a time at most. */
  readonly movedLotsMax: number
  readonly closesEveryMsMin: number
  readonly paddlesPerSaleMax: number
  /** Bidders with a maximum on a lot before it opens: all of them bid in the entry that opens it. */
  readonly absenteeBidsMax: number
  /** The same of lots and paddles of all sales of a group. */
  readonly saleRowsMax: number
  /** Of a sale. At the bound `record_deposit` is refused: `limit_exceeded`. */
  readonly depositsPerSaleMax: number
  /** Of a house. At the bound `block_bidder` is refused: `limit_exceeded`. */
  readonly blockedBiddersMax: number
  /** Beyond these `create_sale` and `announce` are refused: `terms_invalid`. */
  readonly auctioneersMax: number
  /** Accounts related to who consigned a lot. Beyond it `create_auction` is refused: `terms_invalid`. */
  readonly relatedMax: number
  readonly announcementLengthMax: number

  /** Beyond these `create_auction` and `register_buyer` are refused: `terms_invalid`. Lengths in UTF-16 units. */
  readonly tagsPerAuctionMax: number
  readonly interestsMax: number
  readonly tagLengthMax: number
  readonly titleLengthMax: number
  readonly nameLengthMax: number
  readonly endpointLengthMax: number
  /** Of a buyer, beside the one of its registration. A further one is refused: `limit_exceeded`. */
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
  /** House settings: threshold and minimum extension. */
  readonly outageMsMax: number
  /** House setting: how long an ended auction stays in memory. */
  readonly archiveAfterMsMax: number
  /** House setting: for how long the history of an ended auction is kept, unless it is for ever. */
  readonly historyForMsMin: number
  readonly historyForMsMax: number
  /** What is removed goes together with all of so long a time … */
  readonly historyStepMs: number
  /** … and waits for at most so long for notifications that are not published. */
  readonly historyHeldMsMax: number
  /** The last deadline (epoch ms); an extension that would pass it is `limit_exceeded`. */
  readonly closesAtMsMax: number

  /** One `conduct` handles at most this many auctions … */
  readonly conductBatchMax: number
  /** … and stops early once it has made this many events. */
  readonly conductEventsMax: number

  /** A command that hands over moves at most this many outbox entries; for auctions, `conductBatchMax` holds. */
  readonly moveOutboxMax: number
  /** An owner with a close this near pulses more often … */
  readonly outageNearMs: number
  /** … and its pulse timeout is at least this, if the house's threshold is not shorter. */
  readonly outageNearThresholdMs: number
  /** A monitor's lease: shortest and longest. */
  readonly leaseMsMin: number
  readonly leaseMsMax: number

  /** How long a request id is remembered, by stamps. */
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
  /** The same where only later requests of its own sender can displace it: they mostly come after it, in order. */
  readonly requestOwnTransitMs: number

  /** Of a group. At the bound `create_market` and `create_book` are refused: `limit_exceeded`. */
  readonly marketsMax: number
  readonly booksMax: number
  readonly assetsPerMarketMax: number
  /** Accounts of all markets. Operators open them; at the bound a further one is refused: `limit_exceeded`. */
  readonly accountsMax: number
  readonly sessionsPerAccountMax: number
  /** Orders that rest, of one account and of the group. At the bound a further one is refused: `limit_exceeded`. */
  readonly ordersPerAccountMax: number
  readonly ordersMax: number
  /**
   * Orders that one order may meet: it trades with them, or they end. One that would meet more is refused: `limit_exceeded`. An
   * auction continues with the next entry; where stops meet more after a trade, and each of them counts too, the book halts.
   */
  readonly meetingsPerCommandMax: number
  /** Orders whose time or gateway is over that one entry removes. */
  readonly ordersEndedPerEntry: number
  /** Of a book. At the bound `plan_phases` is refused: `limit_exceeded`. */
  readonly plannedPhasesMax: number
  /** A silence of the group is no outage for its books up to this length: without bids and orders, servers pulse once a second. */
  readonly quietMsMax: number

  /** Subjects whose tokens are revoked singly. At the bound a further one is refused: `limit_exceeded`. */
  readonly revokedSubjectsMax: number
  /** How long a revocation is kept: no token lives longer. */
  readonly tokenLifeMsMax: number

  /** With this many outbox entries waiting, NEW_BID and OUTBID are counted and no longer queued. */
  readonly outboxMax: number
  /** MATCHING_AUCTIONS, NEW_BID and OUTBID that wait for one recipient. At the bound the oldest makes room, and is counted. */
  readonly outboxPerSubjectMax: number
}

export const limits: Limits = {
  workPerEntryMax: 10_000,
  auctionsMax: 2_000_000,
  endedAuctionsMax: 300_000,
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
