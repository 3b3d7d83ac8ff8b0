/** Asks staff before they end bidding without the online bidders who have lost their connections. Source: spec FAIR9. */
import type { TopicValues } from '../../../protocol/socket/topics.ts'
import { ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { t } from '../base/text.ts'
import { sentences } from '../base/words.ts'

/** Returns the sentence that begins a question about closing early, or an empty text if nobody is missing. */
export function describeMissing(recovery: TopicValues['recovery'] | null): string {
  if (recovery === null) return ''
  return recovery.awaitsMissing || recovery.awaitsVisitor
    ? t`Most bidders have lost their connections and are still missing, so they cannot bid.`
    : sentences.bidders_reconnecting
}

/**
 * Sends a request that may end an open live lot. If the server refuses it because bidders are reconnecting, it asks whether to
 * send it again with the override. Resolves with `undefined` if the answer is no.
 */
export async function endOrAsk<Result>(
  ask: App['ask'],
  send: (override: { readonly unlessReconnecting?: false }) => Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await send({})
  } catch (error) {
    if (!(error instanceof ProblemError) || error.problem.code !== 'bidders_reconnecting') throw error
  }

  const question = `${sentences.bidders_reconnecting} ${t`Their bids on the open lot may still be on the way.`}`
  return (await ask(question, t`End it without them`)) ? await send({ unlessReconnecting: false }) : undefined
}
