/** Tells why a `fetch` failed. */

/** Node gives the reason for a failed `fetch`, and browsers do not. They resend on a closed connection by themselves. */
const readErrorCode = (error: unknown): string =>
  String((error as { cause?: { code?: unknown } })?.cause?.code)

/** Whether a request has certainly not reached a server. */
export const wasNeverSent = (error: unknown): boolean =>
  ['ECONNREFUSED', 'ENOTFOUND', 'UND_ERR_CONNECT_TIMEOUT'].includes(readErrorCode(error))

export const wasClosed = (error: unknown): boolean =>
  ['ECONNRESET', 'ECONNABORTED', 'EPIPE', 'UND_ERR_SOCKET'].includes(readErrorCode(error))
