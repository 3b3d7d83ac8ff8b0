/**
 * The audit viewer: the timeline of one id, with each entry verified in the browser.
 *
 * The page says which keys it trusted and whether the timeline is complete. Source: docs/internals/spec.md
 * AUDIT3.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import { isId } from '../../../protocol/ids.ts'
import { fairnessOf } from '../../../protocol/ledger/fairness.ts'
import { type Audit, auditOf, bundleOf } from '../../core/http/audit.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { FieldError, Form, TextField } from '../base/ui/form.tsx'
import { browserCrypto, download, faultSentence, trustedKeys } from './parts.ts'
import { linesMax, ProofPage, SavedKeysHint, Timeline } from './timeline.tsx'

export function AuditPage({ id }: { readonly id: string }): JSX.Element {
  return (
    <ProofPage title={t`Audit`}>
      <Search id={id} />
      {id !== '' && <AuditResult id={id} />}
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

function AuditResult({ id }: { readonly id: string }): JSX.Element {
  const { http } = useApp()
  const state = useSignal<{ readonly text: string; readonly isBad?: boolean; readonly audit?: Audit }>({
    text: t`Checking…`,
  })
  useEffect(() => {
    let hasLeft = false
    function goesOn(count: number): boolean {
      state.value = { text: t`Checking proofs: ${count} so far…` }
      return !hasLeft && count < linesMax
    }
    auditOf(http, id, { crypto: browserCrypto, policy: trustedKeys.read(), goesOn }).then(
      (audit) => {
        const { length } = audit.lines
        const proven = audit.lines.filter(({ fault }) => fault === undefined).length
        state.value =
          length === 0
            ? { text: t`The ledger has no entries for this ID.` }
            : { text: t`Verified in this browser: ${proven} of ${length}.`, isBad: proven < length, audit }
      },
      (error: unknown) => {
        state.value = { text: faultSentence(error), isBad: true }
      },
    )
    return () => {
      hasLeft = true
    }
  }, [id])
  const { text, isBad, audit } = state.value
  return (
    <>
      <p role="status" class={isBad ? 'proof-failed' : undefined}>
        {text}
      </p>
      {isBad && audit === undefined && <SavedKeysHint />}
      {audit && <Findings id={id} audit={audit} />}
    </>
  )
}

interface FindingsProps {
  readonly id: string
  readonly audit: Audit
}

function Findings({ id, audit }: FindingsProps): JSX.Element {
  const { isWhole, ledger, lines } = audit
  return (
    <div class="proof-result">
      {ledger.forks.map(({ nodeId }) => (
        <p key={nodeId} class="proof-failed" role="alert">
          {t`Node ${nodeId} has signed two different ledgers.`}
        </p>
      ))}
      <p class="hint">
        {trustedKeys.read() === undefined
          ? t`Verified with the auction house’s current keys.`
          : t`Verified with the keys you provided.`}{' '}
        <a href={hashOf({ page: 'verify' })}>{t`Set trusted keys`}</a>
      </p>
      {lines.some(({ withheld }) => withheld > 0) && (
        <p class="hint">
          {t`Only auditors can see who bid. Maximum bids and the reserve are shown only after the auction closes.`}
        </p>
      )}
      {(!isWhole || lines.length > linesMax) && (
        <p class="proof-failed">{t`Only some entries are shown. Use “martillo audit” to list or export them all.`}</p>
      )}
      {isWhole && (
        <div>
          <button
            type="button"
            class="button"
            onClick={() => download(`${id}.jsonl`, bundleOf(browserCrypto.sha256, audit))}
          >{t`Export with proofs`}</button>
        </div>
      )}
      <Timeline lines={lines} id={id} />
      {isWhole && <Fairness id={id} audit={audit} />}
    </div>
  )
}

function Fairness({ id, audit }: FindingsProps): JSX.Element | null {
  const { bids, inversions, servers } = fairnessOf(
    audit.lines.map(({ event }) => event).filter(({ auctionId }) => auctionId === id),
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
