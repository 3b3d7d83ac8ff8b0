import { describe, expect, it } from 'vitest'
import { type IdentityStore, identityOf, identityStore } from './identity.ts'

function tokenOf(claims: unknown): string {
  const part = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64url')
  return `${part({ alg: 'HS256' })}.${part(claims)}.c2lnbmF0dXJl`
}

const nowMs = 1_800_000_000_000
const token = tokenOf({ sub: 'buyer-ñ', roles: ['bidder', 7], exp: nowMs / 1_000 + 60 })

function memory() {
  const items = new Map<string, string>()
  return {
    items,
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
    removeItem: (key: string) => void items.delete(key),
  }
}

describe('who is signed in', () => {
  it('is read from the token', () => {
    expect(identityOf(` Bearer ${token}\n`, 'Ñandú')).toEqual({
      token,
      id: 'buyer-ñ',
      roles: ['bidder'],
      expiresAtMs: nowMs + 60_000,
      name: 'Ñandú',
    })
    expect(identityOf(tokenOf({ sub: 'a' }))).toEqual({ token: tokenOf({ sub: 'a' }), id: 'a', roles: [] })
  })

  it.each(['', 'a.b', 'a.b.c', 'a.!!.c', tokenOf({ roles: [] }), tokenOf(null), tokenOf({ sub: 5 })])(
    'is nobody by %j',
    (text) => {
      expect(identityOf(text)).toBeUndefined()
    },
  )

  it('is kept in the browser whatever the device’s date', () => {
    const storage = memory()
    const store = identityStore(storage)
    expect(store.read()).toBeUndefined()
    expect(store.write('nonsense')).toBeUndefined()
    expect(storage.items.size).toBe(0)
    store.write(token, 'Ana')
    expect(store.read()).toMatchObject({ id: 'buyer-ñ', name: 'Ana' })
    store.write(tokenOf({ sub: 'seems-expired', exp: 1 }))
    expect(store.read()?.id).toBe('seems-expired')
  })

  it('CLIENT40 is not shared by two houses behind different paths of one origin', () => {
    const storage = memory()
    const at = (houseUrl?: string) => identityStore(storage, houseUrl)
    at('https://example.com').write(token, 'Ana')
    expect(at('https://example.com/sales').read()).toBeUndefined()
    at('https://example.com/sales').write(token, 'Ben')
    expect([at().read()?.name, at('https://example.com/sales').read()?.name]).toEqual(['Ana', 'Ben'])
  })

  it('is nobody when the stored value is damaged, and nobody after signing out', () => {
    const storage = memory()
    const store = identityStore(storage)
    for (const text of ['', '{', '[]', '{"token":5}', '{"token":"x"}']) {
      storage.items.set('martillo.identity', text)
      expect(store.read()).toBeUndefined()
    }
    store.write(token)
    store.clear()
    expect(store.read()).toBeUndefined()
  })
})

describe('the token that a tour keeps', () => {
  const sam = tokenOf({ sub: 'tour-sam', roles: ['bidder'] })
  const operatorToken = tokenOf({ sub: 'operator', roles: ['operator'] })

  function beSam() {
    const storage = memory()
    const store = identityStore(storage)
    store.write(sam)
    store.keepOperator(operatorToken)
    return { store, isStored: () => [...storage.items.values()].join().includes(operatorToken) }
  }

  it('TOUR2 outlasts a renewal of the bidder’s own token', () => {
    const { store } = beSam()
    store.write(tokenOf({ sub: 'tour-sam', roles: ['bidder'], iat: 5 }))
    expect(store.read()?.operatorToken).toBe(operatorToken)
  })

  it.each<[string, (store: IdentityStore) => unknown]>([
    ['another sign-in', (store) => store.write(token)],
    ['the end of the session', (store) => store.clear()],
    ['the end of the tour', (store) => store.keepOperator(undefined)],
  ])('TOUR2 is deleted by %s, and does not return with the bidder', (_, end) => {
    const { isStored, store } = beSam()
    expect(isStored()).toBe(true)
    end(store)
    expect(isStored()).toBe(false)
    store.write(sam)
    expect(isStored()).toBe(false)
  })
})
