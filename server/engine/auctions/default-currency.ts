/** Chooses the currency of a sale or an auction whose request names none. Source: docs/internals/spec.md HTTP3. */
import { rejections } from '../../../protocol/rejection-codes.ts'
import { type Cluster, reads } from '../../../state-cluster/engine.ts'
import { firstGroup } from '../access/revoked.ts'
import type { ServerConfig } from '../config.ts'
import type { HttpAnswer } from '../transport/socket.ts'

interface CurrencyContext {
  readonly cluster: Cluster
  readonly config: Pick<ServerConfig, 'defaultCurrency'>
}

/** The currency that the house has chosen, and otherwise that of the settings. */
export async function readDefaultCurrency({ cluster, config }: CurrencyContext): Promise<string> {
  const { settings } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
  return settings.currency ?? config.defaultCurrency
}

interface Creation {
  /** The currency that the request names. */
  readonly named: string | undefined
  /** Reads the currency of what an earlier attempt of the request has created, if anything. */
  readonly readCreated: () => Promise<string | undefined>
  readonly create: (currency: string) => Promise<HttpAnswer>
}

/** A retry keeps the currency of its first attempt. With a default that has changed since, it would count as another request. */
export async function createInCurrency(
  context: CurrencyContext,
  { create, named, readCreated }: Creation,
): Promise<HttpAnswer> {
  if (named !== undefined) return await create(named)

  const [created, usual] = await Promise.all([readCreated(), readDefaultCurrency(context)])
  if (created === undefined || created === usual) return await create(usual)

  // The difference may also come from an edit of what was created.
  const answer = await create(created)
  return answer.status === rejections.duplicate_request_differs.status ? await create(usual) : answer
}
