import { describe, expect, test } from 'vitest'
import { isId } from '../../../protocol/ids.ts'
import { isOutside, outsideRoles, outsideSubject, roleMapping } from './outside.ts'

describe('subjects of an outside authority', () => {
  test('AUTH13 any printable subject of up to 255 characters is an id here, one of its own', () => {
    const long = 'a'.repeat(255)
    const named = [
      'ann',
      'auth0|5f7c8ec7c33c6c004bbafe82',
      'ana+sales@example.com',
      'aGVsbG8=',
      'a/b+c==',
      'https://id.example/users/7',
      'CN=Ana García, O=Exämple',
      'Ana',
      'ana_2Bsales@example.com',
      'a_2',
      '漢字',
      '🙂',
      'operator',
      'ext:ann',
      'exth:ann',
      ' ann',
      long,
      `${long.slice(1)}b`,
      '🙂'.repeat(255),
    ]
    const ids = named.map(outsideSubject)
    for (const [at, id] of ids.entries()) {
      expect(isId(id), named[at]).toBe(true)
      expect(id !== undefined && isOutside(id), named[at]).toBe(true)
    }
    expect(new Set(ids).size, 'no two are the same').toBe(named.length)
    expect(outsideSubject('auth0|5f7c')).toBe('ext:auth0_7C5f7c')
    expect(outsideSubject('ana+sales@example.com')).toBe('ext:ana_2Bsales@example.com')
    for (const bad of [
      '',
      'a\n',
      'a\u0000',
      'a\u200bb',
      'a\u202eb',
      '\ud800',
      'a'.repeat(256),
      7,
      undefined,
      ['a'],
    ])
      expect(outsideSubject(bad), String(bad)).toBeUndefined()
  })

  test('AUTH14 roles come from the claim and the mapping of the settings, and no other way', () => {
    const mapping = roleMapping([
      'buyer=bidder',
      'https://id.example/a=b=seller',
      '*=bidder',
      'root=operator',
      'x=king',
    ])
    const plain = roleMapping(['bidder=bidder', 'seller=seller'])
    expect(outsideRoles({ roles: ['bidder', 'operator'] }, 'roles', plain)).toEqual(['bidder'])
    expect(outsideRoles({ scope: 'openid seller bidder' }, 'scope', plain)).toEqual(['bidder', 'seller'])
    expect(outsideRoles({ realm_access: { roles: ['seller'] } }, 'realm_access.roles', plain)).toEqual([
      'seller',
    ])
    const url = 'https://id.example/roles'
    expect(outsideRoles({ [url]: ['https://id.example/a=b'] }, url, mapping)).toEqual(['bidder', 'seller'])
    expect(outsideRoles({}, 'roles', mapping), 'every token').toEqual(['bidder'])
    expect(outsideRoles({ roles: ['root', 'king'] }, 'roles', mapping)).toEqual(['bidder', 'operator'])
    for (const claims of [
      {},
      { roles: 7 },
      { roles: { bidder: true } },
      { roles: [['bidder']] },
      { roles: null },
    ])
      expect(outsideRoles(claims, 'roles', plain), JSON.stringify(claims)).toEqual([])
    expect(
      outsideRoles({}, 'constructor.name', roleMapping(['Object=operator'])),
      'what it inherits',
    ).toEqual([])
  })
})
