/**
 * Says which requests end where everybody agrees that they end.
 *
 * A proxy and a server that read two lengths differently take the end of one request for the start of another.
 * Invariant: a request with a length that is no number, with two, or with any transfer coding but `chunked` is refused,
 * and its connection ends. Source: RFC 9112, 6.3 and 11.2; docs/reference/spec.md EDGE16.
 */

/** Whether one line of a header leaves the end of its request open. `value` may be all lines as one list. */
export function isMisframed(name: string, value: string): boolean {
  if (name === 'content-length') return !/^\d{1,15}$/.test(value.trim())
  return name === 'transfer-encoding' && value.trim().toLowerCase() !== 'chunked'
}
