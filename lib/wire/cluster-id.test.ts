import { describe, expect, it } from 'vitest'
import {
  areNamesakes,
  bornAs,
  decided,
  inTimeline,
  isDecided,
  isOfBirth,
  isSameCluster,
  nameIdOf,
  timelineIn,
  toBeBorn,
  undecided,
} from './cluster-id.ts'

const name = 'ab'.repeat(16)
const first = inTimeline(name, 'b')

describe('TIMELINE4: the id of a cluster', () => {
  it('names the timeline, where there is one', () => {
    expect([nameIdOf(name), timelineIn(name), isDecided(name)]).toEqual([name, undefined, true])
    expect([nameIdOf(first), timelineIn(first), isDecided(first)]).toEqual([name, 'b', true])
    const open = undecided(first)
    expect([nameIdOf(open), timelineIn(open), isDecided(open)]).toEqual([name, undefined, false])
    expect(inTimeline(open, 'c')).toBe(`${name}.c`)
  })

  it('IDENT6: names the birth of one that began here', () => {
    const one = bornAs(name, 'b')
    expect([nameIdOf(one), timelineIn(one), isDecided(one)]).toEqual([name, undefined, true])
    const open = toBeBorn(name)
    expect([nameIdOf(open), timelineIn(open), isDecided(open)]).toEqual([name, undefined, false])
    expect([decided(open, 'c'), decided(undecided(name), 'c')]).toEqual([
      bornAs(name, 'c'),
      inTimeline(name, 'c'),
    ])
    expect([isSameCluster(one, open), isSameCluster(undecided(name), one)]).toEqual([true, true])
    expect([one, open, name, first, undecided(name)].map(isOfBirth)).toEqual([
      true,
      true,
      false,
      false,
      false,
    ])
    const other = bornAs(name, 'c')
    const elsewhere = bornAs('cd'.repeat(16), 'b')
    expect([other, inTimeline(name, 'b'), name, open, elsewhere].map((id) => areNamesakes(one, id))).toEqual([
      true,
      true,
      true,
      false,
      false,
    ])
  })

  it('is another in another timeline, or in none, and agrees with one that is to be learned', () => {
    const open = undecided(name)
    for (const same of [name, first, open]) {
      expect(isSameCluster(same, same)).toBe(true)
      expect(isSameCluster(open, same)).toBe(true)
      expect(isSameCluster(same, open)).toBe(true)
    }
    for (const other of [
      name,
      inTimeline(name, 'c'),
      inTimeline('cd'.repeat(16), 'b'),
      undecided('cd'.repeat(16)),
    ])
      expect(isSameCluster(first, other), other).toBe(false)
  })
})
