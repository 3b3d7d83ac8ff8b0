/** The domain of corrected rates. It shares the codes of changes to a whole sale. Source: docs/internals/spec.md RATES1 to RATES3. */
import type { Domain } from '../../../core/domain.ts'
import { agreedRateEvents } from './agreed-rates.ts'

export const rates: Domain = {
  name: 'rates',
  firstCode: 432,
  events: { billing: agreedRateEvents },
}
