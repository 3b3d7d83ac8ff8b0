import type { JSX } from 'preact'
import type { BookPhase } from '../../../protocol/exchange/exchange.ts'
import { words } from './trade-words.ts'

export function PhasePill({ phase }: { readonly phase: BookPhase }): JSX.Element {
  return (
    <span
      class="pill"
      data-status={phase === 'continuous' ? 'open' : phase === 'closed' ? 'closed' : 'paused'}
    >
      {words.phase(phase)}
    </span>
  )
}
