/**
 * Limits of the public contract: sizes, counts and ranges of frames and bodies. Lengths are in UTF-16 units.
 *
 * Input within these limits also fits the state machine's. Rates and numbers of sockets are settings of the server.
 * Each doc comment becomes a row of docs/reference/limits.md.
 *
 * Source: docs/reference/protocol.md, "HTTP", "WebSocket";
 * docs/internals/design.md, "bounded".
 */

/** Payload bytes of a client frame. A larger one gets `frame_too_large`, and the socket closes with 1009. */
export const frameBytesMax = 16 * 1024
/**
 * Bytes of a WebSocket message, finished or not, that are read so that the socket can close with 1009. A larger one is
 * cut off.
 */
export const messageBytesMax = 4 * frameBytesMax
/** Bytes of an HTTP request body (413). */
export const bodyBytesMax = 64 * 1024
/**
 * Bytes of an oversized request that are read and discarded so that the client receives the 413. Beyond this, the
 * connection is cut.
 */
export const discardedBytesMax = 32 * 1024 * 1024
/** Levels of nested arrays and objects in a frame or body (`too_deep`). */
export const depthMax = 16
/** Levels of nesting in what the server sends. An auction's `item` is a few levels deeper there than in a request. */
export const answerDepthMax = 24
/** Length of a client frame's `id`, if it is a string. */
export const frameIdLengthMax = 128

/** Length of a title. */
export const titleLengthMax = 200
/** Length of a name. */
export const nameLengthMax = 200
/** The highest paddle number that staff can choose. */
export const paddleNumberMax = 999_999
/** Length of a search text. */
export const searchLengthMax = 100
/** Length of a tag. */
export const tagLengthMax = 64
/** Tags per auction. */
export const tagsPerAuctionMax = 16
/** Interests per buyer. */
export const interestsMax = 32
/** Length of a webhook URL. */
export const endpointLengthMax = 2048
/** Length of the reason given for an audited action. */
export const reasonLengthMax = 500
/** Staff per sale, auctioneers included (`terms_invalid`). */
export const auctioneersMax = 200
/** Accounts related to a lot's consignor. */
export const relatedMax = 64
/** Lots per sale. A further one gets `limit_exceeded`. */
export const lotsPerSaleMax = 10_000
/** Length of a sale's description. */
export const saleDescriptionLengthMax = 4_000
/** Length of the conditions of sale. */
export const conditionsLengthMax = 32_000
/** Private fields per lot. */
export const privateFieldsMax = 64
/** Lots that one change of a consignor's code or name asks about. Any further lots follow the consignor. */
export const askedLotsMax = 2_000
/** Length of a private field's heading. */
export const privateHeadingLengthMax = 200
/** Total length of the headings and texts of a lot's private fields. */
export const privateLengthMax = 8 * 1024
/** Length of an auctioneer's announcement (`terms_invalid`). */
export const announcementLengthMax = 500
/** Length of an auction's `item` as JSON. */
export const itemLengthMax = 8 * 1024
/** Images per lot. */
export const imagesMax = 24
/** The stated width or height of a lot's image, in pixels. */
export const imageSideMax = 20_000
/** Languages of a lot's description. */
export const languagesMax = 16
/** Entries in a lot's provenance. */
export const provenanceMax = 64
/** Bytes of an uploaded picture (413). */
export const uploadBytesMax = 12 * 1024 * 1024
/** Bytes of a stored picture. A larger upload is scaled down. */
export const pictureBytesMax = 2 * 1024 * 1024
/** Width times height of an uploaded picture. */
export const picturePixelsMax = 25_000_000
/** Bytes of all headers of a request (431). The longest token fits, both in `Authorization` and as a subprotocol. */
export const headerBytesMax = 32 * 1024
/** Length of a token (401). */
export const tokenLengthMax = 8 * 1024

const dayMs = 24 * 60 * 60 * 1000
/** The longest duration of an auction, and the longest single extension. */
export const durationMsMax = 366 * dayMs
/** The earliest opening time: the year 2000. A time mistakenly given in seconds is below this. */
export const timestampMsMin = 946_684_800_000
/** The latest opening time: the year 9999. A time mistakenly given in microseconds is above this. */
export const timestampMsMax = 253_402_300_799_999
/** The longest soft-close window or extension. */
export const softCloseMsMax = dayMs
/** The shortest interval between the closes of a sale's lots. */
export const closesEveryMsMin = 1_000
/** Lots in one closing group. */
export const closingGroupLotsMax = 50
/** Characters in the name of a closing group. */
export const closingGroupLengthMax = 40
/** The largest limit on the number of soft-close extensions. */
export const softCloseLimitMax = 10_000
/** The longest lifetime of a token that Martillo issues. */
export const tokenTtlSecondsMax = 366 * 24 * 60 * 60

/** Bytes after which a page of a listing ends early, with a `next`. */
export const pageBytesMax = 1024 * 1024
/** The most entries that a request may ask for in one page. */
export const pageLimitMax = 1000
/** Invoices in one page. This is also the default, so that most sales need only one request. */
export const invoicesPerPageMax = 10_000
/** Entries in a page if the request names no limit. */
export const pageLimitDefault = 100

/** Topics to which one socket listens (`limit_exceeded`). */
export const topicsPerSocketMax = 32
/** Auctions in one `resume` frame. */
export const resumedAuctionsMax = 48
/** Lots that a board names (`field_invalid`). It also holds up to this many of its bidder's running bids. */
export const boardLotsMax = 100
/** `board` frames of one socket that wait for their response (`limit_exceeded`). */
export const unansweredBoardsMax = 4
/** The longest time between two ticks of a board with a lot that is about to close. A change never waits longer for its tick. */
export const closingTickMs = 2_000
/** The longest time between two ticks of any other board. */
export const quietTickMs = 4_000
/** The latest events of a lot whose bids come with its snapshot. */
export const recentLotEventsMax = 100
/** Frames in one `batch` frame. */
export const batchedFramesMax = 64
/**
 * Length of the body in one frame, so that it cannot hold up a bid's response. A live read sends a longer body in parts,
 * and any other `read` gets `limit_exceeded`.
 */
export const readBodyLengthMax = 32 * 1024
/** Length of the path and query in a `read` frame. */
export const readPathLengthMax = 4_096
/** Live reads of one socket (`limit_exceeded`). */
export const liveReadsPerSocketMax = 512

/** Streams that one socket follows (`limit_exceeded`). */
export const streamsPerSocketMax = 32

/** Sessions per trading account, numbered from 0. Programs have 0 to 15, and FIX, the page and the command line one each. */
export const sessionsPerAccountMax = 19
/** Orders, replacements and cancellations in one frame or request. */
export const ordersPerBatchMax = 100
/** Planned phases per book. */
export const plannedPhasesMax = 64
/** Price levels per side that a subscriber of a book can ask for. */
export const bookDepthMax = 100
/** Books that one socket watches (`limit_exceeded`). */
export const booksPerSocketMax = 64

/** More missed events than this are not replayed: a resuming subscriber gets a snapshot instead. */
export const resumedEventsMax = 10_000

/** Corrections that an auction's view lists. Older ones remain in its history. */
export const correctionsMax = 20

/** Addresses of other servers that a server announces, and that a client accepts. */
export const serverUrlsMax = 16

/** A finished sale stays current this long after its last date, while its guests look up the results. */
export const currentAfterCloseMs = 3 * 86_400_000
