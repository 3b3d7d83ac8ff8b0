/**
 * Checks the invariants of the buyers, for the simulator and tests. It only reads the state, and costs
 * O(buyers).
 *
 * Source: docs/internals/spec.md BUYER5, BUYER8 to BUYER14, LIMIT1.
 */

import type { DomainState } from '../../core/domain.ts'
import { findClaimedAddress } from './directory.ts'

export function violationsOfBuyers(state: DomainState): string[] {
  const { buyers, limits, tags } = state
  const violations = [...checkAddresses(state), ...checkNumbers(state), ...checkRecords(state)]
  if (buyers.size > limits.buyersMax) violations.push('too many buyers')
  if (tags.size > limits.distinctTagsMax) violations.push('too many tags')
  const idle = [...buyers.idleSince(Number.MAX_SAFE_INTEGER)].map(({ id }) => id)
  const never = buyers.sorted().filter(({ isIdle }) => isIdle)
  if (String(idle.sort()) !== String(never.map(({ id }) => id)))
    violations.push('the idle buyers are those that never bid and are not kept')
  return violations
}

function* checkAddresses({ buyers, group, limits, mailboxes }: DomainState): Generator<string> {
  let claims = 0
  for (const buyer of buyers.sorted()) {
    const { claim, email, emailStatus } = buyer.contact ?? {}
    if ((email === undefined) !== (emailStatus === undefined)) yield 'an address has a status'
    if (email === undefined || findClaimedAddress(buyer) === undefined) continue
    claims++
    const others = buyers.addresses.claimants(email).filter((one) => one !== buyer)
    if (others.some(({ contact }) => contact?.claim === claim))
      yield 'claims to an address have different numbers'
    if (!buyers.addresses.claimants(email).includes(buyer)) yield 'a buyer is found by its address'
    if (emailStatus !== 'unverified' && buyer.isIdle) yield 'a vouched or verified buyer is kept'
    if (group.has('one_account')) continue
    if (emailStatus === 'verified' && others.some(({ contact }) => contact?.emailStatus === 'verified'))
      yield 'an address has one verified holder'
  }
  if (claims !== buyers.addresses.countClaims()) yield 'the index of addresses has no other entries'
  if (mailboxes.size > limits.codeAddressesMax) yield 'too many addresses with codes'
  for (const { attempts, requestedMs } of mailboxes.sorted())
    if (attempts > limits.codeAttemptsMax || requestedMs.length > limits.codesPerDayMax)
      yield 'too many codes or attempts for an address'
}

function* checkNumbers({ buyers }: DomainState): Generator<string> {
  for (const buyer of buyers.sorted()) {
    if (buyer.mobile === undefined) continue
    if (buyer.isRemoved || buyer.isIdle) yield 'a buyer with a mobile number is present and kept'
    if (!buyers.numbers.listCandidates(buyer.mobile.number).includes(buyer))
      yield 'a buyer is found by its number'
  }
}

function* checkRecords({ buyers, limits }: DomainState): Generator<string> {
  let watches = 0
  for (const buyer of buyers.sorted()) {
    const { contact, id, retained, watching = [] } = buyer
    watches += watching.length
    if (watching.length > limits.watchedLotsMax) yield 'a watch list is too long'
    if (!watching.every((auctionId) => buyers.watches.has(auctionId, id))) yield 'a watcher is found by lot'
    if (buyer.merged !== undefined && (!buyer.isRemoved || buyer.isIdle))
      yield 'a merged record is removed and kept'
    if (buyers.getPresent(id) === undefined && (contact !== undefined || watching.length > 0))
      yield 'a removed buyer has no contact details or watch list'
    if (buyer.isRemoved && buyer.warnings !== undefined) yield 'a removed or merged record has no warnings'
    if ((retained !== undefined) !== buyers.retained.has(id)) yield 'retained details are indexed'
  }
  if (watches !== buyers.watches.size || watches > limits.watchesMax)
    yield 'the index of watchers has the wrong size'
  if (buyers.ids.size !== buyers.size) yield 'the index of ids has the wrong size'
}
