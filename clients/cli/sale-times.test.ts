import { expect, test } from 'vitest'
import { readSaleTime, readSaleTimes, scheduleFacts } from './sale-times.ts'

const http = { signInMethods: async () => ({ organisation: { timeZone: 'America/New_York' } }) } as never

test("times are read in the option's zone, else the sale's, else the organisation's", async () => {
  const closesAt = '2027-03-06 21:30'
  expect(await readSaleTimes(http, { closesAt })).toEqual({
    timeZone: 'America/New_York',
    closesAt: Date.parse('2027-03-07T02:30Z'),
  })
  expect((await readSaleTimes(http, { closesAt }, 'Europe/Madrid')).closesAt).toBe(
    Date.parse('2027-03-06T20:30Z'),
  )
  expect((await readSaleTimes(http, { closesAt, timeZone: 'UTC' }, 'Europe/Madrid')).closesAt).toBe(
    Date.parse('2027-03-06T21:30Z'),
  )
  expect(await readSaleTimes(http, {})).toEqual({})
  await expect(readSaleTimes(http, { timeZone: 'Madrid' })).rejects.toThrow('not a time zone: Madrid')
})

test('a time at a clock change is refused with the cause', () => {
  const read = (text: string) => readSaleTime(text, 'America/New_York', 0)
  expect(() => read('2027-03-14 02:30')).toThrow('does not exist in America/New_York')
  expect(() => read('2027-11-07 01:30')).toThrow('the first is "2027-11-07 05:30Z"')
  expect(read('2027-11-07 05:30Z')).toBe(Date.parse('2027-11-07T05:30Z'))
  expect(() => read('tomorrow')).toThrow('not a date and time')
})

test("a schedule is printed in the sale's zone", () => {
  const sale = { timeZone: 'Europe/Madrid', closesAt: Date.parse('2027-03-06T20:30Z'), closesEveryMs: 30_000 }
  expect(scheduleFacts(sale)).toEqual([['closes', '2027-03-06 21:30 (Europe/Madrid), then a lot every 30s']])
})

test('the close is that of the next running lot that follows the schedule of the sale', () => {
  const closesAt = Date.parse('2027-03-06T20:30Z')
  const early = { id: 'early', title: 'Early', mode: 'silent', closesAt: closesAt - 60_000 } as const
  const sale = { closesAt, sections: [early] }
  const ignored = [
    { status: 'open', section: early.id, closesAt: early.closesAt },
    { status: 'sold', closesAt },
    { status: 'open', live: true, closesAt: closesAt + 1_000 },
  ] as const

  expect(scheduleFacts(sale, ignored)).toEqual([['closes', '2027-03-06 20:30 (UTC)']])
  expect(scheduleFacts(sale, [...ignored, { status: 'open', closesAt: closesAt + 25_000 }])).toEqual([
    ['closes', '2027-03-06 20:30:25 (UTC) for the next lot'],
    ['announced', '2027-03-06 20:30 (UTC)'],
  ])
})
