/** Registers the user that a site names when it asks for their token. Source: docs/internals/spec.md AUTH20. */

import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { ServerId } from '../../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { encodeUserId, isEncodedUserId } from '../../../../protocol/user-ids.ts'
import { reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import type { Verdict } from '../../../engine/access/rules.ts'
import { isOutside } from '../../../engine/auth/outside.ts'
import type { Engine } from '../../../engine/feature.ts'
import { rejectionAnswer } from '../../../engine/http/answers.ts'
import { invalid, propose, requestOf } from '../../../engine/http/call-parts.ts'
import type { Call } from '../../../engine/http/route.ts'
import { noteErased } from './erasure.ts'

/** Changes only the name of a buyer who is already registered, and nothing if that is the same. */
export async function registerNamedUser(
  { config, tokens }: Pick<Engine, 'config' | 'tokens'>,
  call: Call,
  { name, subject: userId }: HttpBodyOf<'issueToken'>,
): Promise<Verdict> {
  const subject = encodeUserId(userId)
  // The handler refuses the subjects of an identity provider, and the stored form of a user id.
  if (name === undefined || isOutside(subject) || isEncodedUserId(userId)) return undefined
  if (findRehearsalOf(subject) !== undefined) return invalid('subject is a guest of a practice sale')

  const { cluster } = call
  const buyerId = tokens.merges.resolve(subject)
  const known = await cluster.read(reads.buyer, { buyerId })
  // Staff chose the name of a merged record, and two users of the site would overwrite each other's.
  if (known?.name === name || buyerId !== subject) return undefined

  const reply = await propose(cluster, firstGroup(cluster), {
    type: 'register_buyer',
    subject,
    ...requestOf(call),
    buyerId,
    serverId: config.serverId as ServerId,
    name,
    interests: known?.interests ?? [],
    ...(known?.endpoint !== undefined && { endpoint: known.endpoint }),
    mayUseReserve: true,
  })
  if (!reply.ok) return rejectionAnswer(reply)

  if (known === undefined) await noteErased(cluster, subject, false)
  return undefined
}
