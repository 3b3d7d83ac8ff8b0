/** Finds a page text that promises a message without asking `clients/web/base/mail-promise.ts` whether it can be sent. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseAst, Visitor } from 'vite'
import { describe, expect, it } from 'vitest'
import { textsOf } from './page-texts.ts'

const folder = fileURLToPath(new URL('../../clients/web', import.meta.url))

const guards = ['promiseMail', 'promiseOwnMail', 'promiseAlerts']

const promises = [
  /\bwe(?: will|’ll)? (?:also )?(?:e-mail|notify|remind|send|tell|write)\b/i,
  /\b(?:is|are|will be) (?:being )?(?:e-mailed|notified|reminded|told)\b/,
  /\b(?:e-mails|notifies|tells) (?:you|your|them|every|each)\b/,
  /\bgets? an (?:e-mail|alert)\b/i,
  /\bone alert\b/i,
]

/** The files that know by other means that their message can be sent, by reason. */
const exceptions: Readonly<Record<string, readonly string[]>> = {
  'offers only the channels that the server names': ['account/reach-dialog.tsx', 'account/reach-prompt.tsx'],
  'sends a code the way that the invitation came, and reports a failure': ['account/invitation.tsx'],
  'asks the server for both e-mail and push': ['office/catalogue/publish.tsx'],
  'says that nobody is told': ['office/checkout/write-off.tsx'],
  'reports on a mailing that it offers only with e-mail': ['office/platforms/results-preview.tsx'],
}

function listUnguarded(source: string, lang: 'ts' | 'tsx'): string[] {
  const unguarded = [...textsOf(source, lang)]
  const visitor = new Visitor({
    CallExpression({ arguments: [promise], callee }) {
      if (promise === undefined || !guards.includes(source.slice(callee.start, callee.end))) return
      for (const text of textsOf(source.slice(promise.start, promise.end), lang))
        unguarded.splice(unguarded.indexOf(text), 1)
    },
  })
  visitor.visit(parseAst(source, { lang }))
  return unguarded.filter((text) => promises.some((pattern) => pattern.test(text)))
}

describe('REACH4 a page promises a message only if it can be sent', () => {
  it('finds a promise that is not guarded, also as the alternative of a guard', () => {
    expect(listUnguarded('t`We will notify you.`', 'ts')).toEqual(['We will notify you.'])
    expect(listUnguarded('promiseMail(t`They are told.`, t`They get an e-mail.`)', 'ts')).toEqual([
      'They get an e-mail.',
    ])
  })

  it('holds for every page', () => {
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    const found = files
      .filter((name) => /\.tsx?$/.test(name) && !name.endsWith('.test.ts'))
      .map((name) => ({
        name: name.replaceAll('\\', '/'),
        texts: listUnguarded(readFileSync(join(folder, name), 'utf8'), name.endsWith('x') ? 'tsx' : 'ts'),
      }))
      .filter(({ texts }) => texts.length > 0)

    const excepted = Object.values(exceptions).flat()
    expect(found.filter(({ name }) => !excepted.includes(name))).toEqual([])
  })
})
