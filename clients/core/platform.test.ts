import { expect, test } from 'vitest'
import { Tokens } from './connection/tokens.ts'
import { connect, connectHttp, platform } from './platform.ts'

test.each(['127.0.0.1:1', 'localhost:1'])('the address %s is refused for its missing scheme', (url) => {
  expect(() => connect(url, { lazy: true })).toThrow('must begin with http')
  expect(() => connectHttp(url)).toThrow('must begin with http')
})

test('a token loses the line break of its file', async () => {
  expect(new Tokens(() => 'abc\n', platform.clock).read()).toBe('abc')
  expect(await new Tokens(async () => 'abc\r\n', platform.clock).read()).toBe('abc')
})
