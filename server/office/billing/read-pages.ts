/** Paging through reads of the replicated state. */

/** Follows `next` through all pages of a read. */
export async function readPages<Page extends { readonly next?: Cursor }, Cursor = NonNullable<Page['next']>>(
  read: (after: Cursor | undefined) => Promise<Page>,
): Promise<Page[]> {
  const pages = [await read(undefined)]
  for (let next = pages[0]?.next; next !== undefined; next = pages.at(-1)?.next) pages.push(await read(next))
  return pages
}
