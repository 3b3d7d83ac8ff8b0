/** Spanish for acts on a person whom staff name, and for the pages that a job does not include. */
export const spanish: Readonly<Record<string, string>> = {
  'A name, an e-mail address or an id.': 'Un nombre, un correo o un identificador.',
  'Add anyway': 'Añadir de todos modos',
  'adds and edits lots until they have a result, without reserves or money':
    'añade y edita lotes hasta que tienen resultado, sin reservas ni dinero',
  'Block anyway': 'Bloquear de todos modos',
  Cataloguer: 'Catalogación',
  'Erase {0}?': '¿Borrar a {0}?',
  'Erase…': 'Borrar…',
  'Export data': 'Exportar datos',
  'No record has this id': 'Ningún registro tiene este identificador',
  'Nobody on record matches {0}. Going on affects only a token that was issued to exactly this id.':
    'Nadie registrado coincide con {0}. Si continúas, solo afecta a un token emitido exactamente para este identificador.',
  'Nobody on record matches {0}. Any token with exactly this id is revoked.':
    'Nadie registrado coincide con {0}. Se revocó cualquier token con exactamente este identificador.',
  'Nobody on record matches {0}. The id is on the list.':
    'Nadie registrado coincide con {0}. El identificador está en la lista.',
  'That page is not part of your job. Ask a manager or an operator.':
    'Esa página no forma parte de tu tarea. Pregunta a un responsable o a un operador.',
  'The account of {0} is erased.': 'Se borró la cuenta de {0}.',
  'Their name, contact details and watch list are erased, and they get no more messages. This cannot be undone.':
    'Se borran su nombre, sus datos de contacto y su lista de seguimiento, y no recibe más mensajes. No se puede deshacer.',
  'To add an independent seller, create a sign-in link for them under Administration, or let your site issue their token. A “Seller” whom you invite under Staff sells for the house, and bears no fee.':
    'Para añadir un vendedor independiente, crea un enlace de acceso en Administración, o deja que tu sitio emita su token. Un «Vendedor» al que invitas en Personal vende para la casa y no paga comisión.',
  '{0} is already on the staff. Add another person with this name?':
    '{0} ya forma parte del personal. ¿Añadir a otra persona con este nombre?',
  '{0} is blocked from all sales.': 'Se bloqueó a {0} en todos los remates.',
  'A seller creates and publishes sales for the house, and can have jobs in others. Their sales bear no platform fee, so add an independent seller as Marketplace explains.':
    'Un vendedor crea y publica remates de la casa, y puede tener tareas en otros. Sus remates no pagan comisión de la plataforma, así que añade a un vendedor independiente como se explica en Plataforma.',
}
