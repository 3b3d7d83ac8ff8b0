import type { JSX } from 'preact'
import { Icon } from '../base/ui/icon.tsx'
import type { StandingLine } from './standing.ts'

const icons = { good: 'check', bad: 'alert', plain: 'gavel', stale: 'alert' } as const

/** A coloured banner with the reader's standing in an auction, a sale or an order. Hidden without a line. */
export function Banner({ line }: { readonly line: StandingLine | undefined }): JSX.Element {
  return (
    <div class="standing" role="status" data-tone={line?.tone} hidden={line === undefined}>
      {line && (
        <>
          <Icon name={icons[line.tone]} />
          <div>
            <strong>{line.title}</strong>
            <span>{line.text}</span>
          </div>
        </>
      )}
    </div>
  )
}
