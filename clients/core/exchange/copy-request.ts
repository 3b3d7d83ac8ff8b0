/**
 * Copies a trader's request when it is made. It may wait for its turn, and the caller may reuse its objects meanwhile.
 *
 * Throws `TypeError` for a value that JSON cannot hold. JSON would turn a price of NaN into null, which means a market order.
 * Source: docs/internals/spec.md CLIENT27.
 */
export function copyRequest<Request>(request: Request): Request {
  const text = JSON.stringify(request, (name, value: unknown) => {
    if (typeof value === 'number' && !Number.isFinite(value))
      throw new TypeError(`${name} must be a finite number`)
    return value
  })
  return JSON.parse(text)
}
