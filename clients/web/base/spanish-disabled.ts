/** Spanish for the reasons why a control is disabled. */
export const spanish: Readonly<Record<string, string>> = {
  'This is the first page.': 'Esta es la primera página.',
  'This is the last page.': 'Esta es la última página.',
  'This is the first picture.': 'Esta es la primera foto.',
  'This is the last picture.': 'Esta es la última foto.',
  'A sale can have up to {0} charge classes.': 'Un remate puede tener hasta {0} clases de cargos.',
  'Locked, because this section has published lots.':
    'Bloqueado, porque esta sección tiene lotes publicados.',
}
