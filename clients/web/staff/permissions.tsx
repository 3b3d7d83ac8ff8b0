/** The reader's permissions in the sale on screen. Pages hide what they do not cover; the server decides what is allowed. */
import { type ComponentChildren, createContext } from 'preact'
import { useContext } from 'preact/hooks'
import {
  bookkeeperPermissions,
  independentPermissions,
  type Permission,
} from '../../../protocol/http/permissions.ts'
import { callRoute } from '../../core/api/call.ts'
import { mayCreateSales, maySell } from '../base/identity.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useLive } from '../base/ui/use-live.ts'

/** `undefined` outside a sale, and for operators. The role and the seller's own standing then decide. */
export const SalePermissions = createContext<readonly string[] | undefined>(undefined)

/** Whether the reader is an independent seller outside any sale. It reads nothing unless `isWanted`. */
export function useIsIndependent(isWanted = true): boolean {
  const { identity } = useApp()
  const mayBe = isWanted && mayCreateSales(identity) && !identity?.roles.includes('operator')
  const { data } = useLive(
    async (http) => mayBe && (await callRoute(http, 'GET /marketplace/sellers', {})).isIndependent,
    [mayBe],
  )
  return data === true
}

export function useMay(): (permission: Permission) => boolean {
  const { identity } = useApp()
  const held = useContext(SalePermissions)
  const isIndependent = useIsIndependent(held === undefined)

  return (permission) => {
    if (permission === 'sales.create') return mayCreateSales(identity)
    if (held !== undefined) return held.includes(permission)
    if (isIndependent) return independentPermissions.includes(permission)
    return maySell(identity) || bookkeeperPermissions.includes(permission)
  }
}

export function Permitted({
  to,
  children,
}: {
  readonly to: Permission
  readonly children: ComponentChildren
}): ComponentChildren {
  return useMay()(to) && children
}

const sectionPermissions: Readonly<Record<string, Permission>> = {
  catalogue: 'lots.edit',
  guests: 'paddles.approve',
  print: 'papers.print',
  door: 'paddles.admit',
  evening: 'lots.call',
  giving: 'pledges.enter',
  checkout: 'payments.record',
  invoices: 'money.read',
  invoice: 'money.read',
  letters: 'invoices.issue',
  settlement: 'statements.read',
  jobs: 'sale.staff',
  history: 'audit.read',
}

/** A page that is not listed is for those who run the whole sale. */
export const permissionOfSection = (section = 'overview'): Permission =>
  sectionPermissions[section] ?? 'sale.edit'
