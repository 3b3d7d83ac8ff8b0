/**
 * The registry of sources.
 *
 * Invariant: a source is one file in this folder and one line here.
 */
export { catalogue } from './catalogue.ts'
export { forms } from './forms.ts'
export { provenance } from './provenance.ts'
export { rates } from './rates.ts'
