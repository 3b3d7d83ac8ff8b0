/**
 * The audit viewer: the timeline of one id, newest first, with each entry verified in the browser.
 *
 * The page says which keys it trusted, and that the names are outside the proof. Source: docs/internals/spec.md AUDIT3, AUDIT6.
 */
import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { isId } from '../../../../protocol/ids.ts'
import { fairnessOf } from '../../../../protocol/ledger/fairness.ts'
import { maskSubject } from '../../../../protocol/ledger/masked-subjects.ts'
import { type AuditLine, auditOf, bundleOf } from '../../../core/http/audit.ts'
import { type AuditFilter, NewestAudit, screenLines } from '../../../core/http/newest-audit.ts'
import { InputError } from '../../base/errors.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Button } from '../../base/ui/button.tsx'
import { ActionButton, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { SelectField } from '../../base/ui/select-field.tsx'
import { browserCrypto, download, faultSentence, trustedKeys } from '../../proofs/parts.ts'
import { ProofPage, SavedKeysHint } from '../../proofs/timeline.tsx'
import { AuditList } from './audit-list.tsx'
import { type AuditWords, joinAmounts, listKinds, namePerson } from './audit-rows.ts'

/** The timeline of an id other than `house` is read this far at first, because the report on fairness needs all of it. */
const timelineLines = 2_000

export function AuditPage({ id }: { readonly id: string }): JSX.Element {
  return (
    <ProofPage title={t`Audit`}>
      <Search id={id} />
      {id !== '' && <AuditResult key={id} id={id} />}
    </ProofPage>
  )
}

function Search({ id }: { readonly id: string }): JSX.Element {
  const app = useApp()
  const typed = useSignal(id)
  async function lookUp(): Promise<void> {
    const wanted = typed.value.trim()
    if (!isId(wanted)) throw new FieldError('id', t`Enter a valid ID.`)
    app.go(hashOf({ page: 'audit', id: wanted }))
  }
  return (
    <search class="panel">
      <Form submit={t`Look up`} onSubmit={lookUp}>
        <TextField
          label={t`Id`}
          name="id"
          value={typed}
          hint={t`The ID of an auction, sale, order book, bidder, operator, order or request. Enter “house” for all audit events.`}
        />
      </Form>
    </search>
  )
}

interface Reading {
  /** The last audit that was read. It stays while another is read, so that the filters keep their choices. */
  readonly audit?: NewestAudit
  readonly lines: readonly AuditLine[]
  readonly isBusy: boolean
  readonly status: string
  readonly isBad?: boolean
}

/** Reads the newest `count` entries. A larger count continues from the same checkpoints. */
function useAudit(id: string, filter: AuditFilter, count: number): Reading {
  const { http } = useApp()
  const state = useSignal<Reading>({ lines: [], isBusy: true, status: t`Checking…` })
  const opened = useRef<{ readonly key: string; readonly audit: NewestAudit } | undefined>(undefined)
  const key = JSON.stringify(filter)

  useEffect(() => {
    let hasLeft = false
    function show(change: Partial<Reading>): boolean {
      if (!hasLeft) state.value = { ...state.value, ...change }
      return !hasLeft
    }

    async function read(): Promise<void> {
      const known = opened.current?.key === key ? opened.current.audit : undefined
      opened.current = undefined
      show({ isBusy: true, isBad: false, status: t`Checking…`, ...(known === undefined && { lines: [] }) })

      const options = { crypto: browserCrypto, policy: trustedKeys.read(), filter }
      const audit = known ?? (await NewestAudit.open(http, id, options))
      await audit.readUpTo(count, (soFar) => show({ status: t`Checking proofs: ${soFar} so far…` }))
      if (hasLeft) return

      opened.current = { key, audit }
      const { lines } = audit
      const proven = lines.filter(({ fault }) => fault === undefined).length
      const none = key === '{}' ? t`The ledger has no entries for this ID.` : t`No actions match.`
      const status = lines.length === 0 ? none : t`Verified in this browser: ${proven} of ${lines.length}.`
      show({ audit, lines, status, isBusy: false, isBad: proven < lines.length })
    }

    read().catch((error: unknown) => show({ status: faultSentence(error), isBusy: false, isBad: true }))
    return () => {
      hasLeft = true
    }
  }, [key, count])
  return state.value
}

function AuditResult({ id }: { readonly id: string }): JSX.Element {
  const person = useSignal('')
  const acts = useSignal('')
  const filter = { ...(person.value && { person: person.value }), ...(acts.value && { acts: acts.value }) }

  // Each choice of filters starts at its first screen.
  const key = JSON.stringify(filter)
  const more = useSignal({ key, rows: screenLines })
  const rows = more.value.key === key ? more.value.rows : screenLines
  const { audit, isBad, isBusy, lines, status } = useAudit(
    id,
    filter,
    id === 'house' ? rows : Math.max(rows, timelineLines),
  )

  function showEarlier(): void {
    more.value = { key, rows: rows + screenLines }
  }
  function choosePerson(personId: string): void {
    person.value = personId
  }

  const hasEarlier = audit?.isWhole === false || joinAmounts(lines).length > rows
  return (
    <>
      {audit && <Filters words={audit} lines={lines} person={person} acts={acts} />}
      <p role="status" class={isBad ? 'proof-failed' : undefined}>
        {status}
      </p>
      {isBad && lines.length === 0 && <SavedKeysHint />}
      {audit && lines.length > 0 && (
        <div class="proof-result">
          <Caveats audit={audit} lines={lines} />
          <AuditList id={id} lines={lines} count={rows} words={audit} onChoosePerson={choosePerson} />
          <div class="actions">
            {hasEarlier && <Button isBusy={isBusy} onPress={showEarlier}>{t`Show earlier entries`}</Button>}
            {key === '{}' && <ExportButton id={id} />}
          </div>
          {audit.isWhole && <Fairness id={id} lines={lines} />}
        </div>
      )}
    </>
  )
}

interface FiltersProps {
  readonly words: AuditWords
  readonly lines: readonly AuditLine[]
  readonly person: Signal<string>
  readonly acts: Signal<string>
}

/** The people on offer are the staff, and those whom the entries name. */
function Filters({ acts, lines, person, words }: FiltersProps): JSX.Element {
  const actors = lines.map(({ event }) => event['actor']).filter((id) => typeof id === 'string')
  const people = [...new Set([...words.people.keys(), ...actors, person.value])]
    .filter((id) => id !== '')
    .map((id) => [id, namePerson(words, id) ?? (actors.includes(id) ? id : maskSubject(id))] as const)
    .sort(([, one], [, other]) => one.localeCompare(other))

  return (
    <div class="field-pair">
      <SelectField label={t`Person`} name="person" value={person} options={[['', t`Everybody`], ...people]} />
      <SelectField
        label={t`Action`}
        name="acts"
        value={acts}
        options={[['', t`All actions`], ...listKinds(words)]}
      />
    </div>
  )
}

function Caveats({
  audit,
  lines,
}: {
  readonly audit: NewestAudit
  readonly lines: readonly AuditLine[]
}): JSX.Element {
  return (
    <>
      {audit.ledger.forks.map(({ nodeId }) => (
        <p key={nodeId} class="proof-failed" role="alert">
          {t`Node ${nodeId} has signed two different ledgers.`}
        </p>
      ))}
      <p class="hint">
        {trustedKeys.read() === undefined
          ? t`Verified with the auction house’s current keys.`
          : t`Verified with the keys you provided.`}{' '}
        {t`Names are today’s, and are not part of the proof.`}{' '}
        <a href={hashOf({ page: 'verify' })}>{t`Set trusted keys`}</a>
      </p>
      {lines.some(({ withheld }) => withheld > 0) && (
        <p class="hint">
          {t`Only auditors can see who bid. Maximum bids and the reserve are shown only after the auction closes.`}
        </p>
      )}
    </>
  )
}

/** The file has the whole timeline, also the part that the page has not read. */
function ExportButton({ id }: { readonly id: string }): JSX.Element {
  const { http } = useApp()
  async function save(): Promise<void> {
    const audit = await auditOf(http, id, { crypto: browserCrypto, policy: trustedKeys.read() }).catch(
      (error: unknown) => {
        throw new InputError(faultSentence(error))
      },
    )
    download(`${id}.jsonl`, bundleOf(browserCrypto.sha256, audit))
  }
  return <ActionButton label={t`Export with proofs`} onPress={save} />
}

function Fairness({
  id,
  lines,
}: {
  readonly id: string
  readonly lines: readonly AuditLine[]
}): JSX.Element | null {
  const { bids, inversions, servers } = fairnessOf(
    lines
      .map(({ event }) => event)
      .filter(({ auctionId }) => auctionId === id)
      .reverse(),
  )
  if (bids.length === 0) return null
  return (
    <section class="panel">
      <h2>{t`Fairness`}</h2>
      <p>{t`Bids processed out of arrival order: ${inversions.length} of ${bids.length}.`}</p>
      {inversions.map(({ behind, byMs, seq }) => (
        <p key={seq}>{t`Entry ${seq} arrived ${byMs} ms before entry ${behind}.`}</p>
      ))}
      {servers.map(({ clockErrorMsMax, serverId, waitMsMax }) => (
        <p key={serverId}>
          {t`Server ${serverId}: bids waited up to ${waitMsMax} ms, and its clock was off by up to ${clockErrorMsMax} ms.`}
        </p>
      ))}
    </section>
  )
}
