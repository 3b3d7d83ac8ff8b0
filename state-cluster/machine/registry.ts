/**
 * The domains of this build: the engine's, then the office's.
 *
 * Invariant: a domain stays once its codes are released.
 * Source: docs/internals/design.md "Domains"; CONTRIBUTING.md.
 */
import type { Domain } from './core/domain.ts'
import { engineDomains } from './engine/index.ts'
import { officeDomains } from './office/index.ts'

export const domains: readonly Domain[] = [...engineDomains, ...officeDomains]
