/** The entry point of the back office, which is loaded separately from the bidder's pages. */
export { officeView } from './office.tsx'
