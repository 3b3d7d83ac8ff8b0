import { afterAll, expect, test } from 'vitest'
import { removeFolder, temporaryFolder } from '../../support/processes.ts'
import { lastRelease, unpackRelease } from '../../support/releases.ts'
import { writeStory } from '../stories/saved-stories.ts'
import { Comparison } from './comparison.ts'
import { compareFacts, listFacts } from './facts.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))

test('amounts, statuses, people and lengths count, and times, wording, order and new fields do not', () => {
  const names = new Map([
    ['p1', 'ann'],
    ['p2', 'bob'],
  ])
  const naming = { translate: (text: string) => text, findName: (id: string) => names.get(id) }
  const compare = (before: object[], after: object[]) => [
    ...compareFacts(listFacts({ lots: before }, naming), listFacts({ lots: after }, naming)).values(),
  ]
  const first = {
    id: 'a',
    price: 100,
    status: 'sold',
    winner: 'p1',
    title: 'A clock',
    closesAt: 2e12,
    seq: 4,
  }
  const second = { ...first, id: 'b', price: null }

  const restated = { ...first, title: 'The clock', closesAt: 2e12 + 5, seq: 5, fee: 7 }
  expect(compare([first, second], [second, restated])).toEqual([])
  expect(compare([first, second], [{ ...first, price: 110, status: 'open', winner: 'p2' }])).toEqual([
    'lots length: 2, and now 1',
    'lots a price: 100, and now 110',
    'lots a status: sold, and now open',
    'lots a winner: ann, and now bob',
  ])
})

test('from 0.12.0 to 0.13.0, an edit has begun to empty the book, and two moves show that', async () => {
  const before = unpackRelease(lastRelease('0.13.0'), `${folder}/before`)
  const after = unpackRelease(lastRelease('0.14.0'), `${folder}/after`)
  const moves = writeStory([
    { name: 'win' },
    { name: 'leaveWrittenBids', sale: 'spring', showsAdvanceBids: true },
    { name: 'issueInvoices' },
    { name: 'editAuction', sale: 'spring', lot: '1', fixed: { lotFee: 500 } },
  ])

  await Comparison.use([before, after], new Map(), async (comparison) => {
    const differences = await comparison.replay(moves)
    expect(differences.map(({ operation }) => operation)).toEqual(['leaveWrittenBids', 'editAuction'])

    const shortest = await comparison.shorten(differences.at(-1) ?? expect.fail(), () => false)
    expect(shortest?.moves.map(({ name }) => name)).toEqual(['leaveWrittenBids', 'editAuction'])
    expect(shortest?.kind).toMatch(/and now accepted$/)
    expect(shortest?.details).toContain('spring written-bids bids length: 5, and now 4')
  })
})
