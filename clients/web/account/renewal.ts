/** Renews the session's token once half of its life has passed, so that nobody is signed out in the middle of a sale. */
import { ProblemError } from '../../core/index.ts'
import { type App, sentenceFor } from '../base/app.ts'
import type { IdentityStore } from '../base/identity.ts'

/** A short interval, not one long timer, because a laptop or phone may sleep through a timer. */
const checkMs = 5_000

/** Returns a function that stops renewing. */
export function keepSignedIn({ http, identity, session }: App, identities: IdentityStore): () => void {
  let isRenewing = false
  const stop = (): void => window.clearInterval(timer)

  async function renewIfDue(): Promise<void> {
    const stored = identities.read()
    if (stored?.issuedAtMs === undefined || stored.expiresAtMs === undefined || stored.id !== identity?.id)
      return
    if (isRenewing || !session.isLive || session.serverNowMs() < (stored.issuedAtMs + stored.expiresAtMs) / 2)
      return
    isRenewing = true
    try {
      const { token } = await http.renewToken()
      // The reader may have signed out meanwhile.
      if (identities.read()?.token === stored.token) identities.write(token, stored.name)
    } catch (error) {
      // Only an identity provider can renew its own sessions. Other failures are retried at the next check.
      if (error instanceof ProblemError && error.problem.status === 403) stop()
      sentenceFor(error)
    } finally {
      isRenewing = false
    }
  }

  const timer = window.setInterval(() => void renewIfDue(), checkMs)
  void renewIfDue()
  return stop
}
