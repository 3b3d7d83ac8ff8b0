/** Spanish for the notices of incidents and unfinished work. */
export const spanish: Readonly<Record<string, string>> = {
  'Incidents: {0}': 'Incidencias: {0}',
  "A request failed because of an error in Martillo. Accepted bids are safe. Please report the incident's id.":
    'Una solicitud falló por un error de Martillo. Las pujas aceptadas están a salvo. Comunique el identificador de la incidencia.',
  'Bidding on this lot is paused until you resume it.':
    'Las pujas de este lote están en pausa hasta que las reanude.',
  'Requests of the same kind are refused until you resume them.':
    'Las solicitudes del mismo tipo se rechazan hasta que las reanude.',
  'Only the request that failed is still refused.': 'Solo se sigue rechazando la solicitud que falló.',
  'A background job is parked until you resume it.':
    'Una tarea en segundo plano está detenida hasta que la reanude.',
  'Bidding on {0} lots is paused until you resume it.':
    'Las pujas de {0} lotes están en pausa hasta que las reanude.',
  'Unfinished work: {0}': 'Operaciones sin terminar: {0}',
  'Martillo keeps trying to finish this. Until then, totals may show only a part of it.':
    'Martillo sigue intentando terminarlas. Hasta entonces, los totales pueden reflejar solo una parte.',
  'A payment or set-off across sales': 'Un pago o una compensación entre remates',
  'A merge of two records': 'Una fusión de dos fichas',
  'A copy of a sale': 'Una copia de un remate',
  'A move of lots': 'Un traslado de lotes',
  'unfinished since {0}': 'sin terminar desde {0}',
  Abandon: 'Abandonar',
  'Abandon this for good? The money that it has moved goes back.':
    '¿Abandonarla definitivamente? El dinero que haya movido vuelve a su origen.',
  'Abandon this for good? The parts that are complete stay as they are.':
    '¿Abandonarla definitivamente? Las partes ya completadas se quedan como están.',
  'Nothing is paused.': 'No hay nada en pausa.',
  'Close incident': 'Cerrar la incidencia',
  'Close this incident for good? If the error has not been fixed, the same request can interrupt the sale again.':
    '¿Cerrar esta incidencia definitivamente? Si el error no se ha corregido, la misma solicitud puede volver a interrumpir el remate.',
}
