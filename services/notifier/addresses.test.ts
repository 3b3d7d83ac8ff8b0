import { describe, expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { HostAddresses } from './addresses.ts'

function looking() {
  const clock = new ManualClock()
  const open: { readonly host: string; readonly end: (address?: string) => void }[] = []
  const addresses = new HostAddresses(clock, (host, then) =>
    open.push({
      host,
      end: (address) =>
        address === undefined ? then(new Error('no such name'), []) : then(null, [{ address, family: 4 }]),
    }),
  )
  const answers: string[] = []
  const ask = (host: string): void =>
    addresses.resolve(host, (error, [first]) => answers.push(`${host} ${error?.message ?? first?.address}`))
  return { clock, open, answers, ask }
}

describe('addresses of hosts', () => {
  it('NOTE21 names that do not answer hold two lookups, end in time, and keep no known host waiting', () => {
    const { clock, open, answers, ask } = looking()
    ask('shop.example')
    open[0]?.end('8.8.8.8')
    for (const host of ['a.example', 'b.example', 'c.example', 'a.example']) ask(host)
    expect(open.map(({ host }) => host)).toEqual(['shop.example', 'a.example', 'b.example'])
    clock.advance(60_000)
    expect(answers.filter((line) => line.includes('did not finish'))).toHaveLength(4)
    ask('shop.example')
    expect(answers.at(-1)).toBe('shop.example 8.8.8.8')
    open[1]?.end('9.9.9.9')
    // Nobody waits for `c.example` any more.
    expect(open.map(({ host }) => host).slice(3)).toEqual(['shop.example'])
    ask('a.example')
    expect(answers.at(-1)).toBe('a.example 9.9.9.9')
  })

  it('NOTE21 names of one domain hold one lookup, and those of others the other', () => {
    const { open, ask } = looking()
    for (let at = 0; at < 100; at += 1) ask(`n${at}.dark.example`)
    ask('hook.shop.test')
    expect(open.map(({ host }) => host)).toEqual(['n0.dark.example', 'hook.shop.test'])
    open[1]?.end('8.8.8.8')
    expect(open).toHaveLength(2)
    open[0]?.end()
    expect(open.map(({ host }) => host).slice(2)).toEqual(['n1.dark.example'])
  })

  it('NOTE21 a known host is looked up again once, before names that were never quick', () => {
    const { clock, open, answers, ask } = looking()
    ask('shop.example')
    open[0]?.end('8.8.8.8')
    ask('slow.test')
    clock.advance(4_000)
    open[1]?.end('9.9.9.9')
    for (const host of ['dark-1.test', 'dark-2.invalid', 'dark-3.invalid']) ask(host)
    clock.advance(30_000)
    for (const host of ['new.test', 'slow.test', 'shop.example', 'shop.example', 'shop.example']) ask(host)
    expect(answers.slice(-3)).toEqual(Array(3).fill('shop.example 8.8.8.8'))
    open[2]?.end('9.9.9.9')
    open[3]?.end('9.9.9.9')
    expect(open.map(({ host }) => host).slice(4)).toEqual(['shop.example', 'new.test'])
    open[4]?.end('8.8.4.4')
    open[5]?.end('9.9.9.9')
    expect(open.map(({ host }) => host).slice(6)).toEqual(['slow.test'])
  })

  it('NOTE21 of a name with thousands of addresses a few are kept', () => {
    const many = Array.from({ length: 4_000 }, (_, at) => ({
      address: `9.${at >> 8}.${at & 255}.9`,
      family: 4,
    }))
    const addresses = new HostAddresses(new ManualClock(), (_, then) => then(null, many))
    const lengths: number[] = []
    for (let at = 0; at < 2; at += 1)
      addresses.resolve('many.example', (_, found) => lengths.push(found.length))
    expect(lengths).toEqual([16, 16])
  })

  it('NOTE21 a literal address is no lookup, and a name that does not exist is not asked for again at once', () => {
    const { clock, open, answers, ask } = looking()
    ask('8.8.4.4')
    ask('gone.example')
    open[0]?.end()
    ask('gone.example')
    expect(answers).toEqual(['8.8.4.4 8.8.4.4', 'gone.example no such name', 'gone.example no such name'])
    expect(open).toHaveLength(1)
    clock.advance(10_000)
    ask('gone.example')
    expect(open).toHaveLength(2)
  })
})
