/** The Spanish texts of a live sale before its first call. */
export const spanish: Readonly<Record<string, string>> = {
  'Bid in advance now, or live on the day.': 'Puja ahora por adelantado, o en vivo ese día.',
  'Bid in advance, or come back on the day.': 'Puja por adelantado, o vuelve ese día.',
  'Come back to this page on the day.': 'Vuelve a esta página ese día.',
  'Or bid live': 'O puja en vivo',
  'Publish without a date': 'Publicar sin fecha',
  'Starts in {0}': 'Empieza en {0}',
  'The catalogue is coming': 'El catálogo llegará pronto',
  'This live sale has no date, so its page will say “Date to be announced”. To give it one, close this window and press “Edit details”.':
    'Este remate en vivo no tiene fecha, así que su página dirá «Fecha por anunciar». Para ponerle una, cierra esta ventana y pulsa «Editar los datos».',
  'We bid for you, up to your maximum.': 'Pujamos por ti, hasta tu máximo.',
  'You get a paddle for this sale.': 'Recibes una paleta para este remate.',
}
