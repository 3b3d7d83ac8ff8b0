/** Spanish for text messages in the office. */
export const spanish: Readonly<Record<string, string>> = {
  'Twilio refuses the account. Check its SID, its auth token and its balance.':
    'Twilio rechaza la cuenta. Comprueba su SID, su token de autenticación y su saldo.',
  'Twilio cannot send from this sender. Use a number or a Messaging Service of this account.':
    'Twilio no puede enviar desde este remitente. Usa un número o un Messaging Service de esta cuenta.',
  'Carriers block this sender until it is registered with Twilio, which can take weeks.':
    'Los operadores bloquean este remitente hasta que se registre en Twilio, lo que puede tardar semanas.',
  'A trial account texts only numbers that are verified at Twilio. Upgrade the account.':
    'Una cuenta de prueba solo envía a números verificados en Twilio. Pasa a una cuenta de pago.',
  'Twilio cannot be reached, or is too busy.': 'Twilio no responde o está saturado.',
  'The daily share for alerts is used up, or the rest is kept for winners. Raise the limit of texts per day.':
    'El cupo diario de avisos se ha agotado, o el resto se reserva para quienes ganen. Sube el límite de SMS al día.',
  'The daily share for codes is used up. Alerts still go out, and staff can show a QR code.':
    'El cupo diario de códigos se ha agotado. Los avisos siguen saliendo, y el personal puede mostrar un código QR.',
  'This number has reached its daily limit.': 'Este número ha alcanzado su límite diario.',
  'The number is in a country that is not allowed, here or in Twilio’s geographic permissions.':
    'El número es de un país no permitido, aquí o en los permisos geográficos de Twilio.',
  'This is not a mobile number that can receive texts. Check it with the bidder.':
    'No es un móvil que pueda recibir SMS. Compruébalo con la persona.',
  'The bidder replied STOP. Only they can undo that, by replying START.':
    'La persona respondió STOP. Solo ella puede deshacerlo, respondiendo START.',
  'The phone was switched off or had no signal.': 'El teléfono estaba apagado o sin cobertura.',
  'The carrier blocked the text as unwanted. Check the sender’s registration.':
    'El operador bloqueó el SMS como no deseado. Comprueba el registro del remitente.',
  'The text expired in Twilio’s queue. A faster sender would help.':
    'El SMS caducó en la cola de Twilio. Ayudaría un remitente más rápido.',
  'The text was not delivered. Twilio’s message log has the details.':
    'El SMS no se entregó. El registro de mensajes de Twilio tiene los detalles.',
  'Gets texts at {0}.': 'Recibe SMS en el {0}.',
  'The latest text failed. {0}': 'El último SMS falló. {0}',
  'Has not agreed to texts.': 'No ha aceptado recibir SMS.',
  'Text messages': 'Mensajes de texto',
  'Texts are sent from {0}.': 'Los SMS se envían desde {0}.',
  'Texts are not arriving. {0}': 'Los SMS no están llegando. {0}',
  'Invited by text': 'Invitación enviada por SMS',
  'They agree to texts about their bids and bills': 'Acepta recibir SMS sobre sus pujas y pagos',
  'Start the Twilio number with + and its country code, such as +1.':
    'Empieza el número de Twilio con + y el prefijo del país, como +1.',
  'Write each country with two letters, such as US.': 'Escribe cada país con dos letras, como US.',
  'Numbers that get no text: {0}': 'Teléfonos que no reciben SMS: {0}',
  '{0} is in a country that you do not text.': '{0} es de un país al que no se envían SMS.',
  '{0} is not a mobile number.': '{0} no es un número de móvil.',
  'Also text the guests with a phone number ({0}). They have agreed to texts.':
    'Enviar también un SMS a quienes tienen teléfono ({0}). Han aceptado recibirlos.',
  'Has {0} agreed to texts about their bids?': '¿Ha aceptado {0} recibir SMS sobre sus pujas?',
  'Yes, send the text': 'Sí, enviar el SMS',
  'Write the limits with digits only.': 'Escribe los límites solo con cifras.',
  'Guests get no texts. You need a Twilio account, and registering a sender there can take weeks.':
    'Los invitados no reciben SMS. Hace falta una cuenta de Twilio, y registrar allí un remitente puede tardar semanas.',
  'Twilio accepted the text. Check that it arrives.': 'Twilio ha aceptado el SMS. Comprueba que llega.',
  'Twilio account': 'Cuenta de Twilio',
  'Account SID': 'SID de la cuenta',
  'Auth token': 'Token de autenticación',
  'Twilio number': 'Número de Twilio',
  'With its country code, or the SID of a Messaging Service.':
    'Con el prefijo del país, o el SID de un Messaging Service.',
  'Countries to text': 'Países de destino',
  'Such as US, CA. Put your own first.': 'Por ejemplo, ES, PT. Pon primero el tuyo.',
  'Texts per day': 'SMS al día',
  'Alerts per number and day': 'Avisos por número y día',
  'Mobile number for the test': 'Móvil para la prueba',
  'A number without a record': 'Un número sin ficha',
  'Twilio’s error {0}': 'Error {0} de Twilio',
  'Delivery of texts': 'Entrega de los SMS',
  'Alerts in the last 24 hours: {0}. Guests’ codes: {1}. Codes for new numbers: {2}.':
    'Avisos en las últimas 24 horas: {0}. Códigos de invitados: {1}. Códigos a números nuevos: {2}.',
  'No texts have failed. Only guests who have agreed to texts get any.':
    'No ha fallado ningún SMS. Solo los recibe quien los ha aceptado.',
  'Twilio cannot reach this site, so texts that a carrier blocks are missing here. Twilio’s message log has them.':
    'Twilio no puede acceder a este sitio, así que aquí faltan los SMS que bloquee un operador. Están en el registro de mensajes de Twilio.',
  'To see STOP and START immediately, enter {0} at Twilio as the webhook for incoming messages.':
    'Para ver STOP y START al momento, indica {0} en Twilio como webhook de los mensajes entrantes.',
  'Outbid texts may stop before the close. Raise “Texts per day” to {0}.':
    'Los avisos de pujas superadas pueden agotarse antes del cierre. Sube el límite diario de SMS a {0}.',
  'Texts may be minutes late. Ask Twilio for a sender that carries {0} segments per second.':
    'Los SMS pueden tardar minutos. Pide a Twilio un remitente que envíe {0} segmentos por segundo.',
  'A carrier’s daily cap for this sender is reached, so its customers get no texts until midnight Pacific Time. Reach them another way, and ask Twilio for a higher cap.':
    'Se ha alcanzado el tope diario de una operadora para este remitente, y sus clientes no recibirán SMS hasta la medianoche, hora del Pacífico. Avísales de otra forma y pide a Twilio un tope mayor.',
  'In the United States, T-Mobile has a daily cap of {0} segments for a small registered sender. Check your own cap at Twilio.':
    'En Estados Unidos, T-Mobile tiene un tope diario de {0} segmentos para un remitente registrado pequeño. Consulta el tuyo en Twilio.',
  'Latest reply: “{0}”': 'Última respuesta: «{0}»',
  'Latest reply': 'Última respuesta',
  'Replies from guests': 'Respuestas de los invitados',
  'Segments per second': 'Segmentos por segundo',
  'Twilio states your sender’s rate. A toll-free number has 3.':
    'Twilio indica la velocidad de tu remitente. La de un número gratuito es 3.',
  'Link to your privacy notice': 'Enlace a tu aviso de privacidad',
  'Link to your terms': 'Enlace a tus condiciones',
  'Carriers look for both links where guests agree to texts.':
    'Los operadores buscan ambos enlaces donde los invitados aceptan los SMS.',
  'Texts that you will need': 'SMS que vas a necesitar',
  'Guests of {0}: {1}. If all agree to texts, expect about {2} texts with {3} segments. Twilio charges for each segment.':
    'Invitados de {0}: {1}. Si todos aceptan los SMS, calcula unos {2} SMS con {3} segmentos. Twilio cobra por segmento.',
  'This is no phone number, so the bidder is imported without it.':
    'Esto no es un teléfono, así que el postor se importa sin él.',
  'This bidder wants no texts, so the number is kept only in their notes.':
    'Este postor no quiere SMS, así que el número solo se guarda en sus notas.',
  'Type of phone': 'Tipo de teléfono',
  'Accepts texts': 'Acepta SMS',
  'Refuses texts': 'Rechaza los SMS',
  'Texts go to': 'Los SMS van al',
  'No mobile number in the countries that you text': 'Sin móvil de los países a los que envías SMS',
  'The latest text did not arrive': 'El último SMS no ha llegado',
}
