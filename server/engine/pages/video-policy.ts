/**
 * The Content Security Policy of the video player, which the pages show in a frame (clients/web/video). Only the player
 * may connect to other hosts, so the policy of the pages themselves has no exception.
 */

/** Streaming services redirect to hosts that nobody knows in advance, and keep a playlist's segments on yet others. */
function listSources(address: string): readonly string[] {
  const protocol = URL.canParse(address) && new URL(address).protocol
  if (protocol === 'http:') return ['http:', 'https:']
  return protocol === 'https:' ? ['https:'] : []
}

/** An address that is not an HTTP or HTTPS URL gets a policy that allows no stream. */
export function createVideoPolicy(address: string): string {
  const sources = listSources(address).join(' ')
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    // hls.js hands its media to the browser through a blob URL.
    ...(sources === '' ? [] : [`connect-src ${sources}`, `media-src ${sources} blob:`]),
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'self'",
  ].join('; ')
}
