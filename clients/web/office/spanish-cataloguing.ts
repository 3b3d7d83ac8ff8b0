/** The Spanish texts for the form for new lots, and the lots that wait on a device. */
export const spanish: Readonly<Record<string, string>> = {
  'No consignor': 'Sin consignante',
  'Add a consignor…': 'Añadir un consignante…',
  'Use only the name': 'Usar solo el nombre',
  'Without a connection, use only the name. You can enter the terms before you settle.':
    'Sin conexión, usa solo el nombre. Puedes indicar las condiciones antes de liquidar.',
  'This device could not keep a picture. Remove it, and take it again.':
    'Este dispositivo no pudo guardar una foto. Quítala y vuelve a tomarla.',
  'This may have arrived as lot {0}, “{1}”. If so, discard it here. Otherwise edit it and save it again.':
    'Puede que haya llegado como lote {0}, «{1}». Si es así, descártalo aquí. Si no, edítalo y vuelve a guardarlo.',
  'Its closing time has passed. Choose a later one.': 'Su hora de cierre ya pasó. Elige una posterior.',
  'The lot was added, but check “Closes with”.': 'Se añadió el lote, pero revisa «Cierra con».',
  'Number {0} was taken, so this is now lot {1}.':
    'El número {0} estaba ocupado, así que ahora es el lote {1}.',
  'New pictures': 'Fotos nuevas',
  'These pictures were taken for “{0}”. If this is the same lot, try again.':
    'Estas fotos se tomaron para «{0}». Si es el mismo lote, vuelve a intentarlo.',
  '1 picture': '1 foto',
  '{0} pictures': '{0} fotos',
  'Refused: {0}.': 'Rechazados: {0}.',
  'Added with a change: {0}.': 'Añadidos con un cambio: {0}.',
  'Waiting to send: {0}.': 'Por enviar: {0}.',
  'Not finished: {0}.': 'Sin terminar: {0}.',
  'Sending continues by itself while the office is open on this device.':
    'El envío continúa solo mientras la oficina esté abierta en este dispositivo.',
  'This device cannot store unsent lots. Keep this page open until they are sent.':
    'Este dispositivo no puede guardar los lotes sin enviar. Mantén esta página abierta hasta que se envíen.',
  'Discard what was not sent of “{0}”? This cannot be undone.':
    '¿Descartar lo que no se envió de «{0}»? No se puede deshacer.',
  Discard: 'Descartar',
  'This device could not read a picture just now.':
    'Este dispositivo no ha podido leer una imagen por ahora.',
  'This lot is being sent. Change it in the catalogue.':
    'Este lote se está enviando. Cámbialo en el catálogo.',
  'Someone else has unsent lots on this device: {0}. They are sent when that person opens the office here again.':
    'Otra persona tiene lotes sin enviar en este dispositivo: {0}. Se enviarán cuando vuelva a abrir aquí la oficina.',
  'Add to a sale': 'Añadir a un remate',
  'This lot’s amounts are in {0}. It waits until you have entered them in {1}.':
    'Los importes de este lote están en {0}. Espera hasta que los escribas en {1}.',
  'This lot’s amounts may be in another currency. It waits until you have entered them in {0}.':
    'Puede que los importes de este lote estén en otra moneda. Espera hasta que los escribas en {0}.',
  'Add these lots': 'Añadir estos lotes',
  'Choose a sale.': 'Elige un remate.',
  'There is no sale whose lots you may edit. Create one, or ask a manager to sign in on this device.':
    'No hay ningún remate cuyos lotes puedas editar. Crea uno, o pide a un responsable que inicie sesión en este dispositivo.',
  'Discard the ticked lots ({0})? This cannot be undone.':
    '¿Descartar los lotes marcados ({0})? No se puede deshacer.',
  'These pictures go to the lot for which they were taken.':
    'Estas fotos van al lote para el que se tomaron.',
  'This lot is not finished, and waits until you continue it.':
    'Este lote está sin terminar, y espera hasta que lo continúes.',
  'This lot may have arrived in its first sale already.':
    'Puede que este lote ya haya llegado a su primer remate.',
  'Only staff see lots until you publish.': 'Los lotes están ocultos hasta publicar.',
  'Bidders see each lot as soon as it is sent.': 'Cada lote es público en cuanto se envía.',
  'Save and close': 'Guardar y cerrar',
  'Save and next': 'Guardar y seguir',
  'More details': 'Más detalles',
  'Preparing pictures: {0} left.': 'Preparando fotos. Pendientes: {0}.',
  'Two people? One of you can start at lot 101.': '¿Son dos? Uno puede empezar en el lote 101.',
  'Got them all': 'Todo entendido',
  'Got it': 'Entendido',
  'Take a picture': 'Tomar una foto',
  'The pictures are not ready yet. Try again in a moment.':
    'Las fotos aún no están listas. Inténtalo de nuevo en un momento.',
}
