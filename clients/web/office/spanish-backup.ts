/** Spanish for the checks of the continuous backup, and for drill mode. */
export const spanish: Readonly<Record<string, string>> = {
  'This server was replaced': 'Este servidor fue reemplazado',
  'A copy that was restored from its backup has taken over. This server takes no bids, closes no lots, sends no messages and charges no cards.':
    'Una copia restaurada de su respaldo ha tomado el relevo. Este servidor no acepta pujas, no cierra lotes, no envía mensajes ni cobra con tarjeta.',
  'Work on the copy. If that was only a trial, an operator can stop it and put this server back in charge.':
    'Trabaja en la copia. Si solo era una prueba, un operador puede detenerla y devolver el mando a este servidor.',
  'Put this server in charge': 'Dar el mando a este servidor',
  'Have you stopped the copy? Its bids and payments are not carried over, and this server may name other winners. This cannot be undone.':
    '¿Has detenido la copia? Sus pujas y pagos no se trasladan, y este servidor puede nombrar a otros ganadores. No se puede deshacer.',
  'Drill mode': 'Modo de simulacro',
  'End drill mode': 'Terminar el simulacro',
  'Drill mode has ended.': 'El simulacro ha terminado.',
  'Have you stopped the original server? All waiting e-mail, card charges and orders will go out now, including those from trial bids. This cannot be undone.':
    '¿Ha detenido el servidor original? Ahora saldrán todos los correos, cobros y pedidos en espera, incluidos los de las pujas de prueba. No se puede deshacer.',
  'This is a copy. It sends no messages, charges no cards, ships no orders and is not backed up.':
    'Esto es una copia. No envía mensajes, no cobra tarjetas, no despacha pedidos y no tiene copia de seguridad.',
  'If it replaces the original server, an operator must stop the original and end drill mode.':
    'Si sustituye al servidor original, un operador debe detener el original y terminar el simulacro.',
  'There is no continuous backup.': 'No hay copia de seguridad continua.',
  'This server cannot see the continuous backup.':
    'Este servidor no puede ver la copia de seguridad continua.',
  'The continuous backup is not ready yet.': 'La copia de seguridad continua aún no está lista.',
  'The continuous backup is whole.': 'La copia de seguridad continua está completa.',
  'The continuous backup is failing: {0}': 'La copia de seguridad continua está fallando: {0}',
  'Last good check: {0}': 'Última comprobación correcta: {0}',
}
