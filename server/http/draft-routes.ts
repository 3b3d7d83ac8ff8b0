/** The handlers that edit and publish a sale, and show its catalogue to the staff. */
import type { HttpAnswer } from '../transport/socket.ts'
import { problemAnswer } from './answers.ts'
import type { Handlers } from './route.ts'

export function draftHandlers() {
  const missing = (): HttpAnswer => problemAnswer('not_found', { detail: 'this route is not available yet' })
  return {
    batchLots: missing,
    editSale: missing,
    publishSale: missing,
    deleteLot: missing,
    listCatalogue: missing,
    showTerms: missing,
  } satisfies Partial<Handlers>
}
