import { expect, it } from 'vitest'
import { ClosingNews } from './closing-news.ts'

/** Returns the news of five minutes. All times are in seconds. */
function listen(findClose: (now: number) => number): string[] {
  const news = new ClosingNews()
  return Array.from({ length: 300 }).flatMap((_, now) => {
    const kind = news.take({ status: 'open', closesAt: findClose(now) * 1_000 }, now * 1_000)
    return kind === undefined ? [] : `${now} ${kind}`
  })
}

it('TAP13 announces the last minute, an extension, and the new last minute', () => {
  expect(listen((now) => (now < 90 ? 100 : 210))).toEqual([
    '40 last_minute',
    '90 extended',
    '150 last_minute',
  ])
})

it('TAP13 sums up the extensions of a contest', () => {
  expect(listen((now) => Math.min(now, 30) + 30)).toEqual([
    '0 last_minute',
    '1 extended',
    '21 extended',
    '41 extended',
  ])
})

it('TAP13 says nothing about a distant close', () => {
  expect(listen((now) => 3_600 + now)).toEqual([])
})
