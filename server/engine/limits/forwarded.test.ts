import { describe, expect, test } from 'vitest'
import { addressIn, hopsOfForwarded, hopsOfList, plainAddress } from './forwarded.ts'

describe('addresses as proxies write them', () => {
  test('RATE16 a port, brackets, quotes and a zone are no part of an address', () => {
    const same: Record<string, readonly string[]> = {
      '203.0.113.10': [
        '203.0.113.10',
        '203.0.113.10:47110',
        ' 203.0.113.10 ',
        '"203.0.113.10:47110"',
        '203.0.113.10:_port',
        '::ffff:203.0.113.10',
        '::ffff:cb00:710a',
        '[::ffff:203.0.113.10]:443',
        '0000:0000:0000:0000:0000:ffff:cb00:710a',
      ],
      '2001:db8::1': [
        '2001:db8::1',
        '2001:DB8:0:0::1',
        '2001:0db8:0000:0000:0000:0000:0000:0001',
        '[2001:db8::1]',
        '[2001:db8::1]:443',
        '"[2001:db8::1]:443"',
        '2001:db8:0:0:0:0:0:1:47110',
      ],
      'fe80::1': ['fe80::1%eth0', '[fe80::1%25eth0]:80'],
      '2001:db8::1:443': ['2001:db8::1:443'],
    }
    for (const [address, texts] of Object.entries(same))
      for (const text of texts) expect(addressIn(text), text).toBe(address)
  })

  test('RATE16 text that is no address gives none', () => {
    const none = [
      '',
      'unknown',
      '_hidden',
      'client.example',
      'client.example:443',
      '203.0.113',
      '203.0.113.256:1',
      '010.0.0.1',
      '[203.0.113.10]:1',
      '[2001:db8::1',
      '2001:db8::1]',
      '[2001:db8::1]x',
      '[2001:db8::1]:',
      '203.0.113.10:',
      '203.0.113.10:1:2',
      '203.0.113.10 198.51.100.1',
      'for=203.0.113.10',
      '\u0000',
    ]
    for (const text of none) expect(addressIn(text), text).toBeUndefined()
  })

  test('RATE16 hops come the last first, and only the last 32 are looked at', () => {
    expect(hopsOfList('6.6.6.6, unknown,192.0.2.7:1 ,, [2001:db8::1]:2')).toEqual([
      '2001:db8::1',
      undefined,
      '192.0.2.7',
      undefined,
      '6.6.6.6',
    ])
    expect(hopsOfList(`6.6.6.6,${'10.0.0.1,'.repeat(5000)}192.0.2.7`)).toHaveLength(32)
  })

  test('RATE16 Forwarded is read by its `for`, of each element, with quotes', () => {
    const header =
      'for=6.6.6.6;by=1.2.3.4, For="[2001:db8::5]:4711";proto=https, by="a,for=9.9.9.9;x";host=h, proto=http;for="_x",for = unknown ,FOR=192.0.2.7:80'
    const hops = ['192.0.2.7', undefined, undefined, undefined, '2001:db8::5', '6.6.6.6']
    expect(hopsOfForwarded(header)).toEqual(hops)
    expect(hopsOfForwarded('')).toEqual([undefined])
    expect(hopsOfForwarded('for="192.0.2.7')).toEqual([undefined])
  })

  test('RATE16 an address of a connection has one spelling, whichever carrier wrote it', () => {
    expect(plainAddress('2001:0db8:0000:0000:0000:0000:0000:0001')).toBe(plainAddress('2001:db8::1'))
    expect(plainAddress('0000:0000:0000:0000:0000:0000:0000:0001')).toBe('::1')
    expect(plainAddress('')).toBe('')
  })
})
