import { expect, test, vi } from 'vitest'
import { EdgeUnavailableError, loadNative } from './uws-library.ts'

const library = { App: () => undefined }

/** Returns a loader that throws the given errors, one for each attempt, and then finds the library. */
const failWith = (...messages: string[]) =>
  vi.fn((_name: string) => {
    const message = messages.shift()
    if (message !== undefined) throw new Error(message)
    return library
  })

test('EDGE1 the original is used wherever it loads', () => {
  const load = failWith()
  expect(loadNative(load)).toBe(library)
  expect(load.mock.calls).toEqual([['@uwsjs/core']])
})

test('EDGE1 the copy is used where the original needs a newer glibc', () => {
  const load = failWith("version `GLIBC_2.38' not found")
  expect(loadNative(load)).toBe(library)
  expect(load).toHaveBeenLastCalledWith(expect.stringMatching(/dist\/uws-glibc-2\.36\.node$/))
})

test('EDGE1 the copy is not tried after any other failure', () => {
  const load = failWith("Cannot find module '@uwsjs/linux-x64-26'")
  expect(() => loadNative(load)).toThrow(EdgeUnavailableError)
  expect(load).toHaveBeenCalledOnce()
})

test('EDGE1 where neither loads, the error names what is needed and what failed', () => {
  const load = failWith("version `GLIBC_2.38' not found", "version `GLIBC_2.36' not found")
  expect(() => loadNative(load)).toThrow(/needs Node 26.*glibc 2\.36.*GLIBC_2\.36' not found/)
})
