/** The routes, rules and background jobs of registration, sign-in, check-in, merges and erasure. */

import type { Policy } from '../../engine/access/rules.ts'
import { tokenHandlers } from '../../engine/access/token-routes.ts'
import type { Engine, Job } from '../../engine/feature.ts'
import type { DebtSources } from '../directory/debts.ts'
import { listWebhooksToCheck } from '../directory/webhooks-to-check.ts'
import { blockHandlers } from './buyers/block-routes.ts'
import { endpointHandlers } from './buyers/endpoint-routes.ts'
import { ErasureSweeper } from './buyers/erasure.ts'
import { registerNamedUser } from './buyers/named-token.ts'
import { personalDataHandlers } from './buyers/personal-data-routes.ts'
import { profileHandlers } from './buyers/profile-routes.ts'
import { buyerHandlers } from './buyers/routes.ts'
import { watchHandlers } from './buyers/watch-routes.ts'
import { doorHandlers } from './door/routes.ts'
import { findStoredId, personGuards } from './guards.ts'
import { identityHandlers } from './identity/routes.ts'
import { overviewHandlers } from './overview.ts'
import { personLookups } from './person-lookups.ts'
import { peoplePolicy } from './policy.ts'
import type { EmailSignIn } from './sign-in/email-sign-in.ts'
import { signInHandlers } from './sign-in/routes.ts'
import { staffHandlers } from './sign-in/staff-routes.ts'

/** Replaces the engine's own handler, because the engine does not know the site's webhooks. */
const revocationHandlers = (engine: Engine) => ({
  revokeTokens: tokenHandlers({ ...engine, listWebhooksToCheck }).revokeTokens,
})

export const people = {
  routes: [
    buyerHandlers,
    profileHandlers,
    endpointHandlers,
    watchHandlers,
    personalDataHandlers,
    ({ cluster }: Engine) => blockHandlers(cluster),
    revocationHandlers,
    signInHandlers,
    staffHandlers,
    identityHandlers,
    doorHandlers,
    overviewHandlers,
  ],
  policy: (engine: Engine): Policy => ({
    rules: { ...peoplePolicy.rules, issueToken: (call, body) => registerNamedUser(engine, call, body) },
    guards: personGuards,
    findKeptId: (id) => engine.tokens.merges.resolve(id),
    findStoredId,
    personLookups,
  }),
  jobs: (context: Engine & Pick<DebtSources, 'orderDesk'> & { readonly emailSignIn: EmailSignIn }): Job[] => [
    new ErasureSweeper({ ...context, cluster: context.directCluster, fault: context.faults.report }),
    { stop: () => context.emailSignIn.close() },
  ],
} as const
