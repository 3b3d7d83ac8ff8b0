/** What a `batch` frame may carry, and what a `read` frame may request. Pages import this file, so it must not use zod. */

/** Bids and orders are not among these, because they never wait for other frames. */
export const batchedTypes = [
  'subscribe',
  'unsubscribe',
  'resume',
  'subscribe_stream',
  'unsubscribe_stream',
  'listen',
  'unlisten',
  'read',
  'end_read',
  'sync_reads',
  'board',
] as const

/** Matches the GET routes with a bidder's own records, with or without a query. */
export const ownRecordPaths =
  /^\/(bids|streams\/account|buyers\/[^/?]+\/(purchases|watching)|sales\/[^/?]+\/(paddle|donations|item-orders))(\?|$)/
