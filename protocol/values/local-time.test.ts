import { expect, test } from 'vitest'
import { formatLocalTime, isTimeZone, parseLocalTime } from './local-time.ts'

test.each([
  ['2027-03-06 21:30', 'America/New_York', '2027-03-07T02:30:00Z'],
  ['2027-07-06 21:30:15', 'Europe/Madrid', '2027-07-06T19:30:15Z'],
  ['2027-01-01 00:00', 'Asia/Kathmandu', '2026-12-31T18:15:00Z'],
  ['2027-01-01 00:00', 'Pacific/Kiritimati', '2026-12-31T10:00:00Z'],
  ['2027-03-14 03:00', 'America/New_York', '2027-03-14T07:00:00Z'],
  ['2027-03-14 01:59', 'America/New_York', '2027-03-14T06:59:00Z'],
  ['2027-03-06 21:30', 'UTC', '2027-03-06T21:30:00Z'],
])('%s in %s is %s, and back', (text, zone, utc) => {
  expect(parseLocalTime(text, zone)).toEqual({ atMs: Date.parse(utc) })
  expect(formatLocalTime(Date.parse(utc), zone)).toBe(text)
})

test.each([
  ['2027-03-14 02:30', 'America/New_York', '2027-03-14T07:30:00Z', 'skipped'],
  ['2027-11-07 01:30', 'America/New_York', '2027-11-07T05:30:00Z', 'repeated'],
  ['2027-10-31 02:30', 'Europe/Madrid', '2027-10-31T00:30:00Z', 'repeated'],
  ['2027-10-03 02:15', 'Australia/Lord_Howe', '2027-10-02T15:45:00Z', 'skipped'],
])('%s in %s falls on a clock change', (text, zone, utc, clockChange) => {
  expect(parseLocalTime(text, zone)).toEqual({ atMs: Date.parse(utc), clockChange })
})

test('an offset in the text wins over the zone', () => {
  expect(parseLocalTime('2027-11-07T01:30-05:00', 'Asia/Tokyo')).toEqual({
    atMs: Date.parse('2027-11-07T06:30:00Z'),
  })
})

test.each(['', '2027-02-30 10:00', '2027-03-06', '21:30', '2027-03-06 24:00'])(
  '"%s" is not a time',
  (text) => {
    expect(parseLocalTime(text, 'UTC')).toBeUndefined()
  },
)

test('only named zones are time zones', () => {
  expect(['UTC', 'Europe/Madrid', 'Europe/Atlantis', '+01:00', ''].filter(isTimeZone)).toEqual([
    'UTC',
    'Europe/Madrid',
  ])
})
