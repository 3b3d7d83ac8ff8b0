/** Gives a page the reader's permissions in a sale. Source: docs/internals/spec.md TAP10. */
import type { ComponentChildren, JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { DialogHost } from './dialog-host.tsx'
import { SalePermissions } from './permissions.tsx'

interface SaleScopeProps {
  readonly permissions: readonly string[] | undefined
  readonly children: ComponentChildren
}

/** Bills and dialogs hold snapshots, which no refusal reaches. So the page starts again when a permission is lost. */
export function SaleScope({ permissions, children }: SaleScopeProps): JSX.Element {
  const held = useRef({ permissions, lossCount: 0 }).current
  if (held.permissions?.some((one) => !permissions?.includes(one))) held.lossCount += 1
  held.permissions = permissions

  return (
    <SalePermissions.Provider value={permissions}>
      <DialogHost key={held.lossCount}>{children}</DialogHost>
    </SalePermissions.Provider>
  )
}
