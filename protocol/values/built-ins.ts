/**
 * Stands in for built-ins that iOS 15 and React Native lack. The client library may not add them to an application's
 * globals, so clients/core/tsconfig.json makes them compile errors in all code that the library imports.
 */

/** Like `Object.hasOwn`. */
export const hasOwn = (object: object, key: PropertyKey): boolean =>
  Object.getOwnPropertyDescriptor(object, key) !== undefined

/** Like `items.at(-1)`. */
export const lastOf = <Item>(items: ArrayLike<Item>): Item | undefined => items[items.length - 1]
