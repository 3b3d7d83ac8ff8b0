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
  /**
   * The token of the operator who is acting as the bidder of a demo's tour. It is stored with this identity, so a sign-out,
   * a refusal and any other sign-in delete it too.
   */
  readonly operatorToken?: string
}

export interface IdentityStore {
  read(): Identity | undefined
  /** A new token for the same person leaves `operatorToken` as it is. */
  write(token: string, name?: string): Identity | undefined
  /** Sets or deletes the `operatorToken` of the stored identity. */
  keepOperator(token: string | undefined): void
  clear(): void
}

export const maySell = (identity: Identity | undefined): boolean =>
  identity?.roles.some((role) => role === 'seller' || role === 'operator') === true

export const mayCreateSales = (identity: Identity | undefined): boolean =>
  maySell(identity) && !identity?.jobsOnly

export const usesOffice = (identity: Identity | undefined): boolean =>
  maySell(identity) || identity?.roles.includes('bookkeeper') === true

export const onlyBids = (identity: Identity | undefined): boolean =>
  identity?.roles.every((role) => role === 'bidder') === true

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

  function read(): Identity | undefined {
    const text = storage.getItem(storageKey)
    if (text === null) return undefined
    const identity = parseStored(text)
    if (identity === undefined) storage.removeItem(storageKey)
    return identity
  }

  function save({ name, token }: Identity, operatorToken: string | undefined): void {
    storage.setItem(storageKey, JSON.stringify({ token, name, operatorToken }))
  }

  return {
    read,
    write(token, name) {
      const before = read()
      const identity = identityOf(token, name)
      if (identity) save(identity, identity.id === before?.id ? before.operatorToken : undefined)
      return identity
    },
    keepOperator(token) {
      const identity = read()
      if (identity) save(identity, token)
    },
    clear: () => storage.removeItem(storageKey),
  }
}

/** Returns `undefined` for anything that `identityStore` has not written. */
function parseStored(text: string): Identity | undefined {
  try {
    const { name, operatorToken, token } = JSON.parse(text)
    const identity = identityOf(token, typeof name === 'string' ? name : undefined)
    return identity && { ...identity, ...(typeof operatorToken === 'string' && { operatorToken }) }
  } catch {
    return undefined
  }
}

export function nameOf(identity: Identity): string | undefined {
  // A long id is usually a generated one, which means nothing to its owner.
  return identity.name ?? (identity.id.length > 14 ? undefined : identity.id)
}
