/**
 * Stops zod from compiling schemas, which the Content-Security-Policy would report.
 *
 * Invariant: it runs before any schema is defined.
 */
import { config } from 'zod'

config({ jitless: true })
