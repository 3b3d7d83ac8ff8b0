/**
 * Says why a session that keeps trying has no connection. `connect` adds this, so that pages without it load less code.
 *
 * Source: spec CLIENT52.
 */
import { ClientError } from '../errors.ts'
import type { Transport } from '../ports.ts'
import type { SessionOptions, SessionState } from '../session-types.ts'

/** Returns the options for one session, whose sockets go through `transport`. */
export function explainFailedAttempts(
  transport: Transport,
): Required<Pick<SessionOptions, 'explainRetry' | 'transport'>> {
  let latest = { url: '', failure: '' }
  let wasOpen = false
  let error: ClientError | undefined

  const open: Transport['open'] = (url, subprotocols, handlers) => {
    const attempt = { url, failure: '' }
    latest = attempt
    return transport.open(url, subprotocols, {
      ...handlers,
      onClose(code, reason) {
        attempt.failure = reason
        handlers.onClose(code, reason)
      },
    })
  }

  function explainRetry({ name, reason, retryInMs }: SessionState): ClientError | undefined {
    // A lost connection is usually replaced immediately, so only a failed attempt is an error.
    const hasFailed = !wasOpen && retryInMs !== undefined && reason !== 'token'
    wasOpen = name === 'open'
    if (!hasFailed) return undefined

    // Browsers do not tell a page why a socket failed.
    const failure = latest.failure || (reason === 'connection_lost' ? 'no Martillo server responded' : reason)
    const message = `cannot connect to ${latest.url} (${failure}); still trying`

    // The same failure leaves the snapshots as they are.
    if (message !== error?.message) error = new ClientError('unreachable', message)
    return error
  }

  return { transport: { open }, explainRetry }
}
