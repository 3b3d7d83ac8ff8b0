/**
 * Detects requests with an ambiguous length, to prevent request smuggling.
 *
 * If a proxy and a server disagree about a length, one of them takes the end of a request for the start of
 * another. So a request with a non-numeric length, two lengths, or any transfer coding but `chunked` is
 * rejected, and its connection is closed.
 * Source: RFC 9112, 6.3 and 11.2; docs/internals/spec.md EDGE16.
 */

/** Whether a header makes the request's length ambiguous. `value` may join repeated header lines. */
export function isMisframed(name: string, value: string): boolean {
  if (name === 'content-length') return !/^\d{1,15}$/.test(value.trim())
  return name === 'transfer-encoding' && value.trim().toLowerCase() !== 'chunked'
}
