/** Requests a paddle for a buyer who has just registered, which saves the guest a request. Source: docs/internals/spec.md ROOM11. */
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { RequestId } from '../../../../protocol/ids.ts'
import type { PaddleBody } from '../../../../protocol/sales/sale-answers.ts'
import type { Engine } from '../../../engine/feature.ts'
import { clusterFault } from '../../../engine/http/answers.ts'
import { derive } from '../../../engine/http/derived-ids.ts'
import type { Call } from '../../../engine/http/route.ts'

type SaleEntry = NonNullable<HttpBodyOf<'registerBuyer'>['sale']>

/** Resolves with the paddle's number, or with `undefined` after a refusal or an outage. The buyer must get the token either way. */
export async function requestFirstPaddle(
  { findRoute, tokens }: Pick<Engine, 'findRoute' | 'tokens'>,
  registration: Call,
  token: string,
  { id, ...entry }: SaleEntry,
): Promise<number | undefined> {
  const check = await tokens.verify(token)
  if (!check.ok) return undefined

  const call = {
    ...registration,
    identity: check.identity,
    params: { id },
    query: new URLSearchParams(),
    // A bidder who renews a registration has already used the request's own id.
    requestId: derive('paddle', registration.requestId) as RequestId,
  }
  try {
    const { body, status } = await findRoute('enterSale').handle(call, JSON.stringify(entry))
    return status === 201 ? (JSON.parse(body as string) as PaddleBody).paddle : undefined
  } catch (error) {
    if (clusterFault(error) === undefined) throw error
    return undefined
  }
}
