/**
 * The audit viewer: all that happened to one id, each line proven in this browser.
 *
 * Invariant: the page says whose keys it has trusted, and whether the timeline is whole. Source: docs/reference/spec.md AUDIT3.
 */
import { isId } from '../../../protocol/ids.ts'
import { fairnessOf } from '../../../protocol/ledger/fairness.ts'
import { type Audit, auditOf, bundleOf } from '../../core/audit.ts'
import type { App, View } from '../base/app.ts'
import { append, button, type Child, h, setText } from '../base/dom.ts'
import { field, textInput } from '../base/field.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import {
  browserCrypto,
  download,
  faultSentence,
  linesMax,
  proofPage,
  timeline,
  trustedKeys,
} from './parts.ts'

export function auditPage(app: App, id: string): View {
  if (app.identity?.roles.some((role) => role === 'auditor' || role === 'operator') !== true) {
    const command = h('code', {}, 'martillo token --role auditor --subject NAME')
    return proofPage(
      t`Audit`,
      h(
        'p',
        { class: 'panel' },
        t`This page is for auditors. The operator makes a sign-in link with:`,
        ' ',
        command,
      ),
    )
  }
  const status = h('p', { role: 'status' })
  const result = h('div', { class: 'proof-result' })
  let hasLeft = false
  const goesOn = (count: number): boolean => {
    setText(status, t`Checking proofs: ${count} so far…`)
    return !hasLeft && count < linesMax
  }
  if (id !== '')
    auditOf(app.http, id, { crypto: browserCrypto, policy: trustedKeys.read(), goesOn }).then(
      (audit) => {
        const { length } = audit.lines
        const proven = audit.lines.filter(({ fault }) => fault === undefined).length
        setText(
          status,
          length === 0
            ? t`The ledger has nothing of this id.`
            : t`Proven in this browser: ${proven} of ${length}.`,
        )
        status.classList.toggle('proof-failed', proven < length)
        if (length > 0) append(result, partsOf(id, audit))
      },
      (error: unknown) => setText(status, faultSentence(error)),
    )
  return {
    ...proofPage(t`Audit`, searchForm(app, id), status, result),
    leave() {
      hasLeft = true
    },
  }
}

function searchForm(app: App, id: string): HTMLElement {
  const search = field('audit-id', t`Id`, textInput({ value: id, spellcheck: 'false' }), {
    hint: t`Of an auction, sale, book, bidder, operator, order or request. Type house for all acts.`,
    beside: h('button', { type: 'submit', class: 'button button-primary' }, t`Look up`),
  })
  const form = h('form', { class: 'panel', role: 'search' }, search.element)
  form.addEventListener('submit', (event) => {
    event.preventDefault()
    const wanted = search.control.value.trim()
    if (isId(wanted)) app.go(hashOf({ page: 'audit', id: wanted }))
    else search.fault(t`This is not an id.`)
  })
  return form
}

function partsOf(id: string, audit: Audit): readonly Child[] {
  const { isWhole, ledger, lines } = audit
  const whose =
    trustedKeys.read() === undefined
      ? t`Checked with the keys that the house names today.`
      : t`Checked with the keys that you gave.`
  return [
    ...ledger.forks.map(({ nodeId }) =>
      h('p', { class: 'proof-failed', role: 'alert' }, t`Node ${nodeId} has signed two different ledgers.`),
    ),
    h('p', { class: 'hint' }, whose, ' ', h('a', { href: hashOf({ page: 'verify' }) }, t`Set trusted keys`)),
    lines.some(({ withheld }) => withheld > 0) &&
      h(
        'p',
        { class: 'hint' },
        t`Only auditors see who bid, and they see maxima and the reserve only after the close.`,
      ),
    (!isWhole || lines.length > linesMax) &&
      h(
        'p',
        { class: 'proof-failed' },
        t`This is only a part. The command martillo audit lists and exports all of it.`,
      ),
    isWhole &&
      h(
        'div',
        {},
        button(t`Export with proofs`, () => download(`${id}.jsonl`, bundleOf(browserCrypto.sha256, audit))),
      ),
    timeline(lines, { id }),
    isWhole && fairnessPanel(id, audit),
  ]
}

function fairnessPanel(id: string, { lines }: Audit): Child {
  const { bids, inversions, servers } = fairnessOf(
    lines.map(({ event }) => event).filter(({ auctionId }) => auctionId === id),
  )
  const sentences = [
    t`Bids that counted after one that arrived later: ${inversions.length} of ${bids.length}.`,
    ...inversions.map(({ behind, byMs, seq }) => t`Seq ${seq} arrived ${byMs} ms before seq ${behind}.`),
    ...servers.map(
      (one) =>
        t`Server ${one.serverId}: bids waited up to ${one.waitMsMax} ms, and its clock was off by up to ${one.clockErrorMsMax} ms.`,
    ),
  ]
  return (
    bids.length > 0 &&
    h('section', { class: 'panel' }, h('h2', {}, t`Fairness`), ...sentences.map((text) => h('p', {}, text)))
  )
}
