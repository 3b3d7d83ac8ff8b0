/** Leads from an empty home page to the office, where sales are created. */
import type { JSX } from 'preact'
import { mayCreateSales } from '../base/identity.ts'
import { organisation } from '../base/organisation.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'

export function OfficePointer(): JSX.Element | null {
  const { identity } = useApp()
  // The first visitor of a site without a name is usually its operator, who has not signed in yet.
  const isNewSite = organisation.value !== undefined && !organisation.value.name
  if (identity === undefined ? !isNewSite : !mayCreateSales(identity)) return null

  return (
    <>
      <p>
        {identity === undefined
          ? t`Is this your site? Open the sign-in link that the server printed when it started. In its terminal, “martillo sign-in” prints a new one.`
          : t`Create and publish sales in the office.`}
      </p>
      <a class="button button-primary" href={hashOf({ page: 'office' })}>{t`Go to the office`}</a>
    </>
  )
}
