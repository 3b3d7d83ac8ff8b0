/** Each planted change that would break a consumer is found. */
import { describe, expect, test } from 'vitest'
import { breakingChanges, hasBuf, plantedFaults, schemaFolder, staleCode } from './schemas-check.ts'

describe.runIf(hasBuf())('the schemas of events', () => {
  test('SCHEMA1 every change that breaks a consumer of the last release is found', () => {
    expect(plantedFaults()).toEqual([])
  })

  test('SCHEMA2 the schemas are those of the generated code, and break nobody', () => {
    expect(breakingChanges(schemaFolder)).toEqual([])
    expect(staleCode()).toEqual([])
  })
})
