/** Paging through reads of the replicated state. */

/** A page names the start of the next one, unless it is the last. A read of something that is missing has no page. */
type Paged<Cursor> = { readonly next?: Cursor | undefined } | undefined

/**
 * Yields each page of a read. `read` gets `undefined` first, and then the `next` of the previous page.
 *
 * A page is read only when the caller asks for it, so leaving the loop ends the reads.
 */
export async function* iteratePages<Page extends Paged<Cursor>, Cursor>(
  read: (after: Cursor | undefined) => Promise<Page>,
): AsyncGenerator<Page> {
  let after: Cursor | undefined
  do {
    const page = await read(after)
    yield page
    after = page?.next
  } while (after !== undefined)
}

/** Collects all pages of a read. */
export async function readPages<Page extends Paged<Cursor>, Cursor>(
  read: (after: Cursor | undefined) => Promise<Page>,
): Promise<Page[]> {
  return await Array.fromAsync(iteratePages(read))
}
