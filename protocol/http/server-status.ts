/**
 * The response headers that tell an HTTP client what `hello` and `server_status` tell a socket.
 *
 * Source: docs/internals/spec.md HTTP34.
 */

/** The base URLs of the deployment's other servers, separated by commas. Absent if there are none. */
export const otherUrlsHeader = 'Other-Urls'

/** Set to `true` by `GET /readyz` while the server cannot reach the state nodes. */
export const cutOffHeader = 'Cut-Off'

export const parseOtherUrls = (header: string | null): string[] => header?.match(/[^\s,]+/g) ?? []
