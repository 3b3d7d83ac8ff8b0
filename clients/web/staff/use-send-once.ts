/** Makes a form's request count once when the user repeats it after a lost response. */
import { useRef } from 'preact/hooks'
import type { RequestId } from '../../../protocol/ids.ts'
import { newId } from '../../core/index.ts'
import { explainFailure, isOutcomeUnknown } from './failures.ts'

export type SendOnce = <Result>(request: object, send: (key: RequestId) => Promise<Result>) => Promise<Result>

/** The returned function reuses its idempotency key while the request is the same and its outcome is unknown. */
export function useSendOnce(): SendOnce {
  const unconfirmed = useRef(new Map<string, RequestId>()).current
  return async (request, send) => {
    const text = JSON.stringify(request)
    const key = unconfirmed.get(text) ?? (newId() as RequestId)
    unconfirmed.delete(text)
    try {
      return await send(key)
    } catch (error) {
      if (isOutcomeUnknown(error)) unconfirmed.set(text, key)
      throw explainFailure(error)
    }
  }
}
