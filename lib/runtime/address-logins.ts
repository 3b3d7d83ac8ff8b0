/** Keeps the `user:password@` of an address out of everything that people read. Source: docs/internals/spec.md CONFIG5, LOG1. */

const mask = '://[secret]@'

/** Masks the login of each address in a sentence or a line of JSON, which stays valid. */
export const maskLogins = (text: string): string => text.replace(/:\/\/[^\s/?#"\\]*@/g, mask)

/** For a text that is one address as somebody typed it, whose password may hold any character. */
export const maskAddress = (address: string): string => address.replace(/:\/\/.*@/s, mask)

export const hasLogin = (address: string): boolean => /:\/\/[^/?#]*@/.test(address)
