import { expect, test } from 'vitest'
import { TestHouse } from '../../testing/test-server.ts'

test('PROXY5 a server that others reach without TLS or a trusted proxy says so at its start, and no other does', async () => {
  const warningsOf = async (settings: Record<string, unknown>): Promise<readonly string[]> => {
    const house = await TestHouse.open({ settings })
    await house.close()
    return house.logLines.filter((line) => line.includes('no_tls'))
  }
  const [warning, ...others] = await warningsOf({ host: '0.0.0.0' })
  expect(others).toEqual([])
  expect(JSON.parse(warning as string)).toMatchObject({ level: 'warn', host: '0.0.0.0' })
  expect(warning).toContain('MARTILLO_TRUSTED_PROXIES')
  expect(await warningsOf({ host: '127.0.0.1' })).toEqual([])
  expect(await warningsOf({ host: '0.0.0.0', trustedProxies: ['10.0.0.0/8'] })).toEqual([])
})
