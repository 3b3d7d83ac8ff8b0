/**
 * Commands on staff and one-time sign-in links. The server decides who may send them.
 *
 * | command | replies | events |
 * |---|---|---|
 * | add_staff | done · limit_exceeded | act_done |
 * | remove_staff | done | act_done |
 * | add_sign_in_link | done · limit_exceeded | act_done |
 * | use_sign_in_link | sign_in_link · state_changed (unknown, used or expired) | act_done |
 * | revoke_links | done | act_done, unless it is for one check-in |
 */
import {
  added,
  count,
  id,
  list,
  mark,
  record,
  text,
  type ValueOf,
  type VariantOf,
} from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import { type ApplyContext, accepted, type Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { publishAct, publishOperatorAct, sender } from '../../engine/house/acts.ts'
import { linkFields, type SignInLink, signInLink, staffFields } from './access.ts'

export const signInLinkUsed = accepted('sign_in_link', 208, {
  link: signInLink,
  /** When the session of a clerk's link begins. */
  sinceMs: added(count),
})
const checkIn = record('check-in', { guestId: id<SubjectId>(), saleId: id<SaleId>(), atMs: count })

declare module '../../core/domain.ts' {
  interface ReplyTypes {
    readonly sign_in_link: VariantOf<typeof signInLinkUsed>
  }
}

const done = { ok: true, type: 'done' } as const

/** For somebody who was invited without a role, it sets the role. */
const addStaffCommand = declareCommand('add_staff', 208, {
  ...staffFields,
  by: sender,
  hasDefaultRole: added(mark),
}).as({
  mayRepeat: true,
  run(context, { type: act, by, ...member }) {
    const { access, changes, limits } = context.state
    const known = access.staff.find((other) => other.id === member.id)
    if (known === undefined) {
      if (access.staff.length >= limits.staffMax) return refuse('limit_exceeded')
      access.staff = [...access.staff, { ...member, invitedAtMs: context.atMs }]
    } else if (known.hasDefaultRole && !member.hasDefaultRole)
      access.staff = access.staff.map((one) =>
        one === known ? { ...member, invitedAtMs: one.invitedAtMs } : one,
      )
    else return done
    changes.touch(access)
    publishOperatorAct(context, { act, object: member.id }, by)
    return done
  },
})

const removeStaffCommand = declareCommand('remove_staff', 209, { id: id<SubjectId>(), by: sender }).as({
  mayRepeat: true,
  run(context, { type: act, by, id }) {
    const { access, changes, group, limits } = context.state
    const name = access.staff.find((member) => member.id === id)?.name
    if (name === undefined) return done
    if (group.has('staff_jobs'))
      access.former = [...access.former, [id, name] as const].slice(-limits.formerStaffMax)
    access.staff = access.staff.filter((member) => member.id !== id)
    access.links = access.links.filter(({ holder }) => holder !== id)
    changes.touch(access)
    publishOperatorAct(context, { act, object: id }, by)
    return done
  },
})

/** A new link replaces the holder's previous one. */
const addSignInLinkCommand = declareCommand('add_sign_in_link', 210, linkFields).as({
  run(context, { type: act, ...link }) {
    const { access, changes } = context.state
    const others = access.links.filter(
      ({ holder, expiresAtMs }) => holder !== link.holder && expiresAtMs > context.atMs,
    )
    const ofIssuer = others.filter(({ issuer }) => issuer === link.issuer)
    if (
      (link.saleId !== undefined &&
        listLiveCutoffs(context).length >= context.state.limits.linkSessionsMax) ||
      others.length >= context.state.limits.signInLinksMax ||
      ofIssuer.length >= context.state.limits.signInLinksPerIssuerMax
    )
      return refuse('limit_exceeded')
    // A revocation ends only links dated before it, so a server's fast clock must not date one in the future.
    const issuedAtMs = context.state.group.has('own_records')
      ? Math.min(link.issuedAtMs, context.atMs)
      : link.issuedAtMs
    access.links = [...others, { ...link, issuedAtMs }]
    changes.touch(access)
    publishAct(context, {
      act,
      object: link.holder,
      actor: link.issuer,
      role: link.issuerRole,
      ...(link.saleId && { home: link.saleId, person: link.holder }),
    })
    return done
  },
})

const useSignInLinkCommand = declareCommand('use_sign_in_link', 211, { hash: text(64) }).as({
  run(context, { type: act, hash }) {
    const { access, changes } = context.state
    const link = access.links.find((other) => other.hash === hash)
    if (link === undefined || link.expiresAtMs <= context.atMs) return refuse('state_changed')
    access.links = access.links.filter((other) => other !== link)
    changes.touch(access)
    publishAct(context, { act, object: link.holder, role: 'house' })
    const { holder, roles, saleId } = link
    const hasSession = roles.join() === 'bidder' && access.cutoffs.some(([subject]) => subject === holder)
    const began = (saleId !== undefined || hasSession) && { sinceMs: endLinkSessions(context, holder) }
    return { ok: true, type: 'sign_in_link', link, ...began }
  },
})

/** Ends a clerk's unused links for guests, and the sessions that came from the used ones. */
const revokeLinksCommand = declareCommand('revoke_links', 213, {
  issuer: id<SubjectId>(),
  by: sender,
  /** Revokes the links of this check-in instead, whoever issued them. */
  ofCheckIn: added(checkIn),
  /** Revokes the links that work in these sales instead. They belong to `issuer`, for whom an operator no longer vouches. */
  ofSales: added(list(id<SaleId>())),
}).as({
  run(context, { type: act, by, issuer, ofCheckIn, ofSales }) {
    if (ofCheckIn !== undefined) return revokeCheckInLinks(context, ofCheckIn)
    const { access } = context.state
    const isRevoked = (link: SignInLink): boolean =>
      ofSales === undefined
        ? link.issuer === issuer && link.roles.join() === 'bidder'
        : ofSales.some((saleId) => saleId === link.saleId)
    access.links = access.links.filter((link) => !isRevoked(link))
    for (const ended of ofSales ?? [issuer]) endLinkSessions(context, ended as SubjectId)
    for (const [guestId] of access.cutoffs)
      context.state.buyers.endPush(guestId, ({ linkIssuer }) => linkIssuer === issuer)
    publishOperatorAct(context, { act, object: issuer }, by)
    return done
  },
})

/** A session that began before the check-in is the guest's own, and stays. */
function revokeCheckInLinks(
  context: ApplyContext,
  { atMs, guestId, saleId }: ValueOf<typeof checkIn>,
): Reply {
  const { access, buyers, changes } = context.state
  const ids = new Set([guestId, ...buyers.listFamily(guestId).map((one) => one.id)])
  access.links = access.links.filter((link) => !ids.has(link.holder) || link.saleId !== saleId)
  changes.touch(access)
  if (access.cutoffs.some(([subject, sinceMs]) => ids.has(subject) && sinceMs >= atMs))
    for (const subject of ids) endLinkSessions(context, subject)
  return done
}

const listLiveCutoffs = ({ atMs, state: { access, limits } }: ApplyContext) =>
  access.cutoffs.filter(([, ms]) => ms > atMs - limits.linkSessionMs)

/** Returns the time from which sessions of this guest or clerk count again. */
function endLinkSessions(context: ApplyContext, subject: SubjectId): number {
  const { access, buyers, changes } = context.state
  buyers.endPush(subject, ({ linkIssuer }) => linkIssuer !== undefined)

  const cutoffMs = Math.max(context.atMs, (access.cutoffs.at(-1)?.[1] ?? 0) + 1)
  access.cutoffs = [...listLiveCutoffs(context).filter(([other]) => other !== subject), [subject, cutoffMs]]
  changes.touch(access)
  return cutoffMs
}

export const accessCommands = [
  addStaffCommand,
  removeStaffCommand,
  addSignInLinkCommand,
  useSignInLinkCommand,
  revokeLinksCommand,
] as const
