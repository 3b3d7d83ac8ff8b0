/** The Spanish texts of the lists of lots and sales. */
export const spanish: Readonly<Record<string, string>> = {
  'Browse the lots': 'Ver los lotes',
  'Est. {0}–{1}': 'Est. {0}–{1}',
  Filters: 'Filtros',
  'Is this your site? Open the sign-in link that the server printed when it started. In its terminal, “martillo sign-in” prints a new one.':
    '¿Es tu sitio? Abre el enlace de acceso que el servidor mostró al arrancar. En su terminal, «martillo sign-in» muestra uno nuevo.',
  'Create and publish sales in the office.': 'Crea y publica remates en la oficina.',
  'Go to the office': 'Ir a la oficina',
  'Called off': 'Cancelado',
  'New sales will appear here automatically.': 'Los nuevos remates aparecerán aquí automáticamente.',
  'No match among the latest lots.': 'No hay coincidencias entre los lotes más recientes.',
  'Nothing is open for bidding right now.': 'Ahora mismo no hay nada abierto a pujas.',
  Current: 'En curso',
  'Results for “{0}”': 'Resultados de «{0}»',
  'Search all lots': 'Buscar en todos los lotes',
  'Search earlier lots': 'Buscar en lotes anteriores',
  'Watch {0}': 'Seguir {0}',
}
