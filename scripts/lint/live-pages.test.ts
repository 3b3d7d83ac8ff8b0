/** Keeps the pages to one way of showing the server's data. Each other way is listed here with its reason. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseAst, Visitor } from 'vite'
import { describe, expect, it } from 'vitest'

const folder = fileURLToPath(new URL('../../clients/web', import.meta.url))

interface Call {
  readonly callee: string
  /** The source of the first argument. */
  readonly argument: string
}

interface Rule {
  readonly title: string
  readonly isBrokenBy: (call: Call) => boolean
  /** Code that breaks the rule. */
  readonly examples: readonly string[]
  /** The files that may break the rule, by reason. */
  readonly exceptions: Readonly<Record<string, readonly string[]>>
}

function listCalls(source: string, lang: 'ts' | 'tsx'): Call[] {
  const calls: Call[] = []
  const visitor = new Visitor({
    CallExpression({ arguments: [first], callee }) {
      calls.push({
        callee: source.slice(callee.start, callee.end),
        argument: first ? source.slice(first.start, first.end) : '',
      })
    },
  })
  visitor.visit(parseAst(source, { lang }))
  return calls
}

/** A parameter named `http` hides the page's own client, which leaves only the way through `app`. */
function ignoresGivenClient(loader: string): boolean {
  if (!loader.includes('=>')) return false
  return !/^(async )?\(http\b.*\bhttp\b/s.test(loader) || /\.http\b|\(app[,)]/.test(loader)
}

const rules: readonly Rule[] = [
  {
    title: 'reads through the client that `useLive` gives it',
    isBrokenBy: ({ argument, callee }) => callee === 'useLive' && ignoresGivenClient(argument),
    examples: [
      'useLive(() => http.sale(id))',
      'useLive((http) => app.http.sale(id))',
      'useLive((http) => Promise.all([http.sale(id), loadLots(app, id)]))',
    ],
    exceptions: {},
  },
  {
    title: 'listens to no topic',
    isBrokenBy: ({ callee }) => callee.endsWith('.listen'),
    examples: ["session.listen('office', id, reload)"],
    exceptions: {
      'No route reports that bidders are reconnecting': ['staff/recovery.tsx'],
      'The route with the total raised is too large to push to a whole room': ['giving/giving-feed.ts'],
    },
  },
  {
    title: 'repeats nothing on a timer',
    isBrokenBy: ({ callee }) => callee.endsWith('setInterval'),
    examples: ['window.setInterval(reload, 5_000)'],
    exceptions: {
      'The timer reads nothing': ['desk/projector-page.tsx', 'shell/release.ts', 'video/main.ts'],
      'The tour reads its inbox as the operator, while the session may be a bidder’s': ['tour/inbox.tsx'],
      'It renews the token': ['account/renewal.ts'],
      'It has the server ask Stripe, which is a write': ['office/cards/pay-code.tsx'],
    },
  },
  {
    title: 'sends no request from an effect',
    isBrokenBy: ({ argument, callee }) =>
      /^use\w*Effect$/.test(callee) && /\bhttp\b/.test(argument) && !argument.includes('followLive('),
    examples: ['useEffect(() => void http.sale(id).then(setSale), [id])'],
    exceptions: {
      'An audit verifies the ledger as it was at one moment': ['office/audit/audit-page.tsx'],
      'It has the server ask Stripe, which is a write': ['office/cards/pay-code.tsx'],
    },
  },
  {
    title: 'takes no snapshot',
    isBrokenBy: ({ callee }) => callee === 'useSnapshot',
    examples: ['useSnapshot((http) => http.sale(id))'],
    exceptions: {
      'It has the server ask Stripe once': ['invoices/invoice-page.tsx', 'invoices/save-card-page.tsx'],
      "The browser's own push subscription": ['account/buyer-settings.tsx'],
      "A form's starting values": [
        'desk/second-one.tsx',
        'office/catalogue/lot-editor.tsx',
        'office/copies/usual-rates.tsx',
        'office/site/first-run.tsx',
        'staff/offer-forms.tsx',
        'staff/remove-bids.tsx',
      ],
      'The preview of an act that is about to be confirmed': [
        'office/door/guest-dialog.tsx',
        'office/house/access.tsx',
        'office/jobs/end-access.tsx',
        'office/links/link-dialog.tsx',
        'office/people/block-form.tsx',
        'office/people/invite-all.tsx',
        'office/people/merge-dialog.tsx',
        'office/people/swap-paddles.tsx',
        'office/settlement/purchase-dialog.tsx',
        'orders/release-dialog.tsx',
      ],
      'A file that is being imported, or the code that reads it': [
        'office/import/index.tsx',
        'office/import/steps.tsx',
        'office/people/guest-import.tsx',
        'office/platforms/results-import.tsx',
      ],
    },
  },
]

const sources = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .map((name) => name.replaceAll('\\', '/'))
  .filter((name) => /\.tsx?$/.test(name) && !/\.test\.|^testing\/|spanish/.test(name))
  .map((name) => ({
    name,
    calls: listCalls(readFileSync(join(folder, name), 'utf8'), name.endsWith('x') ? 'tsx' : 'ts'),
  }))

describe.each(rules)('a page $title', ({ examples, exceptions, isBrokenBy }) => {
  it('unless it is listed with a reason', () => {
    const found = sources.filter(({ calls }) => calls.some(isBrokenBy)).map(({ name }) => name)
    expect(found.sort()).toEqual(Object.values(exceptions).flat().sort())
  })

  it.each(examples)('so the check finds %s', (example) => {
    expect(listCalls(example, 'ts').some(isBrokenBy)).toBe(true)
  })
})
