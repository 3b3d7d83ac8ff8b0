/** The entry point of the back office, which is loaded separately from the bidder's pages. */
import './no-eval.ts'

export { officeView } from './office.tsx'
