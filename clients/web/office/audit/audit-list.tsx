/** The entries of an audit. An audit event is shown in words, above the ledger's own fields. */
import type { JSX } from 'preact'
import { maskEvent, maskSubject } from '../../../../protocol/ledger/masked-subjects.ts'
import type { AuditLine } from '../../../core/http/audit.ts'
import { organisation } from '../../base/organisation.ts'
import { t } from '../../base/text.ts'
import { momentInWords } from '../../base/words.ts'
import { Entry, findPricing, ProofMark } from '../../proofs/timeline.tsx'
import { type AuditRow, type AuditWords, joinAmounts, namePerson, summariseAct } from './audit-rows.ts'

interface ListProps {
  readonly id: string
  readonly words: AuditWords
  readonly onChoosePerson: (id: string) => void
}

interface AuditListProps extends ListProps {
  /** Newest first. Those beyond `count` rows only supply the currencies of lots. */
  readonly lines: readonly AuditLine[]
  readonly count: number
}

export function AuditList({ count, lines, ...props }: AuditListProps): JSX.Element {
  const { id, words } = props
  const lots = findPricing([...lines].reverse())

  function showRow(row: AuditRow): JSX.Element {
    const [line] = row
    const { auctionId, bidderId, type } = line.event
    if (type === 'act_done') return <ActEntry {...props} row={row} />

    const name = typeof bidderId === 'string' && namePerson(words, bidderId)
    return (
      <>
        <Entry line={line} id={id} lot={lots.get(auctionId) ?? words.sales.get(String(auctionId))} />
        {name && <bdi class="hint">{name}</bdi>}
      </>
    )
  }

  return (
    <ol class="panel proof-lines">
      {joinAmounts(lines)
        .slice(0, count)
        .map((row) => (
          <li key={`${row[0].group}/${row[0].position}`}>{showRow(row)}</li>
        ))}
    </ol>
  )
}

function ActEntry({ id, onChoosePerson, row, words }: ListProps & { readonly row: AuditRow }): JSX.Element {
  const { actor, details, person, records, title } = summariseAct(words, row)
  const fault = row.find((line) => line.fault !== undefined)?.fault

  const showPerson = (personId: string, shownId: string): JSX.Element => (
    <button type="button" class="proof-person" onClick={() => onChoosePerson(personId)}>
      <bdi>{namePerson(words, personId) ?? shownId}</bdi>
    </button>
  )

  return (
    <>
      <div class="proof-head">
        <strong>{title}</strong>
        <span class="hint">{momentInWords(row[0].event.atMs, organisation.value?.timeZone)}</span>
        <ProofMark isVerified={fault === undefined} />
      </div>
      <dl>
        <div>
          <dt>{t`Who`}</dt>
          <dd>{actor === undefined ? t`Automatic` : showPerson(actor, actor)}</dd>
        </div>
        {(records || person) && (
          <div>
            <dt>{t`Concerning`}</dt>
            <dd>
              <bdi>{records}</bdi>
              {records && person && ', '}
              {person && showPerson(person, maskSubject(person))}
            </dd>
          </div>
        )}
      </dl>
      {details.map((detail, at) => (
        <p key={at} dir="auto">
          {detail}
        </p>
      ))}
      <details class="proof-source" open={fault !== undefined}>
        <summary class="hint">{t`Ledger entry`}</summary>
        {row.map((line) => (
          <Entry key={line.position} line={{ ...line, event: maskEvent(line.event) }} id={id} />
        ))}
      </details>
    </>
  )
}
