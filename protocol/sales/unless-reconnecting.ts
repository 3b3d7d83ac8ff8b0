/** The override of every request that ends an open live lot. Source: docs/internals/spec.md FAIR9. */
import { z } from 'zod'

export const unlessReconnecting = z
  .boolean({ error: 'must be true or false' })
  .exactOptional()
  .describe(
    'Refuses with `bidders_reconnecting` to end an open lot while online bidders are reconnecting after a failure. Default: true for a live lot, a hammer or a pass, except in a room-only section',
  )
