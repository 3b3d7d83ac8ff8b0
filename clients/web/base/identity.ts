/**
 * Stores the reader's token and display name in the browser, and decodes the token's claims.
 *
 * The claims are not verified here. The server checks permissions on every request.
 * Source: RFC 7519 (payload of a JWT).
 */

export interface Identity {
  readonly token: string
  /** The token's `sub`. */
  readonly id: string
  readonly roles: readonly string[]
  /** Epoch ms; absent: it does not expire. */
  readonly expiresAtMs?: number
  /** Epoch ms. */
  readonly issuedAtMs?: number
  /** A volunteer has jobs in other people's sales, and creates none. */
  readonly jobsOnly?: true
  /** The one sale in which a token from a clerk's link works. */
  readonly saleId?: string
  /** The display name given at registration. */
  readonly name?: string
}

export interface IdentityStore {
  read(): Identity | undefined
  write(token: string, name?: string): Identity | undefined
  clear(): void
}

export const maySell = (identity: Identity | undefined): boolean =>
  identity?.roles.some((role) => role === 'seller' || role === 'operator') === true

export const mayCreateSales = (identity: Identity | undefined): boolean =>
  maySell(identity) && !identity?.jobsOnly

export const usesOffice = (identity: Identity | undefined): boolean =>
  maySell(identity) || identity?.roles.includes('bookkeeper') === true

const storageKeyAtRoot = 'martillo.identity'

/** Decodes a token without verifying it. Returns `undefined` unless it is a JWT with a subject. */
export function identityOf(token: string, name?: string): Identity | undefined {
  const trimmed = token.trim().replace(/^bearer\s+/i, '')
  const parts = trimmed.split('.')
  if (parts.length !== 3 || !/^[\w-]+\.[\w-]+\.[\w-]+$/.test(trimmed)) return undefined
  const claims = claimsOf(parts[1] as string)
  if (claims === undefined || typeof claims['sub'] !== 'string') return undefined
  const roles = Array.isArray(claims['roles'])
    ? claims['roles'].filter((role): role is string => typeof role === 'string')
    : []
  const { exp: expires, iat: issued } = claims
  const { saleId } = Object(claims['link'])
  return {
    token: trimmed,
    id: claims['sub'],
    roles,
    ...(claims['jobsOnly'] === true && { jobsOnly: true }),
    ...(typeof saleId === 'string' && { saleId }),
    ...(typeof expires === 'number' ? { expiresAtMs: expires * 1_000 } : {}),
    ...(typeof issued === 'number' ? { issuedAtMs: issued * 1_000 } : {}),
    ...(name === undefined || name === '' ? {} : { name }),
  }
}

function claimsOf(part: string): Record<string, unknown> | undefined {
  try {
    const bytes = Uint8Array.from(atob(part.replace(/-/g, '+').replace(/_/g, '/')), (c) => c.charCodeAt(0))
    const claims: unknown = JSON.parse(new TextDecoder().decode(bytes))
    return typeof claims === 'object' && claims !== null ? (claims as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}

/**
 * Keeps the identity in `localStorage` or a compatible store. Deployments under different path prefixes of one origin
 * have separate identities. Only the server decides that a token has expired, because a phone's date may be wrong.
 */
export function identityStore(
  storage: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>,
  houseUrl = '',
): IdentityStore {
  const [, path = ''] = /^https?:\/\/[^/]+\/(.+)$/i.exec(houseUrl) ?? []
  const storageKey = path === '' ? storageKeyAtRoot : `${storageKeyAtRoot}:/${path}`
  return {
    read() {
      const text = storage.getItem(storageKey)
      if (text === null) return undefined
      const kept = keptOf(text)
      const identity = kept && identityOf(kept.token, kept.name)
      if (identity === undefined) storage.removeItem(storageKey)
      return identity
    },
    write(token, name) {
      const identity = identityOf(token, name)
      if (identity !== undefined)
        storage.setItem(storageKey, JSON.stringify({ token: identity.token, name: identity.name }))
      return identity
    },
    clear: () => storage.removeItem(storageKey),
  }
}

function keptOf(text: string): { token: string; name?: string } | undefined {
  try {
    const kept: unknown = JSON.parse(text)
    if (typeof kept !== 'object' || kept === null || !('token' in kept)) return undefined
    const { token } = kept
    const name = 'name' in kept && typeof kept.name === 'string' ? { name: kept.name } : {}
    return typeof token === 'string' ? { token, ...name } : undefined
  } catch {
    return undefined
  }
}

export function nameOf(identity: Identity): string | undefined {
  // A long id is usually a generated one, which means nothing to its owner.
  return identity.name ?? (identity.id.length > 14 ? undefined : identity.id)
}
