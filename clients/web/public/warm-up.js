// Runs while the application is still downloading. The pages work without it.

// The build lists the files of the home page, the sale and the lot in `data-bidder-pages`.
if (/^(#\/?)?$|^#\/(sale|auction)\//.test(location.hash))
  for (const href of document.currentScript.dataset.bidderPages?.split(' ') ?? []) {
    const kind = href.endsWith('.css') ? { rel: 'preload', as: 'style' } : { rel: 'modulepreload' }
    document.head.append(
      Object.assign(document.createElement('link'), kind, { href, crossOrigin: '', fetchPriority: 'low' }),
    )
  }

// The first use of `Intl` loads locale data, which is slow on a phone.
new Intl.NumberFormat(undefined, { style: 'currency', currency: 'USD' }).format(0)
new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'long' }).format(0)
new Intl.PluralRules().select(1)
