/** The reports that a server offers for download. Pages import this list, so it is apart from the schemas. */

/** Every report but `sellers`, which needs a commission. */
export const downloadableReports = [
  'sales',
  'buyers',
  'deposits',
  'after-sale',
  'trades',
  'orders',
  'bids',
  'sealed-bids',
  'acts',
  'audit',
] as const
export type DownloadableReport = (typeof downloadableReports)[number]
