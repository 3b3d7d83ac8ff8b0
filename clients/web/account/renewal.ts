/** Renews the session's token once half of its life has passed, so that nobody is signed out in the middle of a sale, and after a merge. */
import { ProblemError } from '../../core/index.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import type { IdentityStore } from '../base/identity.ts'

/** A short interval, not one long timer, because a laptop or phone may sleep through a timer. */
const checkMs = 5_000

/** Returns a function that stops renewing. */
export function keepSignedIn(app: App, identities: IdentityStore): () => void {
  const { http, identity, session } = app
  let isRenewing = false
  const stop = (): void => window.clearInterval(timer)

  async function renewIfDue(): Promise<void> {
    const stored = identities.read()
    if (stored?.issuedAtMs === undefined || stored.expiresAtMs === undefined || stored.id !== identity?.id)
      return
    const isMerged = session.subject !== undefined && session.subject !== stored.id
    const isDue = isMerged || session.serverNowMs() >= (stored.issuedAtMs + stored.expiresAtMs) / 2
    if (isRenewing || !session.isLive || !isDue) return
    isRenewing = true
    try {
      const { subject, token } = await http.renewToken()
      // A person who has been erased has no record, but the page must still start again as theirs.
      const merged = subject === stored.id ? undefined : await http.buyer(subject).catch(ifMissing)
      // The reader may have signed out meanwhile.
      if (identities.read()?.token !== stored.token) return
      if (subject === stored.id) identities.write(token, stored.name)
      else app.signIn(token, merged?.name, location.hash || '#/')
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
