/** Spanish for check-in and the limits on guests. */
export const spanish: Readonly<Record<string, string>> = {
  'Is {0} right? It goes straight to the projector.':
    '¿Es correcto el importe de {0}? Irá directo al proyector.',
  'Check-in': 'Recepción',
  'Find a guest': 'Buscar a un invitado',
  'Details erased': 'Datos borrados',
  'Cannot bid': 'No puede pujar',
  'Somebody else has come instead, and takes the seat of {0}':
    'Ha venido otra persona, que ocupa el sitio de {0}',
  'This paddle is shared, so the substitute gets another number.':
    'Esta paleta es compartida, así que esta persona recibe otro número.',
  'The check-in is undone, and {0} has the seat again.': 'Se ha deshecho la llegada y {0} recupera su sitio.',
  'Instead of {0}': 'En lugar de {0}',
  '{0} has come instead': '{0} ha venido en su lugar',
  Arrived: 'Ha llegado',
  'Checked in {0}': 'Llegada: {0}',
  'Next guest': 'Siguiente invitado',
  'Undo check-in': 'Deshacer la llegada',
  'Bid for this guest': 'Pujar por este invitado',
  'Another volunteer has just checked this bidder in. Nothing was changed.':
    'Otra persona acaba de registrar la llegada de este postor. No se ha cambiado nada.',
  'This account or its shared paddle is in use, so only the bidder or an operator can change these details. If a stranger has signed in, the sale’s manager can remove their bids, and then correct the address or number here.':
    'Esta cuenta o su paleta compartida está en uso, así que solo el postor o un operador pueden cambiar estos datos. Si ha entrado un desconocido, el responsable del remate puede anular sus pujas y corregir después aquí el correo o el teléfono.',
  'This person may not bid. Ask the manager of the sale.':
    'Esta persona no puede pujar. Consulta al responsable del remate.',
  'Check in': 'Registrar llegada',
  'Ask this guest for their own name and details. Leave all three empty to keep the list’s.':
    'Pide al invitado su nombre y sus datos. Deja los tres vacíos para conservar los de la lista.',
  'This guest shares a paddle with {0}.': 'Este invitado comparte paleta con {0}.',
  'The check-in is undone. Its sign-in code no longer works, and a phone that used it is signed out. Any bids stay until staff remove them.':
    'Se ha deshecho la llegada. Su código de acceso ya no sirve y, si un teléfono lo usó, se ha cerrado su sesión. Las pujas siguen hasta que el personal las quite.',
  'another guest': 'otro invitado',
  '{0} shares paddle {1} with {2}. Change it to {3} for all of them? For separate paddles, unlink them first.':
    '{0} comparte la paleta {1} con {2}. ¿Cambiarla a {3} para todos? Para darles paletas distintas, desvincúlalos primero.',
  'Change the shared number': 'Cambiar el número compartido',
  'Approve this paddle': 'Aprobar esta paleta',
  'If you have corrected their number, they scan this code and press “Sign in by text”.':
    'Si has corregido su teléfono, puede escanear este código y pulsar «Iniciar sesión por SMS».',
  'This code opens the sale, where they sign in with {0}.':
    'Este código abre el remate, donde puede entrar con {0}.',
  'This sale has no lot with that number.': 'Este remate no tiene ningún lote con ese número.',
  'Bid {0} on “{1}” for paddle {2}?': '¿Pujar {0} por «{1}» con la paleta {2}?',
  'Another bidder’s maximum is higher. The next bid is {0}.':
    'El máximo de otro postor es más alto. La siguiente puja es de {0}.',
  'Paddle {0} has bid {1}.': 'La paleta {0} ha pujado {1}.',
  'Leave it empty for the next bid.': 'Déjalo vacío para la siguiente puja.',
  '{0} of {1} guests have arrived': 'Han llegado {0} de {1} invitados',
  'Count {0} from {1}? It goes on their bill and on the projector.':
    '¿Contar {0} de {1}? Irá a su factura y al proyector.',
  'Numbers and limits for guests': 'Números y límites de los invitados',
  'First number for guests who register themselves': 'Primer número para quienes se registran por su cuenta',
  'Choose a number above your printed paddles.': 'Elige un número mayor que los de tus paletas impresas.',
  'Pledges wait for staff above': 'Las aportaciones esperan al personal por encima de',
  'For all of one guest’s pledges together. Default: {0}.':
    'Para la suma de las aportaciones de un invitado. Por defecto: {0}.',
  'Also refuse implausible bids': 'Rechazar también las pujas inverosímiles',
  'Guests who pay on their phones': 'Invitados que pagan desde el teléfono',
  'Enter at most {0}%.': 'Escribe como máximo un {0} %.',
  'Card fee (%)': 'Comisión de la tarjeta (%)',
  'Card fee for each payment': 'Comisión de la tarjeta por cada pago',
  'Guests can cover this fee with a donation. If both are empty, a sale that asks for donations uses {0}% and {1}. Enter 0% to turn the offer off.':
    'Los invitados pueden cubrir esta comisión con una donación. Si ambos campos están vacíos, un remate que pide donaciones usa el {0} % y {1}. Escribe 0 % para no ofrecerlo.',
  'Limit for each guest': 'Límite por invitado',
  'Some sums are too large to be exact. Correct or cancel the largest amounts.':
    'Algunas sumas son demasiado grandes para ser exactas. Corrige o cancela los importes mayores.',
  'Checked a guest in': 'Registró una llegada',
  'Undid a check-in': 'Deshizo una llegada',
  'Approved a pledge': 'Aprobó una aportación',
  'It replaces any earlier sign-in code of this guest.':
    'Sustituye a cualquier código de acceso anterior de este invitado.',
}
