/** Spanish for the office's search box. */
export const spanish: Readonly<Record<string, string>> = {
  'Find anything': 'Buscar en todo',
  'Name, paddle, lot or invoice': 'Nombre, paleta, lote o factura',
  'Searching…': 'Buscando…',
  'Search more lots': 'Buscar más lotes',
  'No match among these earlier lots.': 'No hay coincidencias entre estos lotes anteriores.',
  'There may be more. Add a word, or open the sale and search there.':
    'Puede haber más. Añade una palabra, o abre el remate y busca allí.',
  'No person, paddle, lot or invoice matches.': 'No coincide ninguna persona, paleta, lote ni factura.',
  '1 match': '1 resultado',
  '{0} matches': '{0} resultados',
  'Replaced by {0}': 'Sustituida por {0}',
  '{0} to pay': '{0} por pagar',
}
