/**
 * Posts a batch of events to one webhook: those of one sale one after another, and those of different sales concurrently.
 *
 * Source: docs/internals/spec.md SELLER4.
 */
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'

export interface PostOptions {
  /** The most posts in flight. */
  readonly concurrency: number
  /** Asked after each post, before the next one starts. */
  readonly hasTime: () => boolean
  /** Resolves with the reason for a failure, or with `undefined`. */
  readonly post: (event: SiteEvent, saleId: string) => Promise<string | undefined>
}

export interface BatchResult {
  readonly deliveredIds: ReadonlySet<string>
  /** Why an event failed, by its sale. */
  readonly errors: ReadonlyMap<string, string>
}

/**
 * Posts until the batch is done or the time is up. A failure ends its sale's part of the batch, and takes one from the
 * concurrency, so a receiver that is down gets no more than `concurrency` requests.
 */
export async function postBatch(
  events: readonly { readonly event: SiteEvent; readonly saleId: string }[],
  { concurrency, hasTime, post }: PostOptions,
): Promise<BatchResult> {
  const waiting = [...events]
  const busySaleIds = new Set<string>()
  const deliveredIds = new Set<string>()
  const errors = new Map<string, string>()

  async function work(): Promise<void> {
    do {
      const next = waiting.find(({ saleId }) => !busySaleIds.has(saleId) && !errors.has(saleId))
      if (next === undefined) return
      waiting.splice(waiting.indexOf(next), 1)

      const { event, saleId } = next
      busySaleIds.add(saleId)
      const error = await post(event, saleId)
      busySaleIds.delete(saleId)
      if (error !== undefined) return void errors.set(saleId, error)
      deliveredIds.add(event.id)
    } while (hasTime())
  }

  await Promise.all(Array.from({ length: concurrency }, work))
  return { deliveredIds, errors }
}
