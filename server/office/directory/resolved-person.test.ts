/** A raw id cannot stand in for a resolved person or party, and nobody goes around the resolvers. */
import { readdirSync, readFileSync } from 'node:fs'
import { expect, expectTypeOf, it } from 'vitest'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { BillingParty } from '../../../state-cluster/machine/office/billing/shared-bills.ts'
import { actsAs, owns } from '../../engine/auth/caller.ts'
import { Merges } from '../../engine/auth/merges.ts'
import { type ResolvedPerson, resolveCaller } from './resolved-person.ts'

const root = new URL('../../../', import.meta.url)
const sources = ['server', 'state-cluster/machine']
  .flatMap((folder) =>
    readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' }).map(
      (file) => `${folder}/${file.replaceAll('\\', '/')}`,
    ),
  )
  .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))
  .map((file) => ({ file, text: readFileSync(new URL(file, root), 'utf8') }))

const listFilesWith = (pattern: RegExp): string[] =>
  sources
    .filter(({ text }) => pattern.test(text))
    .map(({ file }) => file)
    .sort()

it('only the resolvers create a person or a party', () => {
  expectTypeOf<SubjectId>().not.toExtend<ResolvedPerson | BillingParty>()
  expectTypeOf<Pick<ResolvedPerson, keyof ResolvedPerson>>().not.toExtend<ResolvedPerson>()
  expectTypeOf<Pick<BillingParty, keyof BillingParty>>().not.toExtend<BillingParty>()
  expect(listFilesWith(/\b(as|new) (readonly )?(ResolvedPerson|BillingParty)\b/)).toEqual([
    'server/office/directory/resolved-person.ts',
    'state-cluster/machine/office/billing/shared-bills.ts',
  ])
})

it("only the resolver reads a person's ids", () => {
  expect(listFilesWith(/reads\.mergedCustomers|merges\.listIds|family\.ids/)).toEqual([
    'server/office/directory/resolved-person.ts',
  ])
})

it('PERSON4 every id in a chain of merges leads to the same person', () => {
  const merges = new Merges()
  merges.add({ fromId: 'first', intoId: 'second', atMs: 1 })
  merges.add({ fromId: 'second', intoId: 'third', atMs: 2 })
  for (const id of ['first', 'second', 'third'])
    expect(resolveCaller(merges.createCaller(merges.resolve(id))).ids).toEqual(['third', 'second', 'first'])
  expect(resolveCaller(merges.createCaller('other')).mergedIds).toEqual([])
})

it("PERSON8 a caller owns the records of merged ids, and nobody compares the caller's raw id", () => {
  const merges = new Merges()
  const kept = merges.createCaller('kept')
  const storedId = 'duplicate' as SubjectId
  merges.add({ fromId: storedId, intoId: 'kept', atMs: 1 })

  // @ts-expect-error A raw comparison must not compile.
  expect(kept.subject === storedId).toBe(false)
  expect([owns(kept, storedId), actsAs(kept, storedId), owns(kept, 'other')]).toEqual([true, false, false])
  expect(owns(merges.createCaller(storedId), 'kept')).toBe(false)
  expect(listFilesWith(/[=!]== subjectOf\(|subjectOf\(\S+\) [=!]==/)).toEqual([
    'server/engine/auth/caller.ts',
  ])
})
